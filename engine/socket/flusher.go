package socket

import (
	"errors"
	"os"
	"time"

	"golang.org/x/sys/unix"
)

// batchBytes is how much a flusher writes at once. Frames up to this size are copied
// together, which costs less than one iovec each; larger ones are written from where they are.
const batchBytes = 64 << 10

// flusher writes for connections, none of which can block it: every write is non-blocking,
// and a connection whose peer accepts no more data leaves the queue until it does. One
// goroutine at a time uses a flusher.
type flusher struct {
	server  *Server
	tally   tally
	batch   []byte // frames that share a write
	records []byte // the same, encrypted; made for the first TLS connection
	call    fdCall
}

func newFlusher(s *Server) *flusher {
	f := &flusher{server: s, batch: make([]byte, batchBytes)}
	f.call.init(sendNow)
	return f
}

// run writes until the queue is stopped. It never waits for more frames to gather: while
// there is time to spare a wait only adds latency, and otherwise they gather in the queue.
func (f *flusher) run() {
	q := &f.server.flushQueue
	var last passResult
	for list := q.take(last); list != nil; list = q.take(last) {
		poller := list.poller
		last = f.pass(list)
		if q.backlog() {
			poller.yield() // reading and committing cannot catch up in larger batches, as writing can
		}
	}
}

// pass gives each connection of a list its turn.
func (f *flusher) pass(list *Conn) (r passResult) {
	for list != nil {
		c := list
		list, c.nextFlush = c.nextFlush, nil
		if c.raw == nil {
			f.server.workers.Go(func() { f.pump(c) })
			continue
		}
		r.writes++
		r.frames += f.turn(c)
	}
	return r
}

// outcome is the result of one attempt to write.
type outcome struct {
	taken    int  // bytes of the outbox that the kernel now has
	progress bool // the kernel accepted some bytes
	full     bool // and not all
}

// turn writes one batch, so that no connection holds up the others. It returns the number of
// frames that it has completed.
func (f *flusher) turn(c *Conn) (frames int) {
	var o outcome
	var err error
	if c.tls != nil {
		o, err = f.writeTLS(c)
	} else {
		o, err = f.write(c)
	}
	if err != nil {
		c.abort(&ending{code: CloseAbnormal, err: err})
		return 0
	}
	stalled := c.overdue && !o.progress
	c.overdue = false // before wrote: if nothing is left then, c may have its next writer at once
	more := true
	if o.taken > 0 {
		frames, more = c.box.wrote(o.taken)
		f.tally.wrote(frames, o.taken)
	}
	if stalled {
		c.evict(&f.tally.evictedStalled)
	}
	switch {
	case o.full:
		f.server.workers.Go(c.awaitWritable)
	case more:
		f.server.flushQueue.add(c)
	}
	return frames
}

// write writes as much as the socket accepts now.
func (f *flusher) write(c *Conn) (outcome, error) {
	data := c.box.next(f.batch)
	if data == nil {
		return outcome{}, ErrClosed
	}
	n, err := f.call.on(c.raw, data)
	if err == unix.EAGAIN {
		err = nil
	}
	return outcome{taken: n, progress: n > 0, full: n < len(data)}, err
}

// awaitWritable returns a stalled connection to the queue when its socket accepts data again
// or the write timeout is over. Linux calls a socket writable when a third of its buffer is
// free, so after a timeout one more write decides whether there was any progress.
func (c *Conn) awaitWritable() {
	_ = c.conn.SetWriteDeadline(time.Now().Add(c.server.config.WriteTimeout))
	err := c.raw.Write(writable)
	_ = c.conn.SetWriteDeadline(time.Time{})
	switch {
	case errors.Is(err, os.ErrDeadlineExceeded):
		c.overdue = true
	case err != nil:
		c.abort(&ending{code: CloseAbnormal, err: err})
		return
	}
	c.server.flushQueue.add(c)
}

// writable asks the kernel instead of waiting for the runtime poller's edge,
// which may have come before the poller was asked.
func writable(fd uintptr) bool {
	fds := []unix.PollFd{{Fd: int32(fd), Events: unix.POLLOUT}}
	n, err := unix.Poll(fds, 0)
	return n > 0 || err != nil && err != unix.EINTR
}
