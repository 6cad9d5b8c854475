package nemesis

import (
	"os"
	"strings"
	"testing"
)

func TestRaceReportsAreFound(t *testing.T) {
	const start = "=== start 2026-01-02T03:04:05Z\nlevel=INFO msg=serving\n"
	report := func(function string) string {
		return "==================\nWARNING: DATA RACE\nWrite at 0x00c000012345 by goroutine 7:\n  " + function + "()\n==================\n"
	}
	logged := func(log string) *node {
		n := &node{dir: t.TempDir()}
		if err := os.WriteFile(n.logFile(), []byte(log), 0o600); err != nil {
			t.Fatal(err)
		}
		return n
	}
	clean, unstarted := logged(start+start), &node{dir: t.TempDir()}
	if err := races([]*node{clean, unstarted}); err != nil {
		t.Errorf("logs without a report: %v", err)
	}

	restarted := logged(start + report("hub.first") + report("hub.second") + start)
	killed := logged(start + strings.TrimSuffix(report("store.cut"), "()\n==================\n"))
	err := races([]*node{clean, restarted, killed})
	if err == nil {
		t.Fatal("no race was found")
	}
	for text, want := range map[string]bool{
		restarted.logFile() + ": 2.": true, "hub.first": true, "hub.second": false,
		killed.logFile() + ": 1.": true, "store.cut": true, clean.logFile(): false,
	} {
		if strings.Contains(err.Error(), text) != want {
			t.Errorf("contains %q: %t, want %t:\n%v", text, !want, want, err)
		}
	}
}
