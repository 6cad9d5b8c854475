package node

import (
	"slices"
	"sync"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/engine/api"
	"github.com/klatch-chat/klatch/internal/features/community"
	"github.com/klatch-chat/klatch/internal/lib/histogram"
	"github.com/klatch-chat/klatch/internal/lib/version"
	"github.com/klatch-chat/klatch/internal/node/config"
	"github.com/klatch-chat/klatch/storage"
	"github.com/klatch-chat/klatch/storage/continuous"
)

// nodeStats collects what GET /admin/stats returns. Its fields are set before the first
// request.
type nodeStats struct {
	started   time.Time
	store     *storage.Store
	engine    *engine.Engine
	admission *admission
	members   *membership         // nil: no cluster
	backup    *continuous.Service // nil: none
	answers   func() api.Stats
	meter     *loadMeter // nil: none

	mu      sync.Mutex
	samples []latencySample // of recent requests, oldest first
}

// latencySample is the state of the histograms at one request.
type latencySample struct {
	at                 time.Time
	commits, delivered histogram.Distribution
}

// Recent quantiles cover recentWindow or more, but never more than recentLimit.
const recentWindow, recentLimit = 10 * time.Second, time.Minute

// recent returns what was measured since an earlier request. So nothing runs while nobody asks.
func (f *nodeStats) recent(now latencySample) (commits, delivered *api.Quantiles) {
	f.mu.Lock()
	defer f.mu.Unlock()
	age := func(i int) time.Duration { return now.at.Sub(f.samples[i].at) }
	for len(f.samples) > 0 && age(0) > recentLimit || len(f.samples) > 1 && age(1) >= recentWindow {
		f.samples = f.samples[1:]
	}
	if len(f.samples) > 0 {
		commits, delivered = quantilesOf(since(f.samples[0].commits, now.commits)), quantilesOf(since(f.samples[0].delivered, now.delivered))
	}
	if n := len(f.samples); n == 0 || age(n-1) >= time.Second {
		f.samples = append(f.samples, now)
	}
	return commits, delivered
}

// since returns the values that a histogram has counted between two readings.
func since(before, now histogram.Distribution) histogram.Distribution {
	d := histogram.Distribution{Bounds: now.Bounds, Counts: slices.Clone(now.Counts), Sum: max(0, now.Sum-before.Sum)}
	for i := range min(len(before.Counts), len(d.Counts)) {
		d.Counts[i] -= min(d.Counts[i], before.Counts[i]) // concurrent requests may arrive out of order
		d.Count += d.Counts[i]
	}
	return d
}

func (f *nodeStats) read() api.NodeStats {
	indexed, all := f.store.Indexed()
	e, m, a := f.engine.Stats(), f.store.Metrics(), f.answers()
	commits, delivered := f.recent(latencySample{time.Now(), *e.Commits.Fine, *e.DeliveryTime.Fine})
	backup, _ := community.NewestBackup(f.engine) // a failing disk must not hide the other figures
	var lastMinute *api.RecentStats
	if f.meter != nil {
		lastMinute = f.meter.lastMinute(f.engine.Now())
	}
	return api.NodeStats{
		RecentCommitTime: commits, RecentDeliveryTime: delivered, LastBackup: backup, Backup: backupStats(f.backup),
		Node: f.store.Origin().String(), Version: version.Current().Version,
		Uptime: int64(config.Clock().Sub(f.started) / time.Second), Position: f.engine.Position().String(),
		Connections: f.admission.count(), Sessions: e.Sessions, RoomsLive: e.Rooms,
		Posts: e.Posts, Events: e.Events, Deliveries: e.Deliveries, Commits: e.Batches,
		CommitTime: quantilesOf(*e.Commits.Fine), DeliveryTime: quantilesOf(*e.DeliveryTime.Fine),
		Cache: cacheStats(a, m), LastMinute: lastMinute,
		Store: api.StoreStats{
			DiskBytes: m.DiskBytes, FreeBytes: m.FreeBytes, Compactions: count(m.Compactions), Refusing: m.Refusing, Unindexed: all - indexed,
		},
		Cluster: f.peers(),
	}
}

func cacheStats(a api.Stats, m storage.Metrics) []api.CacheStats {
	return []api.CacheStats{
		{Name: "answers", Hits: a.Hits, Misses: a.Misses, Bytes: a.Bytes},
		{Name: "records", Hits: m.RecordHits, Misses: m.RecordMisses, Bytes: count(m.RecordBytes)},
		{Name: "pages", Hits: m.PageHits + m.PageExtensions, Misses: m.PageMisses},
		{Name: "blocks", Hits: count(m.BlockCacheHits), Misses: count(m.BlockCacheMisses), Bytes: count(m.BlockCacheBytes)},
	}
}

// count converts Pebble's signed counters.
func count(n int64) uint64 { return uint64(max(0, n)) }

func (f *nodeStats) peers() []api.PeerStats {
	all := []api.PeerStats{}
	if f.members == nil {
		return all
	}
	for _, m := range f.members.view().peers {
		all = append(all, api.PeerStats{Node: m.Node, State: string(m.State), Behind: m.Behind, Ahead: m.Ahead, Older: m.Older})
	}
	return all
}

// quantilesOf estimates quantiles. It returns nil if nothing was measured.
func quantilesOf(d histogram.Distribution) *api.Quantiles {
	if d.Count == 0 {
		return nil
	}
	return &api.Quantiles{P50: d.Quantile(.5), P99: d.Quantile(.99)}
}
