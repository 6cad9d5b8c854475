package e2e_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/klatch-chat/klatch/internal/testenv"
)

// buildKlatch returns the binary, without the race detector. Commands that run by the dozen
// use it: with the race detector a process takes half a second to start. Nodes run under
// that, but for those that are measured or killed.
func buildKlatch(t testing.TB) (binary string) {
	t.Helper()
	return testenv.Klatch(t)
}

// programPath is a PATH where klatch is the program.
func programPath(t testing.TB, path string) string {
	t.Helper()
	return filepath.Dir(buildKlatch(t)) + string(os.PathListSeparator) + path
}
