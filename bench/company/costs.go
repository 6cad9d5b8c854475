package company

import (
	"encoding/json"
	"fmt"
	"io"
	"os"
	"slices"
)

// DirectPost is a Post to a direct room. Only costs tell the two apart.
const DirectPost Action = "direct message"

// MaxCostRatio bounds the cost of an action, relative to a baseline.
const MaxCostRatio = 1.5

// Cost is the CPU that all nodes together use for one action, including what it makes other pages do.
type Cost struct {
	Action Action  `json:"action"`
	Count  int     `json:"count"`
	MS     float64 `json:"cpu_ms"`
	Bytes  int     `json:"sent_bytes"`      // on sockets
	Ratio  float64 `json:"ratio,omitempty"` // to the baseline
}

// ReadCosts returns the costs in a file with a Report.
func ReadCosts(file string) ([]Cost, error) {
	text, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	var r Report
	if json.Unmarshal(text, &r) != nil || len(r.Costs) == 0 {
		return nil, fmt.Errorf("%s is not the output of --phases %s --json", file, Costs)
	}
	return r.Costs, nil
}

// leastSampleMS is ten ticks of the clock by which Linux reports CPU.
const leastSampleMS = 100

// Compare sets the ratio of each cost that the baseline has measured for long enough.
func (r *Report) Compare(baseline []Cost) {
	for _, base := range baseline {
		if i := slices.IndexFunc(r.Costs, func(c Cost) bool { return c.Action == base.Action }); i >= 0 && base.MS*float64(base.Count) >= leastSampleMS {
			r.Costs[i].Ratio = r.Costs[i].MS / base.MS
		}
	}
}

func (r *Report) writeCosts(w io.Writer) {
	if len(r.Costs) == 0 {
		return
	}
	fmt.Fprintln(w, "ACTION\tcount\tCPU ms each\tbytes sent each\ttimes the baseline")
	for _, c := range r.Costs {
		ratio := "-"
		if c.Ratio > 0 {
			ratio = fmt.Sprintf("%.2f", c.Ratio)
		}
		fmt.Fprintf(w, "%s\t%d\t%.2f\t%d\t%s\n", c.Action, c.Count, c.MS, c.Bytes, ratio)
	}
	fmt.Fprintln(w)
}
