package listen

import (
	"errors"
	"log/slog"
	"net"
	"net/http"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/klatch-chat/klatch/engine/socket"
	"github.com/klatch-chat/klatch/internal/lib/background"
)

// queue holds new connections until http.Server has time for them. It accepts
// them from the kernel at once, because a connection that does not fit into the
// kernel's queue is retried by TCP only seconds later. It passes them on a few at a
// time, because http.Server starts a goroutine for each, and thousands of those would
// starve the one that accepts. A queued connection costs a descriptor and a few
// hundred bytes.
//
// A connection occupies a slot from Accept until its first response, or until it is
// hijacked or closed. After bounds.slotTime the slot is free in any case, so that a
// client that sends no request blocks nobody; http.Server's timeouts end that client.
// When the queue is full, it answers 503 itself.
type queue struct {
	net.Listener
	log    *slog.Logger
	bounds Bounds
	tls    bool // then a rejection has no text: the handshake is http.Server's
	gate   *socket.Gate

	wake     chan struct{} // signals that ready is not empty
	failed   chan error    // from the kernel, for Accept
	rejected chan rejectedConn
	done     chan struct{} // closed by Close
	workers  sync.WaitGroup
	close    func() error

	rejections atomic.Uint64

	mu     sync.Mutex
	conns  map[net.Conn]*queuedConn // queued, or with http.Server
	ready  []*queuedConn            // for Accept, in order
	closed bool
}

// Bounds are the limits of a queue. connections leaves descriptors for the
// store, which fails if it cannot open a file.
type Bounds struct {
	slots       int           // connections between Accept and their first response
	slotTime    time.Duration // that each may occupy a slot
	queued      int
	connections int        // queued ones, those of HTTP, and hijacked ones
	hijacked    func() int // returns how many were hijacked and are still open
}

// BoundsFor returns bounds for a number of connections, queued, of HTTP and hijacked, of which
// hijacked returns the last. It allows a few slots for each processor: a request takes far less than
// a millisecond.
func BoundsFor(connections int, hijacked func() int) Bounds {
	return Bounds{
		slots: 16 * background.Processors(), slotTime: 50 * time.Millisecond,
		queued: 16 << 10, connections: connections, hijacked: hijacked,
	}
}

// newHandshakeGate lets the TLS handshakes use about half of the processors. One takes about a millisecond, unless
// it waits for a certificate.
func newHandshakeGate() *socket.Gate {
	return socket.NewGate(background.Processors()/2, 2*time.Millisecond)
}

// acceptPause is the time between two attempts while the kernel lacks descriptors or memory.
const acceptPause = 100 * time.Millisecond

type queuedConn struct {
	conn     net.Conn
	turn     socket.Turn
	accepted bool // guarded by queue.mu
}

// newQueue accepts connections from a listener until Close, which closes that too.
// connState must be the ConnState of the http.Server.
func newQueue(from net.Listener, bounds Bounds, tls bool, log *slog.Logger) *queue {
	q := &queue{
		Listener: from, log: log, bounds: bounds, tls: tls,
		gate:     socket.NewGate(bounds.slots, bounds.slotTime),
		wake:     make(chan struct{}, 1),
		failed:   make(chan error),
		rejected: make(chan rejectedConn, maxRejected),
		done:     make(chan struct{}),
		conns:    map[net.Conn]*queuedConn{},
	}
	q.close = sync.OnceValue(q.shut)
	q.workers.Go(q.acceptAll)
	q.workers.Go(q.drainRejected)
	return q
}

// acceptAll accepts connections from the kernel until the listener closes.
func (q *queue) acceptAll() {
	defer close(q.rejected)
	short := false
	for {
		conn, err := q.Listener.Accept()
		switch {
		case err == nil:
			short = false
			q.add(conn)
		case isShortage(err):
			if !short {
				q.log.Warn("cannot accept connections: out of file descriptors or memory", "err", err)
			}
			short = true
			q.pause()
		case !q.fail(err):
			return
		}
	}
}

