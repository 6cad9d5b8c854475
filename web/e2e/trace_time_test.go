package e2e_test

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
)

// cpuShares lists what a trace's CPU time went to, by thread and by the innermost event.
func cpuShares(events []traceEvent) string {
	threads, open, own, total := map[int64]string{}, map[int64][]traceEvent{}, map[string]float64{}, 0.0
	for _, e := range events {
		if e.Name == "thread_name" {
			threads[e.Thread] = strings.Trim(strings.TrimPrefix(string(e.Args), `{"name":`), `"}`)
		}
	}
	for _, e := range events {
		if e.Phase != "X" {
			continue
		}
		outer := slices.DeleteFunc(open[e.Thread], func(o traceEvent) bool { return o.At+o.Lasts <= e.At })
		if len(outer) == 0 {
			total += e.CPU
		} else {
			own[threads[e.Thread]+" "+outer[len(outer)-1].Name] -= e.CPU
		}
		own[threads[e.Thread]+" "+e.Name] += e.CPU
		open[e.Thread] = append(outer, e)
	}
	text := fmt.Sprintf("%.1f s", total/1e6)
	for _, name := range slices.SortedFunc(maps.Keys(own), func(a, b string) int { return cmp.Compare(own[b], own[a]) }) {
		if share := 100 * own[name] / total; share >= 1 {
			text += fmt.Sprintf("\n%3.0f %% %s", share, name)
		}
	}
	return text
}
