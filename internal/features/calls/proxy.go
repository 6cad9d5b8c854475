package calls

import (
	"context"
	"crypto/rand"
	"fmt"
	"io"
	"net/http"
	"net/netip"
	"net/url"
	"strings"
	"sync"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/lib/retry"
	"github.com/klatch-chat/klatch/internal/lifecycle"
)

// These are the only paths of LiveKit that users reach. Its older /rtc would let them create more identities.
const (
	signalPath   = "/rtc/v1"
	validatePath = "/rtc/v1/validate"
)

const (
	maxSockets   = 8 // of a user on a node
	pipeBuffer   = 2 << 10
	recheckEvery = 5 * time.Second
)

// prefixes has the start of this installation's room names in LiveKit, so that installations can share one.
// If two nodes choose at once, one wins, and the sockets of the other reconnect.
var prefixes = engine.RecordType[string]{Name: "call.prefix" + engine.RecordMaximum, Owner: lifecycle.Server}

// prefix returns "" until the first call.
func (s *service) prefix() (string, error) {
	prefix, _, err := prefixes.Get(s.engine.Store(), engine.OfServer, "")
	return prefix, err
}

func (s *service) ensurePrefix(ctx context.Context) (string, error) {
	if prefix, err := s.prefix(); prefix != "" || err != nil {
		return prefix, err
	}
	_, err := s.engine.Update(ctx, func(u *engine.Update) error {
		if _, found, err := prefixes.Get(u, engine.OfServer, ""); found || err != nil {
			return err
		}
		return prefixes.Set(u, engine.OfServer, "", "klatch-"+rand.Text()[:12]+"-")
	})
	if err != nil {
		return "", err
	}
	return s.prefix()
}

// seat is a user's place in a room of LiveKit.
type seat struct {
	ticket
	room   engine.ID // zero for a test call
	level  level
	prefix string
}

// roomName gives each test call a room of its own, which polls ignore. The page makes several at once, and
// after a failure LiveKit would offer only TCP in the same room.
func (at *seat) roomName() string {
	if at.room.IsZero() {
		return at.prefix + "test-" + rand.Text()
	}
	return at.prefix + at.room.String()
}

var errEnded = &engine.Error{Code: engine.CodeForbidden, Message: "this call has ended: start a new one in a few seconds"}

func join(w http.ResponseWriter, r *http.Request, c *feature.Call, client netip.Addr) error {
	s, err := serviceOf(c.Engine)
	if err != nil {
		return err
	}
	c.Engine.CatchUp(r.Context())                  // a user whom another node has just removed would get in until the next poll
	direct, err1 := directCallOf(c.Engine, c.Room) // first, so that a call that closes meanwhile outdates the ticket
	may, err2 := s.admission(c.Who, c.Room)
	if err = engine.FirstError(c.Engine.CheckIdentity(c.Who), err1, err2); err != nil {
		return err
	}
	query := r.URL.Query()
	switch {
	case may.level == excluded:
		return &engine.Error{Code: engine.CodeForbidden, Message: may.detail}
	case direct.closed() || query.Has("previous") && query.Get("previous") < direct.previous:
		return errEnded
	case direct.overdue(s.present()[c.Room], c.Engine.Now()): // the next poll finds two people, or closes the call
		http.Error(w, "this call may have ended: try again in a few seconds", http.StatusServiceUnavailable)
		return nil
	}
	at := &seat{ticket: newTicket(c.Engine, c.Who, client), room: c.Room, level: may.level}
	at.Previous = direct.previous
	return s.forward(w, r, at)
}

func joinTest(w http.ResponseWriter, r *http.Request, c *feature.Call, client netip.Addr) error {
	s, err := serviceOf(c.Engine)
	if err != nil {
		return err
	}
	c.Engine.CatchUp(r.Context()) // for the prefix
	return s.forward(w, r, &seat{ticket: newTicket(c.Engine, c.Who, client), level: listener})
}

// upstreamRequest builds the request to LiveKit from nothing, so that no cookie, token or other parameter
// passes. It also returns the status of a success.
func (s *service) upstreamRequest(r *http.Request) (*http.Request, int, error) {
	path, status, header := validatePath, http.StatusOK, http.Header{"User-Agent": {r.UserAgent()}}
	if strings.HasSuffix(r.URL.Path, signalPath) {
		if !strings.EqualFold(r.Header.Get("Upgrade"), "websocket") {
			return nil, 0, &engine.Error{Code: engine.CodeForbidden, Message: "this path needs a WebSocket: a proxy must pass on Upgrade and Connection"}
		}
		path, status = signalPath, http.StatusSwitchingProtocols
		header["Connection"], header["Upgrade"] = []string{"Upgrade"}, []string{"websocket"}
		header["Sec-Websocket-Key"], header["Sec-Websocket-Version"] = r.Header["Sec-Websocket-Key"], r.Header["Sec-Websocket-Version"]
	}
	query := url.Values{"join_request": {r.URL.Query().Get("join_request")}}
	out, err := http.NewRequestWithContext(r.Context(), http.MethodGet, s.livekit.url+path+"?"+query.Encode(), nil)
	if err == nil {
		out.Header = header
	}
	return out, status, err
}

