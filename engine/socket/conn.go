package socket

import (
	"context"
	"errors"
	"net"
	"sync/atomic"
	"syscall"

	"github.com/lxzan/gws"

	"github.com/klatch-chat/klatch/engine"
)

var _ engine.TimedConn = (*Conn)(nil)

// These are the reasons why a connection ended, for Handler.Closed.
var (
	ErrTooSlow      = errors.New("the peer reads too slowly")
	ErrHeartbeat    = errors.New("heartbeat timeout: no data from the peer")
	ErrFrameTimeout = errors.New("frame timeout: the peer began a message and did not finish it")
	ErrClosed       = errors.New("the connection is closed")
	ErrPanic        = errors.New("the handler panicked")
)

// Handler receives the events of a connection. Its methods may be called before Accept has
// returned.
type Handler interface {
	// Message is called for one message of the connection at a time. While it runs nothing
	// more is read. data is valid only during the call. After Close no further call starts.
	Message(c *Conn, binary bool, data []byte)

	// Beat is called when the peer has sent nothing for an interval, whose last eighth is
	// random. It is the place to send a checkpoint. Afterwards this package sends a ping.
	// After Conn.PingWith it is called once an interval in any case. Beat must not block:
	// one goroutine calls it for all connections. It may overlap any other call.
	Beat(c *Conn)

	// Closed is called exactly once, after the last Message, when the descriptor is closed.
	// code comes from the side that ended the connection first: CloseNoStatus if its close
	// frame had no code, CloseAbnormal if there was no close frame. err is nil after an
	// orderly end.
	Closed(c *Conn, code engine.CloseCode, err error)
}

// Conn is an accepted connection. Its methods may be called at any time from any goroutine,
// including handlers. After the connection has ended they do nothing.
type Conn struct {
	// What a delivery touches comes first, to share cache lines: in a large room each is a miss.
	box       outbox // has its own lock
	nextFlush *Conn  // guarded by flushQueue.mu, like the next two
	prevFlush *Conn
	lane      *lane // nil unless it waits for a flusher
	overdue   bool  // a write timeout has passed; owned by the outbox's writer

	// Static after Accept.
	server      *Server
	raw         syscall.RawConn // descriptor of conn; nil if writes to it can block
	tls         *transport      // below conn; nil without TLS, or if raw is nil
	conn        net.Conn
	tally       *tally // of what is read, and of evictions
	handler     Handler
	gws         *gws.Conn
	id          uint64  // never reused
	poller      *poller // nil if the connection keeps its reading goroutine
	subprotocol string
	done        atomic.Pointer[chan struct{}] // made on first use

	stream   stream      // owned by the reading goroutine
	parked   atomic.Bool // no goroutine reads; wake clears this and starts one
	reported atomic.Bool // the poller has reported data since the last read
	hungUp   atomic.Bool // the poller has reported an error or the end of the stream

	ending  atomic.Pointer[ending] // the first reason wins
	aborted atomic.Bool
	closeBy atomic.Int64 // tick at which a closing connection is aborted; 0 if it is not closing
	seen    atomic.Int64 // tick of the last complete frame, or the constant awaited
	wholeBy atomic.Int64 // tick by which the present message must be complete; 0 if there is none
	beat    wheelEntry   // guarded by wheel.mu
	pinged  int64        // tick of the last ping; owned by the wheel's goroutine
	steady  atomic.Pointer[[]byte]
}

// ending holds the arguments of Handler.Closed.
type ending struct {
	code engine.CloseCode
	err  error
}

// Send queues a complete frame, as TextFrame and BinaryFrame return it. It never blocks,
// and stores only a reference, so nobody may change the bytes. If the queue exceeds its
// bound, the frame and all that wait are dropped, and the connection ends with
// engine.CloseTooSlow. An empty queue accepts a frame of any size, and one frame above 512 KiB
// does not count.
func (c *Conn) Send(frame []byte) {
	if len(frame) == 0 {
		return
	}
	c.pushed(c.box.push(frame))
}

// SendTimed implements engine.TimedConn. A frame counts as written when the kernel has it.
func (c *Conn) SendTimed(frame []byte, written func()) {
	if len(frame) == 0 {
		return
	}
	c.pushed(c.box.pushTimed(frame, written))
}

// SendBulk is SendTimed for a frame that many connections receive at once. Connections that have other
// frames are served first; those of one connection stay in order. written may be nil.
func (c *Conn) SendBulk(frame []byte, written func()) {
	if len(frame) == 0 {
		return
	}
	c.pushed(c.box.pushBulk(frame, written))
}

func (c *Conn) pushed(v verdict) {
	switch v {
	case wake:
		c.server.flushQueue.add(c)
	case promote:
		c.server.flushQueue.promote(c)
	case overflow:
		c.evict(&c.tally.evictedFull)
	}
}

// Drained waits until at most half of the queue's bound, and at most 512 KiB, is in use. It returns
// an error if ctx or the connection ends first.
func (c *Conn) Drained(ctx context.Context) error {
	select {
	case <-c.box.whenDrained():
	case <-ctx.Done():
		return context.Cause(ctx)
	}
	if c.ending.Load() != nil {
		return ErrClosed
	}
	return nil
}

// Close sends the queued frames and a close frame, waits for the peer's answer and closes
// the descriptor, all within Config.CloseTimeout. It returns at once, and only the first
// call has an effect. The reason is cut to 123 bytes of UTF-8. The code 0 means
// CloseNormal.
func (c *Conn) Close(code engine.CloseCode, reason string) {
	if code == 0 {
		code = engine.CloseNormal
	}
	c.shut(&ending{code: code}, closeFrame(code, reason), false)
}

// PingWith is for protocols that have pings of their own. From now on the server sends
// frame once an interval, instead of a WebSocket ping after silence. The peer then has
// HeartbeatTimeout to send any complete frame. If frame is empty the server sends nothing,
// and the peer must send a frame within interval and timeout. Nobody may change the bytes.
func (c *Conn) PingWith(frame []byte) {
	c.seen.Store(c.server.timerWheel.tick.Load())
	c.steady.Store(&frame)
}

// Subprotocol returns the subprotocol that the handshake selected, or "".
func (c *Conn) Subprotocol() string { return c.subprotocol }

// Compressed reports whether permessage-deflate was negotiated, so that compressed frames
// may be sent. Uncompressed ones still may.
func (c *Conn) Compressed() bool { return c.stream.deflated }

// RemoteAddr returns the address of the peer, which may be a proxy.
func (c *Conn) RemoteAddr() string { return c.conn.RemoteAddr().String() }

// Queued returns the bytes that wait for the peer.
func (c *Conn) Queued() int { return c.box.queuedBytes() }

// Done returns a channel that is closed after Handler.Closed has returned.
func (c *Conn) Done() <-chan struct{} {
	done := make(chan struct{})
	if c.done.CompareAndSwap(nil, &done) {
		return done
	}
	return *c.done.Load()
}

// end closes Done's channel.
func (c *Conn) end() {
	if asked := c.done.Swap(&closedChan); asked != nil {
		close(*asked)
	}
}

// deliver passes a message to the handler, unless the connection is closing.
func (c *Conn) deliver(binary bool, data []byte) {
	if c.ending.Load() == nil {
		c.handler.Message(c, binary, data)
	}
}

func (c *Conn) pong(payload []byte) {
	if c.box.pushPong(payload) == wake {
		c.server.flushQueue.add(c)
	}
}

func (c *Conn) ping() {
	if c.box.pushPing() == wake {
		c.server.flushQueue.add(c)
	}
}
