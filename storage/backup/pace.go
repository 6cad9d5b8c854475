package backup

import (
	"context"
	"runtime"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/lib/retry"
)

// pace pauses a backup between steps while users post. A pause is long enough that the backup takes
// no more than its share of the machine's processors and of its disk's time. While nobody posts
// there are no pauses.
type pace struct {
	position  func() engine.Position
	last      engine.Position
	busyUntil time.Time
	factor    float64 // length of the pause, relative to the step before it
}

// share is the part of the processors that a backup may use while users post.
const share = 0.05

// maxRest limits the pause after a step that took long for another reason.
const maxRest = 2 * time.Second

// Under load, a commit has many events and takes longer than many steps. So that those steps pause too,
// the store counts as busy for this long after each event, up to maxRest.
const busyPerEvent = 2 * time.Millisecond

func newPace(position func() engine.Position) *pace {
	processors := min(runtime.GOMAXPROCS(0), runtime.NumCPU()) // serve adds one to the first
	return &pace{position: position, last: position(), factor: 1/(share*float64(processors)) - 1}
}

// after pauses after a step that took d.
func (p *pace) after(ctx context.Context, d time.Duration) error {
	rest := p.rest(time.Now(), d)
	if rest <= 0 {
		return ctx.Err()
	}
	return retry.Sleep(ctx, rest)
}

// rest returns the length of the pause after a step.
func (p *pace) rest(now time.Time, step time.Duration) time.Duration {
	position := p.position()
	if until := now.Add(min(time.Duration(position.Behind(p.last))*busyPerEvent, maxRest)); until.After(p.busyUntil) {
		p.busyUntil = until
	}
	p.last = position
	if !now.Before(p.busyUntil) {
		return 0
	}
	return min(time.Duration(float64(step)*p.factor), maxRest)
}