// forward passes a request to LiveKit, with a token for the seat.
func (s *service) forward(w http.ResponseWriter, r *http.Request, at *seat) error {
	out, success, err1 := s.upstreamRequest(r)
	metadata, err2 := s.tickets.seal(at.ticket, at.room)
	err := engine.FirstError(err1, err2)
	if err == nil {
		at.prefix, err = s.ensurePrefix(r.Context())
	}
	if err != nil {
		return err
	}
	release, err := s.reserveSocket(at.Session.User)
	if err != nil {
		return err
	}
	response, err := s.livekit.send(out, joinClaims(at.roomName(), at.Session.User.String(), metadata, at.level))
	if err == nil {
		if upstream, ok := response.Body.(io.ReadWriteCloser); ok && response.StatusCode == success {
			return s.connect(w, upstream, response.Header.Get("Sec-WebSocket-Accept"), at, release)
		}
		response.Body.Close()
	}
	if release(); err != nil || response.StatusCode != http.StatusOK || success != http.StatusOK {
		http.Error(w, "the media server has not accepted the connection: an administrator can run klatch admin calls check", http.StatusBadGateway)
		return nil
	}
	_, _ = io.WriteString(w, "success") // the client may have left
	return nil
}

var errSockets = &engine.Error{Code: engine.CodeRateLimited, Message: "you have too many connections to calls: close other tabs", RetryAfter: recheckEvery}

// reserveSocket counts a connection to LiveKit. close waits until it is released.
func (s *service) reserveSocket(user engine.ID) (release func(), _ error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.ctx.Err() != nil {
		return nil, engine.ErrUnavailable
	}
	if s.sockets[user] >= maxSockets {
		return nil, errSockets
	}
	s.sockets[user]++
	s.running.Add(1)
	return func() {
		defer s.running.Done()
		s.mu.Lock()
		defer s.mu.Unlock()
		if s.sockets[user]--; s.sockets[user] == 0 {
			delete(s.sockets, user)
		}
	}, nil
}

// connect completes the browser's handshake, and copies bytes both ways in the background.
func (s *service) connect(w http.ResponseWriter, upstream io.ReadWriteCloser, accept string, at *seat, release func()) error {
	browser, buffered, err := http.NewResponseController(w).Hijack()
	if err != nil {
		upstream.Close()
		release()
		return fmt.Errorf("take over the connection of a call: %w", err)
	}
	early, _ := buffered.Peek(buffered.Reader.Buffered()) // these bytes are there
	handshake := "HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Accept: " + accept + "\r\n\r\n"
	ctx, cancel := context.WithCancel(s.ctx)
	pipe := func(to io.Writer, first string, from io.Reader) {
		defer cancel()
		// The structs hide the methods that would allocate 32 KiB. Either end reports its own errors.
		all := io.MultiReader(strings.NewReader(first), from)
		_, _ = io.CopyBuffer(struct{ io.Writer }{to}, struct{ io.Reader }{all}, make([]byte, pipeBuffer))
	}
	var pipes sync.WaitGroup
	pipes.Go(func() { pipe(browser, handshake, upstream) })
	pipes.Go(func() { pipe(&messageLimit{to: upstream, limit: maxMessage}, string(early), browser) })
	s.hurry(at.room)
	go func() {
		defer release()
		s.whileSeated(ctx, at)
		browser.Close()
		upstream.Close()
		pipes.Wait()
		s.hurry(at.room)
	}()
	return nil
}

// whileSeated returns when ctx ends, or the seat is lost. A socket that has resumed another session's
// connection has no ticket in LiveKit, so no poll would end it. It waits for a second failed check, which
// lets a poll come first and tell the browser why.
func (s *service) whileSeated(ctx context.Context, at *seat) {
	for failed := 0; failed < 2 && retry.Sleep(ctx, recheckEvery) == nil; {
		prefix, _ := s.prefix() // after an error, the browser reconnects
		if failed++; prefix == at.prefix && !at.ended(s.engine) {
			failed = 0
		}
	}
}
