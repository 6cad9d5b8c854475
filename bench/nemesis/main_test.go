package nemesis

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"testing"

	"go.uber.org/goleak"
)

// TestMain is also what the tests start in the place of nodes, and of themselves.
func TestMain(m *testing.M) {
	if addr := os.Getenv("NEMESIS_SPEAKER"); addr != "" {
		speak(addr)
		return
	}
	if kind := os.Getenv("NEMESIS_PARENT"); kind != "" {
		haveChild(kind)
		return
	}
	goleak.VerifyTestMain(m, goleak.Cleanup(func(code int) {
		if built.dir != "" {
			_ = os.RemoveAll(built.dir)
		}
		os.Exit(code)
	}))
}

// built is the klatch of all tests.
var built struct {
	once        sync.Once
	dir, binary string
	err         error
}

func klatch(t *testing.T) string {
	t.Helper()
	built.once.Do(func() {
		if built.dir, built.err = os.MkdirTemp("", "nemesis-klatch-"); built.err == nil {
			built.binary, built.err = buildCommit(*commit, built.dir)
		}
	})
	if built.err != nil {
		t.Fatal(built.err)
	}
	return built.binary
}

// buildCommit builds a commit of this repository, or the working tree if commit is empty.
func buildCommit(commit, dir string) (string, error) {
	if commit == "" {
		return buildTree("", dir, *race)
	}
	archive := filepath.Join(dir, "tree.tar")
	for _, cmd := range []*exec.Cmd{
		exec.Command("git", "-C", "../..", "archive", "--prefix", "tree/", "-o", archive, commit),
		exec.Command("tar", "-xf", archive, "-C", dir),
	} {
		if out, err := cmd.CombinedOutput(); err != nil {
			return "", fmt.Errorf("%s: %w\n%s", cmd, err, out)
		}
	}
	return buildTree(filepath.Join(dir, "tree"), dir, *race)
}
