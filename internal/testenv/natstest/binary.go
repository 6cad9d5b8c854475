package natstest

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
)

// startDir is inside the module, also after a test has changed its directory.
var startDir, _ = os.Getwd()

// Binary returns the path of nats-server: TEST_NATS_BINARY, or else the tool of the module
// bench/compare, which the go command builds once and keeps in its cache.
func Binary() (path string, err error) { return binary() }

var binary = sync.OnceValues(func() (string, error) {
	if path := os.Getenv("TEST_NATS_BINARY"); path != "" {
		if _, err := os.Stat(path); err != nil {
			return "", fmt.Errorf("TEST_NATS_BINARY: %w: run make bin/nats-server", err)
		}
		return path, nil
	}
	root, err := goCommand(startDir, "list", "-m", "-f", "{{.Dir}}", "github.com/klatch-chat/klatch")
	if err != nil {
		return "", err
	}
	return goCommand(filepath.Join(root, "bench", "compare"), "tool", "-n", "nats-server")
})

func goCommand(dir string, args ...string) (output string, err error) {
	var stderr bytes.Buffer
	cmd := exec.Command("go", args...)
	cmd.Dir, cmd.Stderr = dir, &stderr
	// The settings of make, to share its compiled packages.
	cmd.Env = append(cmd.Environ(), "CGO_ENABLED=0", "GOFLAGS="+os.Getenv("GOFLAGS")+" -trimpath -gcflags=all=-dwarf=false")
	out, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("build nats-server: %s: %w\n%s", cmd, err, &stderr)
	}
	return strings.TrimSpace(string(out)), nil
}
