package main

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"slices"
	"strconv"
	"time"
)

const (
	maxAge       = 150   // commits
	defaultSlice = "480" // seconds; with builds and final checks, about ten minutes

	// These two have a record, and are not in the rotation.
	fullSuite  = "test-all"
	submission = ".ci/run"
)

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
		var problem string
		switch {
		case c.target == submission:
			continue
		case c.isUnresolved():
			problem = fmt.Sprintf("%s on %s with seed %d, and has not passed since", c.result, c.attempted.Format(time.DateOnly), c.seed)
		case c.age == never:
			problem = "has not passed in this history"
		case c.age > maxAge:
			problem = fmt.Sprintf("last passed %d commits ago, and the limit is %d", c.age, maxAge)
		default:
			continue
		}
		err = errors.Join(err, fmt.Errorf("%s %s: run make check-next CHECK=%[1]s", c.target, problem))
	}
	return err
}

// chooseNext returns the given check, or else the one that was attempted least recently, with the
// parameters of its next attempt. SEED and SLICE in the environment override them.
func chooseNext(target string) (check, error) {
	checks, err := readChecks()
	if err != nil {
		return check{}, err
	}
	checks = slices.DeleteFunc(checks, func(c check) bool {
		return c.target == submission || c.target != target && (target != "" || c.target == fullSuite)
	})
	if len(checks) == 0 {
		return check{}, fmt.Errorf("%s is not a long check: %s lists them", target, checksFile)
	}
	c := slices.MinFunc(checks, func(a, b check) int { return a.attempted.Compare(b.attempted) })
	if !c.isUnresolved() { // another seed would hide the failure
		c.seed = 1 + rand.Uint64N(1e9)
	}
	if c.seed, err = strconv.ParseUint(cmp.Or(os.Getenv("SEED"), fmt.Sprint(c.seed)), 10, 63); err != nil {
		return c, fmt.Errorf("SEED: %w", err)
	}
	if c.slice, err = strconv.Atoi(cmp.Or(os.Getenv("SLICE"), defaultSlice)); err != nil || c.slice < 1 {
		return c, errors.New("SLICE must be a positive number of seconds")
	}
	return c, nil
}

func runNext(target string) error {
	c, err1 := chooseNext(target)
	commit, err2 := testedCommit()
	if err := cmp.Or(err1, err2); err != nil {
		return err
	}
	record := func(result string) error {
		c.attempted, c.result = time.Now(), result
		return errors.Join(c.note(commit), writeChecks())
	}
	// From here on other worktrees choose another check, and a run that is killed counts as an attempt.
	if err := record(resultStarted); err != nil {
		return err
	}
	seed, slice := fmt.Sprint("SEED=", c.seed), fmt.Sprint("SLICE=", c.slice)
	fmt.Println("make", c.target, seed, slice)
	if err := makeCommand(c.target, seed, slice).Run(); err != nil {
		return errors.Join(fmt.Errorf("make %s %s %s: %w", c.target, seed, slice, err), record(resultFailed))
	}
	if now, err := testedCommit(); err != nil || now != commit {
		return fmt.Errorf("%s passed, but is not recorded: the checkout changed while it ran", c.target)
	}
	fmt.Printf("%s passed at %.8s in %s: commit %s\n", c.target, commit, time.Since(c.attempted).Round(time.Second), checksFile)
	c.passed = commit
	return record(resultPassed)
}

// testedCommit returns HEAD, if the working tree is that commit.
func testedCommit() (string, error) {
	changes, err := git("status", "--porcelain", "--", ".", ":!"+checksFile)
	if err != nil || changes != "" {
		return "", cmp.Or(err, fmt.Errorf("the result is recorded for a commit, so commit or stash these changes first:\n%s", changes))
	}
	return git("rev-parse", "HEAD")
}
