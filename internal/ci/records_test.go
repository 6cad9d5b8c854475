package main

import (
	"fmt"
	"os/exec"
	"strings"
	"testing"

	"github.com/klatch-chat/klatch/internal/testenv"
)

// enterRepository creates a repository whose checks log their runs in ../runs. The check "bad" fails
// until ../fixed exists.
func enterRepository(t *testing.T) {
	testenv.Tool(t, "git")
	testenv.Tool(t, "make")
	for _, name := range []string{"CI_BASE", "SEED", "SLICE"} {
		t.Setenv(name, "")
	}
	t.Chdir(t.TempDir())
	shell(t, `git init -q main; cd main; mkdir .ci
		printf 'good bad test-all:\n\t@echo $@ $(SEED) >>../runs; [ $@ != bad -o -e ../fixed ]\n' >Makefile
		printf 'require (\n\ta v1\n\tb v1 // indirect\n)\n' >go.mod; commit
		printf "%s $(git rev-parse HEAD)\n" .ci/run test-all bad good >.ci/long-checks.txt; commit`)
	t.Chdir("main")
}

func shell(t *testing.T, script string) string {
	t.Helper()
	const commit = `commit() { git add -A; git -c user.name=test -c user.email=test@example.org commit -qm step --allow-empty; }; `
	out, err := exec.Command("bash", "-ec", commit+script).CombinedOutput()
	if err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	return strings.TrimSpace(string(out))
}

// wantError expects an error with the text, or none if the text is empty.
func wantError(t *testing.T, err error, text string) {
	t.Helper()
	if (err == nil) != (text == "") || !strings.Contains(fmt.Sprint(err), text) {
		t.Fatalf("got %v, want %q", err, text)
	}
}

func TestOverdue(t *testing.T) {
	enterRepository(t)
	shell(t, "for i in $(seq 149); do commit; done")
	wantError(t, checkOverdue(), "")
	shell(t, "commit")
	wantError(t, run([]string{"release"}), "")
	shell(t, "git tag v1.0.0")
	wantError(t, run([]string{"overdue"}), "")
	wantError(t, run([]string{"release"}), "test-all last passed 151 commits ago")
	shell(t, "touch ../fixed")
	for _, target := range []string{"", "", fullSuite} {
		wantError(t, runNext(target), "")
	}
	wantError(t, run([]string{"release"}), "")
	shell(t, "git checkout -q --orphan other; commit")
	wantError(t, checkOverdue(), "has not passed in this history")
}

// A failing check blocks no other, keeps its seed, and is reported until it passes.
func TestRotation(t *testing.T) {
	enterRepository(t)
	wantError(t, runNext("typo"), "not a long check")
	wantError(t, runNext(""), "make bad SEED=")
	wantError(t, runNext(""), "")
	shell(t, "commit; git clone -q . ../clone; touch ../fixed")
	t.Chdir("../clone") // which has no journal
	wantError(t, checkOverdue(), "bad failed on")
	wantError(t, runNext(""), "")
	wantError(t, runNext(""), "")
	wantError(t, checkOverdue(), "")
	t.Setenv("SEED", "7")
	wantError(t, runNext("good"), "")
	if runs := strings.Split(read(t, "../runs"), "\n"); runs[0] != runs[2] || runs[1] == runs[3] || runs[4] != "good 7" {
		t.Errorf("ran %q", runs)
	}
	t.Setenv("SLICE", "5m")
	wantError(t, runNext(""), "number of seconds")
	t.Setenv("SLICE", "5")
	shell(t, "touch new")
	wantError(t, runNext(""), "commit or stash")
}

func TestWorktreesShareResults(t *testing.T) {
	enterRepository(t)
	head := shell(t, "git worktree add -q ../other; git rev-parse HEAD")
	t.Chdir("../other")
	wantError(t, runNext("good"), "")
	shell(t, "commit")
	wantError(t, runNext("bad"), "make bad") // at a commit that main lacks
	t.Chdir("../main")
	wantError(t, writeChecks(), "")
	if text := read(t, checksFile); strings.Count(text, head) != 1 || strings.Contains(text, resultFailed) {
		t.Errorf("the records are:\n%s", text)
	}
}

func TestBase(t *testing.T) {
	enterRepository(t)
	passAndWant := func(commit, want string) {
		t.Helper()
		wantError(t, notePassed(commit), "")
		if c, err := readChange(); err != nil || fmt.Sprint(c.files, c.modules) != want {
			t.Fatalf("got %v, %v, want %s", c, err, want)
		}
	}
	passAndWant(shell(t, "touch new; git rev-parse HEAD"), "[.ci/long-checks.txt new] []")
	passAndWant(shell(t, "commit; git rev-parse HEAD"), "[] []")
	t.Setenv("CI_BASE", "HEAD")
	passAndWant(shell(t, `printf 'require (\n\ta v1\n\tb v2\n)\n' >go.mod; commit; git rev-parse HEAD`), "[] []")
	t.Setenv("CI_BASE", "unknown")
	passAndWant("", "[go.mod] [b v1 b v2]")
	shell(t, "rm go.mod; git checkout -q --orphan other; commit")
	passAndWant("", "[.ci/long-checks.txt Makefile new] []")
}
