package admin

import (
	"fmt"
	"io"
	"strings"

	"github.com/klatch-chat/klatch/engine/api"
	"github.com/klatch-chat/klatch/internal/lib/terminal"
)

// writeRecent prints the last minute, if the node has measured it. No line begins like one of
// the totals, which scripts look for.
func writeRecent(w io.Writer, r *api.RecentStats) {
	if r == nil {
		return
	}
	cpu := fmt.Sprintf("%.2f of %.3g cores", r.CoresUsed, r.Cores)
	if r.MachineBusy > 0 {
		cpu += fmt.Sprintf("; the machine is %.0f%% busy", 100*r.MachineBusy)
	}
	memory := byteSize(r.MemoryBytes) + ", of which " + byteSize(r.LiveBytes) + " in use"
	if r.MemoryLimit > 0 {
		memory += "; the limit is " + byteSize(r.MemoryLimit)
	}
	fmt.Fprintf(w, "\nLAST %.0f SECONDS\n", r.Seconds)
	_ = terminal.WriteFields(w, // writes to memory do not fail
		"post latency", latencyText(r.Posts),
		"read latency", latencyText(r.Reads),
		"sync latency", latencyText(r.Syncs),
		"CPU", cpu,
		"memory", memory,
		"cache hits", hitsText(r.Cache),
		"requests", fmt.Sprintf("%d failed, %d over a limit", r.Failed, r.Refused),
	)
	if len(r.Costliest) == 0 {
		return
	}
	fmt.Fprintln(w)
	t := terminal.NewTable(w, []terminal.Column[api.OperationStats]{
		{Title: "TOTAL TIME", Cell: func(o *api.OperationStats) string { return latency(o.Seconds) }},
		{Title: "CALLS", Cell: func(o *api.OperationStats) string { return fmt.Sprint(o.Count) }},
		{Title: "MEAN", Cell: func(o *api.OperationStats) string { return latency(o.Seconds / float64(o.Count)) }},
		{Title: "OPERATION", Cell: func(o *api.OperationStats) string { return o.Name }},
	})
	for i := range r.Costliest {
		_ = t.Add(&r.Costliest[i])
	}
	_ = t.End()
}

func latencyText(l api.LatencyStats) string {
	if l.Count == 0 {
		return "-"
	}
	return fmt.Sprintf("mean %s, p50 %s, p99 %s, of %d", latency(l.Mean), latency(l.P50), latency(l.P99), l.Count)
}

func hitsText(caches []api.CacheStats) string {
	var used []string
	for _, c := range caches {
		if asked := c.Hits + c.Misses; asked > 0 {
			used = append(used, fmt.Sprintf("%s %.1f%%", c.Name, 100*float64(c.Hits)/float64(asked)))
		}
	}
	if len(used) == 0 {
		return "-"
	}
	return strings.Join(used, ", ")
}
