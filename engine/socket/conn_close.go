package socket

import (
	"fmt"
	"io"
	"net"
	"runtime/debug"
	"sync/atomic"

	"github.com/lxzan/gws"

	"github.com/klatch-chat/klatch/engine"
)

// serve reads until the connection ends, completes the close and reports it. Or it reads
// until nothing is left to read, and the poller waits for more.
func (c *Conn) serve() {
	answered, parks := c.read()
	if parks {
		c.park()
		return
	}
	c.stream.release()
	<-c.box.whenFinished()
	if !answered {
		c.linger()
	}
	_ = c.conn.Close()
	c.abort(&ending{code: CloseAbnormal, err: net.ErrClosed})
	c.server.timerWheel.remove(c)
	c.report()
	c.server.forget(c) // only now, because Server.Close waits until all handlers have been called
	c.end()
}

// read delivers messages until reading ends, and starts the close if nobody has. answered reports
// that the peer need not send anything more; parks reports that reading continues when
// there is something to read.
func (c *Conn) read() (answered, parks bool) {
	err := c.call(func() {
		if parks = c.stream.readSimple(); !parks {
			c.gws.ReadLoop()
		}
	})
	switch {
	case parks || err == errLeft:
		return false, true
	case err == nil:
		return c.stream.ended, false
	default:
		c.shut(&ending{code: closeInternalError, err: err}, closeFrame(closeInternalError, ""), true)
		return false, false
	}
}

// call runs f. If a handler panics there, only its connection ends.
func (c *Conn) call(f func()) (err error) {
	defer func() {
		switch p := recover(); p {
		case nil:
		case errLeft:
			err = errLeft
		default:
			c.server.config.Logger.Error("websocket handler panicked", "session", nameOf(c.handler), "panic", p, "stack", string(debug.Stack()))
			err = fmt.Errorf("%w: %v", ErrPanic, p)
		}
	}()
	f()
	return nil
}

// named is a Handler that gives its connection a name in the log.
type named interface{ LogName() string }

func nameOf(h Handler) string {
	if n, ok := h.(named); ok {
		return n.LogName()
	}
	return ""
}

// readEnded starts the close that fits the error with which gws stopped reading.
func (c *Conn) readEnded(err error) {
	s := &c.stream
	code := engine.CloseCode(s.closeCode)
	peer, isClose := err.(*gws.CloseError)
	switch {
	case isClose && !s.badClose():
		s.ended = true
		code = engine.CloseCode(peer.Code)
		if code == 0 {
			code = CloseNoStatus
		}
		c.shut(&ending{code: code}, closeFrame(code, ""), true)
	case s.err == nil && code == closeInternalError:
		code = inflateCode(err)
		c.shut(&ending{code: code, err: fmt.Errorf("inflate: %w", err)}, closeFrame(code, ""), true)
	case s.err == nil:
		c.shut(&ending{code: code, err: fmt.Errorf("protocol violation: %w", err)}, closeFrame(code, ""), true)
	default:
		s.ended = true
		c.abort(&ending{code: CloseAbnormal, err: fmt.Errorf("read: %w", s.err)})
	}
}

// badClose reports whether gws found an error in the peer's close frame. Otherwise it never
// answers with these codes.
func (s *stream) badClose() bool {
	code := engine.CloseCode(s.closeCode)
	return code == closeProtocolError || code == closeInvalidPayload
}

// shut starts an orderly close, in which frame is sent last. After CloseTimeout the timer
// wheel closes the descriptor.
func (c *Conn) shut(e *ending, frame []byte, drop bool) bool {
	if !c.ending.CompareAndSwap(nil, e) {
		return false
	}
	c.server.timerWheel.cutOff(c)
	if c.box.close(frame, drop) == wake {
		c.server.flushQueue.add(c)
	}
	return true
}

// evict is shut for a peer that does not read.
func (c *Conn) evict(count *atomic.Uint64) {
	e := &ending{code: engine.CloseTooSlow, err: ErrTooSlow}
	if c.shut(e, closeFrame(e.code, "too slow"), true) {
		count.Add(1)
	}
}

// abort closes the descriptor at once, which ends every read and write.
func (c *Conn) abort(e *ending) {
	c.ending.CompareAndSwap(nil, e)
	if c.aborted.Swap(true) {
		return
	}
	conn := underTLS(c.conn)
	if unsent := c.box.kill(); unsent || e.err == ErrHeartbeat || e.err == ErrFrameTimeout {
		resetOnClose(conn)
	}
	_ = conn.Close()
	c.wake()
}

// resetOnClose makes the kernel drop the data that the peer has not received, instead of
// keeping it while TCP retries.
func resetOnClose(conn net.Conn) {
	if tcp, ok := conn.(*net.TCPConn); ok {
		_ = tcp.SetLinger(0)
	}
}

// underTLS returns the connection below TLS. It can be closed without sending an alert,
// which could block.
func underTLS(conn net.Conn) net.Conn {
	if t := transportOf(conn); t != nil {
		return t.Conn
	}
	if t, ok := conn.(interface{ NetConn() net.Conn }); ok {
		return t.NetConn()
	}
	return conn
}

// linger reads and drops data until the peer closes or the timer wheel closes the
// descriptor. Closing a descriptor with unread data resets the connection, and the peer
// might then never see the close frame.
func (c *Conn) linger() {
	c.stream.stays = true
	if half, ok := c.conn.(interface{ CloseWrite() error }); ok {
		_ = half.CloseWrite()
	}
	_, _ = io.Copy(io.Discard, struct{ io.Reader }{c.conn})
}

func (c *Conn) report() {
	e := c.ending.Load()
	_ = c.call(func() { c.handler.Closed(c, e.code, e.err) })
}
