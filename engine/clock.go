package engine

import (
	"sync"
	"time"
)

// Clock is a hybrid logical clock (Kulkarni et al., "Logical Physical Clocks and Consistent
// Snapshots in Globally Distributed Databases", 2014). Its stamps rise strictly, stay close
// to wall time, and are above every stamp that it has observed. So an event that was
// written after seeing another sorts after it.
type Clock struct {
	now func() time.Time

	mu   sync.Mutex
	last Stamp
}

// NewClock returns a clock that reads wall time from now, which may jump in either
// direction.
func NewClock(now func() time.Time) *Clock { return &Clock{now: now} }

// Next returns a stamp above all that it returned or observed before. Once the 65,536
// stamps of a millisecond are used up, it runs ahead of wall time.
func (c *Clock) Next() Stamp { return c.take(1) }

// take returns the first of n consecutive stamps.
func (c *Clock) take(n Stamp) Stamp {
	wall := StampAt(c.now())
	c.mu.Lock()
	defer c.mu.Unlock()
	first := max(c.last+1, wall)
	c.last = first + n - 1
	return first
}

// Last returns the greatest stamp that it returned or observed.
func (c *Clock) Last() Stamp {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.last
}

// Observe makes later stamps greater than s.
func (c *Clock) Observe(s Stamp) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.last = max(c.last, s)
}
