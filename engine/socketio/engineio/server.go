package engineio

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"sync"

	"github.com/klatch-chat/klatch/engine"
)

// The names of the transports.
const (
	transportPolling   = "polling"
	transportWebSocket = "websocket"
)

// Server is an http.Handler that serves Engine.IO on whichever path it is mounted.
type Server struct {
	config Config // fixed after New

	mu       sync.Mutex
	sessions map[string]*Session // sessions that clients can reach
	count    int                 // sessions whose Handler.Closed has not returned
	closing  bool
	empty    chan struct{} // closed when the server is closing and no session is left
}

// New checks the configuration. The server starts nothing before the first request.
func New(c Config) (*Server, error) {
	c, err := c.withDefaults()
	if err != nil {
		return nil, err
	}
	return &Server{config: c, sessions: make(map[string]*Session), empty: make(chan struct{})}, nil
}

// ServeHTTP implements http.Handler.
func (srv *Server) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	query := r.URL.Query()
	sid := query.Get("sid")
	if srv.forward(w, r, nodeOf(sid)) {
		return // with the other node's headers
	}
	srv.allowOrigin(w, r)
	transport := query.Get("transport")
	switch {
	case r.Method == http.MethodOptions:
		preflight(w, r)
	case transport != transportPolling && transport != transportWebSocket:
		unknownTransport.write(w, http.StatusBadRequest)
	case sid == "":
		srv.handshake(w, r, query)
	default:
		srv.serve(w, r, query)
	}
}

func (srv *Server) forward(w http.ResponseWriter, r *http.Request, node string) bool {
	return node != "" && node != srv.config.Node && r.Method != http.MethodOptions && srv.config.Forward(w, r, node)
}

// serve handles the requests of an existing session.
func (srv *Server) serve(w http.ResponseWriter, r *http.Request, query url.Values) {
	s := srv.find(query.Get("sid"))
	upgrading := query.Get("transport") == transportWebSocket
	switch {
	case s == nil:
		unknownSID.write(w, http.StatusBadRequest)
	case protocolOf(query) != s.protocol, upgrading != isUpgrade(r):
		badRequest.write(w, http.StatusBadRequest)
	case upgrading:
		s.serveUpgrade(w, r)
	case s.Transport() != transportPolling:
		badRequest.write(w, http.StatusBadRequest)
	case r.Method == http.MethodGet:
		s.servePoll(w, r)
	case r.Method == http.MethodPost:
		s.servePost(w, r)
	default:
		badRequest.write(w, http.StatusBadRequest)
	}
}

// protocolOf returns the version of the protocol; 0 for an unsupported one.
func protocolOf(query url.Values) int {
	switch query.Get("EIO") {
	case "4":
		return 4
	case "3":
		return 3
	}
	return 0
}

// handshake creates a session.
func (srv *Server) handshake(w http.ResponseWriter, r *http.Request, query url.Values) {
	direct := query.Get("transport") == transportWebSocket
	protocol := protocolOf(query)
	switch {
	case r.Method != http.MethodGet:
		badHandshakeMethod.write(w, http.StatusBadRequest)
		return
	case direct != isUpgrade(r):
		badRequest.write(w, http.StatusBadRequest)
		return
	case protocol == 0, protocol == 3 && !srv.config.AllowEIO3:
		unsupportedProtocol.write(w, http.StatusBadRequest)
		return
	}
	release, refusal := srv.config.Admit(r)
	if refusal != nil {
		refuse(w, refusal)
		return
	}
	s := &Session{
		server: srv, id: newSID(srv.config.Node), protocol: protocol, direct: direct,
		request: keepRequest(r, query, srv.config.Now()), release: sync.OnceFunc(release),
	}
	srv.open(s, w, r)
}

// open starts a session. The handshake is the first frame in its queue.
func (srv *Server) open(s *Session, w http.ResponseWriter, r *http.Request) {
	if !srv.enter() {
		s.release()
		refuse(w, engine.ErrUnavailable)
		return
	}
	s.Send(s.opening())
	var err error
	if s.guard(func() { s.handler, err = srv.config.Accept(s) }) {
		err = errors.New(forbidden.Message)
	}
	if err != nil {
		s.abandon()
		failure{forbidden.Code, err.Error()}.write(w, http.StatusForbidden)
		return
	}
	s.begin()
	if s.direct {
		s.serveWebSocket(w, r)
	} else {
		s.servePoll(w, r)
	}
}

