package socket

import (
	"crypto/tls"
	"errors"
	"io"
	"net"
	"slices"
	"sync"

	"golang.org/x/sys/unix"
)

// UnderTLS returns a listener to pass to http.Server.ServeTLS or tls.NewListener. WebSockets
// on its connections are parked, and written by the flushers, like those without TLS. On any
// other TLS listener each needs a goroutine.
func UnderTLS(l net.Listener) net.Listener { return transportListener{l} }

type transportListener struct{ net.Listener }

func (l transportListener) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	if err != nil || rawConn(conn) == nil {
		return conn, err
	}
	return &transport{Conn: conn}, nil
}

// transport is the connection below a tls.Conn. It passes all calls on until a WebSocket
// adopts it. From then on Write never blocks or fails for a full socket, because crypto/tls
// cannot continue after a failed write, and Read may return errWouldBlock.
type transport struct {
	net.Conn
	c *Conn // set by adopt

	computed func() // see PaceHandshakes; owned by the goroutine of the handshake

	sealed int // bytes of the outbox that are encrypted and not completely written; owned by its writer

	mu       sync.Mutex // never held while waiting
	unsent   []byte     // records, of which the first may be partly written
	flushing bool       // a flusher will write unsent
}

// maxUnsent bounds the records that wait for a socket. Beside one batch they can only be
// responses to key updates, which a peer could request without ever reading.
const maxUnsent = 2 * batchBytes

// transportOf returns the transport below a TLS connection; nil if it has none.
func transportOf(conn net.Conn) *transport {
	if secured, ok := conn.(*tls.Conn); ok {
		t, _ := secured.NetConn().(*transport)
		return t
	}
	return nil
}

// adopt makes c read and write its TLS connection without blocking. Nobody else may be using it.
func (t *transport) adopt(c *Conn) { t.c, c.tls, c.raw = c, t, rawConn(t.Conn) }

// wouldBlock is a temporary net.Error. After one, crypto/tls keeps the part of a record that it
// has, and can be read again.
type wouldBlock struct{}

func (wouldBlock) Error() string   { return "no data has arrived" }
func (wouldBlock) Timeout() bool   { return true }
func (wouldBlock) Temporary() bool { return true }

var errWouldBlock error = wouldBlock{}

func (t *transport) Read(p []byte) (int, error) {
	if t.c == nil {
		return t.Conn.Read(p)
	}
	return t.c.stream.receive(p)
}

func (t *transport) Write(p []byte) (int, error) {
	if t.c == nil {
		t.endHandshakeTurn()
		return t.Conn.Write(p)
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if len(t.unsent)+len(p) > maxUnsent {
		return 0, ErrTooSlow
	}
	t.unsent = append(t.unsent, p...)
	if t.flushing {
		return len(p), nil
	}
	// An alert or a key update. If the socket is full it precedes the next frame.
	var call fdCall
	call.init(sendNow)
	_, err := t.flushLocked(&call)
	return len(p), err
}

// flushLocked writes as much as the socket accepts now.
func (t *transport) flushLocked(call *fdCall) (n int, err error) {
	if len(t.unsent) > 0 {
		n, err = call.on(t.c.raw, t.unsent)
	}
	if t.unsent = t.unsent[n:]; len(t.unsent) == 0 {
		t.unsent = nil
	}
	if err == unix.EAGAIN {
		err = nil
	}
	return n, err
}

// writeTLS is write for a TLS connection. All records of a batch share one system call. The
// batch stays in the outbox until its last record is written, so it counts towards the bound,
// and a close waits for it.
func (f *flusher) writeTLS(c *Conn) (o outcome, err error) {
	t, borrowed := c.tls, false
	if t.sealed == 0 {
		data := c.box.next(f.batch)
		if data == nil {
			return o, ErrClosed
		}
		if f.records == nil {
			f.records = make([]byte, 0, maxUnsent)
		}
		t.mu.Lock()
		t.unsent, t.flushing, borrowed = append(f.records, t.unsent...), true, true
		t.mu.Unlock()
		t.sealed, err = c.conn.Write(data[:min(len(data), batchBytes)])
	}

	t.mu.Lock()
	defer t.mu.Unlock()
	n, flushErr := t.flushLocked(&f.call)
	if borrowed {
		t.unsent, t.flushing = slices.Clone(t.unsent), false
	}
	o.progress, o.full = n > 0, t.unsent != nil
	if !o.full {
		o.taken, t.sealed = t.sealed, 0
	}
	return o, errors.Join(err, flushErr)
}

// fillTLS is fill for a connection with a transport. It returns errWouldBlock only when
// crypto/tls has returned all complete records, because the poller knows only of data in the socket.
func (s *stream) fillTLS(direct []byte) (int, error) {
	p := s.target(direct)
	n, err := s.Conn.Read(p)
	switch {
	case n > 0:
		err = nil // the next read returns it again
	case err == errWouldBlock:
		trimBuffers(s.Conn.(*tls.Conn))
	case err == nil:
		err = io.ErrNoProgress
	}
	return s.arrived(direct, n, err)
}
