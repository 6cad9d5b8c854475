package main

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/klatch-chat/klatch/bench"
)

// regressionLimits say when a figure of klatch is clearly worse than the baseline's:
// above factor times the baseline's, plus margin. The margins keep small latencies,
// where one slow sync is a large factor, from failing the check.
var regressionLimits = []struct {
	column
	factor, margin float64
}{
	{p50, 1.5, 0.5},
	{p99, 2, 20},
	{cpu, 1.25, 0},
	{searchLag, 2, 1},
}

// regressionCheck returns an error for each regression of klatch against the baseline.
func (c *comparison) regressionCheck() error {
	var errs []error
	for _, s := range c.scenarios {
		for _, text := range regressions(c.results[cell{s.Name, "klatch"}], c.results[cell{s.Name, "baseline"}]) {
			errs = append(errs, fmt.Errorf("%s: %s", s.Name, text))
		}
	}
	return errors.Join(errs...)
}

// regressions compares the rounds of one load. A figure has regressed if its median
// exceeds the limit, and it is worse in at least four of five rounds.
func regressions(klatch, baseline []bench.Result) (found []string) {
	if len(klatch) == 0 || len(klatch) != len(baseline) {
		return []string{fmt.Sprintf("cannot compare %d results of klatch with %d of the baseline", len(klatch), len(baseline))}
	}
	faulty := func(r bench.Result) bool { return wrong(r) != "" || r.Refusals != nil }
	if i := slices.IndexFunc(klatch, faulty); i >= 0 && !slices.ContainsFunc(baseline, faulty) {
		found = append(found, strings.Join(remarks(klatch[i:i+1]), ", "))
	}
	for _, limit := range regressionLimits {
		now, before := limit.values(klatch), limit.values(baseline)
		worse := 0
		for i := range now {
			if now[i] > before[i] {
				worse++
			}
		}
		if median(now) > limit.factor*median(before)+limit.margin && 5*worse >= 4*len(now) {
			found = append(found, fmt.Sprintf("%s rose from %.2f to %.2f", limit.name, median(before), median(now)))
		}
	}
	return found
}
