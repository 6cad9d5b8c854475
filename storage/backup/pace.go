package backup

import (
	"context"
	"runtime"
	"time"

	"github.com/klatch-chat/klatch/internal/core"
)

// pace pauses a backup between steps while users post. A pause is long enough that the backup takes
// no more than its share of the machine's processors and of its disk's time. While nobody posts
// there are no pauses.
type pace struct {
	position func() core.Position
	last     core.Position
	factor   float64 // length of the pause, relative to the step before it
}

// share is the part of the processors that a backup may use while users post.
const share = 0.05

// maxRest limits the pause after a step that took long for another reason.
const maxRest = 2 * time.Second

func newPace(position func() core.Position) *pace {
	processors := min(runtime.GOMAXPROCS(0), runtime.NumCPU()) // serve adds one to the first
	return &pace{position: position, last: position(), factor: 1/(share*float64(processors)) - 1}
}

// after pauses after a step that took d.
func (p *pace) after(ctx context.Context, d time.Duration) error {
	now := p.position()
	busy := !now.Equal(p.last)
	p.last = now
	rest := min(time.Duration(float64(d)*p.factor), maxRest)
	if !busy || rest <= 0 {
		return ctx.Err()
	}
	select {
	case <-time.After(rest):
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}
