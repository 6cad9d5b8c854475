package bench

import (
	"crypto/tls"
	"io"
	"iter"
	"net"

	"golang.org/x/sys/unix"
)

// tlsStream is TLS on a client's socket, driven by its loop. It is also the
// net.Conn below crypto/tls, and never blocks: when the socket is empty, Read
// returns EAGAIN, which crypto/tls passes on as a temporary error. A handshake
// does not survive such an error, so it is a coroutine that Read suspends.
type tlsStream struct {
	net.Conn // nil: crypto/tls calls only Read and Write

	client *Client
	conn   *tls.Conn

	established bool // guarded by client.mu

	// Owned by the loop.
	in      []byte // read from the socket, not yet by conn
	mayRead bool   // epoll has reported the socket since it was last read
	suspend func(error) bool
	resume  func() (error, bool) // nil after the handshake
	cancel  func()
}

// startTLS begins the handshake. The request is sent when it is complete.
func (c *Client) startTLS(request []byte) error {
	s := &tlsStream{client: c}
	s.conn = tls.Client(s, clientTLS)
	s.resume, s.cancel = iter.Pull(func(yield func(error) bool) {
		s.suspend = yield
		_, err := s.conn.Write(request)
		s.suspend = nil
		yield(err)
	})
	c.mu.Lock()
	c.tls = s
	c.mu.Unlock()
	if err := s.handshake(); err != unix.EAGAIN {
		return err
	}
	return nil
}

// handshake continues the handshake. It returns EAGAIN while it waits for the server.
func (s *tlsStream) handshake() error {
	if s.resume == nil {
		return nil
	}
	err, _ := s.resume()
	if err == nil {
		s.cancel()
		s.resume = nil
		s.client.mu.Lock()
		s.established = true
		s.client.mu.Unlock()
	}
	return err
}

// read is read(2) for the plaintext. It reads the socket at most once.
func (s *tlsStream) read(p []byte) (n int, err error) {
	s.mayRead = true
	for err = s.handshake(); err == nil && n < len(p); {
		var k int
		k, err = s.conn.Read(p[n:])
		n += k
	}
	if n > 0 || err == io.EOF || err == io.ErrUnexpectedEOF {
		return n, nil // conn repeats an error that is not temporary
	}
	return 0, err
}

// Read implements net.Conn.
func (s *tlsStream) Read(p []byte) (int, error) {
	for len(s.in) == 0 {
		switch {
		case s.mayRead:
			if err := s.fill(); err != nil {
				return 0, err
			}
		case s.suspend == nil:
			return 0, unix.EAGAIN
		case !s.suspend(unix.EAGAIN):
			return 0, net.ErrClosed
		}
	}
	n := copy(p, s.in)
	s.in = s.in[n:]
	return n, nil
}

// fill reads into the loop's buffer, which conn empties before the loop turns
// to another client.
func (s *tlsStream) fill() error {
	s.mayRead = false
	buffer := s.client.loop.encrypted
	n, err := unix.Read(s.client.fd, buffer)
	switch {
	case err == unix.EAGAIN || err == unix.EINTR:
		return nil
	case n == 0:
		return io.EOF
	}
	s.in = buffer[:max(n, 0)]
	return err
}

// Write implements net.Conn.
func (s *tlsStream) Write(p []byte) (int, error) {
	c := s.client
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.tls != s || !c.writeLocked(p) {
		return 0, errClosed
	}
	return len(p), nil
}
