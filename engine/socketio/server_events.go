package socketio

import (
	"context"
	"errors"
	"slices"
	"sync/atomic"
)

// Bounds of the events of other servers that wait for their listeners.
const (
	maxServerEvents     = 16 << 10
	maxServerEventBytes = 16 << 20
)

// ServerEvent is an event that another server emitted. The listener may keep it.
type ServerEvent struct {
	Args
	Name string

	reply func(Reply)
	acked atomic.Bool
}

// WantsAck reports whether the other server expects an acknowledgement.
func (e *ServerEvent) WantsAck() bool { return e.reply != nil && !e.acked.Load() }

// Ack sends the acknowledgement. If it has been sent, or the other server expects none, Ack
// returns ErrUnanswered.
func (e *ServerEvent) Ack(value any) error {
	ack, err := encodePayload(nil, []any{value})
	if err != nil {
		return err
	}
	if e.reply == nil || !e.acked.CompareAndSwap(false, true) {
		return ErrUnanswered
	}
	e.reply(Reply{Ack: &ack})
	return nil
}

// OnServerSideEmit registers f for each event with a name that another server emits in this
// namespace. These listeners run one after the other, for all namespaces, and may wait.
func (n *Namespace) OnServerSideEmit(name string, f func(e *ServerEvent)) {
	n.settings.Lock()
	defer n.settings.Unlock()
	if n.serverEvents == nil {
		n.serverEvents = make(map[string][]func(*ServerEvent))
	}
	n.serverEvents[name] = append(n.serverEvents[name], f)
}

// ServerSideEmit sends an event to the other servers. Without an Adapter there are none.
func (n *Namespace) ServerSideEmit(name string, args ...any) error {
	event, err := n.server.eventPayload(name, args)
	if err != nil {
		return err
	}
	return n.all().publish(Command{Kind: CommandServerSideEmit, Event: event})
}

// ServerSideEmitWithAck sends an event to the other servers, and returns the acknowledgement
// of each. It waits as Broadcast.EmitWithAck does. A server without a listener for the event
// does not acknowledge it.
func (n *Namespace) ServerSideEmitWithAck(ctx context.Context, name string, args ...any) ([]*Args, error) {
	event, err := n.server.eventPayload(name, args)
	if err != nil {
		return nil, err
	}
	acks, _, err := n.all().request(ctx, Command{Kind: CommandServerSideEmit, Event: event})
	return acks, err
}

// receiveServerEvent queues an event for its listeners. They must not run on the adapter's
// goroutine, which also delivers the replies that they may wait for.
func (n *Namespace) receiveServerEvent(event Payload, reply func(Reply)) error {
	name, err := event.EventName(len(event.Attachments))
	if err != nil {
		return err
	}
	n.settings.RLock()
	listeners := slices.Clone(n.serverEvents[name])
	n.settings.RUnlock()
	e := &ServerEvent{Name: name, Args: *event.args(), reply: reply}
	e.raw = e.raw[1:]

	s := n.server
	s.mu.RLock()
	defer s.mu.RUnlock()
	if s.closing || len(listeners) == 0 {
		return nil
	}
	queued := s.serverEvents.tryPut(sizeOf(event.JSON, event.Attachments), func() {
		for _, f := range listeners {
			f(e)
		}
	})
	if !queued {
		return errors.New("too many events wait for the listeners of OnServerSideEmit")
	}
	return nil
}

func (s *Server) newServerEventBox() *mailbox {
	box := newMailbox(maxServerEventBytes, 0, s.work, func(cause any) {
		s.config.Logger.Error("socketio: a listener panicked", "panic", cause, "stack", stack())
	})
	box.maxJobs = maxServerEvents
	return box
}
