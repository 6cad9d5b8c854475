package engine

import "context"

type waiter struct {
	position Position
	reached  chan struct{}
}

func (h *hub) waitFor(ctx context.Context, p Position) error {
	h.mu.Lock()
	if h.position.Covers(p) {
		h.mu.Unlock()
		return nil
	}
	w := &waiter{position: p.Beyond(h.position), reached: make(chan struct{})}
	if len(h.waiters) >= maxWaiters || h.waiting+len(w.position.marks) > maxWaiterMarks {
		h.mu.Unlock()
		return ErrNotCaughtUp
	}
	h.waiters[w] = struct{}{}
	h.waiting += len(w.position.marks)
	h.mu.Unlock()
	select {
	case <-w.reached:
		return nil
	case <-ctx.Done():
		h.mu.Lock()
		h.forgetLocked(w)
		h.mu.Unlock()
		return ErrNotCaughtUp
	}
}

func (h *hub) forgetLocked(w *waiter) {
	if _, ok := h.waiters[w]; ok {
		delete(h.waiters, w)
		h.waiting -= len(w.position.marks)
	}
}

// remove takes out element i by moving the last one there.
func remove[T any](s []T, i int) []T {
	var zero T
	last := len(s) - 1
	s[i], s[last] = s[last], zero
	return s[:last]
}
