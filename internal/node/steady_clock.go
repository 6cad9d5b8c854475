package node

import (
	"log/slog"
	"sync"
	"time"
)

// steadyClock is the time by which a node dates messages. It follows the machine's clock, but
// not when somebody sets that: after one message from next year, all later ones would be dated
// next year too. It then runs on from where it was, until most other nodes have the new time or,
// without any, until the new time has lasted for confirmAfter. A machine that slept is no such
// case, and one that got its time after the start, or was paused as a whole, is right again soon.
type steadyClock struct {
	machine func() time.Time
	steady  func() time.Time     // never set, and stands still while the machine sleeps
	asleep  func() time.Duration // how long the machine has slept since it started
	log     *slog.Logger

	mu       sync.Mutex
	base     time.Time // the time at since, without a monotonic reading
	since    time.Time
	slept    time.Duration // asleep, when it was last asked
	set      time.Time     // when the machine's clock was found to be set; zero: it was not
	confirms confirmation
}

// confirmation reports whether other nodes have a machine's new time rather than the old one.
// known is false if none has either.
type confirmation func(set, old time.Time) (same, known bool)

const (
	largestStep = 5 * time.Second // that counts as a clock that merely drifts
	// confirmAfter is short, because a virtual machine that was paused for hours looks like one
	// whose clock was set.
	confirmAfter = 10 * time.Second
)

func newSteadyClock(machine, steady func() time.Time, asleep func() time.Duration, log *slog.Logger) *steadyClock {
	return &steadyClock{
		machine: machine, steady: steady, asleep: asleep, log: log,
		base: machine().Round(0), since: steady(), slept: asleep(),
		confirms: func(_, _ time.Time) (bool, bool) { return false, false },
	}
}

// ask makes the clock ask other nodes.
func (c *steadyClock) ask(others confirmation) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.confirms = others
}

// now returns the time.
func (c *steadyClock) now() time.Time {
	machine, steady := c.machine(), c.steady()
	wall := machine.Round(0) // two times with monotonic readings differ by these alone
	c.mu.Lock()
	expected := c.base.Add(steady.Sub(c.since))
	if wall.Sub(expected).Abs() > largestStep { // asleep asks the kernel, so not each time
		slept := c.asleep()
		expected = expected.Add(slept - c.slept)
		c.base, c.since, c.slept = expected, steady, slept
	}
	if wall.Sub(expected).Abs() <= largestStep {
		c.adoptLocked(wall, steady)
		c.mu.Unlock()
		return machine
	}
	found := c.set.IsZero()
	if found {
		c.set = steady
	}
	lasted, confirms := steady.Sub(c.set), c.confirms
	c.mu.Unlock()
	if found {
		c.log.Warn("the system clock jumped: messages use the old time until other nodes have the new one, or for ten seconds on a single node", "by", wall.Sub(expected).Round(time.Second))
	}
	same, known := confirms(wall, expected)
	if !same && (known || lasted < confirmAfter) {
		return expected
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.adoptLocked(wall, steady)
	return machine
}

func (c *steadyClock) adoptLocked(wall, steady time.Time) {
	c.base, c.since, c.set = wall, steady, time.Time{}
}
