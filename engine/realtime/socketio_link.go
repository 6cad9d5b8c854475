package realtime

import (
	"bytes"
	"strconv"
	"sync/atomic"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/engine/socket"
	"github.com/klatch-chat/klatch/engine/socketio"
)

var _ link = (*socketIOLink)(nil)

// socketIOLink is the link of a client of Socket.IO.
type socketIOLink struct {
	*socketio.Socket
	do     func(func()) // runs a function in another goroutine
	closed atomic.Bool
	way    atomic.Pointer[socket.Conn] // the connection for Send, once it is known

	attachments [][]byte // of the packet that is being handled; only that goroutine uses it
}

// Send implements engine.Conn. Fan-out spends most of its time here, so once the connection
// is known Send touches only that and the link.
func (l *socketIOLink) Send(frame []byte) {
	switch way := l.way.Load(); {
	case l.closed.Load():
	case way != nil:
		way.Send(frame)
	default:
		l.Socket.Send(frame)
		l.way.Store(l.Way())
	}
}

// SendBulk implements link. Long-polling has one lane.
func (l *socketIOLink) SendBulk(frame []byte, written func()) {
	if way := l.way.Load(); way != nil && !l.closed.Load() {
		way.SendBulk(frame, written)
	} else {
		l.Send(frame)
	}
}

// Close implements engine.Conn. A client whose transport is closed reconnects. One that is
// disconnected does not, and cannot see a code.
func (l *socketIOLink) Close(code engine.CloseCode, reason string) {
	if code == engine.CloseReplaced { // the other two codes follow an error that the client has received
		l.tell(nil, &errorFrame{Type: typeError, Code: engine.CodeUnauthorized, Message: reason})
	}
	if !l.closed.CompareAndSwap(false, true) {
		return
	}
	switch code {
	case engine.CloseUnauthorized, engine.CloseProtocolError, engine.CloseReplaced:
		l.do(func() { l.Disconnect(true) }) // Disconnect calls the receiver, and the caller may hold the hub's lock
	default:
		l.Socket.Close(code, reason)
	}
}

// tell implements link.
func (l *socketIOLink) tell(ref *int64, answer any) {
	if frame := answerFrame(ref, answer); frame != nil {
		l.Send(frame)
	}
}

// answerFrame returns the acknowledgement, if the client expects one: the answer's fields,
// with ok. Otherwise only errors and pong are sent, as events.
func answerFrame(ref *int64, answer any) []byte {
	b := jsonBuffers.Get().(*jsonBuffer)
	defer b.free()
	_, failed := answer.(*errorFrame)
	_, pong := answer.(*pongFrame)
	body := fieldsOf(b.encode(answer), ref)
	switch {
	case failed && ref == nil:
		return socketio.EventFrame("/", socketio.NoID, join(`["error",{`, body, `]`), nil)
	case failed:
		return socketio.AckFrame("/", *ref, join(`[{"ok":false,"error":{`, body, `}]`), nil)
	case ref == nil && pong:
		return socketio.EventFrame("/", socketio.NoID, []byte(`["pong",{}]`), nil)
	case ref == nil:
		return nil
	case len(body) == 1: // only a brace: no fields
		return socketio.AckFrame("/", *ref, []byte(`[{"ok":true}]`), nil)
	}
	return socketio.AckFrame("/", *ref, join(`[{"ok":true,`, body, `]`), nil)
}

// fieldsOf removes type and ref, with which every answer begins, and the opening brace.
func fieldsOf(object []byte, ref *int64) []byte {
	_, rest := cutType(object)
	if ref != nil {
		rest = bytes.TrimPrefix(rest, strconv.AppendInt([]byte(`,"ref":`), *ref, 10))
	}
	return bytes.TrimPrefix(rest, []byte{','})
}

// cutType removes the type, which is the first field of a notice or answer.
func cutType(object []byte) (name string, rest []byte) {
	begin := len(`{"type":"`)
	end := begin + bytes.IndexByte(object[begin:], '"')
	return string(object[begin:end]), object[end+1:]
}

func join(before string, body []byte, after string) []byte {
	all := make([]byte, 0, len(before)+len(body)+len(after))
	return append(append(append(all, before...), body...), after...)
}
