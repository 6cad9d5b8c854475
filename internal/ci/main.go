// Command ci decides what continuous integration runs beyond its fixed steps. .ci/run and the Makefile
// call it, in the root of the repository.
//
//	ci report FILE    copies go test -json from standard input to FILE, and prints failures and timings
//	ci changed FILE   runs the checks that the change needs; FILE is the report of make test
//	ci passed COMMIT  notes that .ci/run has passed, which makes COMMIT the base of later changes
//	ci next [CHECK]   runs a slice of the long check that was attempted least recently, or of a given one
//	ci record         writes the results of all worktrees to .ci/long-checks.txt
//	ci sample SEED    prints all tests in random batches
//	ci overdue        warns if a long check has failed, or has not passed within the last 150 commits
//	ci release        is ci overdue, but fails at a commit with a version tag
//
// The long tests of a package are those that make test has skipped. So no test runs twice, and a new
// one needs no list.
package main

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strings"
)

func main() {
	if err := run(os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, "ci:", err)
		os.Exit(1)
	}
}

func run(args []string) error {
	command, argument, _ := strings.Cut(strings.Join(args, " "), " ")
	switch {
	case command == "report" && argument != "":
		return saveReport(argument, os.Stdin, os.Stdout)
	case command == "changed" && argument != "":
		return runChanged(argument)
	case command == "passed":
		return notePassed(argument)
	case command == "record":
		return writeChecks()
	case command == "sample":
		return printSample(os.Stdout, argument)
	case command == "next":
		return runNext(argument)
	case command == "overdue" || command == "release":
		return reportOverdue(os.Stderr, command == "release")
	}
	return errors.New("usage: ci report FILE | changed FILE | passed COMMIT | next [CHECK] | record | sample SEED | overdue | release")
}

func git(args ...string) (string, error) { return outputOf("git", args...) }

func outputOf(name string, args ...string) (string, error) {
	out, err := exec.Command(name, args...).Output()
	if exit, ok := errors.AsType[*exec.ExitError](err); ok {
		err = fmt.Errorf("%s %s: %w: %s", name, strings.Join(args, " "), err, bytes.TrimSpace(exit.Stderr))
	}
	return strings.TrimSpace(string(out)), err
}

func makeCommand(args ...string) *exec.Cmd {
	cmd := exec.Command("make", append([]string{"--no-print-directory"}, args...)...)
	cmd.Stdout, cmd.Stderr = os.Stdout, os.Stderr
	return cmd
}
