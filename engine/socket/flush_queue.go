package socket

import "sync"

// shareConns is how many connections a flusher takes at a time, and how many must wait for
// each busy flusher before another one is woken.
const shareConns = 64

// inlineConns is for how many connections the caller of Server.Release writes itself.
const inlineConns = 64

// passResult is what a flusher has written for one list of connections.
type passResult struct{ writes, frames int }

// flushQueue holds the connections that have something to write, in order of arrival. It wakes
// as few flushers as their number needs.
//
// There is a flusher for each processor, but while writes carry two frames or more on average,
// only half of them work. That happens in a busy large room, where further flushers would split
// the same frames into more writes, and starve the readers and the committer. In small rooms
// each frame needs its own write however long it waits, so there every flusher helps.
type flushQueue struct {
	mu         sync.Mutex
	ready      sync.Cond
	head, tail *Conn // linked by nextFlush
	count      int
	asleep     int  // flushers that wait, and have not been signalled
	awake      int  // the others
	batching   bool // the writes of the last whole share carried two frames or more on average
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

// limitLocked returns how many flushers may be awake.
func (q *flushQueue) limitLocked() int {
	if q.batching {
		return max(1, (q.awake+q.asleep)/2)
	}
	return q.awake + q.asleep
}

// recruitLocked reports whether the caller must wake a flusher.
func (q *flushQueue) recruitLocked() bool {
	if q.awake >= q.limitLocked() || q.count <= q.awake*shareConns {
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
// empty. last describes the caller's previous list.
func (q *flushQueue) take(last passResult) *Conn {
	q.mu.Lock()
	defer q.mu.Unlock()
	if last.writes == shareConns {
		q.batching = last.frames >= 2*last.writes
		if q.recruitLocked() {
			q.ready.Signal()
		}
	}
	for (q.head == nil || q.awake > q.limitLocked()) && !q.stopped {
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
