package main

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
)

var loadOnce = sync.OnceValues(loadPackages)

// thisModule returns the real packages, and all their tests.
func thisModule(t *testing.T) (map[string]*pkg, map[string][]string) {
	t.Chdir("../..")
	packages, err := loadOnce()
	if err != nil {
		t.Fatal(err)
	}
	tests := map[string][]string{}
	for dir, p := range packages {
		tests[dir] = p.testNames()
	}
	return packages, tests
}

func TestPlan(t *testing.T) {
	packages, tests := thisModule(t)
	// A directory stands for all its tests, and a minus for what must not be selected.
	for _, c := range []struct{ files, modules, want string }{
		{files: "README.md", want: "bench/nemesis:TestNemesis web:TestTwoPeople -web:TestOldThread -storage -make:web"},
		{files: "internal/core/commit.go", want: "bench/nemesis cli/e2e web cluster storage"},
		{files: "engine/api/deleted.go", want: "web cli/e2e cli/node -storage"},
		{files: "storage/testdata/threads storage/model_test.go", want: "storage -cluster -cli/e2e"},
		{files: "internal/testenv/natstest/server.go", want: "cluster/jetstream -storage"},
		{files: "web/src/main.tsx", want: "make:web web -cli/e2e"},
		{files: "web/pins_test.go", want: "web:TestPins -web"},
		{files: "web/window_test.go", want: "web"},
		{files: "internal/features/notify/rule.go", want: "internal/features/webhook/outgoing cli/e2e:TestWebhookBacklog -cli/e2e"},
		{files: "internal/features/search/search.go", want: "web:TestSearchAsTyped -web:TestPins -cluster -storage"},
		{files: "Makefile", want: "make:check-api -web -cli/e2e -storage"},
		{files: "go.mod go.sum", modules: "github.com/chromedp/chromedp v1.0.0", want: "web -storage -cluster"},
		{files: "go.mod", modules: "go 1.27", want: "web storage internal/markup"},
		{
			files: "internal/features/polls/polls.go web/src/features/polls/poll.tsx web/src/i18n/de.ts web/dist/index.html web/dist/deleted.js docs/openapi.json",
			want:  "make:web internal/features/polls cli/node web:TestPoll web:TestLanguages -web -cli/e2e -cluster -storage",
		},
	} {
		p := planFor(change{files: strings.Fields(c.files), modules: strings.Fields(c.modules)}, packages, tests)
		for want := range strings.FieldsSeq(c.want) {
			dir, name, _ := strings.Cut(strings.TrimPrefix(want, "-"), ":")
			got := name == "" && len(p.tests[dir]) == len(tests[dir]) || slices.Contains(p.tests[dir], name) || slices.Contains(p.targets, name)
			if got == strings.HasPrefix(want, "-") {
				t.Errorf("%s %s: want %s", c.files, c.modules, want)
			}
		}
	}
	p := plan{tests: map[string][]string{"storage": {"TestA"}, "web": {"TestB", "TestC"}}}
	if got := fmt.Sprint(p.arguments()); got != "[test-long PACKAGES=./web ./storage TESTS=TestB|TestC|TestA]" {
		t.Errorf("the arguments are %s", got)
	}
}

// A rule that names nothing would silently leave tests out.
func TestRulesNameWhatExists(t *testing.T) {
	_, tests := thisModule(t)
	wantTests := func(parts, format string, among []string) {
		for part := range strings.SplitSeq(parts, "|") {
			if !slices.ContainsFunc(among, func(test string) bool { return strings.Contains(test+"$", fmt.Sprintf(format, part)) }) {
				t.Errorf("no test is named %q", part)
			}
		}
	}
	for _, r := range rules {
		for prefix := range strings.FieldsSeq(r.paths) {
			if found, _ := filepath.Glob(prefix + "*"); len(found) == 0 {
				t.Errorf("no path begins with %s", prefix)
			}
		}
		if r.target == "" {
			wantTests(r.tests, "%s", tests[r.dir])
		} else if !strings.Contains(read(t, "Makefile"), "\n"+r.target+":") {
			t.Errorf("make has no target %s", r.target)
		}
	}
	for dir, names := range always {
		wantTests(names, "Test%s$", tests[dir])
	}
	for _, parts := range featureTests {
		wantTests(parts, "%s", slices.Concat(tests[e2e], tests[browser]))
	}
}

func TestSample(t *testing.T) {
	_, tests := thisModule(t)
	sample := func(seed string) string {
		var out strings.Builder
		if err := printSample(&out, seed); err != nil {
			t.Fatal(err)
		}
		return out.String()
	}
	first := sample("1")
	if sample("1") != first || sample("2") == first {
		t.Error("the seed does not decide the order")
	}
	sampled := map[string][]string{}
	for line := range strings.Lines(first) {
		dir, batch, _ := strings.Cut(strings.TrimSpace(line), " ")
		sampled[dir] = append(sampled[dir], strings.Split(batch, "|")...)
	}
	for dir, want := range tests {
		if got := slices.Sorted(slices.Values(sampled["./"+dir])); !slices.Equal(got, want) {
			t.Errorf("%s: got %v, want %v", dir, got, want)
		}
	}
}
