// Command ci decides what continuous integration runs beyond its fixed steps. .ci/run and the Makefile
// call it, in the root of the repository.
//
//	ci report FILE    copies go test -json from standard input to FILE, and prints failures and timings
//	ci changed FILE   runs the checks that the changed paths need; FILE is the report of make test
//	ci next [CHECK]   runs the long check that passed least recently, or a given one, and records its commit
//	ci overdue        warns if a long check has not passed within the last 150 commits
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
	case command == "next":
		return runNext(argument)
	case command == "overdue" || command == "release":
		return reportOverdue(os.Stderr, command == "release")
	}
	return errors.New("usage: ci report FILE | changed FILE | next [CHECK] | overdue | release")
}

func git(args ...string) (string, error) {
	out, err := exec.Command("git", args...).Output()
	if exit, ok := errors.AsType[*exec.ExitError](err); ok {
		err = fmt.Errorf("git %s: %w: %s", strings.Join(args, " "), err, bytes.TrimSpace(exit.Stderr))
	}
	return strings.TrimSpace(string(out)), err
}

func makeCommand(args ...string) *exec.Cmd {
	cmd := exec.Command("make", append([]string{"--no-print-directory"}, args...)...)
	cmd.Stdout, cmd.Stderr = os.Stdout, os.Stderr
	return cmd
}
