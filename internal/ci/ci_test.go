package main

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/klatch-chat/klatch/internal/testenv"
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

func TestPlan(t *testing.T) {
	long := map[string][]string{"cli/e2e": {"TestBehindNginx", "TestImportSpeed"}, "storage": {"TestInstallCrash"}, "web": {"TestComposer"}}
	for changed, want := range map[string]string{
		"README.md":                   "[] [test-long PACKAGES= TESTS=]",
		"storage/search/index.go":     "[] [test-long PACKAGES= TESTS=]",
		"storage/testdata/threads":    "[] [test-long PACKAGES=./storage TESTS=TestInstallCrash]",
		"cli/node/listen/listener.go": "[] [test-long PACKAGES=./cli/e2e TESTS=TestBehindNginx]",
		"web/src/main.ts":             "[web] [test-long PACKAGES=./web TESTS=TestComposer]",
		"go.mod":                      "[web check-workflows check-api test-compare] [test-long PACKAGES=./cli/e2e ./web ./storage TESTS=TestBehindNginx|TestImportSpeed|TestComposer|TestInstallCrash]",
	} {
		p := planFor([]string{changed}, long)
		if got := fmt.Sprint(p.targets, p.arguments()); got != want {
			t.Errorf("%s needs %s, want %s", changed, got, want)
		}
	}
}

// A rule that names nothing would silently leave tests out.
func TestRulesNameWhatExists(t *testing.T) {
	t.Chdir("../..")
	makefile := read(t, "Makefile")
	for _, r := range append(slices.Clone(rules), rule{paths: everything}) {
		for prefix := range strings.FieldsSeq(r.paths) {
			if found, _ := filepath.Glob(prefix + "*"); len(found) == 0 {
				t.Errorf("no path begins with %s", prefix)
			}
		}
		if r.target != "" && !strings.Contains(makefile, "\n"+r.target+":") {
			t.Errorf("make has no target %s", r.target)
		}
		if r.dir == "" {
			continue
		}
		var source string
		files, _ := filepath.Glob(r.dir + "/*_test.go")
		for _, file := range files {
			source += read(t, file)
		}
		for part := range strings.SplitSeq(r.tests, "|") {
			if !regexp.MustCompile(`\nfunc Test\w*` + part).MatchString(source) {
				t.Errorf("%s has no test named %s", r.dir, part)
			}
		}
	}
}

func TestRotation(t *testing.T) {
	for _, tool := range []string{"git", "make"} {
		testenv.Tool(t, tool)
	}
	t.Chdir(t.TempDir())
	t.Setenv("CI_BASE", "")
	shell := func(script string) {
		t.Helper()
		const commit = `commit() { git add -A; git -c user.name=test -c user.email=test@example.org commit -qm step --allow-empty; }; `
		if out, err := exec.Command("bash", "-ec", commit+script).CombinedOutput(); err != nil {
			t.Fatalf("%v: %s", err, out)
		}
	}
	want := func(err error, text string) {
		t.Helper()
		if (err == nil) != (text == "") || !strings.Contains(fmt.Sprint(err), text) {
			t.Fatalf("got %v, want %q", err, text)
		}
	}
	shell(`git init -q; printf 'check-good:\n\t@true\ntest-all:\n\t@false\n' > Makefile; commit; touch older; commit; mkdir .ci
		printf 'check-good %s\ntest-all %s\n' $(git rev-parse HEAD~ HEAD) > .ci/long-checks.txt
		for i in $(seq 149); do commit; done`)
	want(checkOverdue(), "")
	shell("commit; touch new")
	want(checkOverdue(), "check-good last passed 151 commits ago")
	want(run([]string{"release"}), "")
	shell("git tag v1.0.0")
	want(run([]string{"overdue"}), "")
	want(run([]string{"release"}), "check-good last passed")
	want(runNext(""), "commit or stash")
	if _, files, err := changedFiles(); err != nil || !slices.Equal(files, []string{checksFile, "new"}) {
		t.Errorf("changed since the full suite: %v, %v", files, err)
	}
	t.Setenv("CI_BASE", "HEAD~")
	if _, files, err := changedFiles(); err != nil || !slices.Equal(files, []string{"new"}) {
		t.Errorf("changed since CI_BASE: %v, %v", files, err)
	}
	shell("rm new")
	want(runNext("check-typo"), "not a long check")
	want(runNext(""), "")
	want(checkOverdue(), "")
	shell("commit")
	want(runNext(""), "make test-all")
	want(checkOverdue(), "test-all last passed 151 commits ago") // a failure is not recorded
	shell("git checkout -q --orphan other; commit")
	want(checkOverdue(), "not in this history")
}

func read(t *testing.T, name string) string {
	t.Helper()
	text, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}
