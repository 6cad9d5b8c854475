package bench

import (
	"bufio"
	"context"
	"io"
	"maps"
	"strconv"
	"strings"

	"github.com/klatch-chat/klatch/bench/company"
)

// companyCaches has the prefix of each cache's metrics.
var companyCaches = map[string]string{
	"responses": "klatch_http_cache", "newest pages": "klatch_storage_page", "records": "klatch_storage_record", "blocks": "klatch_storage_block_cache",
}

// counters are metrics by name.
type counters map[string]float64

// add adds the counters of a node's present process.
func (c counters) add(ctx context.Context, n *companyNode) error {
	return n.get(ctx, "/metrics", func(body io.Reader) error {
		lines := bufio.NewScanner(body)
		for lines.Scan() {
			name, value, _ := strings.Cut(lines.Text(), " ")
			if v, err := strconv.ParseFloat(value, 64); err == nil && strings.HasSuffix(name, "_total") {
				c[name] += v
			}
		}
		return lines.Err()
	})
}

// counters returns the sums of all processes so far, or nil if a node does not respond.
func (r *companyRun) counters() counters {
	sums := maps.Clone(r.ended)
	for _, n := range r.nodes {
		if sums == nil || sums.add(r.ctx, n) != nil {
			return nil
		}
	}
	return sums
}

// addCounters reports how the counters have grown in a phase.
func addCounters(p *company.Phase, before, after counters) {
	if before == nil || after == nil {
		return
	}
	grown := func(name string) int64 { return int64(after[name] - before[name]) }
	p.SentBytes, p.Caches = grown("klatch_socket_bytes_out_total"), map[string]company.Cache{}
	for name, prefix := range companyCaches {
		if c := (company.Cache{Hits: grown(prefix + "_hits_total"), Misses: grown(prefix + "_misses_total")}); c.Hits+c.Misses > 0 {
			p.Caches[name] = c
		}
	}
}
