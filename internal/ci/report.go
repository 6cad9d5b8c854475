package main

import (
	"bufio"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

const module = "github.com/klatch-chat/klatch"

// event is a line of go test -json.
type event struct {
	Action, Package, Test, Output string
	Elapsed                       float64
}

// report is the result of go test.
type report struct {
	skipped map[string][]string // by directory, the top-level tests of which anything was skipped
	tests   []event             // the top-level tests that ran
	failed  []string            // packages
}

// readReport reads the events of go test. It prints the result of each package, the output of failed and
// unfinished tests, and all lines that are not events.
func readReport(events io.Reader, out io.Writer) (report, error) {
	r := report{skipped: map[string][]string{}}
	output := map[string][]event{} // by package, of the tests that have neither passed nor been skipped
	for in := bufio.NewReader(events); ; {
		line, err := in.ReadBytes('\n')
		var e event
		if json.Unmarshal(line, &e) != nil {
			e = event{Action: "build-output", Output: string(line)}
		}
		top, _, _ := strings.Cut(e.Test, "/")
		switch e.Action {
		case "build-output":
			fmt.Fprint(out, e.Output)
		case "output":
			output[e.Package] = append(output[e.Package], e)
		case "pass", "skip":
			output[e.Package] = slices.DeleteFunc(output[e.Package], func(o event) bool { return o.Test == e.Test })
		}
		switch dir := dirOf(e.Package); {
		case e.Action == "skip" && top != "" && !slices.Contains(r.skipped[dir], top):
			r.skipped[dir] = append(r.skipped[dir], top)
		case e.Action == "pass" && e.Test == "":
			fmt.Fprintf(out, "ok  %s  %.1fs\n", dir, e.Elapsed)
		case e.Action == "pass" && e.Test == top:
			r.tests = append(r.tests, event{Package: dir, Test: top, Elapsed: e.Elapsed})
		case e.Action == "fail" && e.Test == "":
			r.failed = append(r.failed, dir)
			for _, o := range output[e.Package] {
				if !strings.HasPrefix(o.Output, "=== ") {
					fmt.Fprint(out, o.Output)
				}
			}
		}
		if err == io.EOF {
			return r, nil
		} else if err != nil {
			return r, err
		}
	}
}

// slowestShown is how many tests a report lists.
const slowestShown = 10

// saveReport is readReport that also keeps the events in a file. It fails if a test did, or none ran.
func saveReport(name string, events io.Reader, out io.Writer) error {
	if err := os.MkdirAll(filepath.Dir(name), 0o755); err != nil {
		return err
	}
	file, err := os.Create(name)
	if err != nil {
		return err
	}
	r, err := readReport(io.TeeReader(events, file), out)
	slices.SortFunc(r.tests, func(a, b event) int { return cmp.Compare(b.Elapsed, a.Elapsed) })
	fmt.Fprintf(out, "%d tests passed; %s has their timings. The slowest:\n", len(r.tests), name)
	for _, t := range r.tests[:min(len(r.tests), slowestShown)] {
		fmt.Fprintf(out, "%7.1fs  %s %s\n", t.Elapsed, t.Package, t.Test)
	}
	switch err = errors.Join(err, file.Close()); {
	case len(r.failed) > 0:
		return fmt.Errorf("tests failed in %s", strings.Join(r.failed, ", "))
	case err == nil && len(r.tests)+len(r.skipped) == 0:
		return errors.New("no test ran")
	}
	return err
}
