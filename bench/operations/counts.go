package operations

import (
	"context"
	"fmt"
	"io"
	"maps"
	"math"
	"net/http"
	"slices"
	"strconv"
	"strings"
)

// Counts is the work of a call, by the name of each counter. The speed of the machine does not change it.
type Counts map[string]int64

// counter is one kind of work.
type counter struct {
	name    string
	sources []string // metrics or fields of runtime.MemStats, which are added
	// A count may be factor times as much as expected, plus slack.
	factor float64
	slack  int64
}

const (
	steadyFactor  = 1.5
	strictFactor  = 1.1 // replaces steadyFactor in a strict row
	varyingFactor = 2   // where the shape of the LSM tree or the state of a cache has a part
)

var counters = []counter{
	{"seeks", []string{"klatch_storage_seeks_total"}, steadyFactor, 50},
	{"steps", []string{"klatch_storage_steps_total"}, steadyFactor, 50},
	{"internal", []string{"klatch_storage_internal_steps_total"}, varyingFactor, 100},
	{"blocks", []string{"klatch_storage_block_cache_hits_total", "klatch_storage_block_cache_misses_total"}, varyingFactor, 200},
	{"lookups", []string{"klatch_storage_record_hits_total", "klatch_storage_record_misses_total"}, steadyFactor, 100},
	{"written", []string{"klatch_storage_wal_written_bytes_total"}, steadyFactor, 2 << 10},
	{"allocs", []string{"Mallocs"}, steadyFactor, 400},
	{"allocated", []string{"TotalAlloc"}, varyingFactor, 256 << 10},
}

// margin returns by how much a row may exceed an expected count.
func (k counter) margin(row *block, expected int64) int64 {
	factor := k.factor
	if row.strict && factor == steadyFactor {
		factor = strictFactor
	}
	return int64(math.Round((factor-1)*float64(expected))) + k.slack
}

// exceeding describes each count of a row that is beyond the margin of the expected one.
func (c Counts) exceeding(row *block, expected Counts) (excess []string) {
	for _, k := range counters {
		if c[k.name] > expected[k.name]+k.margin(row, expected[k.name]) {
			excess = append(excess, fmt.Sprintf("%d %s instead of %d", c[k.name], k.name, expected[k.name]))
		}
	}
	return excess
}

// outgrows reports whether a count is more than MaxGrowth times that of the usual store.
func (c Counts) outgrows(usual Counts) bool {
	return slices.ContainsFunc(counters, func(k counter) bool { return c[k.name] > MaxGrowth*usual[k.name]+k.slack })
}

// rankedCounts returns, for each counter, the count with some rank among the samples. The least has the rank 0.
func rankedCounts(samples []sample, rank int) Counts {
	ranked := Counts{}
	for _, k := range counters {
		var all []int64
		for _, s := range samples {
			all = append(all, s.counts[k.name])
		}
		slices.Sort(all)
		ranked[k.name] = all[rank]
	}
	return ranked
}

const (
	flushesMetric = "klatch_storage_flushes_total"

	metricsPath = "/metrics"
	// memStatsPath ends with runtime.MemStats. Its numbers are exact, while those of the metrics lag by what each
	// processor has cached. The nodes sample no allocations, so the response has a constant cost.
	memStatsPath = "/debug/pprof/heap?debug=1"
)

// countDuring returns the node's work while f runs. f may restart the node.
func (n *node) countDuring(ctx context.Context, f func() error) (Counts, error) {
	pid := n.server.PID()
	// A response with metrics allocates more than most calls, so it stays outside the readings of MemStats.
	before, err := n.readNumbers(ctx, metricsPath, memStatsPath)
	if err != nil {
		return nil, err
	}
	if err := f(); err != nil {
		return nil, err
	}
	after, err := n.readNumbers(ctx, memStatsPath, metricsPath)
	if err != nil {
		return nil, err
	}
	if n.server.PID() != pid {
		clear(before)
	}
	counts := Counts{}
	for _, k := range counters {
		for _, source := range k.sources {
			if _, found := after[source]; !found {
				return nil, fmt.Errorf("the node does not report %s", source)
			}
			counts[k.name] += after[source] - before[source]
		}
	}
	// Pebble derives the written bytes from those that reach level 0, and across a flush they vary with its timing.
	if after[flushesMetric] != before[flushesMetric] || counts["written"] < 0 {
		counts["written"] = 0
	}
	return counts, nil
}

// readNumbers returns the numbers on some pages of the node's ops address.
func (n *node) readNumbers(ctx context.Context, paths ...string) (map[string]int64, error) {
	numbers := map[string]int64{}
	for _, path := range paths {
		page, err := n.readOps(ctx, path)
		if err != nil {
			return nil, fmt.Errorf("read %s: %w", path, err)
		}
		maps.Copy(numbers, parseNumbers(page))
	}
	return numbers, nil
}

func (n *node) readOps(ctx context.Context, path string) (string, error) {
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, n.server.Metrics+path, nil)
	if err != nil {
		return "", err
	}
	got, err := n.public.Do(r)
	if err != nil {
		return "", err
	}
	defer got.Body.Close()
	page, err := io.ReadAll(got.Body)
	return string(page), err
}

// parseNumbers reads the lines "NAME VALUE" of metrics, and "# NAME = VALUE" of a heap profile.
func parseNumbers(page string) map[string]int64 {
	numbers := map[string]int64{}
	for line := range strings.Lines(page) {
		name, text, _ := strings.Cut(strings.Trim(line, "# \n"), " ")
		value, err := strconv.ParseFloat(strings.TrimPrefix(text, "= "), 64)
		if err == nil {
			numbers[name] = int64(value)
		}
	}
	return numbers
}
