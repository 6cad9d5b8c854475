package inflight

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/klatch-chat/klatch/engine"
)

// ErrUnread refuses a request of a user who has used up their share.
var ErrUnread = &engine.Error{
	Code:       engine.CodeRateLimited,
	Message:    "too many responses to this user have not been read yet: read them or close their connections, then try again",
	RetryAfter: time.Second,
}

var errBusy = &engine.Error{
	Code:       engine.CodeUnavailable,
	Message:    "the node has no memory for this response while other clients read theirs: try again",
	RetryAfter: time.Second,
}

// reclaimEvery is how often a request that waits for other users looks for responses to abort.
const reclaimEvery = 100 * time.Millisecond

// pool is a semaphore with a share for each user.
type pool struct {
	// Fixed.
	limit, share int
	mostWaiting  int // of one user; 0: no limit

	mu      sync.Mutex
	used    int
	users   map[engine.ID]int   // what each holds; absent if nothing
	turns   []*queue            // of the users who wait, in the order in which they are served
	blocked *waiter             // the first that holds nothing and finds no room; nobody may overtake it
	sending map[*Hold]time.Time // those that can be aborted, and from when
}

// queue is the requests of a user that wait, oldest first. It is never empty.
type queue struct {
	user    engine.ID
	waiters []*waiter
	served  bool // the user has had a turn, so those who have not go first
}

type waiter struct {
	size    int
	granted chan *Hold
}

// Hold is a part of a pool. Its methods may be called on nil.
type Hold struct {
	// Fixed.
	pool *pool // nil: it is not counted
	user engine.ID
	size int

	mu       sync.Mutex // held while abort runs
	abort    func()
	released bool
}

// Sending says that the response now waits for its client. abort must end it soon, and must not block.
// It is called at most once, and never after Release has returned.
func (h *Hold) Sending(abort func()) {
	if h == nil {
		return
	}
	p := h.pool
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.sending == nil {
		p.sending = map[*Hold]time.Time{}
	}
	h.abort, p.sending[h] = abort, time.Now().Add(timeFor(h.size))
}

// Release returns the part to its pool. Only the first call has an effect.
func (h *Hold) Release() {
	if h == nil {
		return
	}
	h.mu.Lock()
	again := h.released
	h.released = true
	h.mu.Unlock()
	p := h.pool
	if again || p == nil {
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	delete(p.sending, h)
	p.used -= h.size
	if p.users[h.user] -= h.size; p.users[h.user] == 0 {
		delete(p.users, h.user)
	}
	p.grantLocked()
}

func (h *Hold) cancel() {
	h.mu.Lock()
	defer h.mu.Unlock()
	if abort := h.abort; abort != nil && !h.released {
		h.abort = nil
		abort()
	}
}

// try returns a hold, or nil if the request would have to wait.
func (p *pool) try(user engine.ID, size int) *Hold {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.blocked != nil || !p.fitsLocked(user, size) || p.turnLocked(user) >= 0 {
		return nil
	}
	return p.takeLocked(user, size)
}

// wait returns a hold when it is the request's turn.
func (p *pool) wait(ctx context.Context, user engine.ID, size int, deadline time.Time) (*Hold, error) {
	w := &waiter{size, make(chan *Hold, 1)}
	if !p.enter(user, w) {
		return nil, ErrUnread
	}
	tick := time.NewTicker(reclaimEvery)
	defer tick.Stop()
	for {
		select {
		case h := <-w.granted:
			return h, nil
		case <-ctx.Done():
			h, _ := p.leave(user, w)
			h.Release()
			return nil, &engine.Error{Code: engine.CodeUnavailable, Message: errBusy.Message, RetryAfter: time.Second, Err: ctx.Err()}
		case now := <-tick.C:
			if !now.Before(deadline) {
				return p.leave(user, w)
			}
			for _, h := range p.overdue(w, now) {
				h.cancel()
			}
		}
	}
}

func (p *pool) enter(user engine.ID, w *waiter) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	switch i := p.turnLocked(user); {
	case i < 0:
		q := &queue{user, []*waiter{w}, p.users[user] > 0}
		if i = slices.IndexFunc(p.turns, func(other *queue) bool { return other.served }); i < 0 || q.served {
			i = len(p.turns)
		}
		p.turns = slices.Insert(p.turns, i, q)
	case len(p.turns[i].waiters) == p.mostWaiting:
		return false
	default:
		p.turns[i].waiters = append(p.turns[i].waiters, w)
	}
	p.grantLocked()
	return true
}

// leave ends a wait. It returns the hold if that has just been granted, and otherwise the refusal.
func (p *pool) leave(user engine.ID, w *waiter) (*Hold, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if len(w.granted) > 0 {
		return <-w.granted, nil
	}
	i := p.turnLocked(user)
	q := p.turns[i]
	if q.waiters = slices.DeleteFunc(q.waiters, func(other *waiter) bool { return other == w }); len(q.waiters) == 0 {
		p.turns = slices.Delete(p.turns, i, i+1)
	}
	p.grantLocked()
	if p.users[user] > 0 {
		return nil, ErrUnread
	}
	return nil, errBusy
}

// overdue returns the responses to abort so that w fits, if w is what everybody waits for. Those that
// have been aborted stay the first until they end, so no more are aborted than necessary.
func (p *pool) overdue(w *waiter, now time.Time) (late []*Hold) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.blocked != w {
		return nil
	}
	for h, due := range p.sending {
		if !now.Before(due) {
			late = append(late, h)
		}
	}
	slices.SortFunc(late, func(a, b *Hold) int { return p.sending[a].Compare(p.sending[b]) })
	// The others who wait need room too, and an abort may take seconds.
	missing := p.used - p.limit
	for _, q := range p.turns {
		if p.users[q.user] == 0 {
			missing += q.waiters[0].size
		}
	}
	for i, h := range late {
		if missing -= h.size; missing <= 0 {
			return late[:i+1]
		}
	}
	return late
}

func (p *pool) turnLocked(user engine.ID) int {
	return slices.IndexFunc(p.turns, func(q *queue) bool { return q.user == user })
}

func (p *pool) fitsLocked(user engine.ID, size int) bool {
	if held := p.users[user]; held > 0 {
		return held+size <= p.share && p.used+size <= p.limit/2
	}
	return p.used == 0 || p.used+size <= p.limit
}

func (p *pool) takeLocked(user engine.ID, size int) *Hold {
	if p.users == nil {
		p.users = map[engine.ID]int{}
	}
	p.used += size
	p.users[user] += size
	return &Hold{pool: p, user: user, size: size}
}

// grantLocked serves the waiting users in turn. One who is served goes to the end of the line.
func (p *pool) grantLocked() {
	p.blocked = nil
	for i := 0; i < len(p.turns); {
		q := p.turns[i]
		switch w := q.waiters[0]; {
		case p.fitsLocked(q.user, w.size):
			w.granted <- p.takeLocked(q.user, w.size) // never blocks: it has room for its only value
			p.turns = slices.Delete(p.turns, i, i+1)
			if q.waiters, q.served = q.waiters[1:], true; len(q.waiters) > 0 {
				p.turns = append(p.turns, q)
			}
		case p.users[q.user] == 0:
			p.blocked = w
			return
		default:
			i++
		}
	}
}
