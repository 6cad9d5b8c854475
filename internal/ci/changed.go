package main

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
)

// rule says what a change needs besides the long tests of its own package.
type rule struct {
	paths  string // prefixes, separated by spaces
	target string // of make, or
	dir    string // a package,
	tests  string // and a regular expression for its long tests; empty: all
}

// everything are the paths whose change needs all that any rule or package has.
const everything = "go.mod go.sum Makefile .ci/run .ci/setup internal/ci/ internal/testenv/"

// transcripts is a test of cli/e2e that counts as long although it is not skipped: make test leaves out
// single lines of it.
const transcripts = "Scripts"

var rules = []rule{
	{paths: "web/ internal/mentions/testdata/", target: "web"},
	{paths: ".github/", target: "check-workflows"},
	{paths: "internal/apilist/", target: "check-api"},
	{paths: "bench/compare/", target: "test-compare"},

	{paths: "web/src/ web/client/ web/dist/ web/browsertest/", dir: "web"},
	{paths: "web/src/markdown/", dir: "internal/markup"},
	{paths: "web/client/ web/src/widget/ docs/examples/shop/ docs/apps.md docs/widget.md", dir: "cli/e2e", tests: "Shop|JWTApp"},
	{paths: "docs/deploy/ Dockerfile cli/packaging/", dir: "cli/e2e/deploy"},
	{paths: "docs/systemd/ cli/systemd/", dir: "cli/e2e", tests: "Units"},
	{paths: "cli/cluster_lb cli/testdata/lb/ cli/node/listen/ docs/install.md", dir: "cli/e2e", tests: "Balancer|Behind|Proxy|Apache|ACME|UnderPath"},
	{paths: "cli/", dir: "cli/e2e", tests: transcripts},
	{paths: "cli/node/ cli/config/", dir: "cli/e2e", tests: "InCluster|Node|NATS"},
	{paths: "engine/api/ internal/weborigin/", dir: "cli/e2e", tests: "OtherOrigins|UnderPath|Tus|SignedURL"},
	{paths: "engine/socket/ engine/realtime/", dir: "cli/e2e", tests: "Soak|Stalled"},
	{paths: "engine/socketio/", dir: "cli/e2e", tests: "SocketIO|Recovery"},
	{paths: "cluster/jetstream/", dir: "cli/e2e", tests: "NATS"},
	{paths: "cluster/", dir: "cli/e2e", tests: "InCluster|Node|Majority|Replacement|StayApart"},
	{paths: "storage/check storage/rebuild storage/open", dir: "cli/e2e", tests: "CheckScripts"},
	{paths: "storage/files/", dir: "cli/e2e", tests: "Upload|Quota|Locations|Bucket"},
	{paths: "cli/oidc/ cli/e2e/provider/ internal/features/providers/", dir: "cli/e2e", tests: "Provider"},
	{paths: "internal/features/erasure/ storage/erase", dir: "cli/e2e", tests: "Erasure"},
	{paths: "internal/features/importer/ cli/admin/import", dir: "cli/e2e", tests: "Import"},
	{paths: "internal/features/push/ internal/features/notify/", dir: "cli/e2e", tests: "Push"},
	{paths: "internal/smtp/ internal/features/email/ internal/features/digest/ internal/features/selfservice/", dir: "web", tests: "Mail|Digest|OwnAccount"},
	{paths: "internal/features/webhook/ docs/bots.md docs/webhooks.md", dir: "cli/e2e", tests: "Webhook|Bots"},
	{paths: "engine/api/mcp internal/features/scopes/", dir: "cli/e2e", tests: "MCP"},
	{paths: "internal/core/ internal/features/", dir: "cluster", tests: "Model"},
}

// plan is what some changes need.
type plan struct {
	targets []string
	tests   map[string][]string // by directory
}

