package main

import (
	"strings"
	"testing"

	"github.com/klatch-chat/klatch/bench"
)

func TestRegressions(t *testing.T) {
	rounds := func(set func(*bench.Result, float64), values ...float64) (all []bench.Result) {
		for _, v := range values {
			r := bench.Result{P50: 10, P99: 30, Delivered: 1e6, Usage: bench.Usage{CPU: 1}}
			set(&r, v)
			all = append(all, r)
		}
		return all
	}
	p50 := func(r *bench.Result, v float64) { r.P50 = v }
	p99 := func(r *bench.Result, v float64) { r.P99 = v }
	cpu := func(r *bench.Result, v float64) { r.Usage.CPU = v }
	lost := func(r *bench.Result, v float64) { r.Lost = uint64(v) }
	for name, test := range map[string]struct {
		klatch, baseline []bench.Result
		want             string
	}{
		"faster":                  {rounds(p50, 1, 1, 1), rounds(p50, 9, 9, 9), ""},
		"slightly slower":         {rounds(p50, 14, 14, 14), rounds(p50, 10, 10, 10), ""},
		"within the margin":       {rounds(p50, 0.7, 0.7, 0.7), rounds(p50, 0.2, 0.2, 0.2), ""},
		"two disturbed rounds":    {rounds(p50, 11, 90, 11, 90, 11), rounds(p50, 10, 10, 10, 10, 10), ""},
		"both sides disturbed":    {rounds(p50, 90, 90, 90, 10, 10), rounds(p50, 10, 10, 10, 90, 90), ""},
		"slower but for a round":  {rounds(p50, 65, 65, 65, 65, 65), rounds(p50, 27, 27, 99, 27, 27), "p50 ms rose from 27.00 to 65.00"},
		"a longer tail":           {rounds(p99, 186, 186, 186), rounds(p99, 61, 61, 61), "p99 ms rose from 61.00 to 186.00"},
		"more CPU":                {rounds(cpu, 1.38, 1.38, 1.38), rounds(cpu, 0.93, 0.93, 0.93), "CPU µs/delivery rose from 0.93 to 1.38"},
		"losses":                  {rounds(lost, 0, 3, 0), rounds(lost, 0, 0, 0), "3 lost"},
		"both overloaded":         {rounds(lost, 0, 3, 0), rounds(lost, 5, 0, 0), ""},
		"a round that failed":     {rounds(p50, 1), rounds(p50, 1, 1), "cannot compare 1 results of klatch with 2 of the baseline"},
		"nothing measured at all": {nil, nil, "cannot compare 0 results of klatch with 0 of the baseline"},
	} {
		if got := strings.Join(regressions(test.klatch, test.baseline), "; "); got != test.want {
			t.Errorf("%s: %q, want %q", name, got, test.want)
		}
	}
}

func TestScenarioAtARate(t *testing.T) {
	all := scenarios(options{senders: 5})
	list, err := choose(all, []string{"rooms@45000", "hall-max@300000", "pairs@4000"})
	if err != nil {
		t.Fatal(err)
	}
	if c := list[0].config; list[0].Name != "rooms@45000" || c.Kind != bench.Fanout || c.Rate != 2250 || c.Senders != 5 {
		t.Errorf("%+v", list[0])
	}
	if c := list[1].config; c.Kind != bench.FindMax || len(c.Rates) != 1 || c.Rates[0] != 300_000 {
		t.Errorf("%+v", list[1])
	}
	if c := list[2].config; c.Rate != 4000 {
		t.Errorf("the rate of pairs is not in posts: %+v", c)
	}
	for _, name := range []string{"storm@5", "rooms@", "rooms@0", "rooms@NaN", "attic@5"} {
		if _, err := choose(all, []string{name}); err == nil {
			t.Errorf("%s is accepted", name)
		}
	}
}
