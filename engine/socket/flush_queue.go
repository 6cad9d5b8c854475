package socket

import "sync"

// shareConns is how many connections a flusher takes at a time, and how many must wait for
// each busy flusher before another one is woken.
const shareConns = 64

// inlineConns is for how many connections the caller of Server.Release writes itself.
const inlineConns = 64

// flushersFor returns the number of flushers: half of the processors. In a large room each
// flusher is always busy, whatever the rate. Further ones would split the same frames into
// more writes, and starve the readers and the committer.
func flushersFor(processors int) int { return max(1, processors/2) }

// flushQueue holds the connections that have something to write, in order of arrival. It wakes
// as few flushers as their number needs.
type flushQueue struct {
	mu         sync.Mutex
	ready      sync.Cond
	head, tail *Conn // linked by nextFlush
	count      int
	asleep     int  // flushers that wait, and have not been signalled
	awake      int  // the others
	held       bool // between Server.Hold and Release
	stopped    bool
}

func (q *flushQueue) init(flushers int) { q.ready.L, q.awake = &q.mu, flushers }

// add passes the writer's role for c to a flusher.
func (q *flushQueue) add(c *Conn) {
	q.mu.Lock()
	if q.tail == nil {
		q.head = c
	} else {
		q.tail.nextFlush = c
	}
	q.tail = c
	q.count++
	wake := (!q.held || q.count > inlineConns) && q.recruitLocked()
	q.mu.Unlock()
	if wake {
		q.ready.Signal()
	}
}

// recruitLocked reports whether the caller must wake a flusher.
func (q *flushQueue) recruitLocked() bool {
	if q.asleep == 0 || q.count <= q.awake*shareConns {
		return false
	}
	q.asleep--
	q.awake++
	return true
}

func (q *flushQueue) hold() {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.held = true
}

// release ends hold. If it returns connections the caller must write for them, and has been
// added to workers.
func (q *flushQueue) release(inline bool, workers *sync.WaitGroup) *Conn {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.held = false
	if inline && q.head != nil && q.count <= inlineConns && !q.stopped {
		workers.Add(1) // above zero already: each flusher is one
		return q.takeLocked(inlineConns)
	}
	if q.recruitLocked() {
		q.ready.Signal()
	}
	return nil
}

// take waits for connections and returns a list of them, or nil if the queue is stopped and
// empty.
func (q *flushQueue) take() *Conn {
	q.mu.Lock()
	defer q.mu.Unlock()
	for q.head == nil && !q.stopped {
		q.awake--
		q.asleep++
		q.ready.Wait()
	}
	return q.takeLocked(shareConns)
}

func (q *flushQueue) takeLocked(most int) *Conn {
	list := q.head
	if q.count <= most {
		q.head, q.tail, q.count = nil, nil, 0
		return list
	}
	last := list
	for range most - 1 {
		last = last.nextFlush
	}
	q.head, last.nextFlush = last.nextFlush, nil
	q.count -= most
	return list
}

func (q *flushQueue) stop() {
	q.mu.Lock()
	q.stopped = true
	q.mu.Unlock()
	q.ready.Broadcast()
}

// backlog reports whether a whole share of connections waits.
func (q *flushQueue) backlog() bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.count >= shareConns
}
