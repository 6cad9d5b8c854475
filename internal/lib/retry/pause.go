package retry

import (
	"context"
	"math/rand/v2"
	"time"
)

// Next returns the pause that follows last: twice as long, at least first, and at most limit.
// Pass 0 for the first pause.
func Next(last, first, limit time.Duration) time.Duration {
	if last > limit/2 { // doubling it could overflow
		return limit
	}
	return min(max(2*last, first), limit)
}

// Nth returns the pause that follows n earlier ones, for callers that count their attempts.
func Nth(n int, first, limit time.Duration) time.Duration {
	pause := Next(0, first, limit)
	for ; n > 0 && pause < limit; n-- {
		pause = Next(pause, first, limit)
	}
	return pause
}

// Jitter returns a random duration from half of d to d, so that callers that failed together do not
// return together.
func Jitter(d time.Duration) time.Duration {
	return d - rand.N(d/2+1)
}

// Sleep waits for d, or until ctx ends. It returns ctx.Err().
func Sleep(ctx context.Context, d time.Duration) error {
	select {
	case <-time.After(d):
	case <-ctx.Done():
	}
	return ctx.Err()
}
