package company

import (
	"slices"
	"testing"
	"time"
)

func TestLargest(t *testing.T) {
	for _, capacity := range []int{0, 100, 700, 1000, 6400, 18_000, 50_000} {
		got, err := Largest(1000, 18_000, func(people int) (bool, error) { return people <= capacity, nil })
		if want := min(capacity, 18_000); err != nil || got > want || got < want*9/10 {
			t.Errorf("capacity %d: found %d, %v", capacity, got, err)
		}
	}
}

func TestJudgeOpeningsAndCosts(t *testing.T) {
	phase := func(name string, ms float64) Phase {
		return Phase{Name: name, Latency: map[string]Latency{Openings: {P99: ms}}}
	}
	r := Report{
		Phases: []Phase{phase(Rush, 1000), phase(Steady, 1001), phase(Restart, 5000), phase(Restart, 5001), phase(Crash, 9000), phase(Costs, 9000)},
		Costs:  []Cost{{Action: Post, MS: 3}, {Action: Reply, MS: 4}, {Action: Edit, MS: 9}},
	}
	r.Compare([]Cost{{Action: Reply, Count: 50, MS: 2}, {Action: Post, Count: 50, MS: 2}, {Action: Edit, Count: 49, MS: 2}, {Action: Search, Count: 100, MS: 1}})
	r.Judge(time.Millisecond, time.Second)
	want := []string{"steady: p99 of openings is 1001.0 ms", "restart: p99 of openings is 5001.0 ms", "reply costs 2.00 times the baseline"}
	if !slices.Equal(r.Misses, want) {
		t.Errorf("got %q, want %q", r.Misses, want)
	}
}

func TestJudge(t *testing.T) {
	slow := Latency{Count: 1, P99: 101}
	r := Report{Phases: []Phase{
		{Name: "good", Latency: map[string]Latency{Acks: {P99: 100}, Openings: slow, Everybody: slow}, Problems: map[string]int{Refused: 3}},
		{Name: "bad", Latency: map[string]Latency{Reads: slow}, Problems: map[string]int{WrongTotals: 2}, Back: 46, PeakMiB: []float64{10, 1600}},
		{Name: "table", Latency: map[string]Latency{Reads: slow, Unrelated: slow}},
	}}
	r.Judge(100*time.Millisecond, 0)
	want := []string{"bad: p99 of reads is 101.0 ms", "bad: 2 wrong totals", "bad: pages took 46 s to return", "table: p99 of unrelated post is 101.0 ms", "a node used 1600 MiB"}
	if !slices.Equal(r.Misses, want) {
		t.Errorf("got %q, want %q", r.Misses, want)
	}
}
