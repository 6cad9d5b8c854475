package klatch_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/klatch-chat/klatch/internal/testenv"
)

// A check that is in no list never runs.
func TestEveryCheckIsInOneList(t *testing.T) {
	files, err := filepath.Glob(".ci/*.mk")
	check(t, err)
	var rules string
	for _, name := range append(files, "Makefile") {
		text, err := os.ReadFile(name)
		check(t, err)
		rules += strings.ReplaceAll(string(text), "\\\n", "")
	}
	manual, lists := readPages(t)["docs/develop/testing.md"], map[string]int{}
	for _, list := range regexp.MustCompile(`(?m)^\w+_CHECKS := (.*)`).FindAllStringSubmatch(rules, -1) {
		for target := range strings.FieldsSeq(list[1]) {
			lists[target]++
			if !strings.Contains(rules, "\n"+target+":") {
				t.Errorf("%s is listed and has no rule, so it always passes", target)
			}
			if !strings.Contains(manual, "`"+target+"`") {
				t.Errorf("docs/develop/testing.md does not describe %s", target)
			}
		}
	}
	// The first two run lists, and check-packages includes the third.
	unlisted := []string{"check-long", "test-all", "check-release"}
	for _, rule := range regexp.MustCompile(`(?m)^((?:check|test|fuzz)[\w-]*):`).FindAllStringSubmatch(rules, -1) {
		if target := rule[1]; lists[target] != 1 && !slices.Contains(unlisted, target) {
			t.Errorf("%s is in %d lists of .ci/*.mk, want 1", target, lists[target])
		}
	}
}

func TestListContinuesAfterAFailure(t *testing.T) {
	testenv.Tool(t, "make")
	each, err := filepath.Abs(".ci/each")
	check(t, err)
	cmd := exec.Command(each, "SEED=7", "bad", "good")
	cmd.Dir = t.TempDir()
	check(t, os.WriteFile(filepath.Join(cmd.Dir, "Makefile"), []byte("bad:\n\tfalse\ngood:\n\ttest $(SEED) = 7\n"), 0o600))
	out, err := cmd.CombinedOutput()
	if want := regexp.MustCompile(`1 of 2 passed.*\nFAIL .* make bad SEED=7\nok .* make good SEED=7\n$`); err == nil || !want.Match(out) {
		t.Errorf("%v:\n%s", err, out)
	}
}
