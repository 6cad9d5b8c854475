//go:build race

package node

import "testing"

// sequential marks a test that makes one request at a time. It skips the test under the
// race detector, which would find nothing there; make test-long runs it without the
// detector.
func sequential(t *testing.T) {
	t.Helper()
	t.Skip("runs without the race detector")
}
