package node

import (
	"cmp"
	"slices"
	"sync"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/engine/api"
	"github.com/klatch-chat/klatch/engine/realtime"
	"github.com/klatch-chat/klatch/internal/lib/histogram"
	"github.com/klatch-chat/klatch/internal/node/listen"
)

const costliestShown = 5

// loadMeter keeps a minute of samples of the counters that the node's parts have anyway. The difference
// between two samples says what has happened recently.
type loadMeter struct {
	stats    *nodeStats
	requests *requestMetrics
	frames   func() realtime.Stats
	cores    func() float64

	mu      sync.Mutex
	queue   *listen.Listener // nil until it has its accept queue
	samples []loadSample     // oldest first
}

// loadSample has the counters at one moment, or their increase between two.
type loadSample struct {
	at          time.Time
	storeFailed bool

	elapsed, cpu              time.Duration
	machineIdle, machineTotal uint64 // ticks
	posts, reads, syncs       histogram.Distribution
	failed, turnedAway        uint64
	limits                    [len(limitNames)]uint64 // refusals by each
	caches                    []api.CacheStats
	operations                map[string]api.OperationStats
}

var processStart = time.Now()

func (m *loadMeter) watchQueue(l *listen.Listener) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.queue = l
}

// read returns the counters, and the sample that is nearest to an age.
func (m *loadMeter) read(now time.Time, age time.Duration) (s, earlier loadSample) {
	m.mu.Lock()
	queue, samples := m.queue, m.samples
	m.mu.Unlock()
	e, store, a, frames, refused := m.stats.engine.Stats(), m.stats.store.Metrics(), m.stats.answers(), m.frames(), m.stats.admission.refusals()
	s = loadSample{
		at: now, storeFailed: store.Failed, elapsed: time.Since(processStart), cpu: processCPU(),
		posts: *e.PostTime.Fine, reads: m.requests.reads.Read(), syncs: m.stats.store.SyncTimes(), caches: cacheStats(a, store),
		limits:     [...]uint64{e.RateLimited + a.ReadsLimited, refused.address, frames.UsersRefused, a.SignInsLimited + a.StrangersLimited},
		turnedAway: refused.node,
	}
	s.machineIdle, s.machineTotal = machineTicks()
	s.operations, s.failed = m.requests.totals()
	s.operations["post, on any protocol"] = api.OperationStats{Count: e.PostTime.Count, Seconds: e.PostTime.Sum}
	for name, d := range frames.Times {
		s.operations["frame "+name] = api.OperationStats{Count: d.Count, Seconds: d.Sum}
	}
	s.failed += frames.Failed[engine.CodeUnavailable] + frames.Failed[engine.CodeInternal]
	if queue != nil {
		s.turnedAway += queue.Stats().Rejected
	}
	if len(samples) == 0 {
		return s, s
	}
	return s, slices.MinFunc(samples, func(a, b loadSample) int {
		return cmp.Compare((now.Sub(a.at) - age).Abs(), (now.Sub(b.at) - age).Abs())
	})
}

// record takes a sample, and returns the increase in the last loadWindow.
func (m *loadMeter) record(now time.Time) loadSample {
	s, earlier := m.read(now, loadWindow)
	m.mu.Lock()
	defer m.mu.Unlock()
	m.samples = append(m.samples[max(0, len(m.samples)-int(time.Minute/lookEvery)):], s)
	return s.minus(earlier)
}

func (s loadSample) minus(o loadSample) loadSample {
	grown := func(now, before uint64) uint64 { return now - min(now, before) } // a reload resets the counters of limits
	d := loadSample{
		at: s.at, storeFailed: s.storeFailed, elapsed: s.elapsed - o.elapsed, cpu: s.cpu - o.cpu,
		machineIdle: grown(s.machineIdle, o.machineIdle), machineTotal: grown(s.machineTotal, o.machineTotal),
		posts: since(o.posts, s.posts), reads: since(o.reads, s.reads), syncs: since(o.syncs, s.syncs),
		failed: grown(s.failed, o.failed), turnedAway: grown(s.turnedAway, o.turnedAway),
		operations: map[string]api.OperationStats{},
	}
	for i := range s.limits {
		d.limits[i] = grown(s.limits[i], o.limits[i])
	}
	for i, c := range s.caches {
		c.Hits, c.Misses = grown(c.Hits, o.caches[i].Hits), grown(c.Misses, o.caches[i].Misses)
		d.caches = append(d.caches, c)
	}
	for name, now := range s.operations {
		if before := o.operations[name]; now.Count > before.Count {
			d.operations[name] = api.OperationStats{Name: name, Count: now.Count - before.Count, Seconds: max(0, now.Seconds-before.Seconds)}
		}
	}
	return d
}

// limited returns the refusals by all limits of users and addresses.
func (s loadSample) limited() (sum uint64) {
	for _, refused := range s.limits {
		sum += refused
	}
	return sum
}

func (s loadSample) coresUsed() float64 {
	if s.elapsed <= 0 {
		return 0
	}
	return s.cpu.Seconds() / s.elapsed.Seconds()
}

// machineBusy returns a share of all cores; 0 if it is unknown.
func (s loadSample) machineBusy() float64 {
	return float64(s.machineTotal-min(s.machineIdle, s.machineTotal)) / float64(max(s.machineTotal, 1))
}

func (m *loadMeter) lastMinute(now time.Time) *api.RecentStats {
	s, earlier := m.read(now, time.Minute)
	d, memory := s.minus(earlier), readMemory()
	r := &api.RecentStats{
		Seconds: d.elapsed.Seconds(), Posts: latencyStats(d.posts), Reads: latencyStats(d.reads), Syncs: latencyStats(d.syncs),
		CoresUsed: d.coresUsed(), Cores: m.cores(), MachineBusy: d.machineBusy(),
		MemoryBytes: memory.held, LiveBytes: memory.live, MemoryLimit: memory.limit,
		Failed: d.failed, Refused: d.limited() + d.turnedAway, Cache: d.caches, Costliest: []api.OperationStats{},
	}
	for _, o := range d.operations {
		r.Costliest = append(r.Costliest, o)
	}
	slices.SortFunc(r.Costliest, func(a, b api.OperationStats) int { return cmp.Compare(b.Seconds, a.Seconds) })
	r.Costliest = r.Costliest[:min(len(r.Costliest), costliestShown)]
	return r
}

func latencyStats(d histogram.Distribution) api.LatencyStats {
	return api.LatencyStats{Count: d.Count, Mean: d.Sum / float64(max(d.Count, 1)), P50: d.Quantile(.5), P99: d.Quantile(.99)}
}
