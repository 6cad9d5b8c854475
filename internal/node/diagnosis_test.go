package node

import (
	"fmt"
	"math"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"
	"time"
)

const problemsHead = `# Problems

<!-- Generated from the code by make docs. -->

All that ` + "`klatch health`" + ` can list. [Monitoring](../run/monitoring.md) has the thresholds.

| name | severity | problem | consequence | remedy |
| --- | --- | --- | --- | --- |
`

// Each problem is in the reference, has its threshold in the manual, and is translated.
func TestProblemDocsAreGenerated(t *testing.T) {
	const path = "../../docs/reference/problems.md"
	page := problemsHead
	translations, _ := filepath.Glob("../../web/src/i18n/problems/??.ts")
	for _, p := range (*diagnosis)(nil).kinds() {
		if strings.Contains(page, "| `"+p.Name+"` |") || p.Title == "" || p.Consequence == "" || p.Remedy == "" || p.After > 45*time.Second {
			t.Errorf("%s is declared twice, lacks a text, or takes over a minute", p.Name)
		}
		page += fmt.Sprintf("| `%s` | %s | %s | %s | %s |\n", p.Name, map[bool]string{true: "critical", false: "warning"}[p.Critical], p.Title, p.Consequence, p.Remedy)
		for _, file := range append(translations, "../../docs/run/monitoring.md") {
			if !strings.Contains(string(mustRead(t, file)), p.Name) {
				t.Errorf("%s lacks %s", file, p.Name)
			}
		}
	}
	if *updateDocs {
		succeed(t, os.WriteFile(path, []byte(page), 0o644))
	}
	if string(mustRead(t, path)) != page {
		t.Errorf("%s is stale: make docs", path)
	}
}

func TestCPUQuota(t *testing.T) {
	root := fstest.MapFS{
		"proc/self/cgroup":                          {Data: []byte("0::/system.slice/klatch\n")},
		"sys/fs/cgroup/system.slice/klatch/cpu.max": {Data: []byte("max 100000\n")},
		"sys/fs/cgroup/system.slice/cpu.max":        {Data: []byte("50000 100000\n")},
	}
	if got, none := cpuQuota(root), cpuQuota(fstest.MapFS{}); got != .5 || !math.IsInf(none, 1) {
		t.Errorf("got %v, and %v without a cgroup", got, none)
	}
}
