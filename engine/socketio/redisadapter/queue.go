package redisadapter

import (
	"errors"
	"sync"
	"time"
)

// entryOverhead is what a queued message costs besides its bytes.
const entryOverhead = 128

var (
	errQueueFull = errors.New("too many messages wait for Redis")
	errExpired   = errors.New("a message has waited too long for Redis")
)

// entry is a queued message. One without a channel is not published: see Flush.
type entry struct {
	message
	queued time.Time
	done   chan<- result // has room; nil if nobody waits
}

type result struct {
	subscribers int
	err         error
}

func (e *entry) size() int { return len(e.channel) + len(e.payload) + entryOverhead }

// queue holds the messages that wait for the link. They expire, so that the end of an outage
// does not replay old events and disconnections.
type queue struct {
	maxBytes int
	maxAge   time.Duration
	drop     func(cause error) // reports the loss of a message for which nobody waits
	ready    chan struct{}     // signals work for the link

	mu      sync.Mutex
	entries []entry
	bytes   int   // of entries, and of those taken but not finished
	down    error // why there is no link; nil while there is one, and before the first attempt
}

func newQueue(maxBytes int, maxAge time.Duration, drop func(error)) *queue {
	return &queue{maxBytes: maxBytes, maxAge: maxAge, drop: drop, ready: make(chan struct{}, 1)}
}

func (q *queue) wake() {
	select {
	case q.ready <- struct{}{}:
	default:
	}
}

func (q *queue) empty() bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.bytes == 0
}

// put adds a message. An empty queue accepts one of any size.
func (q *queue) put(m message, done chan<- result) {
	q.expire()
	e := entry{m, time.Now(), done}
	var err error
	q.mu.Lock()
	switch {
	case q.down != nil && (done != nil || q.down == errClosed):
		err = q.down
	case q.bytes > 0 && q.bytes+e.size() > q.maxBytes:
		err = errQueueFull
	default:
		q.entries = append(q.entries, e)
		q.bytes += e.size()
	}
	q.mu.Unlock()
	if err != nil {
		q.report(&e, result{err: err})
		return
	}
	q.wake()
}

func (q *queue) expire() {
	q.mu.Lock()
	var old []entry
	for len(q.entries) > 0 && time.Since(q.entries[0].queued) > q.maxAge {
		old = append(old, q.entries[0])
		q.entries[0], q.entries = entry{}, q.entries[1:]
	}
	q.mu.Unlock()
	q.fail(old, errExpired)
}

// take removes all entries. The caller passes each to finish.
func (q *queue) take() []entry {
	q.expire()
	q.mu.Lock()
	defer q.mu.Unlock()
	entries := q.entries
	q.entries = nil
	return entries
}

func (q *queue) finish(e *entry, r result) {
	q.mu.Lock()
	q.bytes -= e.size()
	q.mu.Unlock()
	q.report(e, r)
}

func (q *queue) fail(entries []entry, cause error) {
	for i := range entries {
		q.finish(&entries[i], result{err: cause})
	}
}

func (q *queue) report(e *entry, r result) {
	if e.done != nil {
		e.done <- r
	} else if r.err != nil {
		q.drop(r.err)
	}
}

// setDown records why there is no link, or nil if there is one. Without a link, the entries
// for which somebody waits fail.
func (q *queue) setDown(cause error) {
	q.mu.Lock()
	var kept, failed []entry
	for _, e := range q.entries {
		if cause != nil && e.done != nil {
			failed = append(failed, e)
		} else {
			kept = append(kept, e)
		}
	}
	q.down, q.entries = cause, kept
	q.mu.Unlock()
	q.fail(failed, cause)
}
