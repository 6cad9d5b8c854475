package socket

import (
	"bufio"
	"encoding/base64"
	"fmt"
	"math/rand/v2"
	"net"
	"net/http"
	"slices"
	"strings"
	"syscall"

	"github.com/lxzan/gws"

	"github.com/klatch-chat/klatch/engine/internal/origin"
)

// Accept says how to accept a connection.
type Accept struct {
	// Subprotocols lists the supported subprotocols in order of preference. A client that
	// requests none gets none. A client that requests only others is refused. If the list is
	// empty, requests for subprotocols are ignored.
	Subprotocols []string

	// Handler receives the events of the connection. Required.
	Handler Handler

	// Origin decides about requests with an Origin header, which only browsers send.
	// Default: the origin's host must be that of the request.
	Origin func(r *http.Request, origin string) bool

	// Refuse answers a refused request. Default: http.Error.
	Refuse func(w http.ResponseWriter, r *http.Request, refusal *Refusal)
}

// Refusal says why a handshake was refused: an HTTP status and a sentence.
type Refusal struct {
	Status int
	Reason string
}

func (r *Refusal) Error() string { return r.Reason }

// Accept turns an HTTP/1.1 request into a WebSocket connection and starts to read from it.
// It does not need r after it returns. If the error is a *Refusal, the request has been
// answered. Any other error means that the connection broke.
func (s *Server) Accept(w http.ResponseWriter, r *http.Request, a Accept) (*Conn, error) {
	subprotocol, refusal := check(r, a)
	if refusal != nil {
		return nil, s.refuse(w, r, a, refusal)
	}
	if s.isClosing() {
		return nil, s.refuse(w, r, a, &Refusal{http.StatusServiceUnavailable, "the server is going away"})
	}
	c := s.newConn(a.Handler, subprotocol)
	c.stream.deflated = s.config.Compression && offersDeflate(r.Header)
	if err := s.hijack(c, w); err != nil {
		return nil, s.refuse(w, r, a, &Refusal{http.StatusHTTPVersionNotSupported, needsHTTP11})
	}
	if err := s.upgrade(c, r); err != nil {
		return nil, fmt.Errorf("respond to websocket handshake: %w", err)
	}
	if t := transportOf(c.conn); t != nil {
		t.adopt(c)
	}
	if !s.admit(c) {
		_ = underTLS(c.conn).Close()
		return nil, ErrClosed
	}
	s.accepted.Add(1)
	s.start(c)
	return c, nil
}

// start makes a worker read from c, beginning with the data that followed the handshake.
func (s *Server) start(c *Conn) {
	c.seen.Store(s.timerWheel.tick.Load())
	s.timerWheel.arm(c, s.timerWheel.tick.Load()+s.beatAfter(rand.Float64()))
	s.readers.do(c)
}

func (s *Server) newConn(h Handler, subprotocol string) *Conn {
	c := &Conn{
		server:      s,
		tally:       &s.flushers[rand.N(len(s.flushers))].tally,
		handler:     h,
		subprotocol: subprotocol,
	}
	c.box.bound = s.config.QueueBytes
	c.stream.c = c
	return c
}

func (s *Server) hijack(c *Conn, w http.ResponseWriter) error {
	conn, rw, err := http.NewResponseController(w).Hijack()
	if err != nil {
		return err
	}
	if wrapped, ok := conn.(interface{ Underlying() net.Conn }); ok {
		conn = wrapped.Underlying() // a wrapper that is no longer needed
	}
	c.conn, c.raw = conn, rawConn(conn)
	c.stream.Conn = conn
	c.stream.try = c.stream.tryRead
	c.stream.early(rw.Reader)
	return nil
}

// early takes over the data that net/http has read beyond the request.
func (s *stream) early(r *bufio.Reader) {
	if n := r.Buffered(); n > 0 {
		bytes, _ := r.Peek(n)
		s.in = slices.Clone(bytes) // a copy, because net/http's buffer is larger
	}
}

// rawConn returns the descriptor of a connection that consists only of its descriptor.
func rawConn(conn net.Conn) syscall.RawConn {
	var sc syscall.Conn
	switch conn := conn.(type) {
	case *net.TCPConn:
		sc = conn
	case *net.UnixConn:
		sc = conn
	default:
		return nil
	}
	raw, err := sc.SyscallConn()
	if err != nil {
		return nil
	}
	return raw
}

