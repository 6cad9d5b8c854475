package socket

import (
	"sync"
	"sync/atomic"
	"testing"
)

// Every piece is done once, however many come at once, and of those who did it
// no more than most wait for the next.
func TestCrewDoesEveryPieceOnce(t *testing.T) {
	const pieces, most = 10_000, 8
	var done [pieces]atomic.Int32
	var all sync.WaitGroup
	c := &workerPool[int]{most: most, work: func(i int) { done[i].Add(1); all.Done() }}
	c.start()
	eventually(t, "all wait", func() bool { return c.waiting() == most })
	all.Add(pieces)
	for i := range pieces {
		c.do(i)
	}
	all.Wait()
	for i := range done {
		if n := done[i].Load(); n != 1 {
			t.Fatalf("piece %d was done %d times", i, n)
		}
	}
	eventually(t, "all wait again", func() bool { return c.waiting() == most })
	c.stop()
	all.Add(1)
	c.do(0) // after stop it is done all the same
	all.Wait()
	eventually(t, "nobody waits", func() bool { return c.waiting() == 0 })
}

func (c *workerPool[T]) waiting() int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return len(c.idle)
}

// Tasks that block keep no other task waiting.
func TestPoolRunsBlockedTasksTogether(t *testing.T) {
	const tasks = 500
	var begun sync.WaitGroup
	ended := make(chan struct{})
	p := &workerPool[int]{most: 2, work: func(int) { begun.Done(); begun.Wait(); ended <- struct{}{} }}
	p.start()
	defer p.stop()
	begun.Add(tasks)
	for i := range tasks {
		p.do(i)
	}
	for range tasks {
		receive(t, ended, "a task that waits for all others")
	}
}
