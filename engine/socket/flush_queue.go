package socket

import "sync"

// shareConns is how many connections a flusher takes at a time, and how many must wait for
// each busy flusher before another one is woken.
const shareConns = 64

// The caller of Server.Release writes itself for up to inlineConns connections if it is idle, and otherwise
// for up to busyInlineConns. So few writes cost less than waking a flusher.
const (
	inlineConns     = 64
	busyInlineConns = 16
)

// crowdConns is the length of the bulk lane above which its first lap has all flushers.
const crowdConns = 2048

// busyConns is how many connections in the prompt lane during that lap show that other clients are active.
const busyConns = 4

// passResult is what a flusher has written for one list of connections.
type passResult struct{ writes, frames int }

// flushQueue holds the connections that have something to write, in order of arrival. It wakes
// as few flushers as their number needs.
//
// It has two lanes, so that a large room does not delay a small one. A connection that has only frames
// of Conn.SendBulk waits in the bulk lane, and any other frame moves it to the prompt lane. Each
// share begins with the prompt lane, and leaves up to half of its places to the other.
//
// There is a flusher for each processor, but while writes carry two frames or more on average,
// only half of them work. That happens in a busy large room, where further flushers would split
// the same frames into more writes, and starve the readers and the committer. In small rooms
// each frame needs its own write however long it waits, so there every flusher helps. So does
// each in the first lap through a crowd, which may be the only one, unless other clients need the processors.
type flushQueue struct {
	mu           sync.Mutex
	ready        sync.Cond
	prompt, bulk lane
	count        int  // of both
	peak, lap    int  // since the bulk lane was empty: the most that waited there, and how many were taken
	others       int  // since then too: how many were taken from the prompt lane
	asleep       int  // flushers that wait, and have not been signalled
	awake        int  // the others
	batching     bool // the writes of the last whole share carried two frames or more on average
	held         bool // between Server.Hold and Release
	stopped      bool
}

func (q *flushQueue) init(flushers int) { q.ready.L, q.awake = &q.mu, flushers }

// add passes the writer's role for c to a flusher.
func (q *flushQueue) add(c *Conn) {
	q.mu.Lock()
	if c.box.urgent.Load() {
		q.prompt.push(c)
	} else {
		q.bulk.push(c)
		q.peak = max(q.peak, q.bulk.count)
	}
	q.count++
	// While the committer publishes to a crowd, further flushers would take its processor.
	wake := (!q.held || q.prompt.count > inlineConns || q.count > inlineConns && q.awake == 0) && q.recruitLocked()
	q.mu.Unlock()
	if wake {
		q.ready.Signal()
	}
}

// promote moves c to the prompt lane, if it waits in the other. Otherwise the next add sees that it is urgent.
func (q *flushQueue) promote(c *Conn) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if c.lane == &q.bulk {
		q.bulk.remove(c)
		q.prompt.push(c)
	}
}

// limitLocked returns how many flushers may be awake.
func (q *flushQueue) limitLocked() int {
	half := q.batching
	if q.peak > crowdConns && q.lap <= 2*q.peak { // flushers take some before the last arrives
		half = q.others > busyConns
	}
	if half {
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

// release ends hold. If no more than most connections wait, it returns them. The caller must then write
// for them, and has been added to workers.
func (q *flushQueue) release(most int, workers *sync.WaitGroup) *Conn {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.held = false
	if q.count > 0 && q.count <= most && !q.stopped {
		workers.Add(1) // above zero already: each flusher is one
		return q.takeLocked(inlineConns)
	}
	for q.recruitLocked() {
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
	for (q.count == 0 || q.awake > q.limitLocked()) && !q.stopped {
		q.awake--
		q.asleep++
		q.ready.Wait()
	}
	return q.takeLocked(shareConns)
}

func (q *flushQueue) takeLocked(most int) *Conn {
	prompt := min(q.prompt.count, most-min(q.bulk.count, most/2))
	bulk := min(q.bulk.count, most-prompt)
	q.count -= prompt + bulk
	q.others += prompt
	if q.lap += bulk; bulk == q.bulk.count {
		q.peak, q.lap, q.others = 0, 0, 0
	}
	return q.prompt.take(prompt, q.bulk.take(bulk, nil))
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
