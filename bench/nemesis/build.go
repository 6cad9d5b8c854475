package nemesis

import (
	"path/filepath"

	"github.com/klatch-chat/klatch/internal/testenv"
)

// buildTree makes a klatch that a nemesis can disturb, in a directory. An empty tree means the current module.
func buildTree(tree, dir string, race bool) (binary string, err error) {
	args := []string{"-tags", "nemesis"}
	if race {
		args = append(args, "-race")
	}
	binary = filepath.Join(dir, "klatch")
	if err := testenv.Build(binary, tree, append(args, "github.com/klatch-chat/klatch/cli/klatch")...); err != nil {
		return "", err
	}
	return binary, nil
}
