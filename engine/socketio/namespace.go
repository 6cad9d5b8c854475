package socketio

import (
	"encoding/json"
	"errors"
	"sync"
)

// Namespace is a part of a server. Clients connect to it by name, and can use several
// namespaces on one connection. All its settings may change at any time.
type Namespace struct {
	server *Server
	name   string
	parent *ParentNamespace // nil unless it is dynamic

	// Guarded by server.mu.
	holds       int    // a dynamic namespace exists while this is positive
	unsubscribe func() // nil without a subscription at the adapter

	settings     sync.RWMutex
	raw          func(s *Socket, auth json.RawMessage) (r Receiver, pid string, err error)
	uses         []func(*Socket) error
	welcomes     []func(*Socket)
	serverEvents map[string][]func(*ServerEvent)

	mu      sync.RWMutex // held while frames are queued, which never blocks
	sockets map[string]*Socket
	rooms   map[string]*room
}

func newNamespace(s *Server, name string, parent *ParentNamespace) *Namespace {
	return &Namespace{server: s, name: name, parent: parent, sockets: make(map[string]*Socket), rooms: make(map[string]*room)}
}

// Name returns the namespace's name, including its "/".
func (n *Namespace) Name() string { return n.name }

// OnConnection registers f for each new socket. It runs before the socket's first event,
// and is the place to add listeners.
func (n *Namespace) OnConnection(f func(s *Socket)) {
	n.settings.Lock()
	defer n.settings.Unlock()
	n.welcomes = append(n.welcomes, f)
}

// Use adds a middleware. It is called for each socket that connects, in the order of the
// calls of Use, and can refuse the socket by an error. It may wait.
func (n *Namespace) Use(f func(s *Socket) error) {
	n.settings.Lock()
	defer n.settings.Unlock()
	n.uses = append(n.uses, f)
}

// Raw gives the namespace to a protocol that encodes its own frames. For each CONNECT,
// accept returns the Receiver of the socket's packets, and the pid for the answer, if any,
// or an error that refuses it. Listeners and middleware are not used then. accept runs on
// the goroutine that reads the connection. The socket is connected only when Opened is
// called.
func (n *Namespace) Raw(accept func(s *Socket, auth json.RawMessage) (r Receiver, pid string, err error)) {
	n.settings.Lock()
	defer n.settings.Unlock()
	n.raw = accept
}

// admit decides about a socket.
func (n *Namespace) admit(s *Socket) {
	n.settings.RLock()
	raw := n.raw
	n.settings.RUnlock()
	if raw == nil {
		n.admitListening(s)
		return
	}
	receiver, pid, err := raw(s, s.auth)
	if err != nil {
		n.turnAway(s, err)
		return
	}
	s.receiver = receiver
	if n.let(s, pid) {
		defer s.rest()
		receiver.Opened(s)
	}
}

// let admits a socket, and reports whether that was in time. The caller then calls rest.
func (n *Namespace) let(s *Socket, pid string) bool {
	n.mu.Lock()
	if s.status.Load() != statusClosed {
		n.sockets[s.id] = s
	}
	n.mu.Unlock()
	if !s.open(s.conn.accepts(s, pid)) {
		return false
	}
	s.conn.joined()
	return true
}

// turnAway refuses a socket.
func (n *Namespace) turnAway(s *Socket, err error) {
	refusal := &Error{Message: err.Error()}
	errors.As(err, &refusal)
	s.conn.forget(s)
	s.end(ReasonServerDisconnect)
	s.conn.refuse(n.name, refusal)
}

// remove removes a socket that has ended.
func (n *Namespace) remove(s *Socket) {
	defer n.release()
	n.mu.Lock()
	defer n.mu.Unlock()
	delete(n.sockets, s.id)
	n.leaveAllLocked(s)
}