// add queues a connection, or rejects it.
func (q *queue) add(conn net.Conn) {
	c := &queuedConn{conn: conn}
	if !q.admit(c) {
		q.reject(conn)
		return
	}
	q.gate.Enter(&c.turn, func() { q.pass(c) })
}

func (q *queue) admit(c *queuedConn) bool {
	queued, hijacked := q.gate.Waiting(), q.bounds.hijacked()
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.closed || queued >= q.bounds.queued || len(q.conns)+hijacked >= q.bounds.connections {
		return false
	}
	q.conns[c.conn] = c
	return true
}

// isShortage reports whether an error ends by itself when other connections close.
func isShortage(err error) bool {
	return errors.Is(err, syscall.EMFILE) || errors.Is(err, syscall.ENFILE) || errors.Is(err, syscall.ENOBUFS) || errors.Is(err, syscall.ENOMEM)
}

func (q *queue) pause() {
	select {
	case <-time.After(acceptPause):
	case <-q.done:
	}
}

// fail makes Accept return an error, and reports whether to accept more.
func (q *queue) fail(err error) bool {
	select {
	case q.failed <- err:
		return !errors.Is(err, net.ErrClosed)
	case <-q.done:
		return false
	}
}

// pass makes Accept return a connection.
func (q *queue) pass(c *queuedConn) {
	q.mu.Lock()
	q.ready = append(q.ready, c)
	q.mu.Unlock()
	select {
	case q.wake <- struct{}{}:
	default:
	}
}

// Accept implements net.Listener.
func (q *queue) Accept() (net.Conn, error) {
	for {
		if c := q.next(); c != nil {
			return c.conn, nil
		}
		select {
		case <-q.wake:
		case err := <-q.failed:
			return nil, err
		case <-q.done:
			return nil, net.ErrClosed
		}
	}
}

func (q *queue) next() *queuedConn {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.closed || len(q.ready) == 0 {
		return nil
	}
	c := q.ready[0]
	c.accepted = true
	if q.ready = q.ready[1:]; len(q.ready) == 0 {
		q.ready = nil
	}
	return c
}

// connState is for http.Server.ConnState. It frees the slots.
func (q *queue) connState(conn net.Conn, state http.ConnState) {
	if state == http.StateNew || state == http.StateActive {
		return
	}
	if wrapped, ok := conn.(interface{ NetConn() net.Conn }); ok { // a tls.Conn
		conn = wrapped.NetConn()
	}
	q.mu.Lock()
	c := q.conns[conn]
	if state != http.StateIdle {
		delete(q.conns, conn)
	}
	q.mu.Unlock()
	if c != nil {
		q.gate.Leave(&c.turn)
	}
}

// Close implements net.Listener. It closes the connections that are still queued.
func (q *queue) Close() error { return q.close() }

func (q *queue) shut() error {
	close(q.done)
	err := q.Listener.Close()
	q.workers.Wait()
	for _, c := range q.removeQueued() {
		q.gate.Leave(&c.turn)
		_ = c.conn.Close()
	}
	return err
}

// removeQueued returns the connections that Accept has not returned, and never will.
func (q *queue) removeQueued() (queued []*queuedConn) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.closed = true
	for conn, c := range q.conns {
		if !c.accepted {
			queued = append(queued, c)
			delete(q.conns, conn)
		}
	}
	q.ready = nil
	return queued
}

// Stats says what a queue holds and has done.
type Stats struct {
	Queued      int
	Connections int    // queued ones, and those of HTTP
	Hijacked    int    // that are still open
	Rejected    uint64 // since the start
}

func (q *queue) stats() Stats {
	q.mu.Lock()
	connections := len(q.conns)
	q.mu.Unlock()
	return Stats{q.gate.Waiting(), connections, q.bounds.hijacked(), q.rejections.Load()}
}
