package operations

import (
	"flag"
	"maps"
	"os"
	"reflect"
	"testing"
)

var update = flag.Bool("update", false, "write the counts that have changed to "+countsFile)

const countsFile = "testdata/counts.txt"

// countedStore has hundreds of members, rooms and threads, so that a scan of any of them crosses the margins.
var countedStore = []string{"--untimed", "--users", "300", "--messages", "20000"}

func readCountsFile(t *testing.T) CountTable {
	t.Helper()
	text, err := os.ReadFile(countsFile)
	if err != nil {
		t.Fatal(err)
	}
	table, err := ParseCountTable(string(text))
	if err != nil {
		t.Fatal(err)
	}
	return table
}

// Every row works, and takes no more work than the committed table says.
func TestCounts(t *testing.T) {
	table := readCountsFile(t)
	if *update {
		updateCountsFile(t, table, runBench(t, countedStore...))
		return
	}
	report := runBench(t, append(countedStore, "--expect", countsFile)...)
	skipped := 0
	for _, row := range report.Rows {
		if row.Skipped != "" {
			skipped++
			continue
		}
		delete(table, row.key())
	}
	for row := range table {
		t.Errorf("%s is in the table, but was not called", row)
	}
	if skipped > 15 {
		t.Errorf("%d rows were skipped", skipped)
	}
	if t.Failed() {
		t.Log("If that is intended, run: go test ./bench/operations -timeout 30m -run TestCounts -update")
	}
}

// updateCountsFile keeps the lines whose counts are about the same, so that the diff shows only real changes.
func updateCountsFile(t *testing.T, old CountTable, report Report) {
	if t.Failed() {
		return
	}
	table := report.countTable()
	for _, row := range report.Rows {
		before := old[row.key()]
		if before != nil && row.Counts != nil && isClose(&block{strict: row.Strict}, before, row.Counts) {
			table[row.key()] = before
		}
	}
	if err := os.WriteFile(countsFile, []byte(table.String()), 0o644); err != nil {
		t.Fatal(err)
	}
}

// isClose reports whether two measurements of a row differ by at most half of each margin.
func isClose(row *block, a, b Counts) bool {
	for _, k := range counters {
		least := min(a[k.name], b[k.name])
		if max(a[k.name], b[k.name])-least > k.margin(row, least)/2 {
			return false
		}
	}
	return true
}

func TestStrictRowsAllowATenth(t *testing.T) {
	expected := Counts{"allocs": 10_000}
	for allocs, want := range map[int64]int{11_400: 0, 11_401: 1} {
		if excess := (Counts{"allocs": allocs}).exceeding(&block{strict: true}, expected); len(excess) != want {
			t.Errorf("%d allocations: got %q, want %d excesses", allocs, excess, want)
		}
	}
}

// The table would pass anything if a counter stood still.
func TestTableUsesEveryCounter(t *testing.T) {
	table := readCountsFile(t)
	for _, k := range counters {
		if table["command admin import, tables with 1,000 messages"][k.name] <= table["REST healthz"][k.name] {
			t.Errorf("an import has no more %s than a health check", k.name)
		}
	}
}

func TestExcessAndMissingRowsFail(t *testing.T) {
	table := readCountsFile(t)
	table["command admin export"] = table["REST healthz"]
	delete(table, "REST readyz")
	file := t.TempDir() + "/counts.txt"
	if err := os.WriteFile(file, []byte(table.String()), 0o600); err != nil {
		t.Fatal(err)
	}
	report := readReport(t, "--untimed", "--users", "50", "--messages", "2000", "--expect", file, "--only", "^(REST healthz|REST readyz|command admin export)$")
	failed := map[string]bool{}
	for _, row := range report.Rows {
		failed[row.Name] = row.Error != ""
	}
	if want := map[string]bool{"healthz": false, "readyz": true, "admin export": true}; !maps.Equal(failed, want) {
		t.Errorf("got %+v, want the failures %v", report.Rows, want)
	}
}

func TestParseCountTable(t *testing.T) {
	table := readCountsFile(t)
	parsed, err := ParseCountTable("a legend\n\n" + table.String() + "\nNot called:\n")
	if err != nil || !reflect.DeepEqual(parsed, table) {
		t.Errorf("a table inside a report was not read: %v", err)
	}
	heading := CountTable{}.String()
	for _, text := range []string{"", heading + "1 2 3 REST getMe\n", heading + "1 2 3 4 5 6 7 x REST getMe\n"} {
		if _, err := ParseCountTable(text); err == nil {
			t.Errorf("%q was accepted", text)
		}
	}
}
