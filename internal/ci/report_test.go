package main

import (
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
)

func TestReport(t *testing.T) {
	var events strings.Builder
	events.WriteString("compiling klatch\n")
	for _, e := range [][4]string{
		{"output", "/a", "TestGood", "chatter"}, {"pass", "/a", "TestGood"},
		{"skip", "/a", "TestLong/one"}, {"skip", "/a", "TestLong/two"}, {"pass", "/a", "TestLong"}, {"pass", "/a"},
		{"skip", "", "TestRoot"}, {"pass", ""},
		{"output", "/b", "TestBad", "got 1"}, {"fail", "/b", "TestBad"}, {"output", "/b", "TestHangs", "panic: timed out"}, {"fail", "/b"},
	} {
		fmt.Fprintf(&events, `{"Action":%q,"Package":%q,"Test":%q,"Output":%q}`+"\n", e[0], module+e[1], e[2], e[3]+"\n")
	}
	var out strings.Builder
	name := filepath.Join(t.TempDir(), "timings", "short.json")
	if err := saveReport(name, strings.NewReader(events.String()), &out); err == nil || err.Error() != "tests failed in b" {
		t.Errorf("got %v", err)
	}
	if want := "compiling klatch\nok  a  0.0s\nok  .  0.0s\ngot 1\npanic: timed out\n2 tests passed"; !strings.HasPrefix(out.String(), want) {
		t.Errorf("printed:\n%s", &out)
	}
	r, err := readReport(strings.NewReader(read(t, name)), &out)
	if want := map[string][]string{"a": {"TestLong"}, ".": {"TestRoot"}}; err != nil || !reflect.DeepEqual(r.skipped, want) {
		t.Errorf("skipped %v, %v", r.skipped, err)
	}
	if err := saveReport(name, strings.NewReader("make: *** Error 1\n"), &out); err == nil {
		t.Error("a run without tests has passed")
	}
}

func read(t *testing.T, name string) string {
	t.Helper()
	text, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}
