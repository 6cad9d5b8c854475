package nemesis

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
)

// Build makes a klatch that a nemesis can disturb, in a directory.
func Build(dir string) (binary string, err error) { return buildTree("", dir) }

// buildTree is Build for the source in tree; empty means the current module.
func buildTree(tree, dir string) (binary string, err error) {
	binary = filepath.Join(dir, "klatch")
	build := exec.Command("go", "build", "-trimpath", "-tags", "nemesis", "-o", binary, "github.com/klatch-chat/klatch/cli/klatch")
	build.Dir = tree
	build.Env = append(os.Environ(), "CGO_ENABLED=0") // as the Dockerfile builds it
	out, err := build.CombinedOutput()
	if err != nil {
		return "", fmt.Errorf("build klatch: %w\n%s", err, out)
	}
	return binary, nil
}
