package main

import (
	"errors"
	"fmt"
	"io/fs"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

// Results are in two files. checksFile is committed, and has a line for each check. The journal is in the
// git directory, which all worktrees share, and has a line for each result, after the tested commit.
const (
	checksFile   = ".ci/long-checks.txt"
	journalName  = "klatch-checks"
	checksHeader = `# make check-next and make check-record write this file. Each line has a check, the commit at which it
# last passed, and its last attempt: time, result, SEED and SLICE.
`

	resultStarted = "started"
	resultFailed  = "failed"
	resultPassed  = "passed"

	never = math.MaxInt
)

// check is a line of checksFile. A new check needs only its target.
type check struct {
	target string
	passed string // a commit, or "-"
	age    int    // the commits that HEAD has since then, or never

	// The last attempt, if any.
	attempted time.Time
	result    string
	seed      uint64
	slice     int
}

func (c check) isUnresolved() bool { return c.result != "" && c.result != resultPassed }

func (c check) String() string {
	if c.result == "" {
		return fmt.Sprintf("%-18s %s", c.target, c.passed)
	}
	return fmt.Sprintf("%-18s %-40s %s %s %d %d", c.target, c.passed, c.attempted.UTC().Format("2006-01-02T15:04:05.000Z"), c.result, c.seed, c.slice)
}

func parseCheck(line string, history []string) (check, error) {
	c, attempted := check{passed: "-"}, ""
	n, err := fmt.Sscan(line, &c.target, &c.passed, &attempted, &c.result, &c.seed, &c.slice)
	if err == nil {
		c.attempted, err = time.Parse(time.RFC3339, attempted)
	}
	if err != nil && n > 2 {
		return c, fmt.Errorf("line %q: %w", strings.TrimSpace(line), err)
	}
	if c.age = slices.Index(history, c.passed); c.age < 0 {
		c.age = never
	}
	return c, nil
}

func findCheck(checks []check, target string) *check {
	if i := slices.IndexFunc(checks, func(c check) bool { return c.target == target }); i >= 0 {
		return &checks[i]
	}
	return nil
}

// readChecks returns the checks of checksFile, updated with the journal.
func readChecks() (checks []check, err error) {
	text, err1 := os.ReadFile(checksFile)
	commits, err2 := git("rev-list", "--topo-order", "HEAD")
	if err := errors.Join(err1, err2); err != nil {
		return nil, err
	}
	history := strings.Fields(commits)
	for line := range strings.Lines(string(text)) {
		if strings.TrimSpace(line) == "" || strings.HasPrefix(line, "#") {
			continue
		}
		c, err := parseCheck(line, history)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", checksFile, err)
		}
		checks = append(checks, c)
	}
	return checks, applyJournal(checks, history)
}

// applyJournal gives each check its newest attempt, and its newest commit that passed. It ignores the
// results of other branches.
func applyJournal(checks []check, history []string) error {
	name, err := journalPath()
	if err != nil {
		return err
	}
	text, err := os.ReadFile(name)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	for line := range strings.Lines(string(text)) {
		tested, line, _ := strings.Cut(line, " ")
		noted, err := parseCheck(line, history)
		if err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
		c := findCheck(checks, noted.target)
		if c == nil || !slices.Contains(history, tested) {
			continue
		}
		if noted.age < c.age {
			c.passed, c.age = noted.passed, noted.age
		}
		if !noted.attempted.Before(c.attempted) {
			c.attempted, c.result, c.seed, c.slice = noted.attempted, noted.result, noted.seed, noted.slice
		}
	}
	return nil
}

func journalPath() (string, error) {
	dir, err := git("rev-parse", "--git-common-dir")
	return filepath.Join(dir, journalName), err
}

// note adds a result to the journal. It appends with one write, so concurrent checks need no lock.
func (c check) note(tested string) error {
	name, err := journalPath()
	if err != nil {
		return err
	}
	journal, err := os.OpenFile(name, os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o644)
	if err != nil {
		return err
	}
	_, err = fmt.Fprintln(journal, tested, c)
	return errors.Join(err, journal.Close())
}

// writeChecks updates checksFile with the journal.
func writeChecks() error {
	checks, err := readChecks()
	if err != nil {
		return err
	}
	text := []byte(checksHeader)
	for _, c := range checks {
		text = fmt.Appendln(text, c)
	}
	return os.WriteFile(checksFile, text, 0o644)
}
