package engine

import (
	"testing"
	"time"
)

func TestReturnsSlowDownWithinTheirLimit(t *testing.T) {
	for i, want := range map[int]time.Duration{0: 2 * time.Millisecond, 2 * returnHalf: 4 * time.Millisecond} {
		if gap := returnTime(i+1, 10_000, 2) - returnTime(i, 10_000, 2); gap.Round(10*time.Microsecond) != want {
			t.Errorf("%v after session %d, want %v", gap, i, want)
		}
	}
	if last := returnTime(99_999, 100_000, 2); last > returnLimit || last < returnLimit-time.Second {
		t.Errorf("the last of a large crowd returns after %v", last)
	}
}
