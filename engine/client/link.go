package client

import (
	"errors"
	"sync/atomic"
	"time"

	"github.com/lxzan/gws"
)

// link is one connection, from its handshake to its end.
type link struct {
	// Fixed by connect.
	client *Client
	conn   *gws.Conn
	sent   string // the cursor that hello contained
	born   time.Time

	heard  atomic.Int64 // nanoseconds from born to the last frame
	watch  watch
	behind atomic.Bool // cut in order to receive dropped events again

	over bool // guarded by Client.mu

	// Owned by the reading goroutine.
	attempt       int // of reconnecting; 0 for the link of Dial
	wasReady      bool
	pendingCursor string // cursor of a ready that did not resume, until reset arrives
	refusal       *Error // the last error that did not answer a call
	end           *CloseError
}

var _ gws.Event = (*link)(nil)

// greet sends hello. The link must then be read.
func (l *link) greet() {
	c := l.client
	l.watch.start(l, watchLimits{ping: never, dead: c.cfg.HandshakeTimeout})
	hello := request{Type: "hello", Token: c.cfg.Token, Cursor: l.sent, Watch: c.watch.Load()}
	if payload, err := c.codec.marshal(&hello); err == nil {
		l.write(payload)
	}
}

// write sends a frame. If that fails the connection ends.
func (l *link) write(payload []byte) { _ = l.conn.WriteMessage(l.client.codec.opcode, payload) }

// leaveTimeout bounds how long a close frame may wait for a full socket.
const leaveTimeout = time.Second

// leave closes the connection from this side.
func (l *link) leave() {
	_ = l.conn.NetConn().SetWriteDeadline(time.Now().Add(leaveTimeout))
	_ = l.conn.WriteClose(1000, nil)
}

// cut closes the descriptor, because gws's own close would wait for the socket.
func (l *link) cut() { _ = l.conn.NetConn().Close() }

// OnOpen implements gws.Event.
func (l *link) OnOpen(*gws.Conn) {}

// OnPing implements gws.Event.
func (l *link) OnPing(_ *gws.Conn, payload []byte) {
	l.hear()
	_ = l.conn.WritePong(payload)
}

// OnPong implements gws.Event.
func (l *link) OnPong(*gws.Conn, []byte) { l.hear() }

// OnMessage implements gws.Event.
func (l *link) OnMessage(_ *gws.Conn, m *gws.Message) {
	defer m.Close()
	l.hear()
	if err := l.receive(m.Bytes()); err != nil {
		_ = l.conn.WriteClose(closeProtocolError, []byte("unreadable frame"))
	}
}

// OnClose implements gws.Event.
func (l *link) OnClose(_ *gws.Conn, err error) {
	l.end = &CloseError{Code: closeAbnormal, Err: err}
	if closed, ok := errors.AsType[*gws.CloseError](err); ok {
		l.end = &CloseError{Code: int(closed.Code), Reason: string(closed.Reason)}
		if l.refusal != nil {
			l.end.Err = l.refusal
		}
	} else if l.watch.dead.Load() {
		l.end.Err = errSilent
	} else if l.behind.Load() {
		l.end.Err = errBehind
	}
}

func (l *link) hear() { l.heard.Store(int64(time.Since(l.born))) }
