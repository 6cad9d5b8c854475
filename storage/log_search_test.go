package storage

import (
	"errors"
	"math/rand/v2"
	"testing"

	"github.com/klatch-chat/klatch/engine"
)

func TestSearchLog(t *testing.T) {
	const levels, searches = 20, 2000
	rng := rand.New(rand.NewPCG(1, 2))
	for name, c := range map[string]struct {
		gap  func(seq int) int
		mean int // reads at most; bisection takes levels
	}{
		"steady": {func(int) int { return rng.IntN(1000) }, 8},
		"nights": {func(seq int) int { return rng.IntN(1000) + seq%10_000/9_999*10_000_000 }, 12},
		"bursts": {func(int) int { return 1 << rng.IntN(40) }, 16},
	} {
		stamps := []engine.Stamp{1 << 60}
		for seq := range 1 << levels {
			stamps = append(stamps, stamps[seq]+2+engine.Stamp(c.gap(seq)))
		}
		sum := 0
		for i := range searches {
			want, reads := uint64([]int{1, 1 << levels, 1 + rng.IntN(1<<levels)}[min(i, 2)]), 0
			read := func(seq uint64) (engine.LogEntry, error) {
				reads++
				return engine.LogEntry{Seq: seq, Stamp: stamps[1:][seq-1]}, nil
			}
			if e, err := searchLog(1<<levels, stamps[want], read); err != nil || e.Seq != want || reads > levels+logGuesses+1 {
				t.Fatalf("%s: entry %d is %d after %d reads, %v", name, want, e.Seq, reads, err)
			}
			sum += reads
			for _, absent := range []engine.Stamp{0, stamps[want] - 1, stamps[want] + 1, 1<<64 - 1} {
				if _, err := searchLog(1<<levels, absent, read); !errors.Is(err, engine.ErrNotFound) {
					t.Fatalf("%s: stamp %d: %v", name, absent, err)
				}
			}
		}
		if t.Logf("%s: %.1f reads", name, float64(sum)/searches); sum > c.mean*searches {
			t.Errorf("%s: want at most %d", name, c.mean)
		}
	}
}
