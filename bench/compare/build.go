package main

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
)

// buildWorkingTree builds klatch with make, and returns the binary.
func buildWorkingTree(ctx context.Context) (string, error) {
	if _, err := output(exec.CommandContext(ctx, "make", "build")); err != nil {
		return "", err
	}
	return filepath.Abs("bin/klatch")
}

// baselineBinary returns the binary of --baseline: the file of that name, or else
// the release or commit of that name, built once into bin. The sources are unpacked in scratch.
func baselineBinary(ctx context.Context, name, scratch string) (string, error) {
	if info, err := os.Stat(name); err == nil && !info.IsDir() {
		return filepath.Abs(name)
	}
	commit, err := output(exec.CommandContext(ctx, "git", "rev-parse", "--short", "--verify", "--end-of-options", releaseCommit(name)+"^{commit}"))
	if err != nil {
		return "", fmt.Errorf("--baseline %s is neither a file nor a commit: %w", name, err)
	}
	binary, err := filepath.Abs("bin/klatch-" + commit)
	if err != nil {
		return "", err
	}
	if _, err := os.Stat(binary); err == nil {
		return binary, nil
	}
	return binary, buildCommit(ctx, commit, binary, filepath.Join(scratch, commit))
}

// releaseCommit returns the commit of a version in the table of releases, and any other name unchanged.
// The first releases have no tags.
func releaseCommit(name string) string {
	page, _ := os.ReadFile("CHANGELOG.md") // without it, git reports an unknown name
	for _, row := range regexp.MustCompile(`(?m)^\| (v\S+) \| (\w+) \|$`).FindAllStringSubmatch(string(page), -1) {
		if row[1] == name {
			return row[2]
		}
	}
	return name
}

// buildCommit builds a commit with the settings of make build.
func buildCommit(ctx context.Context, commit, binary, dir string) error {
	if err := os.Mkdir(dir, 0o700); err != nil {
		return err
	}
	// A commit has one of the two variables, and the linker ignores the other.
	flags := "-s -w -X github.com/klatch-chat/klatch/internal/lib/version.linked=" + commit +
		" -X github.com/klatch-chat/klatch/cli/version.linked=" + commit
	build := exec.CommandContext(ctx, "go", "build", "-trimpath", "-o", binary, "-ldflags", flags, "./cli/klatch")
	build.Dir, build.Env = dir, append(os.Environ(), "CGO_ENABLED=0")
	module, err := output(exec.CommandContext(ctx, "git", "show", commit+":go.mod"))
	if err != nil {
		return err
	}
	if strings.Contains(module, "\ngo 1.26") { // such a commit does not compile with Go 1.27
		build.Env = append(build.Env, "GOTOOLCHAIN=go1.26.8")
	}
	for _, cmd := range []*exec.Cmd{
		exec.CommandContext(ctx, "git", "archive", "-o", dir+".tar", commit),
		exec.CommandContext(ctx, "tar", "-xf", dir+".tar", "-C", dir),
		build,
	} {
		if _, err := output(cmd); err != nil {
			return err
		}
	}
	return nil
}

// output runs a command and returns what it printed.
func output(cmd *exec.Cmd) (string, error) {
	out, err := cmd.CombinedOutput()
	if err != nil {
		return "", fmt.Errorf("%s: %w\n%s", strings.Join(cmd.Args[:2], " "), err, out)
	}
	return strings.TrimSpace(string(out)), nil
}
