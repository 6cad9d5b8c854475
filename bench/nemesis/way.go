package nemesis

import (
	"sync"
	"time"
)

// way is one direction between two nodes, for those who carry streams.
type way struct {
	mu      sync.Mutex
	rule    Rule
	free    time.Time     // when the bytes that were reserved have passed
	changed chan struct{} // closes with the next change
}

func newWay() *way { return &way{changed: make(chan struct{})} }

func (w *way) set(r Rule) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.rule = r
	close(w.changed)
	w.changed = make(chan struct{})
}

func (w *way) get() (Rule, <-chan struct{}) {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.rule, w.changed
}

// reserve returns how long some bytes take, after those of other streams.
func (w *way) reserve(bytes int) time.Duration {
	w.mu.Lock()
	defer w.mu.Unlock()
	wait := max(0, time.Until(w.free)) + w.rule.transmission(bytes)
	w.free = time.Now().Add(wait)
	return wait
}

// pass waits while the way is cut. It returns false when stop closes first.
func (w *way) pass(stop <-chan struct{}) bool {
	return w.await(stop, func(r Rule) bool { return !r.Drop })
}

// open waits while no new connection may go this way.
func (w *way) open(stop <-chan struct{}) bool {
	return w.await(stop, func(r Rule) bool { return !r.Drop && !r.Closed })
}

func (w *way) await(stop <-chan struct{}, free func(Rule) bool) bool {
	for {
		r, changed := w.get()
		if free(r) {
			return true
		}
		select {
		case <-changed:
		case <-stop:
			return false
		}
	}
}
