package bench

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"
	"text/tabwriter"
)

// curveRates are the deliveries a second that a curve begins with. Beyond the
// last, each rate is curveStep times the one before, up to the first that fails.
var curveRates = []float64{1000, 4000, 15_000, 30_000, 45_000, 67_000, 100_000}

const curveStep = 1.5

// curve measures latency and CPU at the Config's rates. Where it has none, it
// continues to the knee, the highest rate that keeps the bounds.
func (r *run) curve(ctx context.Context) error {
	s := r.search(ctx, r.cfg.Duration)
	if len(r.cfg.Rates) == 0 {
		return r.found(s, s.run(curveStep, r.cfg.posts(curveRates)...))
	}
	for _, rate := range r.cfg.posts(r.cfg.Rates) {
		if _, err := s.holds(rate); err != nil {
			return err
		}
		r.take(s)
	}
	return nil
}

// posts converts deliveries a second to posts a second: each post is delivered
// to everybody in its room.
func (c Config) posts(deliveries []float64) (posts []float64) {
	for _, rate := range slices.Sorted(slices.Values(deliveries)) {
		posts = append(posts, rate*float64(c.Rooms)/float64(c.Users))
	}
	return slices.Compact(posts)
}

// writeCurve prints a table with a row for each rate.
func writeCurve(w io.Writer, trials []Trial) error {
	t := tabwriter.NewWriter(w, 0, 0, 2, ' ', tabwriter.AlignRight)
	fmt.Fprintln(t, "posts/s\tdeliveries/s\tp50 ms\tp99 ms\tCPU µs/delivery\ttaken by others\t")
	for _, one := range trials {
		fmt.Fprintf(t, "%.0f\t%.0f\t%.2f\t%.2f\t%.1f\t%.1f %%\t", one.Rate, one.Deliveries, one.P50, one.P99, one.CPU, 100*one.Steal)
		if remark := cmp.Or(one.Why, one.Bottleneck); remark != "" {
			fmt.Fprintf(t, "  %s", remark)
		}
		fmt.Fprintln(t)
	}
	fmt.Fprintln(t)
	return t.Flush()
}

// Curve returns one trial for each rate, in the order of the rates. Where a rate
// was tried again, the last trial counts.
func (r *Result) Curve() []Trial {
	last := map[float64]Trial{}
	for _, t := range r.Trials {
		last[t.Rate] = t
	}
	var all []Trial
	for _, t := range last {
		all = append(all, t)
	}
	slices.SortFunc(all, func(a, b Trial) int { return cmp.Compare(a.Rate, b.Rate) })
	return all
}
