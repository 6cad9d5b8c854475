package socket

import (
	"io"
	"net"
	"sync"

	"golang.org/x/sys/unix"
)

// readBytes is the size of the pooled read buffers. A connection has one only while it
// contains data.
const readBytes = 4 << 10

var readBuffers = sync.Pool{New: func() any { return new([readBytes]byte) }}

// stream is the net.Conn that gws uses. gws reads the client's frames from it. It
// intercepts gws's writes, because only the outbox may write. One goroutine at a time
// reads, and owns every field; while the connection is parked nobody does.
type stream struct {
	net.Conn
	c        *Conn
	deflated bool // permessage-deflate is negotiated; fixed after the handshake
	upgraded bool // the handshake is complete: from now on, gws calls Write and Close of its own accord

	frames frameScanner
	buffer *[readBytes]byte // nil while it would be empty
	in     []byte           // data that gws has not read yet
	err    error            // the error of the last read, after which reading ends

	// The argument and results of try, which is tryRead.
	try     func(fd uintptr) bool
	into    []byte
	n       int
	failure error

	turn  int  // bytes read since other connections had their turn
	empty bool // the last read emptied the socket
	armed bool // the descriptor is in the poller's set
	stays bool // it is not parked any more: the poller did not accept it, or it is closing

	closeCode uint16 // code of the close frame that gws wrote; 0 if none
	ended     bool   // the peer has closed, in an orderly way or not: no more data follows
}

// Read returns the data that has arrived, or waits for more. If it would wait at the end of
// a frame, and the poller can do so instead, it does not return.
func (s *stream) Read(p []byte) (int, error) {
	if s.err != nil {
		return 0, s.err
	}
	n, err := s.read(p)
	if err == errWouldBlock {
		s.leave()
	}
	if err != nil {
		s.err = err
		s.release()
		return 0, err
	}
	s.follow(p[:n])
	return n, nil
}

func (s *stream) read(p []byte) (int, error) {
	if len(s.in) == 0 && len(p) >= readBytes {
		return s.fill(p)
	}
	if len(s.in) == 0 {
		if _, err := s.fill(nil); err != nil {
			return 0, err
		}
	}
	n := copy(p, s.in)
	if s.in = s.in[n:]; len(s.in) == 0 {
		s.release()
	}
	return n, nil
}

// follow scans the frames. Only a complete frame is a sign of life.
func (s *stream) follow(p []byte) {
	done := s.frames.advance(p)
	if done.frames > 0 {
		s.c.seen.Store(s.c.server.timerWheel.tick.Load())
		s.c.tally.framesIn.Add(uint64(done.frames))
	}
	if done.whole && s.c.wholeBy.Load() != 0 {
		s.c.wholeBy.Store(0)
	}
}

// willWait is called before a read waits. The deadline of a message starts with the first
// wait inside it, so that messages which arrive at once cost nothing.
func (s *stream) willWait() {
	if !s.frames.atMessage() && s.c.wholeBy.Load() == 0 {
		s.c.server.timerWheel.awaitWhole(s.c)
	}
}

// fill waits for data, and reads it into direct or a buffer. It returns errWouldBlock if the
// poller can wait instead.
func (s *stream) fill(direct []byte) (int, error) {
	switch {
	case s.c.tls != nil:
		return s.fillTLS(direct)
	case s.c.raw == nil:
		return s.fillBlocking(direct)
	}
	n, err := s.receive(direct)
	return s.arrived(direct, n, err)
}

// receive reads from the socket into p, or into a buffer if p is nil. If the socket is empty it
// waits, or returns errWouldBlock if the poller can wait instead.
func (s *stream) receive(p []byte) (int, error) {
	s.into = p
	err := s.c.raw.Read(s.try)
	n := s.n
	s.into = nil
	switch {
	case err != nil:
		return 0, err
	case s.failure != nil:
		return 0, s.failure
	case n == 0:
		return 0, io.EOF
	}
	s.yield(n)
	return n, nil
}

// tryRead is called by the runtime's poller until it returns true. So no buffer is
// allocated while the peer is silent.
func (s *stream) tryRead(fd uintptr) bool {
	if s.empty && s.canPark() { // the poller will report data that has arrived since
		return s.ranDry()
	}
	p := s.target(s.into)
	s.c.reported.Store(false)
	for s.failure = unix.EINTR; s.failure == unix.EINTR; {
		s.n, s.failure = receiveNow(fd, p)
	}
	if s.failure == unix.EAGAIN {
		return s.ranDry()
	}
	// The poller reports the end of the stream only once, perhaps together with the last data.
	s.empty = s.n < len(p) && !s.c.hungUp.Load()
	return true
}

// ranDry reports whether the goroutine may leave, because the socket is empty.
func (s *stream) ranDry() bool {
	if s.into == nil {
		s.release()
	}
	s.willWait()
	s.empty, s.failure = false, errWouldBlock
	return s.canPark()
}

func (s *stream) fillBlocking(direct []byte) (int, error) {
	s.willWait()
	n, err := s.Conn.Read(s.target(direct))
	if n > 0 {
		err = nil // the next read returns it again
	} else if err == nil {
		err = io.EOF
	}
	return s.arrived(direct, n, err)
}

// arrived records the result of a read into target(direct), and returns it.
func (s *stream) arrived(direct []byte, n int, err error) (int, error) {
	s.c.tally.bytesIn.Add(uint64(n))
	if direct == nil && err == nil {
		s.in = s.buffer[:n]
	}
	return n, err
}

func (s *stream) target(direct []byte) []byte {
	if direct != nil {
		return direct
	}
	if s.buffer == nil {
		s.buffer = readBuffers.Get().(*[readBytes]byte)
	}
	return s.buffer[:]
}

func (s *stream) release() {
	if s.buffer != nil {
		readBuffers.Put(s.buffer)
	}
	s.buffer, s.in = nil, nil
}

// Write receives the frames that gws writes. Of its own accord it writes only the close
// frame, to answer or end a connection. Write records its code for Conn.closing, which
// decides what to send. Everything else goes through the outbox.
func (s *stream) Write(p []byte) (int, error) {
	switch {
	case !s.upgraded:
		return s.Conn.Write(p)
	case len(p) >= 2 && p[0] == final|opClose:
		if len(p) >= 4 {
			s.closeCode = uint16(p[2])<<8 | uint16(p[3])
		}
	default:
		s.c.Send(append([]byte(nil), p...))
	}
	return len(p), nil
}

// Close is called by gws right after its close frame, which has not been sent yet.
func (s *stream) Close() error {
	if s.upgraded {
		return nil
	}
	return s.Conn.Close()
}
