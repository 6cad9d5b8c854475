package testenv

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"testing"
)

// Klatch returns the path of a binary named klatch: the one in TEST_KLATCH_BINARY, which make
// builds once for all packages, or else one that the first call builds. The package's
// TestMain must call [Cleanup].
func Klatch(t testing.TB) (binary string) {
	t.Helper()
	binary, err := klatch()
	if err != nil {
		t.Fatal(err)
	}
	return binary
}

// Cleanup removes the binary that [Klatch] built, if any.
func Cleanup() { _ = os.RemoveAll(buildDir) }

var buildDir string

var klatch = sync.OnceValues(func() (binary string, err error) {
	if binary := os.Getenv("TEST_KLATCH_BINARY"); binary != "" {
		// go test notes this call, and discards cached results when the file changes.
		if _, err := os.Stat(binary); err != nil {
			return "", fmt.Errorf("TEST_KLATCH_BINARY: %w: run make build", err)
		}
		return binary, nil
	}
	if buildDir, err = os.MkdirTemp("", "klatch-test-"); err != nil {
		return "", err
	}
	binary = filepath.Join(buildDir, "klatch")
	return binary, Build(binary, ".", "github.com/klatch-chat/klatch/cli/klatch")
})

// Build compiles a package or Go files, as seen from dir, into binary. It uses the settings of
// make build, and so its compiled packages.
func Build(binary, dir string, source ...string) error {
	cmd := exec.Command("go", append([]string{"build", "-trimpath", "-ldflags=-s -w", "-o", binary}, source...)...)
	cmd.Dir = dir
	cmd.Env = append(cmd.Environ(), "CGO_ENABLED=0")
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("build %s: %w\n%s", filepath.Base(binary), err, out)
	}
	return nil
}
