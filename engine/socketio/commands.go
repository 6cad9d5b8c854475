package socketio

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"
)

// publish sends a command to the other servers, if there are any.
func (b Broadcast) publish(c Command) error {
	adapter := b.namespace.server.config.Adapter
	if adapter == nil || b.local {
		return nil
	}
	return adapter.Publish(b.addressed(c))
}

// addressed returns c with the selection of b.
func (b Broadcast) addressed(c Command) *Command {
	c.Namespace, c.Rooms, c.Except, c.Volatile = b.namespace.name, b.rooms, b.except, b.volatile
	return &c
}

// execute runs a command of another server.
func (n *Namespace) execute(c *Command, reply func(Reply)) {
	config := &n.server.config
	defer func() { // the program's code runs here: Receiver.Closed, and MarshalJSON of its data
		if cause := recover(); cause != nil {
			config.Logger.Error("socketio: a listener panicked", "panic", cause, "stack", stack())
		}
	}()
	b := Broadcast{namespace: n, rooms: c.Rooms, except: c.Except, volatile: c.Volatile, local: true}
	var err error
	switch c.Kind {
	case CommandEmit:
		err = b.executeEmit(c, reply)
	case CommandJoin:
		err = b.Join(c.Targets...)
	case CommandLeave:
		b.Leave(c.Targets...)
	case CommandDisconnect:
		b.DisconnectSockets(c.Close)
	case CommandFetchSockets:
		reply(Reply{Sockets: b.infos()})
	case CommandServerSideEmit:
		err = n.receiveServerEvent(c.Event, reply)
	}
	if err != nil && !errors.Is(err, ErrNotConnected) {
		n.server.failedCommands.Do(func() {
			config.Logger.Warn("socketio: a command of another server failed", "namespace", n.name, "err", err)
		})
	}
}

func (b Broadcast) executeEmit(c *Command, reply func(Reply)) error {
	config := &b.namespace.server.config
	if _, err := c.Event.EventName(config.MaxAttachments); err != nil {
		return err
	}
	if reply == nil {
		b.Send(EventFrame(b.namespace.name, NoID, c.Event.JSON, c.Event.Attachments))
	} else {
		time.AfterFunc(cmp.Or(c.Timeout, config.RequestTimeout), b.sendWithAck(c.Event, reply))
	}
	return nil
}

// sendWithAck sends an event to the selected sockets of this server, and replies as
// CommandEmit requires until forget is called.
func (b Broadcast) sendWithAck(event Payload, reply func(Reply)) (forget func()) {
	server := b.namespace.server
	id := firstBroadcastID + server.broadcasts.Add(1)%firstBroadcastID
	frame := EventFrame(b.namespace.name, id, event.JSON, event.Attachments)
	answered := func(ack *Payload) {
		if ack != nil {
			reply(Reply{Ack: ack})
		}
	}
	sockets := b.Sockets()
	reply(Reply{Clients: len(sockets)})
	sockets = slices.DeleteFunc(sockets, func(s *Socket) bool {
		return s.acks.expectID(id, server.config.MaxAcks, answered) != nil
	})
	for _, s := range sockets {
		b.sendTo(s, frame)
	}
	return func() {
		for _, s := range sockets {
			s.acks.forget(id)
		}
	}
}

func (b Broadcast) infos() []SocketInfo {
	var infos []SocketInfo
	for _, s := range b.Sockets() {
		if info := s.info(); info.Rooms != nil { // else it has just ended
			infos = append(infos, info)
		}
	}
	return infos
}

// request runs a command here and on the other servers, and collects the replies. With an
// error it returns those that have arrived.
func (b Broadcast) request(ctx context.Context, c Command) ([]*Args, []SocketInfo, error) {
	server := b.namespace.server
	c.Timeout = server.config.RequestTimeout
	if deadline, ok := ctx.Deadline(); ok {
		c.Timeout = time.Until(deadline)
	}
	ctx, cancel := context.WithTimeout(ctx, c.Timeout)
	defer cancel()

	r := &replies{changed: make(chan struct{}, 1)}
	switch c.Kind {
	case CommandEmit:
		r.expect(1, 0)
		defer b.sendWithAck(c.Event, r.add)()
	case CommandFetchSockets:
		r.expect(1, 0)
		r.add(Reply{Sockets: b.infos()})
	}
	var unsent error
	if adapter := server.config.Adapter; adapter != nil && !b.local {
		if n := b.namespace; n.parent != nil { // it may have been removed, with its subscription
			defer server.hold(n.name, n.parent).release()
		}
		switch others, err := adapter.Request(ctx, b.addressed(c), r.add); {
		case err != nil:
			unsent = fmt.Errorf("ask the other servers: %w", err)
		case c.Kind == CommandServerSideEmit:
			r.expect(0, others)
		default:
			r.expect(others, 0)
		}
	}
	err := errors.Join(unsent, r.wait(ctx))
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Clone(r.acks), slices.Clone(r.sockets), err
}

// replies collects the replies to a request.
type replies struct {
	changed chan struct{}

	mu             sync.Mutex
	missingServers int // negative while replies are ahead of expect
	missingAcks    int // likewise
	acks           []*Args
	sockets        []SocketInfo
}

func (r *replies) expect(servers, acks int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.missingServers += servers
	r.missingAcks += acks
}

func (r *replies) add(reply Reply) {
	r.mu.Lock()
	if reply.Ack != nil {
		r.missingAcks--
		r.acks = append(r.acks, reply.Ack.args())
	} else {
		r.missingServers--
		r.missingAcks += reply.Clients
		r.sockets = append(r.sockets, reply.Sockets...)
	}
	r.mu.Unlock()
	select {
	case r.changed <- struct{}{}:
	default:
	}
}

// wait returns when no reply is missing, or ctx has ended.
func (r *replies) wait(ctx context.Context) error {
	for {
		r.mu.Lock()
		servers, acks := max(r.missingServers, 0), max(r.missingAcks, 0)
		r.mu.Unlock()
		switch {
		case servers+acks == 0:
			return nil
		case ctx.Err() != nil:
			return fmt.Errorf("%w: missing replies of servers: %d, missing acknowledgements: %d", context.Cause(ctx), servers, acks)
		}
		select {
		case <-r.changed:
		case <-ctx.Done():
		}
	}
}
