package erasure

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/engine"
)

const (
	hour = engine.Time(60 * 60 * 1000)
	day  = 24 * hour
	year = 365 * day
)

// Whatever the wall clock does between two readings, and however many gaps are merged, no message
// expires before it has really been kept long enough.
func TestNothingExpiresEarly(t *testing.T) {
	expired := 0
	for seed := range uint64(60) {
		r := rand.New(rand.NewPCG(seed, 0))
		p := policy{Keep: 1 + r.Int64N(10*24*60*60)}
		type message struct{ dated, posted engine.Time }
		var messages []message
		real, wall, newest := engine.Time(0), 50*year, engine.Time(0)
		line := timeline{Wall: wall}
		for step := range 500 {
			seen := engine.Time(r.Int64N(int64(hour)))
			real, wall = real+seen, wall+seen
			switch jump := engine.Time(r.Int64N(int64([]engine.Time{2 * tolerance, hour, day, year}[r.IntN(4)]))); r.IntN(12) {
			case 0:
				wall += jump
			case 1:
				wall -= jump
			case 2: // downtime
				real, wall = real+jump, wall+jump
			case 3, 4, 5: // a clock that runs fast, within the tolerance each time
				wall += tolerance
			}
			line = line.advance(duration(seen), wall, engine.Stamp(step+1))
			newest = max(newest, wall) // as the engine dates messages
			messages = append(messages, message{newest, real})
			if len(line.Gaps) > maxGaps {
				t.Fatalf("seed %d: %d gaps", seed, len(line.Gaps))
			}
			for len(messages) > 0 && messages[0].dated < line.cutoff(p) {
				if age := real - messages[0].posted; age < engine.Time(p.Keep*1000) {
					t.Fatalf("seed %d, step %d: expired after %s of %d seconds", seed, step, duration(age), p.Keep)
				}
				messages, expired = messages[1:], expired+1
			}
		}
	}
	if expired < 3000 {
		t.Errorf("only %d messages expired", expired)
	}
}

// Merging must not swallow the time between gaps, or a node that restarts daily would expire nothing.
func TestDailyRestartsDelayByTheirDowntime(t *testing.T) {
	line := timeline{Wall: 50 * year}
	for i := range 1000 {
		line = line.advance(24*time.Hour-time.Minute, line.Wall+day, engine.Stamp(i+1))
	}
	if delay := line.delay(policy{Keep: 365 * 24 * 60 * 60}); delay < 365*time.Minute || delay > 2*365*time.Minute {
		t.Errorf("a minute of downtime a day delays a year's retention by %s", delay)
	}
	if delay := line.delay(policy{Keep: 365 * 24 * 60 * 60, Confirmed: 1000}); delay != 0 {
		t.Errorf("after a confirmation the delay is %s", delay)
	}
}
