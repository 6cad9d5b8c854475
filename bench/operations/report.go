package operations

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"
)

// The bounds of a row.
const (
	MaxGrowth = 2 // unless it is unbounded
	MaxWait   = 50 * time.Millisecond
	// NoiseFloor is the least CPU that counts in a growth. Waking an idle node costs a varying part of it.
	NoiseFloor = time.Millisecond
)

// Report is the result of a run.
type Report struct {
	People   int      `json:"people"`
	Messages int      `json:"messages"`
	Factor   int      `json:"factor"`
	Seed     uint64   `json:"seed"`
	Rows     []Result `json:"rows"` // worst first
}

// Result is one row. It has no timing if it was skipped, has failed, or the run was untimed.
type Result struct {
	Form      string `json:"form"`
	Name      string `json:"name"`
	Unbounded string `json:"unbounded,omitempty"` // the reason
	Skipped   string `json:"skipped,omitempty"`   // the reason
	Strict    bool   `json:"strict,omitempty"`    // its counts have narrow margins
	Error     string `json:"error,omitempty"`
	*Timing
	Counts      Counts   `json:"counts,omitempty"` // in the usual store
	LargeCounts Counts   `json:"large_counts,omitempty"`
	Breaks      []string `json:"breaks,omitempty"` // growth, counts, wait
}

func (r *Result) key() string { return r.Form + " " + r.Name }

// Timing is what a row costs.
type Timing struct {
	UsualCPU   float64 `json:"usual_cpu_ms"`
	LargeCPU   float64 `json:"large_cpu_ms"`
	Growth     float64 `json:"growth"`
	Wait       float64 `json:"wait_ms"` // of the bystander, in the large store; 0 if the row does not use the node
	UsualBytes int64   `json:"usual_bytes"`
	LargeBytes int64   `json:"large_bytes"`
}

func milliseconds(d time.Duration) float64 { return float64(d.Microseconds()) / 1000 }

func newTiming(usual, large sample, wait time.Duration) *Timing {
	return &Timing{
		UsualCPU: milliseconds(usual.cpu), LargeCPU: milliseconds(large.cpu), Wait: milliseconds(wait),
		Growth:     float64(max(large.cpu, NoiseFloor)) / float64(max(usual.cpu, NoiseFloor)),
		UsualBytes: usual.size, LargeBytes: large.size,
	}
}

func newReport(c Config) *Report {
	return &Report{People: c.People, Messages: c.Messages, Factor: c.Factor, Seed: c.Seed}
}

func (r *Report) add(row Result) {
	if row.Timing != nil && row.Unbounded == "" && row.Growth > MaxGrowth {
		row.Breaks = append(row.Breaks, "growth")
	}
	if row.Timing != nil && row.Unbounded == "" && row.LargeCounts.outgrows(row.Counts) {
		row.Breaks = append(row.Breaks, "counts")
	}
	if row.Timing != nil && row.Wait >= milliseconds(MaxWait) {
		row.Breaks = append(row.Breaks, "wait")
	}
	r.Rows = append(r.Rows, row)
}

// sort puts the rows that break a bound first, and then those with the most CPU in the large store.
func (r *Report) sort() {
	cpu := func(row Result) float64 { return cmp.Or(row.Timing, &Timing{}).LargeCPU }
	slices.SortStableFunc(r.Rows, func(a, b Result) int {
		return cmp.Or(cmp.Compare(min(1, len(b.Breaks)), min(1, len(a.Breaks))), cmp.Compare(cpu(b), cpu(a)))
	})
}

// Err returns an error if a row has failed or breaks a bound.
func (r *Report) Err() error {
	var failed, broken int
	for _, row := range r.Rows {
		if row.Error != "" {
			failed++
		}
		if len(row.Breaks) > 0 {
			broken++
		}
	}
	if failed+broken == 0 {
		return nil
	}
	return fmt.Errorf("of %d rows, %d failed and %d broke a bound", len(r.Rows), failed, broken)
}

// WriteTable prints the report for people.
func (r *Report) WriteTable(w io.Writer) error {
	var timed, skipped, failed strings.Builder
	for _, row := range r.Rows {
		switch {
		case row.Skipped != "":
			fmt.Fprintf(&skipped, "  %s %s: %s\n", row.Form, row.Name, row.Skipped)
		case row.Error != "":
			fmt.Fprintf(&failed, "  %s %s: %s\n", row.Form, row.Name, strings.Join(strings.Fields(row.Error), " "))
		case row.Timing != nil:
			timed.WriteString(row.line())
		}
	}
	text := fmt.Sprintf("%d rows; the usual store has %d people and %d messages, from seed %d.\n", len(r.Rows), r.People, r.Messages, r.Seed)
	if timed.Len() > 0 {
		text += r.legend() + timed.String()
	}
	if table := r.countTable(); len(table) > 0 {
		text += "\nThe node's work for one call, with background jobs:\n" + table.String()
	}
	if skipped.Len() > 0 {
		text += "\nNot called:\n" + skipped.String()
	}
	if failed.Len() > 0 {
		text += "\nFailed:\n" + failed.String()
	}
	_, err := io.WriteString(w, text)
	return err
}

// countTable has a line for each row in the usual store, and after a timed run another for the large store.
func (r *Report) countTable() CountTable {
	table := CountTable{}
	for _, row := range r.Rows {
		if row.Counts != nil {
			table[row.key()] = row.Counts
		}
		if row.LargeCounts != nil {
			table[row.key()+" (large)"] = row.LargeCounts
		}
	}
	return table
}

func (r *Report) legend() string {
	return fmt.Sprintf("The large one has %d times as much. USUAL and LARGE are CPU in ms, with background jobs; less than %s counts as that in GROWTH.\n"+
		"WAIT is the longest of a bystander's posts in ms, and BYTES the size of the response, both in the large store.\n"+
		"A row BREAKS the bounds if its CPU or a count grows more than %d times and is not unbounded, or if WAIT is %s or more.\n\n"+
		"%9s %9s %6s %7s %10s  %-18s  %-9s  %s\n",
		r.Factor, NoiseFloor, MaxGrowth, MaxWait, "USUAL", "LARGE", "GROWTH", "WAIT", "BYTES", "BREAKS", "FORM", "OPERATION")
}

func (r *Result) line() string {
	name := r.Name
	if r.Unbounded != "" {
		name += " (unbounded: " + r.Unbounded + ")"
	}
	return fmt.Sprintf("%9.2f %9.2f %6.1f %7.1f %10d  %-18s  %-9s  %s\n",
		r.UsualCPU, r.LargeCPU, r.Growth, r.Wait, r.LargeBytes, strings.Join(r.Breaks, ","), r.Form, name)
}
