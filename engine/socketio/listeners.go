package socketio

import (
	"slices"
	"sync"
	"sync/atomic"

	"github.com/klatch-chat/klatch/engine"
)

// listeners holds a program's functions for one socket. It is the socket's Receiver, and
// runs them through the connection's mailbox.
type listeners struct {
	box *mailbox

	disconnecting atomic.Bool // the functions in leaving are running

	mu      sync.RWMutex
	uses    []func(*Event) error
	failed  []func(*Event, error)
	on      map[string][]func(*Event)
	any     []func(*Event)
	leaving []func(reason string)
	gone    []func(reason string)
}

var _ Receiver = (*listeners)(nil)

// On registers f for each event with a name. The listeners of a connection run one after
// the other, in the order of its events. While one waits the connection continues to read,
// until too many events wait.
func (s *Socket) On(name string, f func(e *Event)) {
	if l := s.listeners; l != nil {
		l.mu.Lock()
		defer l.mu.Unlock()
		if l.on == nil {
			l.on = make(map[string][]func(*Event))
		}
		l.on[name] = append(l.on[name], f)
	}
}

// OnAny registers f for every event. It runs before the listeners for the event's name.
func (s *Socket) OnAny(f func(e *Event)) {
	if l := s.listeners; l != nil {
		l.mu.Lock()
		defer l.mu.Unlock()
		l.any = append(l.any, f)
	}
}

// Use adds a middleware for the socket's events. It runs before all listeners, in the order
// of the calls of Use, and may wait or change the event's Name. If it returns an error, the
// event reaches only the functions of OnError.
func (s *Socket) Use(f func(e *Event) error) {
	if l := s.listeners; l != nil {
		l.mu.Lock()
		defer l.mu.Unlock()
		l.uses = append(l.uses, f)
	}
}

// OnError registers f for each event that a middleware of Use refuses. The client learns
// nothing of that, unless f acknowledges the event or disconnects the socket.
func (s *Socket) OnError(f func(e *Event, err error)) {
	if l := s.listeners; l != nil {
		l.mu.Lock()
		defer l.mu.Unlock()
		l.failed = append(l.failed, f)
	}
}

// OnDisconnecting registers f for the end of the socket, before the functions of
// OnDisconnect. While it runs, Rooms returns the rooms that the socket was in. Broadcasts no
// longer select the socket.
func (s *Socket) OnDisconnecting(f func(reason string)) {
	if l := s.listeners; l != nil {
		l.mu.Lock()
		defer l.mu.Unlock()
		l.leaving = append(l.leaving, f)
	}
}

// OnDisconnect registers f for the end of the socket. It runs after all of the socket's
// events.
func (s *Socket) OnDisconnect(f func(reason string)) {
	if l := s.listeners; l != nil {
		l.mu.Lock()
		defer l.mu.Unlock()
		l.gone = append(l.gone, f)
	}
}

// admitListening makes the middleware decide about a socket.
func (n *Namespace) admitListening(s *Socket) {
	s.listeners = &listeners{box: s.conn.mailbox()}
	s.receiver = s.listeners
	s.listeners.later(s, 0, func() {
		uses, _ := n.handlers()
		for _, check := range uses {
			if err := check(s); err != nil {
				n.turnAway(s, err)
				return
			}
		}
		n.welcome(s)
	})
}

// handlers returns the middleware and the functions of OnConnection, a parent's first.
func (n *Namespace) handlers() (uses []func(*Socket) error, welcomes []func(*Socket)) {
	if n.parent != nil {
		uses, welcomes = n.parent.shared.handlers()
	}
	n.settings.RLock()
	defer n.settings.RUnlock()
	return append(uses, n.uses...), append(welcomes, n.welcomes...)
}

func (n *Namespace) welcome(s *Socket) {
	if !n.let(s, "") {
		return
	}
	s.rest()
	_, welcomes := n.handlers()
	for _, f := range welcomes {
		f(s)
	}
}

// later queues work in the mailbox. If the mailbox stays full the connection ends.
func (l *listeners) later(s *Socket, size int, do func()) {
	if !l.box.put(size, do) {
		s.conn.end(ReasonBusy, engine.CloseTooSlow, "the server does not keep up with the events")
	}
}

// Opened implements Receiver.
func (l *listeners) Opened(*Socket) {}

// Packet implements Receiver.
func (l *listeners) Packet(s *Socket, p *Packet) {
	e := newEvent(s, p)
	l.later(s, sizeOf(p.Data, p.Attachments), func() { l.hear(e) })
}

func sizeOf(data []byte, attachments [][]byte) int {
	size := len(data)
	for _, a := range attachments {
		size += len(a)
	}
	return size
}

// passes runs the middleware, and reports whether the event may reach its listeners.
func (l *listeners) passes(e *Event) bool {
	l.mu.RLock()
	uses, failed := l.uses, l.failed // both only grow
	l.mu.RUnlock()
	for _, use := range uses {
		if err := use(e); err != nil {
			for _, f := range failed {
				f(e, err)
			}
			return false
		}
		if e.socket.wasCut() {
			return false
		}
	}
	return true
}

func (l *listeners) hear(e *Event) {
	if e.socket.wasCut() || !l.passes(e) {
		return
	}
	l.mu.RLock()
	heard := slices.Concat(l.any, l.on[e.Name])
	l.mu.RUnlock()
	for _, f := range heard {
		f(e)
	}
}

// wasCut reports whether the program has disconnected the socket, which then receives no
// more events.
func (s *Socket) wasCut() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.status.Load() == statusClosed && s.reason == ReasonServerDisconnect
}

// Beat implements Receiver.
func (l *listeners) Beat(*Socket) {}

// Closed implements Receiver.
func (l *listeners) Closed(_ *Socket, reason string) {
	l.box.putLast(func() { // a job of its own, so that OnDisconnect runs after a panic here
		l.mu.RLock()
		leaving := slices.Clone(l.leaving)
		l.mu.RUnlock()
		l.disconnecting.Store(true)
		defer l.disconnecting.Store(false)
		for _, f := range leaving {
			f(reason)
		}
	})
	l.box.putLast(func() {
		l.mu.RLock()
		gone := slices.Clone(l.gone)
		l.mu.RUnlock()
		for _, f := range gone {
			f(reason)
		}
	})
}