// planFor chooses among the long tests, by directory, for some changed files.
func planFor(changed []string, long map[string][]string) plan {
	touches := func(prefixes string) bool {
		return slices.ContainsFunc(strings.Fields(prefixes), func(prefix string) bool {
			return slices.ContainsFunc(changed, func(file string) bool { return strings.HasPrefix(file, prefix) })
		})
	}
	p, all := plan{tests: map[string][]string{}}, touches(everything)
	for dir, tests := range long {
		if all || slices.ContainsFunc(changed, func(file string) bool { return packageOf(file) == dir }) {
			p.tests[dir] = slices.Clone(tests)
		}
	}
	for _, r := range rules {
		if !all && !touches(r.paths) {
			continue
		}
		if r.target != "" {
			p.targets = append(p.targets, r.target)
		}
		selected := regexp.MustCompile(r.tests)
		for _, test := range long[r.dir] {
			if selected.MatchString(test) && !slices.Contains(p.tests[r.dir], test) {
				p.tests[r.dir] = append(p.tests[r.dir], test)
			}
		}
	}
	return p
}

// packageOf returns the directory of a file, or the one that has the file in its testdata.
func packageOf(file string) string {
	if dir, _, ok := strings.Cut(file, "/testdata/"); ok {
		return dir
	}
	return path.Dir(file)
}

// slowFirst are the packages to start first, so that none of them ends alone.
var slowFirst = []string{"cli/e2e", "web", "bench/nemesis"}

// arguments returns those of make that run the plan's tests.
func (p plan) arguments() []string {
	var packages, names []string
	for _, dir := range append(slices.Clone(slowFirst), slices.Sorted(maps.Keys(p.tests))...) {
		if len(p.tests[dir]) > 0 && !slices.Contains(packages, "./"+dir) {
			packages, names = append(packages, "./"+dir), append(names, p.tests[dir]...)
		}
	}
	return []string{"test-long", "PACKAGES=" + strings.Join(packages, " "), "TESTS=" + strings.Join(names, "|")}
}

// changedFiles returns what differs from CI_BASE. Without it, or if the checkout lacks that commit, the base
// is where the branch leaves its upstream, or else the commit at which the full suite last passed.
func changedFiles() (base string, files []string, err error) {
	head, err := git("rev-parse", "HEAD")
	if err != nil {
		return "", nil, err
	}
	if base, err = git("merge-base", "HEAD", cmp.Or(os.Getenv("CI_BASE"), "@{upstream}")); err != nil || base == head && os.Getenv("CI_BASE") == "" {
		checks, err := readChecks()
		if err != nil {
			return "", nil, err
		}
		base = checks[len(checks)-1].commit
	}
	changed, err1 := git("diff", "--name-only", "--no-renames", base, "--")
	untracked, err2 := git("ls-files", "--others", "--exclude-standard")
	return base, strings.Fields(changed + "\n" + untracked), errors.Join(err1, err2)
}

func runChanged(shortReport string) error {
	file, err := os.Open(shortReport)
	if err != nil {
		return err
	}
	defer file.Close()
	short, err1 := readReport(file, io.Discard)
	base, changed, err2 := changedFiles()
	if err := errors.Join(err1, err2); err != nil {
		return err
	}
	short.skipped["cli/e2e"] = append(short.skipped["cli/e2e"], "Test"+transcripts)
	p := planFor(changed, short.skipped)
	fmt.Printf("%d files changed since %.8s. Checks: %v. Long tests: %v\n", len(changed), base, p.targets, slices.Sorted(maps.Keys(p.tests)))
	for _, target := range p.targets {
		if err := makeCommand(target).Run(); err != nil {
			return fmt.Errorf("make %s: %w", target, err)
		}
	}
	if len(p.tests) == 0 {
		return nil
	}
	tests := makeCommand(append(p.arguments(), "TESTFLAGS=-json")...)
	tests.Stdout = nil
	events, err := tests.StdoutPipe()
	if err == nil {
		err = tests.Start()
	}
	if err != nil {
		return err
	}
	err = saveReport(path.Join(path.Dir(shortReport), "long.json"), events, os.Stdout)
	events.Close() // ends make if the report could not be saved
	return cmp.Or(err, tests.Wait())
}
