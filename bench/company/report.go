package company

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"text/tabwriter"
	"time"
)

// Report is the result of a run.
type Report struct {
	People int      `json:"people"`
	Calls  int      `json:"calls,omitempty"`
	Spare  bool     `json:"spare_node,omitempty"` // the last node had no clients
	Length float64  `json:"length"`
	Phases []Phase  `json:"phases"`
	Misses []string `json:"misses"`
	Stalls []string `json:"stalls,omitempty"` // the files in Config.Stalls

	Age            Age     `json:"age,omitempty"`
	VeteranThreads int     `json:"veteran_threads,omitempty"` // as in Roster
	Machine        Machine `json:"machine"`
	Costs          []Cost  `json:"costs,omitempty"`

	boundsOpenings bool
}

// Phase is the result of one phase.
type Phase struct {
	Name    string             `json:"name"`
	Seconds float64            `json:"seconds"`
	Back    float64            `json:"all_back_seconds,omitempty"` // after a restart
	Latency map[string]Latency `json:"latency"`                    // by class, and by "class: action"

	Problems     map[string]int `json:"problems"`
	FirstFailure string         `json:"first_failure,omitempty"`
	Frames       map[string]int `json:"frames"`   // received, by type
	Requests     map[string]int `json:"requests"` // frames by type, and HTTP requests by method

	NodeCPU      []float64 `json:"node_cpu_seconds"`
	GeneratorCPU float64   `json:"generator_cpu_seconds"`
	PeakMiB      []float64 `json:"node_peak_mib"` // since the run began

	SentBytes  int64            `json:"socket_bytes_sent"`
	Caches     map[string]Cache `json:"caches"`               // nil: a node gave no metrics
	Unfinished bool             `json:"unfinished,omitempty"` // the erasure outlasted its phase

	Crawled int `json:"crawled,omitempty"` // the pages, sitemaps and feeds that a crawler received
}

// Cache counts the lookups in one of the nodes' caches.
type Cache struct {
	Hits   int64 `json:"hits"`
	Misses int64 `json:"misses"`
}

// Latency summarizes a distribution.
type Latency struct {
	Count int64   `json:"count"`
	P50   float64 `json:"p50_ms"`
	P99   float64 `json:"p99_ms"`
	Max   float64 `json:"max_ms"`
}

// The classes of latency.
const (
	Acks       = "acks"
	Reads      = "reads"
	Deliveries = "deliveries"
	Unrelated  = "unrelated post" // its ack, in the phases of Table
	Openings   = "openings"
	Everybody  = "post to everybody" // its deliveries
	Lag        = "generator lag"     // from an action's scheduled time to its start; the others include it
)

// The problems that fail a run.
const (
	Failed      = "failed"
	Lost        = "lost"
	Duplicated  = "duplicated"
	LateTotals  = "late totals"
	WrongTotals = "wrong totals"
)

// The problems that are only reported.
const (
	Refused     = "refused"     // and tried again
	Interrupted = "interrupted" // by the end of a connection
	Skipped     = "skipped"     // no page could act
)

// Judge sets Misses. If openings is 0, their p99 has no bound.
func (r *Report) Judge(p99, openings time.Duration) {
	r.Misses, r.boundsOpenings = []string{}, openings > 0
	for _, p := range r.Phases {
		miss := func(format string, args ...any) {
			r.Misses = append(r.Misses, p.Name+": "+fmt.Sprintf(format, args...))
		}
		classes, opening := []string{Acks, Reads, Deliveries}, openings
		switch {
		case p.Latency[Unrelated].Count > 0:
			classes = []string{Unrelated}
		case p.Name == Costs:
			classes, opening = nil, 0
		case p.Name == Restart:
			opening *= restartOpenings
		case p.Name == Crash:
			opening = 0
		}
		if ms := p.Latency[Openings].P99; opening > 0 && ms > opening.Seconds()*1000 {
			miss("p99 of %s is %.1f ms", Openings, ms)
		}
		for _, class := range classes {
			if ms := p.Latency[class].P99; ms > p99.Seconds()*1000 {
				miss("p99 of %s is %.1f ms", class, ms)
			}
		}
		for _, problem := range []string{Failed, Lost, Duplicated, LateTotals, WrongTotals} {
			if n := p.Problems[problem]; n > 0 {
				miss("%d %s", n, problem)
			}
		}
		if p.Back > MaxReturn.Seconds() {
			miss("pages took %.0f s to return", p.Back)
		}
	}
	for _, c := range r.Costs {
		if c.Ratio > MaxCostRatio {
			r.Misses = append(r.Misses, fmt.Sprintf("%s costs %.2f times the baseline", c.Action, c.Ratio))
		}
	}
	if peak := r.peakMiB(); peak > MaxMiB {
		r.Misses = append(r.Misses, fmt.Sprintf("a node used %.0f MiB", peak))
	}
}

