package enginetest

import (
	"sync/atomic"
	"time"
)

// Clock moves only when a test moves it.
type Clock struct{ nanos atomic.Int64 }

// NewClock returns a clock that shows the present time.
func NewClock() *Clock {
	c := &Clock{}
	c.nanos.Store(time.Now().UnixNano())
	return c
}

// Now is for engine.Config.
func (c *Clock) Now() time.Time { return time.Unix(0, c.nanos.Load()) }

// Forward moves the clock.
func (c *Clock) Forward(d time.Duration) { c.nanos.Add(int64(d)) }
