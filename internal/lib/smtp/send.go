package smtp

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	netmail "net/mail"
	"net/textproto"
	"os"
	"regexp"
	"strings"
	"time"

	"github.com/wneessen/go-mail"
	"github.com/wneessen/go-mail/smtp"
)

const (
	dialTimeout = 7 * time.Second // a request waits longer, and so reports a blocked port

	// At least those of RFC 5321, section 4.5.3.2.
	commandTimeout = 5 * time.Minute
	confirmTimeout = 10 * time.Minute // after the final period

	quitTimeout = time.Second
)

// Message is a mail in plain text.
type Message = struct {
	Sender            string // the name beside the server's address, unless the URL has one
	To, Subject, Body string
	Unsubscribe       string // the URL of RFC 8058; may be empty
}

// refusal is a permanent error about one recipient or message.
type refusal struct{ error }

// Permanent marks the error.
func (refusal) Permanent() {}

// silence is an error after the final period, without a response. The server has probably accepted the
// message, so another attempt would duplicate it (RFC 1047).
type silence struct{ error }

// Unconfirmed marks the error.
func (silence) Unconfirmed() {}

// step is how far an attempt has come.
type step string

const (
	connecting   step = "connect"
	sender       step = "MAIL FROM"
	recipient    step = "RCPT TO"
	data         step = "DATA"
	confirmation step = "await confirmation"
)

// Send returns when the server has accepted a message, or ctx ends. Its error is for logs, so it lacks the recipient.
func (s *Server) Send(ctx context.Context, m Message) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	at, err := s.transfer(ctx, m)
	if err == nil {
		return nil
	}
	address := regexp.MustCompile("(?i)" + regexp.QuoteMeta(m.To))
	hidden := fmt.Errorf("%s: %s", at, address.ReplaceAllString(cmp.Or(ctx.Err(), err).Error(), "(recipient)"))
	switch response, responded := errors.AsType[*textproto.Error](err); {
	case at == confirmation && !responded:
		return silence{hidden}
	case responded && response.Code >= 500 && response.Code != 530 && at != connecting && at != sender: // the others are about the settings
		return refusal{hidden}
	}
	return hidden
}

// transfer sends the commands itself, because the library has one timeout for all of them.
func (s *Server) transfer(ctx context.Context, m Message) (step, error) {
	message, err1 := s.compose(m)
	from, err2 := message.GetSender(false)
	to, err3 := message.GetRecipients()
	if err := cmp.Or(err1, err2, err3); err != nil {
		return recipient, err
	}
	c, err := s.connect(ctx, s.starttls)
	if err != nil && s.starttls == mail.TLSOpportunistic && !errors.Is(err, os.ErrDeadlineExceeded) {
		if plain, failed := s.connect(ctx, mail.NoTLS); failed == nil { // its TLS is broken
			c, err = plain, nil
		}
	}
	if err != nil {
		return connecting, err
	}
	within := func(timeout time.Duration) *smtp.Client {
		_ = c.UpdateDeadline(timeout) // on a closed connection, the command fails too
		return c
	}
	if err := within(commandTimeout).Mail(from); err != nil {
		return sender, err
	}
	if err := within(commandTimeout).Rcpt(to[0]); err != nil {
		return recipient, err
	}
	body, err := within(commandTimeout).Data()
	if err == nil {
		within(commandTimeout)
		_, err = message.WriteTo(body)
	}
	if err = cmp.Or(err, c.Text.W.Flush()); err != nil { // Close hides errors of writing
		return data, err
	}
	within(confirmTimeout)
	if err = body.Close(); err == nil {
		_ = within(quitTimeout).Quit()
	}
	return confirmation, err
}

func (s *Server) domain() string {
	return s.from.Address[strings.LastIndexByte(s.from.Address, '@')+1:]
}

func (s *Server) compose(m Message) (*mail.Msg, error) {
	oneLine := func(text string) string { return strings.Join(strings.Fields(text), " ") }
	message := mail.NewMsg(mail.WithNoDefaultUserAgent())
	message.FromMailAddress(&netmail.Address{Name: cmp.Or(s.from.Name, oneLine(m.Sender)), Address: s.from.Address})
	message.Subject(oneLine(m.Subject))
	message.SetMessageIDWithValue(rand.Text() + "@" + s.domain())
	message.SetGenHeader("Auto-Submitted", "auto-generated") // RFC 3834: no out-of-office replies
	if m.Unsubscribe != "" {
		message.SetGenHeaderPreformatted(mail.HeaderListUnsubscribe, "<"+oneLine(m.Unsubscribe)+">")
		message.SetListUnsubscribePost()
	}
	message.SetBodyString(mail.TypeTextPlain, m.Body)
	return message, message.To(m.To)
}

// connect returns a client that has signed in. Its connection closes when ctx ends.
func (s *Server) connect(ctx context.Context, starttls mail.TLSPolicy) (*smtp.Client, error) {
	secure := &tls.Config{ServerName: s.host, RootCAs: s.roots, InsecureSkipVerify: starttls == mail.TLSOpportunistic}
	hangUp := func() {}
	options := []mail.Option{
		mail.WithPort(s.port), mail.WithHELO(s.domain()), mail.WithTLSConfig(secure), mail.WithTLSPolicy(starttls), mail.WithTimeout(commandTimeout),
		mail.WithDialContextFunc(func(_ context.Context, network, address string) (net.Conn, error) {
			conn, err := s.dial(ctx, network, address)
			if err != nil {
				return nil, err
			}
			hangUp = func() { conn.Close() }
			if context.AfterFunc(ctx, hangUp); s.implicit {
				return tls.Client(conn, secure), nil
			}
			return conn, nil
		}),
	}
	if password, _ := s.user.Password(); s.oauth != nil {
		token, err := s.oauth.accessToken(ctx)
		if err != nil {
			return nil, err
		}
		options = append(options, mail.WithUsername(s.user.Username()), mail.WithPassword(token), mail.WithSMTPAuth(mail.SMTPAuthXOAUTH2))
	} else if s.user != nil {
		// Both mechanisms refuse an unencrypted connection to another machine.
		options = append(options, mail.WithUsername(s.user.Username()), mail.WithPassword(password),
			mail.WithOpportunisticSMTPAuth(mail.SMTPAuthPlain, mail.SMTPAuthLogin))
	}
	dialer, err := mail.NewClient(s.host, options...)
	if err != nil {
		return nil, err
	}
	c, err := dialer.DialToSMTPClientWithContext(ctx)
	if err != nil {
		hangUp() // the library leaves it open
	}
	if s.oauth != nil && errors.As(err, new(*textproto.Error)) {
		s.oauth.access.Store(nil) // it may have been revoked
	}
	return c, err
}
