package testenv

import (
	"testing"
	"time"
)

// Poller returns a function that calls Await with a timeout.
func Poller(timeout time.Duration) func(t testing.TB, what string, holds func() bool) {
	return func(t testing.TB, what string, holds func() bool) {
		t.Helper()
		Await(t, timeout, what, holds)
	}
}

// Await polls a condition that no event announces. It ends the test after the timeout, or as soon as
// the test has failed for another reason.
func Await(t testing.TB, timeout time.Duration, what string, holds func() bool) {
	t.Helper()
	held := false
	if Poll(timeout, func() bool { held = holds(); return held || t.Failed() }); !held {
		t.Fatalf("gave up waiting: %s", what)
	}
}

// Poll reports whether a condition comes to hold within the timeout. Its pauses grow, so that a
// long wait leaves the CPU to the code under test.
func Poll(timeout time.Duration, holds func() bool) bool {
	for start := time.Now(); !holds(); {
		waited := time.Since(start)
		if waited > timeout {
			return false
		}
		time.Sleep(min(time.Millisecond+waited/100, 20*time.Millisecond))
	}
	return true
}