// upgrade lets gws answer the handshake. gws receives a request that we made. It reads only
// the first line of a header field that may have several, and accepts any offer of an
// extension whose name it finds there.
func (s *Server) upgrade(c *Conn, r *http.Request) (err error) {
	request := &http.Request{Method: http.MethodGet, Header: http.Header{
		"Connection":            {"Upgrade"},
		"Upgrade":               {"websocket"},
		"Sec-Websocket-Version": {"13"},
		"Sec-Websocket-Key":     {strings.TrimSpace(r.Header.Get("Sec-WebSocket-Key"))},
	}}
	if c.subprotocol != "" {
		request.Header.Set("Sec-WebSocket-Protocol", c.subprotocol)
	}
	if c.Compressed() {
		request.Header.Set("Sec-WebSocket-Extensions", deflateExtension)
	}
	// The smallest size that bufio allows, because the stream has its own buffer.
	c.gws, err = s.upgrader(c.subprotocol).UpgradeFromConn(&c.stream, bufio.NewReaderSize(&c.stream, 16), request)
	c.stream.upgraded = err == nil
	return err
}

func newUpgrader(c Config, subprotocol string) *gws.Upgrader {
	option := &gws.ServerOption{
		ReadMaxPayloadSize: c.ReadLimit,
		ParallelGolimit:    1,
		CheckUtf8Enabled:   true,
		NewSession:         func() gws.SessionStorage { return nil },
	}
	if c.Compression {
		option.PermessageDeflate = gwsDeflate()
	}
	if subprotocol != "" {
		option.SubProtocols = []string{subprotocol}
	}
	return gws.NewUpgrader(events{}, option)
}

func (s *Server) refuse(w http.ResponseWriter, r *http.Request, a Accept, refusal *Refusal) error {
	s.refused.Add(1)
	if refusal.Status == http.StatusUpgradeRequired {
		w.Header().Set("Upgrade", "websocket")
		w.Header().Set("Connection", "Upgrade")
		w.Header().Set("Sec-WebSocket-Version", "13")
	}
	if a.Refuse != nil {
		a.Refuse(w, r, refusal)
	} else {
		http.Error(w, refusal.Reason, refusal.Status)
	}
	return refusal
}

const needsHTTP11 = "WebSocket needs HTTP/1.1"

// check applies the server's part of RFC 6455, section 4.2.1, and the caller's rules.
func check(r *http.Request, a Accept) (subprotocol string, _ *Refusal) {
	switch {
	case r.Method != http.MethodGet:
		return "", &Refusal{http.StatusMethodNotAllowed, "a WebSocket handshake must use GET"}
	case !r.ProtoAtLeast(1, 1):
		return "", &Refusal{http.StatusHTTPVersionNotSupported, needsHTTP11}
	case !hasToken(r.Header, "Connection", "upgrade"), !hasToken(r.Header, "Upgrade", "websocket"):
		return "", &Refusal{http.StatusUpgradeRequired, "this endpoint requires a WebSocket upgrade"}
	case strings.TrimSpace(r.Header.Get("Sec-WebSocket-Version")) != "13":
		return "", &Refusal{http.StatusUpgradeRequired, "Sec-WebSocket-Version must be 13"}
	case !validKey(r.Header.Get("Sec-WebSocket-Key")):
		return "", &Refusal{http.StatusBadRequest, "Sec-WebSocket-Key is not 16 bytes in base64"}
	case !originAllowed(r, a.Origin):
		return "", &Refusal{http.StatusForbidden, "this origin may not connect"}
	}
	subprotocol, ok := choose(a.Subprotocols, tokens(r.Header, "Sec-WebSocket-Protocol"))
	if !ok {
		return "", &Refusal{http.StatusBadRequest, "none of the requested subprotocols is supported"}
	}
	return subprotocol, nil
}

func validKey(key string) bool {
	nonce, err := base64.StdEncoding.DecodeString(strings.TrimSpace(key))
	return err == nil && len(nonce) == 16
}

func originAllowed(r *http.Request, allowed func(*http.Request, string) bool) bool {
	origin := r.Header.Get("Origin")
	switch {
	case origin == "":
		return true
	case allowed != nil:
		return allowed(r, origin)
	}
	return SameOrigin(r)
}

// SameOrigin reports whether a page of this host sent the request, or a program that is not a
// browser, which sends no Origin.
func SameOrigin(r *http.Request) bool {
	return r.Header.Get("Origin") == "" || origin.Same(r)
}

func choose(served, wanted []string) (string, bool) {
	if len(served) == 0 || len(wanted) == 0 {
		return "", true
	}
	i := slices.IndexFunc(served, func(p string) bool { return slices.Contains(wanted, p) })
	if i < 0 {
		return "", false
	}
	return served[i], true
}

func hasToken(h http.Header, name, token string) bool {
	return slices.ContainsFunc(tokens(h, name), func(t string) bool { return strings.EqualFold(t, token) })
}

func tokens(h http.Header, name string) (list []string) {
	for _, line := range h.Values(name) {
		for t := range strings.SplitSeq(line, ",") {
			if t = strings.TrimSpace(t); t != "" {
				list = append(list, t)
			}
		}
	}
	return list
}
