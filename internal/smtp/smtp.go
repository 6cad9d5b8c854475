// Package smtp hands plain text mail to the server that one URL describes:
//
//	smtp://USER:PASSWORD@HOST:587?from=chat@example.org    STARTTLS, required except on loopback
//	smtps://USER:PASSWORD@HOST:465?from=chat@example.org   TLS from the start
//
// tls=off sends without encryption. Each mail has a connection of its own.
package smtp

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"net"
	netmail "net/mail"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/wneessen/go-mail"
)

const timeout = 15 * time.Second // of one mail

// Server is a mail server.
type Server struct {
	host               string
	port               int
	user               *url.Userinfo
	from               *netmail.Address
	implicit, starttls bool           // the kind of TLS
	roots              *x509.CertPool // nil: the system's
}

// Parse reads a URL. Its errors do not repeat the URL, which may have a password.
func Parse(text string) (*Server, error) {
	u, err := url.Parse(text)
	if err != nil || u.Scheme != "smtp" && u.Scheme != "smtps" || u.Hostname() == "" || len(u.Path) > 1 || u.Fragment != "" {
		return nil, errors.New("write smtp://USER:PASSWORD@HOST:PORT?from=ADDRESS or smtps://, and percent-encode special characters of the password")
	}
	s := &Server{host: u.Hostname(), user: u.User, implicit: u.Scheme == "smtps"}
	s.starttls = !s.implicit && s.host != "localhost" && !net.ParseIP(s.host).IsLoopback()
	if s.port, err = strconv.Atoi(cmp.Or(u.Port(), map[bool]string{true: "465", false: "587"}[s.implicit])); err != nil || s.port < 1 || s.port > 65535 {
		return nil, errors.New("the port must be between 1 and 65535")
	}
	query, err := url.ParseQuery(strings.ReplaceAll(u.RawQuery, "+", "%2B")) // addresses have plus signs
	from := cmp.Or(query.Get("from"), u.User.Username())
	if query.Del("from"); query.Get("tls") == "off" && !s.implicit {
		s.starttls = false
		query.Del("tls")
	}
	if err != nil || len(query) > 0 {
		return nil, errors.New("the only parameters are from=ADDRESS and, with smtp://, tls=off")
	}
	if s.from, err = netmail.ParseAddress(from); err != nil {
		return nil, errors.New("add the sender's address, such as ?from=chat@example.org")
	}
	return s, nil
}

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

// Send returns when the server has accepted a message. Its error is for logs, so it lacks the recipient.
func (s *Server) Send(ctx context.Context, m Message) error {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	message, err1 := s.compose(m)
	client, err2 := mail.NewClient(s.host, s.options(ctx)...)
	err := errors.Join(err1, err2)
	if err == nil {
		err = client.DialAndSendWithContext(ctx, message)
	}
	if err == nil || message.IsDelivered() {
		return nil
	}
	hidden := errors.New(strings.ReplaceAll(cmp.Or(ctx.Err(), err).Error(), m.To, "(recipient)"))
	if e, ok := errors.AsType[*mail.SendError](err); ok && e.ErrorCode() >= 500 && e.Reason != mail.ErrSMTPMailFrom {
		return refusal{hidden}
	}
	return hidden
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

// options returns those of a client whose connection closes when ctx ends. The library would leave it
// open after a failed greeting or sign-in.
func (s *Server) options(ctx context.Context) []mail.Option {
	secure := &tls.Config{ServerName: s.host, RootCAs: s.roots}
	options := []mail.Option{
		mail.WithPort(s.port), mail.WithHELO(s.domain()), mail.WithTLSConfig(secure), mail.WithTLSPolicy(mail.NoTLS),
		mail.WithDialContextFunc(func(_ context.Context, network, address string) (net.Conn, error) {
			conn, err := new(net.Dialer).DialContext(ctx, network, address)
			if err != nil {
				return nil, err
			}
			if context.AfterFunc(ctx, func() { conn.Close() }); s.implicit {
				return tls.Client(conn, secure), nil
			}
			return conn, nil
		}),
	}
	if s.starttls {
		options = append(options, mail.WithTLSPolicy(mail.TLSMandatory))
	}
	if password, _ := s.user.Password(); s.user != nil {
		// Both mechanisms refuse an unencrypted connection to another machine.
		options = append(options, mail.WithUsername(s.user.Username()), mail.WithPassword(password),
			mail.WithOpportunisticSMTPAuth(mail.SMTPAuthPlain, mail.SMTPAuthLogin))
	}
	return options
}
