package retry

import (
	"context"
	"errors"
	"math"
	"testing"
	"testing/synctest"
	"time"
)

func TestPausesDoubleUpToTheLimit(t *testing.T) {
	var last time.Duration
	for n, want := range []time.Duration{3, 6, 12, 24, 25, 25} {
		last = Next(last, 3, 25)
		if nth := Nth(n, 3, 25); last != want || nth != want {
			t.Errorf("pause %d: Next returns %d and Nth %d, want %d", n, last, nth, want)
		}
	}
	if got := Nth(0, 30, 25); got != 25 {
		t.Errorf("a first pause above the limit is %d, want 25", got)
	}
	if got := Nth(math.MaxInt, time.Second, math.MaxInt64); got != math.MaxInt64 {
		t.Errorf("the pause has overflowed: %d", got)
	}
}

func TestJitterUsesTheUpperHalf(t *testing.T) {
	seen := map[time.Duration]bool{}
	for range 1000 {
		seen[Jitter(4)] = true
	}
	if len(seen) != 3 || !seen[2] || !seen[3] || !seen[4] {
		t.Errorf("got %v, want 2, 3 and 4", seen)
	}
	if got := Jitter(0); got != 0 {
		t.Errorf("Jitter(0) = %d", got)
	}
}

func TestSleepEndsWithItsContext(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		begun := time.Now()
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		if err := Sleep(ctx, time.Second); err != nil || time.Since(begun) != time.Second {
			t.Errorf("got %v after %v, want no error after a second", err, time.Since(begun))
		}
		if err := Sleep(ctx, time.Hour); !errors.Is(err, context.DeadlineExceeded) || time.Since(begun) != time.Minute {
			t.Errorf("got %v after %v, want the deadline after a minute", err, time.Since(begun))
		}
	})
}
