package node

import (
	"bufio"
	"context"
	"io"
	"net"
	"net/http"
	"time"
)

const (
	forwardBuffer = 4 << 10 // for each direction of a forwarded WebSocket
	// forwardTimeout limits how long a client may take to read what was sent to it.
	forwardTimeout = 10 * time.Second
)

// forwardWriter is a ResponseWriter. When it is hijacked, the connection is a forwardConn
// that closes when ctx ends.
type forwardWriter struct {
	http.ResponseWriter
	ctx context.Context
}

// Unwrap is for http.ResponseController.
func (w *forwardWriter) Unwrap() http.ResponseWriter { return w.ResponseWriter }

// Hijack implements http.Hijacker.
func (w *forwardWriter) Hijack() (net.Conn, *bufio.ReadWriter, error) {
	conn, rw, err := http.NewResponseController(w.ResponseWriter).Hijack()
	if err != nil {
		return nil, nil, err
	}
	context.AfterFunc(w.ctx, func() { _ = conn.Close() })
	return &forwardConn{Conn: conn, early: rw.Reader}, rw, nil
}

// forwardConn is a client's connection that is copied to another node. It has no
// CloseWrite: when one side ends, both must close. Otherwise a silent client would keep its
// tunnel occupied.
type forwardConn struct {
	net.Conn
	early *bufio.Reader // bytes that net/http has read beyond the request
}

// Read implements net.Conn.
func (c *forwardConn) Read(b []byte) (int, error) {
	if c.early.Buffered() > 0 {
		return c.early.Read(b)
	}
	return c.Conn.Read(b)
}

// Write implements net.Conn.
func (c *forwardConn) Write(b []byte) (int, error) {
	if err := c.SetWriteDeadline(time.Now().Add(forwardTimeout)); err != nil {
		return 0, err
	}
	return c.Conn.Write(b)
}

// ReadFrom copies with a small buffer, for io.Copy.
func (c *forwardConn) ReadFrom(r io.Reader) (int64, error) {
	return io.CopyBuffer(struct{ io.Writer }{c}, struct{ io.Reader }{r}, make([]byte, forwardBuffer))
}

// WriteTo copies with a small buffer, for io.Copy.
func (c *forwardConn) WriteTo(w io.Writer) (int64, error) {
	return io.CopyBuffer(struct{ io.Writer }{w}, struct{ io.Reader }{c}, make([]byte, forwardBuffer))
}
