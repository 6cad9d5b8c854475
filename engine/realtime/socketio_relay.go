package realtime

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/engine/socketio"
	"github.com/klatch-chat/klatch/internal/features"
)

// Relay delivers a broadcast of a Socket.IO fleet to the Socket.IO clients of this node, with
// its own name and arguments. Every node of a cluster receives the broadcast itself, so Relay
// passes it to no other. It does not block.
//
// The broadcast's rooms are the entries of an engine.Audience, or IDs of sockets. Relay drops
// an event that has the name of one of klatch's own, or is larger than a signal may be.
func (x *SocketIO) Relay(c *socketio.Command) {
	if c.Kind != socketio.CommandEmit || x.sessions.Load() == 0 {
		return
	}
	var plain, recovering []byte
	name, refusal := c.Event.EventName(maxAttachments)
	if refusal == nil {
		plain, recovering, refusal = x.relayFrames(name, c.Event)
	}
	ofWatchers, missed := isWatchedEvent(name), false
	err := x.handler.engine.Broadcast(x.audienceOf(c), func(conn engine.Conn) {
		client, _ := conn.(*connection)
		if client == nil {
			return
		}
		link, ok := client.link.(*socketIOLink)
		if !ok || link.closed.Load() || slices.Contains(c.Except, link.ID()) {
			return
		}
		frame := recovering
		if client.wire == (socketIOWire{oneArgument: true}) {
			frame = plain
		}
		switch {
		case refusal != nil || ofWatchers && client.watches:
			missed = true
		case c.Volatile:
			link.SendVolatile(frame)
		default:
			link.Send(frame)
		}
	})
	x.emptyTargets.check(x.handler.engine, x.handler.config.Logger, time.Now(), slices.Concat(c.Rooms, c.Except))
	if missed { // most events of a fleet are for rooms that klatch does not have
		err = errors.Join(err, cmp.Or(refusal, ownEventError(name)))
	}
	if err != nil {
		x.droppedEvents.Do(func() { x.handler.config.Logger.Warn("an event from Redis was not delivered", "err", err) })
	}
}

func (x *SocketIO) audienceOf(c *socketio.Command) engine.Audience {
	a := engine.Audience{To: c.Rooms, Except: c.Except}
	if len(c.Rooms) == 0 {
		return a
	}
	for _, s := range x.server.To(c.Rooms...).Sockets() { // each is only in the room of its ID
		if session := s.Receiver().(*socketIOClient).session.Load(); session != nil {
			a.Sessions = append(a.Sessions, session)
		}
	}
	return a
}

// relayFrames encodes an event for clients without and with connection state recovery. The
// latter take a string at the end of any event as their offset, even its name, so they
// receive null after it.
func (x *SocketIO) relayFrames(name string, event socketio.Payload) (plain, recovering []byte, err error) {
	if isOwnEvent(name) {
		return nil, nil, ownEventError(name)
	}
	plain = socketio.EventFrame("/", socketio.NoID, event.JSON, event.Attachments)
	if limit := x.handler.config.Sockets.Config().ReadLimit; len(plain) > limit {
		return nil, nil, fmt.Errorf("the event %.64q has %d bytes, and the limit is %d: raise --max-message", name, len(plain), limit)
	}
	open := bytes.TrimRight(event.JSON[:bytes.LastIndexByte(event.JSON, ']')], " \t\r\n")
	if !bytes.HasSuffix(open, []byte{'"'}) {
		return plain, plain, nil
	}
	return plain, socketio.EventFrame("/", socketio.NoID, join("", open, ",null]"), event.Attachments), nil
}

func ownEventError(name string) error {
	return fmt.Errorf("%q is one of klatch's own events: give yours another name", name)
}

// isOwnEvent reports whether clients would take an event with this name for klatch's.
func isOwnEvent(name string) bool {
	for _, f := range features.All {
		for _, n := range f.Notices {
			if n.Frame == name && !n.Live {
				return true
			}
		}
	}
	return slices.ContainsFunc(serverFrames, func(f serverFrame) bool { return f.name == name && !f.watching && !f.listening })
}

// isWatchedEvent reports whether only watching clients would take an event with this name for klatch's.
func isWatchedEvent(name string) bool {
	for _, f := range features.All {
		for _, n := range f.Notices {
			if n.Watched != nil && n.Watched.Frame == name {
				return true
			}
		}
	}
	return slices.ContainsFunc(serverFrames, func(f serverFrame) bool { return f.name == name && f.watching })
}
