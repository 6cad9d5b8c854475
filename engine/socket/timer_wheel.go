package socket

import (
	"sync"
	"sync/atomic"
	"time"
)

const wheelSlots = 256

// timerWheel is the only timer for all connections: a ring of slots, one for each tick, with the
// connections that are due then. Arming, moving and removing are O(1). Reading a frame only
// stores the tick, and the wheel sees that when the connection is due.
//
// Lock order: wheel.mu is never held together with another lock, or while a connection is
// checked.
type timerWheel struct {
	// Static after newTimerWheel.
	now        func() time.Time
	start      time.Time
	resolution time.Duration
	timeout    time.Duration // Config.HeartbeatTimeout
	quit       chan struct{}

	// graceUntil is the tick before which no connection is evicted for silence. After a pause
	// of this process, pings may be unwritten and responses unread. Owned by the wheel's goroutine.
	graceUntil int64

	tick atomic.Int64 // a coarse clock, advanced by the wheel's goroutine

	mu    sync.Mutex
	slots [wheelSlots]*Conn // heads of lists linked by wheelEntry
}

// wheelEntry is the place of a connection in the wheel, guarded by wheel.mu.
type wheelEntry struct {
	prev, next *Conn
	due        int64 // 0: in no slot
	removed    bool
}

// never is the result for a connection that need not be checked again.
const never int64 = -1

func newTimerWheel(c Config) *timerWheel {
	return &timerWheel{
		now:        c.Now,
		start:      c.Now(),
		resolution: resolution(c),
		timeout:    c.HeartbeatTimeout,
		quit:       make(chan struct{}),
	}
}

// resolution returns the length of a tick: at most a second, and a fraction of the shortest
// timeout.
func resolution(c Config) time.Duration {
	shortest := min(c.HeartbeatInterval, c.HeartbeatTimeout, c.FrameTimeout, c.CloseTimeout)
	return min(max(shortest/4, 10*time.Millisecond), time.Second)
}

// ticks converts a duration to ticks, rounded up.
func (w *timerWheel) ticks(d time.Duration) int64 {
	return int64((d + w.resolution - 1) / w.resolution)
}

func (w *timerWheel) run() {
	ticker := time.NewTicker(w.resolution)
	defer ticker.Stop()
	last := time.Now() // not w.now: a jump of an injected clock is not a pause
	for {
		select {
		case <-ticker.C:
			to := int64(w.now().Sub(w.start) / w.resolution)
			woken := time.Now()
			if woken.Sub(last) > max(w.timeout/2, 2*w.resolution) {
				w.graceUntil = to + w.ticks(w.timeout)
			}
			last = woken
			w.advance(to)
		case <-w.quit:
			return
		}
	}
}

func (w *timerWheel) stop() { close(w.quit) }

// advance checks all connections that are due. After a jump of the clock it goes around the
// ring at most once.
func (w *timerWheel) advance(to int64) {
	from := w.tick.Load()
	if to <= from {
		return
	}
	w.tick.Store(to)
	for t := max(from+1, to-wheelSlots+1); t <= to; t++ {
		for c := w.takeDue(t, to); c != nil; c = w.takeDue(t, to) {
			w.arm(c, c.look(to))
		}
	}
}

// takeDue removes one due connection from the slot of tick, and returns it.
func (w *timerWheel) takeDue(tick, now int64) *Conn {
	w.mu.Lock()
	defer w.mu.Unlock()
	for c := w.slots[tick%wheelSlots]; c != nil; c = c.beat.next {
		if c.beat.due <= now {
			w.unlinkLocked(c)
			return c
		}
	}
	return nil
}

// arm schedules a check of c in the tick due, unless an earlier one is scheduled.
func (w *timerWheel) arm(c *Conn, due int64) {
	if due == never {
		return
	}
	now := w.tick.Load()
	due = min(max(due, now+1), now+wheelSlots-1)
	w.mu.Lock()
	defer w.mu.Unlock()
	switch {
	case c.beat.removed || c.beat.due != 0 && c.beat.due <= due:
		return
	case c.beat.due != 0:
		w.unlinkLocked(c)
	}
	w.linkLocked(c, due)
}

// cutOff makes the wheel abort c when its time to close is over.
func (w *timerWheel) cutOff(c *Conn) {
	by := w.tick.Load() + w.ticks(c.server.config.CloseTimeout) + 1
	c.closeBy.Store(by)
	w.arm(c, by)
}

// awaitWhole makes the wheel abort c if the present message is not complete in time.
func (w *timerWheel) awaitWhole(c *Conn) {
	by := w.tick.Load() + w.ticks(c.server.config.FrameTimeout) + 1
	c.wholeBy.Store(by)
	w.arm(c, by)
}

// remove removes c permanently.
func (w *timerWheel) remove(c *Conn) {
	w.mu.Lock()
	defer w.mu.Unlock()
	c.beat.removed = true
	if c.beat.due != 0 {
		w.unlinkLocked(c)
	}
}

func (w *timerWheel) linkLocked(c *Conn, due int64) {
	slot := &w.slots[due%wheelSlots]
	c.beat.due, c.beat.next = due, *slot
	if c.beat.next != nil {
		c.beat.next.beat.prev = c
	}
	*slot = c
}

func (w *timerWheel) unlinkLocked(c *Conn) {
	if c.beat.prev == nil {
		w.slots[c.beat.due%wheelSlots] = c.beat.next
	} else {
		c.beat.prev.beat.next = c.beat.next
	}
	if c.beat.next != nil {
		c.beat.next.beat.prev = c.beat.prev
	}
	c.beat = wheelEntry{removed: c.beat.removed}
}
