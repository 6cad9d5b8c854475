package socketio

import (
	"context"
	"errors"
	"slices"
)

// Broadcast selects sockets of a namespace: all of them, or those in any of some rooms,
// without those in any of others. A socket's ID is also the name of a room that contains
// only that socket. A Broadcast never changes: each method that narrows it returns another
// one.
//
// With an Adapter it selects the sockets of all servers, except in Send and Sockets. Each
// method acts on those of this server first, and only EmitWithAck and FetchSockets wait for
// the others, or fail if they are unreachable.
type Broadcast struct {
	namespace       *Namespace
	rooms           []string
	except          []string
	local, volatile bool
}

// To adds rooms whose sockets are selected.
func (b Broadcast) To(rooms ...string) Broadcast {
	b.rooms = append(slices.Clip(b.rooms), rooms...)
	return b
}

// In is the same as To.
func (b Broadcast) In(rooms ...string) Broadcast { return b.To(rooms...) }

// Except adds rooms whose sockets are excluded.
func (b Broadcast) Except(rooms ...string) Broadcast {
	b.except = append(slices.Clip(b.except), rooms...)
	return b
}

// Local selects only sockets of this server.
func (b Broadcast) Local() Broadcast {
	b.local = true
	return b
}

// Volatile makes events skip the clients that are behind: see Socket.SendVolatile.
func (b Broadcast) Volatile() Broadcast {
	b.volatile = true
	return b
}

// Emit sends an event to the selected sockets. It encodes the event once.
func (b Broadcast) Emit(name string, args ...any) error {
	n := b.namespace
	if n.server.config.Adapter == nil || b.local {
		frame, err := n.server.encodeEvent(n.name, NoID, name, args)
		if err == nil {
			b.Send(frame)
		}
		return err
	}
	event, err := n.server.eventPayload(name, args)
	if err != nil {
		return err
	}
	b.Send(EventFrame(n.name, NoID, event.JSON, event.Attachments))
	return b.publish(Command{Kind: CommandEmit, Event: event})
}

// EmitWithAck sends an event to the selected sockets, and returns their acknowledgements in
// any order. If ctx ends before all have arrived, it returns those that have, and an error.
// A ctx without a deadline ends after Config.RequestTimeout. Of a client of another server,
// the Redis adapter returns only the first argument.
func (b Broadcast) EmitWithAck(ctx context.Context, name string, args ...any) ([]*Args, error) {
	event, err := b.namespace.server.eventPayload(name, args)
	if err != nil {
		return nil, err
	}
	acks, _, err := b.request(ctx, Command{Kind: CommandEmit, Event: event})
	return acks, err
}

// FetchSockets describes the selected sockets. It waits as EmitWithAck does, and with an
// error returns the sockets of the servers that have replied.
func (b Broadcast) FetchSockets(ctx context.Context) ([]SocketInfo, error) {
	_, sockets, err := b.request(ctx, Command{Kind: CommandFetchSockets})
	return sockets, err
}

// Send sends a frame, as EventFrame returns it, to the selected sockets of this server. It
// never blocks.
func (b Broadcast) Send(frame []byte) {
	b.each(func(s *Socket) { b.sendTo(s, frame) })
}

func (b *Broadcast) sendTo(s *Socket, frame []byte) {
	if b.volatile {
		s.SendVolatile(frame)
	} else {
		s.Send(frame)
	}
}

// Sockets returns the selected sockets of this server.
func (b Broadcast) Sockets() []*Socket {
	var sockets []*Socket
	b.each(func(s *Socket) { sockets = append(sockets, s) })
	return sockets
}

// Join adds the selected sockets to rooms. It returns the error of the first socket of
// this server that could not join all of them.
func (b Broadcast) Join(rooms ...string) error {
	var first error
	for _, s := range b.Sockets() {
		if err := s.Join(rooms...); err != nil && first == nil {
			first = err
		}
	}
	if err := b.publish(Command{Kind: CommandJoin, Targets: rooms}); err != nil {
		return errors.Join(first, err)
	}
	return first
}