func (r *Report) peakMiB() (peak float64) {
	for _, p := range r.Phases {
		for _, mib := range p.PeakMiB {
			peak = max(peak, mib)
		}
	}
	return peak
}

// WriteTable prints the report.
func (r *Report) WriteTable(out io.Writer) error {
	w := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	var total Phase
	for _, p := range r.Phases {
		fmt.Fprintf(w, "%s\tcount\tp50 ms\tp99 ms\tmax ms\n", strings.ToUpper(p.Name))
		for _, name := range slices.Sorted(maps.Keys(p.Latency)) {
			l := p.Latency[name]
			if _, action, ok := strings.Cut(name, ":"); ok {
				name = " " + action
			}
			fmt.Fprintf(w, "%s\t%d\t%.1f\t%.1f\t%.1f\n", name, l.Count, l.P50, l.P99, l.Max)
		}
		if p.Crawled > 0 {
			fmt.Fprintf(w, "a crawler read %d pages\n", p.Crawled)
		}
		if p.Back > 0 {
			fmt.Fprintf(w, "all back after %.1f s\n", p.Back)
		}
		if r.Spare {
			fmt.Fprintf(w, "the node without clients used %.1f %% of a core\n", 100*p.NodeCPU[len(p.NodeCPU)-1]/p.Seconds)
		}
		if p.Unfinished {
			fmt.Fprintln(w, "the erasure had not finished")
		}
		if p.Caches != nil {
			fmt.Fprintf(w, "cache hits: %s\nsent on sockets: %.1f MB\n", p.hits(), float64(p.SentBytes)/1e6)
		}
		if p.FirstFailure != "" {
			fmt.Fprintln(w, "first failure:", p.FirstFailure)
		}
		fmt.Fprintf(w, "problems: %s\nframes: %s\nrequests: %s\n%s\n\n", counts(p.Problems), counts(p.Frames), counts(p.Requests), p.usage())
		total.addUsage(p)
	}
	r.writeCosts(w)
	fmt.Fprintln(w, "machine:", r.Machine)
	fmt.Fprintf(w, "%d people, %s\n", r.People, total.usage())
	for _, file := range r.Stalls {
		fmt.Fprintln(w, "a stall was recorded:", file)
	}
	for _, miss := range r.Misses {
		fmt.Fprintln(w, "missed:", miss)
	}
	if len(r.Misses) == 0 {
		unbounded := "openings and posts"
		if r.boundsOpenings {
			unbounded = "posts"
		}
		fmt.Fprintln(w, "passed: all that was measured kept its bounds, and nothing failed or was lost;", unbounded, "to everybody have no bound")
	}
	return w.Flush()
}

func (p *Phase) addUsage(next Phase) {
	cpu := slices.Clone(next.NodeCPU)
	for i, seconds := range p.NodeCPU {
		cpu[i] += seconds
	}
	p.NodeCPU, p.PeakMiB = cpu, next.PeakMiB
	p.Seconds += next.Seconds
	p.GeneratorCPU += next.GeneratorCPU
}

func (p *Phase) usage() string {
	text, all := fmt.Sprintf("%.1f s:", p.Seconds), p.GeneratorCPU
	for i, cpu := range p.NodeCPU {
		text += fmt.Sprintf(" node %d used %.1f s of CPU and %.0f MiB;", i+1, cpu, p.PeakMiB[i])
		all += cpu
	}
	return fmt.Sprintf("%s the generator %.1f s, %.0f %% of the sum", text, p.GeneratorCPU, 100*p.GeneratorCPU/all)
}

func (p *Phase) hits() string {
	names := slices.Sorted(maps.Keys(p.Caches))
	for i, name := range names {
		c := p.Caches[name]
		names[i] = fmt.Sprintf("%s %d %% of %d", name, 100*c.Hits/(c.Hits+c.Misses), c.Hits+c.Misses)
	}
	return cmp.Or(strings.Join(names, ", "), "none")
}

// counts lists the largest first.
func counts(of map[string]int) string {
	names := slices.SortedFunc(maps.Keys(of), func(a, b string) int { return cmp.Or(of[b]-of[a], cmp.Compare(a, b)) })
	for i, name := range names {
		names[i] = fmt.Sprint(name, " ", of[name])
	}
	return cmp.Or(strings.Join(names, ", "), "none")
}
