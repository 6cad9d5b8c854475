package testenv

import (
	"cmp"
	"iter"
	"os"
	"strconv"
	"testing"
	"time"
)

// Seed returns TEST_SEED, or zero. The long checks set it, so that each run tries other histories.
func Seed(t testing.TB) uint64 {
	t.Helper()
	seed, err := strconv.ParseUint(cmp.Or(os.Getenv("TEST_SEED"), "0"), 10, 63)
	if err != nil {
		t.Fatalf("TEST_SEED: %v", err)
	}
	return seed
}

// TimeLimit returns a function that reports whether the duration in TEST_TIME has passed since this
// call. Without TEST_TIME it always returns false.
func TimeLimit(t testing.TB) (reached func() bool) {
	t.Helper()
	limit, err := time.ParseDuration(cmp.Or(os.Getenv("TEST_TIME"), "0"))
	if err != nil {
		t.Fatalf("TEST_TIME: %v", err)
	}
	start := time.Now()
	return func() bool { return limit > 0 && time.Since(start) >= limit }
}

// Seeds yields n consecutive seeds from [Seed], or fewer if the loop reaches its [TimeLimit].
func Seeds(t testing.TB, n int) iter.Seq[uint64] {
	return func(yield func(uint64) bool) {
		first, reached := Seed(t), TimeLimit(t)
		for i := range uint64(n) {
			if !yield(first + i) {
				return
			}
			if reached() {
				t.Logf("TEST_TIME allowed %d of %d seeds, from %d", i+1, n, first)
				return
			}
		}
	}
}
