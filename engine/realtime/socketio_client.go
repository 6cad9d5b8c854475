package realtime

import (
	"bytes"
	"encoding/json"
	"fmt"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/engine/socketio"
)

var _ socketio.Receiver = (*socketIOClient)(nil)

// socketIOClient is a client of Socket.IO that has been admitted.
type socketIOClient struct {
	connection
	socketIOLink socketIOLink // the connection's link
	server       *SocketIO
}

// Opened implements socketio.Receiver.
func (c *socketIOClient) Opened(*socketio.Socket) {
	c.enter(c.sessionOpening.Load().hello, c.server.sockets)
}

// Packet implements socketio.Receiver.
func (c *socketIOClient) Packet(_ *socketio.Socket, p *socketio.Packet) {
	c.socketIOLink.attachments = p.Attachments
	defer func() { c.socketIOLink.attachments = nil }()
	f := &frame{}
	err := c.decode(p, f)
	// Frames of a disconnected client may still arrive for a while. They are not run (I9).
	if c.admitted() && !c.socketIOLink.closed.Load() && !c.expired(&c.socketIOLink, c.who) {
		c.handle(f, err)
	}
}

// decode converts an event to the frame whose type is the event's name.
func (c *socketIOClient) decode(p *socketio.Packet, f *frame) error {
	err := c.decodeFields(p, f)
	if f.Ref = nil; p.ID != socketio.NoID {
		id := p.ID // p is no longer valid when a post is answered
		f.Ref = &id
	}
	return err
}

func (c *socketIOClient) decodeFields(p *socketio.Packet, f *frame) error {
	size := len(p.Data)
	for _, a := range p.Attachments {
		size += len(a)
	}
	if size > c.handler.config.Sockets.Config().ReadLimit {
		return &engine.Error{Code: engine.CodeTooLarge, Message: "the event is too large"}
	}
	name, args, err := p.Split()
	if err != nil {
		return malformed(err)
	}
	if name == typeHello {
		return invalid("type", "unknown", "hello is not an event: send its fields in auth")
	}
	switch {
	case commands[name] == nil: // whatever its arguments are
		err = unknownType(name)
	case name == typeWatch && len(args) > 0 && isObject(args[0]) && !bytes.Contains(args[0], []byte(`"watch"`)):
		err = decodeObject(name, join(`{"watch":`, args[0], "}"), f) // the same object as in auth
	case len(args) > 0:
		err = decodeObject(name, args[0], f)
	}
	f.Type = name
	return err
}

func decodeObject(name string, fields json.RawMessage, f *frame) error {
	if !isObject(fields) {
		return &engine.Error{Code: engine.CodeInvalidJSON, Message: fmt.Sprintf("%s takes one object with its fields, such as {room: \"tea\"}", name)}
	}
	return jsonWire{}.decode(fields, f)
}

// Beat implements socketio.Receiver.
func (c *socketIOClient) Beat(*socketio.Socket) { c.beat(&c.socketIOLink) }

// Closed implements socketio.Receiver.
func (c *socketIOClient) Closed(_ *socketio.Socket, reason string) { c.end("reason", reason) }
