package node

import (
	"testing"
	"time"
	"unsafe"
)

// wrongClock is a machine's clock, and what other nodes say about it.
type wrongClock struct {
	*steadyClock
	t                  *testing.T
	passed, slept, set time.Duration
	same, known        bool
}

func newWrongClock(t *testing.T, begin time.Time) *wrongClock {
	w := &wrongClock{t: t}
	w.steadyClock = newSteadyClock(
		func() time.Time { return setClock(begin.Add(w.passed), w.slept+w.set) },
		func() time.Time { return begin.Add(w.passed) },
		func() time.Duration { return w.slept }, silent)
	w.ask(func(_, _ time.Time) (bool, bool) { return w.same, w.known })
	return w
}

// setClock returns a time as the runtime reads it after the machine's clock was set: another time
// of day with the same monotonic reading. No function of package time makes one.
func setClock(t time.Time, by time.Duration) time.Time {
	if t == t.Round(0) {
		return t.Add(by)
	}
	type layout struct {
		wall uint64 // from bit 30 on the seconds
		_    int64
		_    *time.Location
	}
	(*layout)(unsafe.Pointer(&t)).wall += uint64(int64(by/time.Second) << 30)
	return t
}

func (w *wrongClock) expect(what string, want time.Duration) {
	w.t.Helper()
	if got := w.now().Round(0).Sub(w.begin()); got != want {
		w.t.Errorf("%s: %s has passed, want %s", what, got, want)
	}
}

func (w *wrongClock) begin() time.Time { return w.steady().Add(-w.passed).Round(0) }

func TestSteadyClock(t *testing.T) {
	for name, begin := range map[string]time.Time{"plain": time.Unix(1e9, 0), "with a monotonic reading": time.Now()} {
		t.Run(name, func(t *testing.T) { steadyClockFrom(t, begin) })
	}
}

func steadyClockFrom(t *testing.T, begin time.Time) {
	c := newWrongClock(t, begin)
	c.passed = time.Hour
	c.expect("an hour", time.Hour)
	c.slept = 8 * time.Hour
	c.expect("the machine has slept", 9*time.Hour)
	c.set = 24 * time.Hour
	c.expect("set a day ahead", 9*time.Hour)
	c.slept += time.Hour
	c.expect("slept meanwhile", 10*time.Hour)
	c.passed += confirmAfter / 2
	c.set = 0
	c.expect("set back again", 10*time.Hour+confirmAfter/2)
	c.set = -time.Hour
	c.expect("set back by an hour", 10*time.Hour+confirmAfter/2)
	c.passed += confirmAfter
	c.expect("for a while", 9*time.Hour+3*confirmAfter/2)

	c = newWrongClock(t, begin)
	c.set, c.known = time.Hour, true
	for range 10 {
		c.expect("other nodes disagree", c.passed)
		c.passed += confirmAfter
	}
	c.same = true
	c.expect("other nodes agree", c.passed+time.Hour)
}
