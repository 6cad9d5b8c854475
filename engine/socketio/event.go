package socketio

import (
	"slices"
	"sync/atomic"
)

// Event is an event that a client emitted. The listener may keep its arguments.
type Event struct {
	Args
	Name string

	socket *Socket
	id     int64
	acked  atomic.Bool
}

// Socket returns the socket that sent the event.
func (e *Event) Socket() *Socket { return e.socket }

// WantsAck reports whether the client expects an acknowledgement.
func (e *Event) WantsAck() bool { return e.id != NoID && !e.acked.Load() }

// Ack sends the acknowledgement. If it has been sent, or the client expects none, Ack
// returns ErrUnanswered.
func (e *Event) Ack(args ...any) error {
	if e.id == NoID {
		return ErrUnanswered
	}
	frame, err := e.socket.conn.server.encodeAck(e.socket.namespace.name, e.id, args)
	if err != nil {
		return err
	}
	if !e.acked.CompareAndSwap(false, true) {
		return ErrUnanswered
	}
	return e.socket.deliver(frame)
}

// newEvent copies a packet.
func newEvent(s *Socket, p *Packet) *Event {
	data := slices.Clone(p.Data)
	all := elements(data)
	name, _ := eventName(all[0]) // has been checked
	return &Event{Name: name, socket: s, id: p.ID, Args: Args{raw: all[1:], attachments: p.Attachments}}
}
