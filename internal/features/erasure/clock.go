package erasure

import (
	"slices"
	"sync"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/lifecycle"
)

// A node cannot tell a clock that is a year ahead from a year of downtime. So messages age only by time
// that some node has measured with its monotonic clock. A record holds the wall time up to which that is
// done, and the gaps: stretches of wall time that no node has seen pass.

const (
	maxGaps = 16
	// tolerance is how far the record may lag behind the wall clock before that becomes a gap. The lag
	// is never counted as time, so it does not add up.
	tolerance = 5 * engine.Time(time.Second/time.Millisecond)
	// visibleJump is how far the wall clock must have jumped ahead for a node to distrust it.
	visibleJump = time.Minute
)

var timelines = engine.RecordType[timeline]{Name: engine.RecordErasure + "clock", Owner: lifecycle.Server}

type timeline struct {
	Wall engine.Time `json:"wall"`
	Gaps []gap       `json:"gaps,omitempty"` // oldest first; they do not overlap
}

type gap struct {
	From engine.Time `json:"from"`
	To   engine.Time `json:"to"`
	// Noted orders the gap and the confirmations of policies, whatever the wall clock does.
	Noted engine.Stamp `json:"noted"`
}

func millis(d time.Duration) engine.Time { return engine.Time(d.Milliseconds()) }

func duration(t engine.Time) time.Duration { return time.Duration(t) * time.Millisecond }

// advance returns the timeline after a node has seen it for some time, and now reads wall.
func (t timeline) advance(seen time.Duration, wall engine.Time, stamp engine.Stamp) timeline {
	next := timeline{Wall: min(wall, t.Wall+millis(seen))}
	for _, g := range t.Gaps { // after the clock has gone back, the later time passes again
		if g.To = min(g.To, next.Wall); g.From < g.To {
			next.Gaps = append(next.Gaps, g)
		}
	}
	if wall-next.Wall > tolerance {
		next.Gaps, next.Wall = append(next.Gaps, gap{next.Wall, wall, stamp}), wall
	}
	for len(next.Gaps) > maxGaps {
		next.Gaps = mergeGaps(next.Gaps)
	}
	return next
}

// mergeGaps moves one gap forward to the next. The messages between them become younger by its length,
// and no message older. It chooses the gap for which that matters least.
func mergeGaps(gaps []gap) []gap {
	cost := func(i int) float64 { return float64(gaps[i].To-gaps[i].From) * float64(gaps[i+1].From-gaps[i].To) }
	best := 0
	for i := range len(gaps) - 1 {
		if cost(i) < cost(best) {
			best = i
		}
	}
	gaps[best+1].From -= gaps[best].To - gaps[best].From
	return slices.Delete(gaps, best, best+1)
}

// cutoff returns the time before which messages are too old for a policy; zero if none is.
func (t timeline) cutoff(p policy) engine.Time {
	if p.Keep == 0 {
		return 0
	}
	before := t.Wall - engine.Time(p.Keep*1000)
	for _, g := range slices.Backward(t.Gaps) {
		if g.To > before && g.Noted > p.Confirmed {
			before -= g.To - g.From
		}
	}
	return max(0, before)
}

// delay returns by how much gaps postpone the next expiry of a policy.
func (t timeline) delay(p policy) time.Duration {
	return duration(timeline{Wall: t.Wall}.cutoff(p) - t.cutoff(p))
}

// observer measures how long this node has known the stored timeline.
type observer struct {
	now       func() engine.Time
	started   time.Time
	startWall engine.Time

	mu    sync.Mutex
	known timeline
	since time.Time // zero: it knows none
}

func newObserver(now func() engine.Time) *observer {
	return &observer{now: now, started: time.Now(), startWall: now()}
}

// jumped reports whether the wall clock has jumped ahead since the node started.
func (o *observer) jumped() bool {
	return duration(o.now()-o.startWall)-time.Since(o.started) > visibleJump
}

// reading is the timeline as of one moment.
type reading struct {
	timeline
	at     time.Time
	stored engine.Time   // Wall of the stored timeline; zero if there is none
	stale  time.Duration // how long the node has known that
}

// read returns the present timeline. stamp is for a new gap.
func (o *observer) read(from engine.Reader, stamp engine.Stamp) (reading, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	stored, found, err := timelines.Get(from, server, "")
	wall, at := o.now(), time.Now()
	if !found { // the node's own start stands in for it
		return reading{timeline{Wall: o.startWall}.advance(at.Sub(o.started), wall, stamp), at, 0, 2 * maxTick}, err
	}
	if o.since.IsZero() || stored.Wall != o.known.Wall || !slices.Equal(stored.Gaps, o.known.Gaps) {
		o.known, o.since = stored, at
	}
	seen := at.Sub(o.since).Truncate(time.Millisecond)
	return reading{stored.advance(seen, wall, stamp), o.since.Add(seen), stored.Wall, seen}, nil
}

// wrote notes that this node has stored a reading, so that the time which the write took counts too.
func (o *observer) wrote(r reading) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.known, o.since = r.timeline, r.at
}
