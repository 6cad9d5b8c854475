package main

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"slices"
	"strconv"
	"strings"
)

const (
	checksFile = ".ci/long-checks.txt"
	maxAge     = 150 // commits
	fullSuite  = "test-all"
)

// check is a line of checksFile.
type check struct {
	target, commit string
	age            int // the commits that HEAD has since then; math.MaxInt if its history lacks the commit
}

// readChecks returns the long checks. The last one is the full suite.
func readChecks() (checks []check, err error) {
	text, err := os.ReadFile(checksFile)
	if err != nil {
		return nil, err
	}
	for line := range strings.Lines(string(text)) {
		fields := strings.Fields(line)
		if len(fields) == 0 || strings.HasPrefix(line, "#") {
			continue
		}
		if len(fields) != 2 {
			return nil, fmt.Errorf("%s: %q is not a target of make and a commit", checksFile, strings.TrimSpace(line))
		}
		checks = append(checks, check{fields[0], fields[1], ageOf(fields[1])})
	}
	if len(checks) == 0 || checks[len(checks)-1].target != fullSuite {
		return nil, fmt.Errorf("%s must end with %s", checksFile, fullSuite)
	}
	return checks, nil
}

func ageOf(commit string) int {
	_, err1 := git("merge-base", "--is-ancestor", commit, "HEAD")
	count, err2 := git("rev-list", "--count", commit+"..HEAD")
	age, err3 := strconv.Atoi(count)
	if cmp.Or(err1, err2, err3) != nil {
		return math.MaxInt
	}
	return age
}

// reportOverdue warns about overdue checks. They are an error only for the release of a tagged commit.
func reportOverdue(out io.Writer, release bool) error {
	overdue := checkOverdue()
	if overdue == nil {
		return nil
	}
	if tags, err := git("tag", "--points-at", "HEAD", "v[0-9]*"); release && (tags != "" || err != nil) {
		return errors.Join(overdue, err)
	}
	fmt.Fprintf(out, "warning: a tagged release needs these checks:\n%v\n", overdue)
	return nil
}

func checkOverdue() error {
	checks, err := readChecks()
	for _, c := range checks {
		remedy := fmt.Sprintf("run make check-next CHECK=%s, and commit %s", c.target, checksFile)
		if c.age == math.MaxInt {
			err = errors.Join(err, fmt.Errorf("%s passed at %.8s, which is not in this history: run git fetch --unshallow or, after a rebase, %s", c.target, c.commit, remedy))
		} else if c.age > maxAge {
			err = errors.Join(err, fmt.Errorf("%s last passed %d commits ago, and the limit is %d: %s", c.target, c.age, maxAge, remedy))
		}
	}
	return err
}

func runNext(target string) error {
	checks, err := readChecks()
	if err != nil {
		return err
	}
	next := slices.MaxFunc(checks, func(a, b check) int { return cmp.Compare(a.age, b.age) })
	if i := slices.IndexFunc(checks, func(c check) bool { return c.target == target }); i >= 0 {
		next = checks[i]
	} else if target != "" {
		return fmt.Errorf("%s is not a long check: %s lists them", target, checksFile)
	}
	commit, err := testedCommit()
	if err != nil {
		return err
	}
	fmt.Printf("make %s last passed at %.8s\n", next.target, next.commit)
	if err := makeCommand(next.target).Run(); err != nil {
		return fmt.Errorf("make %s: %w", next.target, err)
	}
	if now, err := testedCommit(); err != nil || now != commit {
		return fmt.Errorf("%s passed, but is not recorded: the checkout changed while it ran", next.target)
	}
	text, err := os.ReadFile(checksFile)
	if err != nil {
		return err
	}
	lines := strings.Split(string(text), "\n")
	for i, line := range lines {
		if strings.HasPrefix(line, next.target+" ") {
			lines[i] = strings.Replace(line, next.commit, commit, 1)
		}
	}
	fmt.Printf("%s passed at %.8s: commit %s\n", next.target, commit, checksFile)
	return os.WriteFile(checksFile, []byte(strings.Join(lines, "\n")), 0o644)
}

// testedCommit returns HEAD, if the working tree is that commit.
func testedCommit() (string, error) {
	changes, err := git("status", "--porcelain", "--", ".", ":!"+checksFile)
	if err != nil || changes != "" {
		return "", cmp.Or(err, fmt.Errorf("the result is recorded for a commit, so commit or stash these changes first:\n%s", changes))
	}
	return git("rev-parse", "HEAD")
}