// begin makes a session with a handler reachable for clients, unless it has ended by then.
func (s *Session) begin() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.begun = true
	switch {
	case s.stage == over:
		s.finishLocked(s.closeWith)
		return
	case !s.server.remember(s):
		s.shutdownLocked()
		return
	case !s.direct:
		s.beat.startLocked(s)
	}
}

// abandon ends a session that has no handler.
func (s *Session) abandon() {
	s.mu.Lock()
	s.stage = over
	s.queue, s.bytes = nil, 0
	s.notifyDrainedLocked()
	s.mu.Unlock()
	s.release()
	s.server.left()
}

// enter counts a session, unless there are too many.
func (srv *Server) enter() bool {
	srv.mu.Lock()
	defer srv.mu.Unlock()
	if srv.closing || srv.count >= srv.config.MaxSessions {
		return false
	}
	srv.count++
	return true
}

// remember makes s reachable for clients, unless the server is closing. The caller holds
// Session.mu.
func (srv *Server) remember(s *Session) bool {
	srv.mu.Lock()
	defer srv.mu.Unlock()
	if srv.closing {
		return false
	}
	srv.sessions[s.id] = s
	return true
}

func (srv *Server) find(sid string) *Session {
	srv.mu.Lock()
	defer srv.mu.Unlock()
	return srv.sessions[sid]
}

// forget makes the sid unknown. The caller holds Session.mu.
func (srv *Server) forget(s *Session) {
	srv.mu.Lock()
	defer srv.mu.Unlock()
	delete(srv.sessions, s.id)
}

// left counts a session whose handler has been called for the last time.
func (srv *Server) left() {
	srv.mu.Lock()
	defer srv.mu.Unlock()
	srv.count--
	srv.checkEmptyLocked()
}

func (srv *Server) checkEmptyLocked() {
	if srv.closing && srv.count == 0 {
		close(srv.empty)
	}
}

// Sessions returns the number of sessions.
func (srv *Server) Sessions() int {
	srv.mu.Lock()
	defer srv.mu.Unlock()
	return srv.count
}

// Close accepts no more sessions, ends all with ReasonShuttingDown, and waits until all
// handlers have returned. Waiting polls are answered with what is queued and a close
// packet. Clients that are changing to a WebSocket receive the same there, if they arrive
// within the CloseTimeout of Sockets. If ctx ends first, Close ends the remaining sessions
// at once and returns an error. Only the first call has an effect. Handlers must not call
// it.
func (srv *Server) Close(ctx context.Context) error {
	for _, s := range srv.beginClose() {
		s.shutdown()
	}
	select {
	case <-srv.empty:
		return nil
	case <-ctx.Done():
		for _, s := range srv.known() {
			s.end(ReasonShuttingDown)
		}
		return fmt.Errorf("close engine.io server: %d sessions are left: %w", srv.Sessions(), context.Cause(ctx))
	}
}

func (srv *Server) beginClose() []*Session {
	srv.mu.Lock()
	defer srv.mu.Unlock()
	if srv.closing {
		return nil
	}
	srv.closing = true
	srv.checkEmptyLocked()
	return srv.knownLocked()
}

// known returns the sessions that clients can reach.
func (srv *Server) known() []*Session {
	srv.mu.Lock()
	defer srv.mu.Unlock()
	return srv.knownLocked()
}

func (srv *Server) knownLocked() []*Session { return slices.Collect(maps.Values(srv.sessions)) }

// shutdown ends a session without waiting for a poll.
func (s *Session) shutdown() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.shutdownLocked()
}

func (s *Session) shutdownLocked() {
	with := closeText{engine.CloseLeaving, "the server is going away"}
	s.cutLocked(ReasonShuttingDown, with, append(s.queue, closeFrame)...)
}
