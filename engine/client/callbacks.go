package client

import (
	"bytes"
	"reflect"
	"runtime"
	"sync"
	"time"
)

// Callbacks run one at a time, in the order of the frames that cause them.
//
// At first the goroutine that reads the connection runs them, which needs no copy and no second
// goroutine. But a call cannot get its reply while that goroutine is in a callback. So when a
// callback makes a call, or blocks for stuckAfter while one waits, the client switches to a queue,
// permanently: a new goroutine continues to read, and the old one ends after its callbacks.
//
// The reader cannot wait for room in the queue, because the reply that a callback needs may be behind
// any number of events. So if the queue is full, it drops events and still reads replies. When the
// callbacks have caught up, the client reconnects with the last cursor that it queued, and the
// server sends the dropped events again.
//
// A queue from the start would be simpler, but adds a goroutine switch to each event, and lets
// replies overtake the events before them in programs that rely on that order.

const (
	stuckAfter    = time.Second
	maxQueued     = 8 << 20 // bytes
	entryOverhead = 128     // bytes that an entry counts besides its frame
)

// callback is an event for OnEvent, or a function.
type callback struct {
	event  Event
	cursor string // Client.Cursor once OnEvent has returned; "" leaves it

	f      func()
	result bool // f is the done of PostAsync, which is never dropped
}

func (cb *callback) size() int { return entryOverhead + len(cb.event.Data) }

// callbacks runs the callbacks of a client.
type callbacks struct {
	client *Client

	mu       sync.Mutex
	changed  sync.Cond // running has become false, or queued true
	running  bool      // a goroutine is running callbacks
	reader   *link     // that goroutine is also the reader of this link; nil if it is not
	begun    uint64    // counts callbacks
	queued   bool      // the reader no longer runs callbacks, nor waits for them
	closed   bool      // Close was called: no more events
	queue    []callback
	bytes    int    // of the queue
	results  int    // in the queue
	dropping *link  // has lost an event, so none of its later ones may be delivered
	resume   string // the cursor after all events that were delivered or are in the queue
}

// deliver runs or queues a callback. l is the link whose ReadLoop is the caller; nil for any other
// caller. It does not return if another goroutine has taken over l in the meantime.
func (q *callbacks) deliver(l *link, cb callback) {
	q.mu.Lock()
	if !q.acceptLocked(l, &cb) {
		q.mu.Unlock()
		return
	}
	if l == nil || q.running || q.queued {
		q.enqueueLocked(cb)
		for q.running && !q.queued {
			q.changed.Wait()
		}
		q.mu.Unlock()
		return
	}
	q.running, q.reader = true, l
	q.runLocked(&cb)
	q.drainLocked()
	replaced := q.queued
	q.mu.Unlock()
	if replaced {
		runtime.Goexit() // gws has no other way to leave ReadLoop and keep the connection
	}
}

// acceptLocked reports whether a callback is to be run.
func (q *callbacks) acceptLocked(l *link, cb *callback) bool {
	full := q.bytes >= maxQueued
	switch {
	case cb.f != nil:
		return cb.result || !full
	case full || q.dropping == l:
		q.dropping = l
		return false
	case cb.cursor != "":
		q.resume = cb.cursor
	}
	return true
}

func (q *callbacks) enqueueLocked(cb callback) {
	cb.event.Data = bytes.Clone(cb.event.Data)
	q.queue = append(q.queue, cb)
	q.bytes += cb.size()
	if cb.result {
		q.results++
	}
	if !q.running {
		q.running = true
		go func() {
			q.mu.Lock()
			defer q.mu.Unlock()
			q.drainLocked()
		}()
	}
}

// drainLocked runs callbacks until the queue is empty.
func (q *callbacks) drainLocked() {
	for len(q.queue) > 0 {
		cb := q.queue[0]
		q.queue[0], q.queue = callback{}, q.queue[1:]
		q.bytes -= cb.size()
		if cb.result {
			q.results--
		}
		q.runLocked(&cb)
	}
	q.queue, q.running, q.reader = nil, false, nil
	q.changed.Broadcast()
	if l := q.dropping; l != nil && l.behind.CompareAndSwap(false, true) {
		go l.cut() // closing TLS may wait
	}
}

// runLocked releases the lock while it runs a callback.
func (q *callbacks) runLocked(cb *callback) {
	if q.closed && cb.f == nil {
		return
	}
	q.begun++
	q.mu.Unlock()
	invoke(q.client, cb)
	q.mu.Lock()
}

// invoke calls the program's code. inCallback looks for it on the stack.
func invoke(c *Client, cb *callback) {
	if cb.f != nil {
		cb.f()
		return
	}
	c.cfg.OnEvent(cb.event)
	if cb.cursor != "" {
		c.setCursor(cb.cursor)
	}
	if cb.event.Type == TypeReady && !c.wasOpened() {
		close(c.opened)
	}
}

// inCallback reports whether the caller runs inside a callback of any client. The signatures of
// callbacks and of Close have no context that could say so.
func inCallback() bool {
	name := runtime.FuncForPC(reflect.ValueOf(invoke).Pointer()).Name()
	stack := make([]uintptr, 64)
	n := runtime.Callers(0, stack)
	for ; n == len(stack); n = runtime.Callers(0, stack) {
		stack = make([]uintptr, 2*n)
	}
	for frames := runtime.CallersFrames(stack[:n]); ; {
		if f, more := frames.Next(); f.Function == name || !more {
			return f.Function == name
		}
	}
}

// blocking returns the number of the callback that keeps the client from reading; 0 if none does.
func (q *callbacks) blocking() uint64 {
	q.mu.Lock()
	defer q.mu.Unlock()
	if !q.running || q.queued {
		return 0
	}
	return q.begun
}

// startQueueing makes reading independent of callbacks.
func (q *callbacks) startQueueing() {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.queued = true
	q.changed.Broadcast()
	if q.reader != nil {
		go q.client.run(q.reader)
		q.reader = nil
	}
}

// close drops the events that have not been delivered, and all later ones.
func (q *callbacks) close() {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.closed = true
}

// wait returns when no callback is left.
func (q *callbacks) wait() {
	q.mu.Lock()
	defer q.mu.Unlock()
	for q.running {
		q.changed.Wait()
	}
}

// resumeCursor returns the cursor for the next connection.
func (q *callbacks) resumeCursor() string {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.resume
}

// waitingResults returns how many results of PostAsync are in the queue.
func (q *callbacks) waitingResults() int {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.results
}
