package main

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path"
	"slices"
	"strings"
	"time"
)

// change is how the working tree differs from a commit.
type change struct {
	base    string
	files   []string
	modules []string // the words of the changed lines of go.mod
}

// findBase returns CI_BASE, or else the last commit at which .ci/run is known to have passed. If this
// history has neither, it returns the empty tree, so that everything has changed.
func findBase() (string, error) {
	if base, err := git("merge-base", "HEAD", os.Getenv("CI_BASE")); err == nil {
		return base, nil
	}
	checks, err := readChecks()
	if err != nil {
		return "", err
	}
	if c := findCheck(checks, submission); c != nil && c.age != never {
		return c.passed, nil
	}
	return git("hash-object", "-t", "tree", os.DevNull)
}

// notePassed makes a commit the base. It ignores a run on uncommitted changes, and one with CI_BASE,
// which may have left out a change.
func notePassed(commit string) error {
	if now, err := testedCommit(); err != nil || now != commit || os.Getenv("CI_BASE") != "" {
		return nil
	}
	return check{target: submission, passed: commit, attempted: time.Now(), result: resultPassed}.note(commit)
}

func readChange() (c change, err error) {
	if c.base, err = findBase(); err != nil {
		return c, err
	}
	changed, err1 := git("diff", "--name-only", "--no-renames", c.base, "--")
	untracked, err2 := git("ls-files", "--others", "--exclude-standard")
	diff, err3 := git("diff", "--no-color", "--no-ext-diff", "--output-indicator-old=!", "--output-indicator-new=!", c.base, "--", "go.mod")
	c.files = strings.Fields(changed + "\n" + untracked)
	for line := range strings.Lines(diff) {
		if line, ok := strings.CutPrefix(line, "!"); ok {
			line, _, _ = strings.Cut(line, "//")
			c.modules = append(c.modules, strings.Fields(line)...)
		}
	}
	return c, errors.Join(err1, err2, err3)
}

func runChanged(shortReport string) error {
	file, err := os.Open(shortReport)
	if err != nil {
		return err
	}
	defer file.Close()
	short, err1 := readReport(file, io.Discard)
	c, err2 := readChange()
	packages, err3 := loadPackages()
	concurrent, err4 := outputOf("make", "--no-print-directory", "list-concurrent")
	if err := errors.Join(err1, err2, err3, err4); err != nil {
		return err
	}
	short.skipped[e2e] = append(short.skipped[e2e], "Test"+transcripts)
	p := planFor(c, packages, short.skipped)
	race := slices.DeleteFunc(strings.Fields(concurrent), func(name string) bool { return !p.affected[dirOf(name)] })
	fmt.Printf("%d files changed since %.8s. Checks: %v. Packages with the race detector: %d. Long tests:\n", len(c.files), c.base, p.targets, len(race))
	for _, dir := range slices.Sorted(maps.Keys(p.tests)) {
		fmt.Printf("%4d of %d in %s\n", len(p.tests[dir]), len(short.skipped[dir]), dir)
	}
	reports := path.Dir(shortReport)
	if len(race) > 0 {
		if err := runTests(path.Join(reports, "race.json"), "test-race", "CONCURRENT="+strings.Join(race, " ")); err != nil {
			return err
		}
	}
	for _, target := range p.targets {
		if err := makeCommand(target).Run(); err != nil {
			return fmt.Errorf("make %s: %w", target, err)
		}
	}
	return runTests(path.Join(reports, "long.json"), p.arguments()...)
}

// runTests runs make, and saves the report of its tests.
func runTests(report string, args ...string) error {
	tests := makeCommand(append(args, "TESTFLAGS=-json")...)
	tests.Stdout = nil
	events, err := tests.StdoutPipe()
	if err == nil {
		err = tests.Start()
	}
	if err != nil {
		return err
	}
	err = saveReport(report, events, os.Stdout)
	events.Close() // ends make if the report could not be saved
	return cmp.Or(err, tests.Wait())
}
