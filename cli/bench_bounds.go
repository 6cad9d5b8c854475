package cli

import (
	"fmt"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/klatch-chat/klatch/bench"
	"github.com/klatch-chat/klatch/internal/lib/terminal"
)

// benchBounds are the bounds that a result must keep; otherwise the exit code is 1.
type benchBounds struct {
	p99      time.Duration // 0: not checked
	lost     uint64
	lossless bool // check lost
}

func benchBoundsOf(c *cli.Context, cfg bench.Config) (b benchBounds, err error) {
	if c.IsSet("max-p99") && cfg.MaxP99 <= 0 {
		return b, terminal.UsageErrorf(c, "--max-p99 must be above 0")
	}
	if c.IsSet("max-lost") && c.Int("max-lost") < 0 {
		return b, terminal.UsageErrorf(c, "--max-lost must be 0 or more")
	}
	b.lossless, b.lost = c.IsSet("max-lost"), uint64(c.Int("max-lost"))
	if cfg.Kind != bench.FindMax && cfg.Kind != bench.Curve { // these search for the highest rate within the bounds
		b.p99 = cfg.MaxP99
	}
	return b, nil
}

// broken returns an error for the first bound that a result exceeds.
func (b benchBounds) broken(r bench.Result) error {
	p99, lost, what := r.P99, r.Lost, "messages lost"
	if r.Storm != nil {
		p99, lost, what = r.Storm.EntryP99, r.Storm.Missed, "messages missed"
	}
	if r.Pages != nil {
		lost, what = r.Lost+r.Pages.Stale, "pages lost or stale"
	}
	if r.Readers != nil {
		p99 = max(p99, r.Readers.RequestP99)
	}
	took := time.Duration(p99 * float64(time.Millisecond))
	switch wrong := lost + r.Doubled + r.Disordered; {
	case b.lossless && wrong > b.lost:
		return fmt.Errorf("%d %s, %d doubled, %d out of order: more than --max-lost %d", lost, what, r.Doubled, r.Disordered, b.lost)
	case b.p99 > 0 && took > b.p99:
		return fmt.Errorf("p99 is %s: above --max-p99 %s", took.Round(10*time.Microsecond), b.p99)
	}
	return nil
}
