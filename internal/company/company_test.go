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

func TestJudge(t *testing.T) {
	slow := Latency{Count: 1, P99: 101}
	r := Report{Phases: []Phase{
		{Name: "good", Latency: map[string]Latency{Acks: {P99: 100}, Openings: slow, Everybody: slow}, Problems: map[string]int{Refused: 3}},
		{Name: "bad", Latency: map[string]Latency{Reads: slow}, Problems: map[string]int{WrongTotals: 2}, Back: 46, PeakMiB: []float64{10, 1100}},
		{Name: "table", Latency: map[string]Latency{Reads: slow, Unrelated: slow}},
	}}
	r.Judge(100 * time.Millisecond)
	want := []string{"bad: p99 of reads is 101.0 ms", "bad: 2 wrong totals", "bad: pages took 46 s to return", "table: p99 of unrelated post is 101.0 ms", "a node used 1100 MiB"}
	if !slices.Equal(r.Misses, want) {
		t.Errorf("got %q, want %q", r.Misses, want)
	}
}