// Leave removes the selected sockets from rooms.
func (b Broadcast) Leave(rooms ...string) {
	for _, s := range b.Sockets() {
		s.Leave(rooms...)
	}
	_ = b.publish(Command{Kind: CommandLeave, Targets: rooms}) // only events fail to encode
}

// DisconnectSockets disconnects the selected sockets, as Socket.Disconnect does.
func (b Broadcast) DisconnectSockets(all bool) {
	for _, s := range b.Sockets() {
		s.Disconnect(all)
	}
	_ = b.publish(Command{Kind: CommandDisconnect, Close: all}) // only events fail to encode
}

// each calls f once for each selected socket, while the namespace is locked.
func (b Broadcast) each(f func(*Socket)) {
	b.namespace = b.namespace.current()
	b.namespace.mu.RLock()
	defer b.namespace.mu.RUnlock()
	if len(b.rooms) == 0 {
		for _, s := range b.namespace.sockets {
			b.meetLocked(s, 0, f)
		}
		return
	}
	for i, name := range b.rooms {
		if s := b.namespace.sockets[name]; s != nil {
			b.meetLocked(s, i, f)
		}
		if r := b.namespace.rooms[name]; r != nil {
			for s := range r.sockets {
				b.meetLocked(s, i, f)
			}
		}
	}
}

// meetLocked calls f for a socket found in the i-th room, unless it belongs to an earlier
// one.
func (b Broadcast) meetLocked(s *Socket, i int, f func(*Socket)) {
	if !s.Connected() || slices.ContainsFunc(b.rooms[:i], s.inLocked) || slices.ContainsFunc(b.except, s.inLocked) {
		return
	}
	f(s)
}

func (n *Namespace) all() Broadcast { return Broadcast{namespace: n} }

// To selects the sockets in any of some rooms.
func (n *Namespace) To(rooms ...string) Broadcast { return n.all().To(rooms...) }

// In is the same as To.
func (n *Namespace) In(rooms ...string) Broadcast { return n.To(rooms...) }

// Except selects all sockets except those in any of some rooms.
func (n *Namespace) Except(rooms ...string) Broadcast { return n.all().Except(rooms...) }

// Emit sends an event to all sockets of the namespace, encoded once.
func (n *Namespace) Emit(name string, args ...any) error { return n.all().Emit(name, args...) }

// Local selects the sockets of this server.
func (n *Namespace) Local() Broadcast { return n.all().Local() }

// Volatile selects all sockets, for events that may be lost.
func (n *Namespace) Volatile() Broadcast { return n.all().Volatile() }

// EmitWithAck is Broadcast.EmitWithAck for all sockets of the namespace.
func (n *Namespace) EmitWithAck(ctx context.Context, name string, args ...any) ([]*Args, error) {
	return n.all().EmitWithAck(ctx, name, args...)
}

// FetchSockets is Broadcast.FetchSockets for all sockets of the namespace.
func (n *Namespace) FetchSockets(ctx context.Context) ([]SocketInfo, error) {
	return n.all().FetchSockets(ctx)
}

// Sockets returns the sockets of the namespace on this server.
func (n *Namespace) Sockets() []*Socket { return n.all().Sockets() }

// DisconnectSockets disconnects all sockets of the namespace.
func (n *Namespace) DisconnectSockets(all bool) { n.all().DisconnectSockets(all) }

// To selects the sockets in any of some rooms, except this one.
func (s *Socket) To(rooms ...string) Broadcast { return s.Broadcast().To(rooms...) }

// In is the same as To.
func (s *Socket) In(rooms ...string) Broadcast { return s.To(rooms...) }

// Except selects all sockets except this one and those in any of some rooms.
func (s *Socket) Except(rooms ...string) Broadcast { return s.Broadcast().Except(rooms...) }

// Broadcast selects all sockets of the namespace except this one.
func (s *Socket) Broadcast() Broadcast { return s.namespace.Except(s.id) }
