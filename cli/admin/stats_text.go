package admin

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/klatch-chat/klatch/engine/api"
	"github.com/klatch-chat/klatch/internal/lib/terminal"
)

// statsRates are the changes between two moments.
type statsRates struct {
	posts      float64 // per second
	events     float64
	deliveries float64
	commits    float64
	ratios     map[string]float64 // hit ratio by cache; none if there were no requests
}

// ratesSince compares two moments. Without an earlier one, or if the node has restarted in
// between, it uses the time since the start.
func ratesSince(before, now *seenStats, passed time.Duration) statsRates {
	if before == nil || now.Uptime < before.Uptime || now.Node != before.Node {
		before, passed = &seenStats{}, time.Duration(now.Uptime)*time.Second
	}
	r := statsRates{ratios: map[string]float64{}}
	if s := passed.Seconds(); s > 0 {
		r.posts = float64(now.Posts-before.Posts) / s
		r.events = float64(now.Events-before.Events) / s
		r.deliveries = float64(now.Deliveries-before.Deliveries) / s
		r.commits = float64(now.Commits-before.Commits) / s
	}
	for _, c := range now.Cache {
		was := before.cache(c.Name)
		if hits, asked := c.Hits-was.Hits, c.Hits+c.Misses-was.Hits-was.Misses; asked > 0 {
			r.ratios[c.Name] = float64(hits) / float64(asked)
		}
	}
	return r
}

func (s *seenStats) cache(name string) api.CacheStats {
	i := slices.IndexFunc(s.Cache, func(c api.CacheStats) bool { return c.Name == name })
	if i < 0 {
		return api.CacheStats{}
	}
	return s.Cache[i]
}

func (r statsRates) ratio(cache string) string {
	if v, known := r.ratios[cache]; known {
		return strconv.FormatFloat(v, 'f', 3, 64)
	}
	return "-"
}

func writeStats(w io.Writer, s *seenStats) error {
	_, err := io.WriteString(w, statsText(s, ratesSince(nil, s, 0)))
	return err
}

// statsText returns all statistics as text.
func statsText(s *seenStats, r statsRates) string {
	var b strings.Builder
	_ = terminal.WriteFields(&b, // writes to memory do not fail
		"node", s.Node+", klatch "+s.Version,
		"up", fmt.Sprint(time.Duration(s.Uptime)*time.Second),
		"connections", fmt.Sprintf("%d, sessions %d", s.Connections, s.Sessions),
		"rooms with sessions", fmt.Sprint(s.RoomsLive),
		"posts", rate(s.Posts, r.posts),
		"events", rate(s.Events, r.events),
		"deliveries", rate(s.Deliveries, r.deliveries),
		"commits", rate(s.Commits, r.commits),
		"commit p50, p99", quantilesText(s.CommitTime),
		"delivery p50, p99", quantilesText(s.DeliveryTime),
		"store", byteSize(s.Store.DiskBytes)+", "+s.writes(),
		"free on its disk", s.free(),
		"last backup", s.lastBackup(),
		"compactions", fmt.Sprint(s.Store.Compactions),
		"search index", s.index(),
	)
	s.writeCaches(&b, r)
	s.writeMembers(&b)
	writeRecent(&b, s.LastMinute)
	return b.String()
}

func (s *seenStats) writes() string {
	if s.Store.Refusing {
		return "refuses writes: see the node's log"
	}
	return "accepts writes"
}

// index says how far the search index is, if searches notice.
func (s *seenStats) index() string {
	const waiting = 1000 // events that a search adds in no time
	if s.Store.Unindexed < waiting {
		return "complete"
	}
	return fmt.Sprintf("%d events behind", s.Store.Unindexed)
}

func (s *seenStats) free() string {
	if s.Store.FreeBytes == 0 {
		return "-"
	}
	return byteSize(s.Store.FreeBytes)
}

func (s *seenStats) writeCaches(w io.Writer, r statsRates) {
	if len(s.Cache) == 0 {
		return
	}
	fmt.Fprintln(w)
	t := terminal.NewTable(w, []terminal.Column[api.CacheStats]{
		{Title: "CACHE", Cell: func(c *api.CacheStats) string { return c.Name }},
		{Title: "HIT RATIO", Cell: func(c *api.CacheStats) string { return r.ratio(c.Name) }},
		{Title: "HITS", Cell: func(c *api.CacheStats) string { return fmt.Sprint(c.Hits) }},
		{Title: "MISSES", Cell: func(c *api.CacheStats) string { return fmt.Sprint(c.Misses) }},
		{Title: "SIZE", Cell: func(c *api.CacheStats) string { return byteSize(c.Bytes) }},
	})
	for i := range s.Cache {
		_ = t.Add(&s.Cache[i])
	}
	_ = t.End()
}

func (s *seenStats) writeMembers(w io.Writer) {
	if len(s.Cluster) == 0 {
		return
	}
	fmt.Fprintln(w)
	t := terminal.NewTable(w, []terminal.Column[api.PeerStats]{
		{Title: "MEMBER", Cell: func(m *api.PeerStats) string { return m.Node }},
		{Title: "STATE", Cell: func(m *api.PeerStats) string { return m.State }},
		{Title: "BEHIND", Cell: func(m *api.PeerStats) string { return fmt.Sprint(m.Behind) }},
		{Title: "AHEAD", Cell: func(m *api.PeerStats) string { return fmt.Sprint(m.Ahead) }},
	})
	members := slices.SortedFunc(slices.Values(s.Cluster), func(a, b api.PeerStats) int { return cmp.Compare(a.Node, b.Node) })
	for i := range members {
		_ = t.Add(&members[i])
	}
	_ = t.End()
}

// lag returns the most events of this node that a member lacks.
func (s *seenStats) lag() (most uint64) {
	for _, m := range s.Cluster {
		most = max(most, m.Behind)
	}
	return most
}

func quantilesText(q *api.Quantiles) string {
	if q == nil {
		return "-"
	}
	return latency(q.P50) + ", " + latency(q.P99)
}

// p99 returns zero if nothing was measured.
func p99(q *api.Quantiles) float64 {
	if q == nil {
		return 0
	}
	return q.P99
}

func latency(s float64) string {
	switch {
	case s <= 0:
		return "-"
	case s < 1e-3:
		return fmt.Sprintf("%.0f µs", s*1e6)
	case s < 1:
		return fmt.Sprintf("%.1f ms", s*1e3)
	}
	return fmt.Sprintf("%.2f s", s)
}

func rate(total uint64, perSecond float64) string {
	return fmt.Sprintf("%d, %.1f/s", total, perSecond)
}

func byteSize(n uint64) string {
	const units = "KMGTPE"
	if n < 1024 {
		return fmt.Sprintf("%d B", n)
	}
	v, i := float64(n)/1024, 0
	for v >= 1024 && i < len(units)-1 {
		v, i = v/1024, i+1
	}
	return fmt.Sprintf("%.1f %ciB", v, units[i])
}

func (s *seenStats) lastBackup() string {
	if b := s.Backup; b != nil {
		text := "continuous, no complete state is known"
		if b.Current != 0 {
			text = timeText(b.Current) + ", continuous"
		}
		if b.Verified != 0 {
			text += ", verified " + timeText(b.Verified)
		}
		if b.PendingFiles > 0 {
			text += fmt.Sprintf("; files to upload: %d", b.PendingFiles)
		}
		if b.MissingFiles > 0 {
			text += fmt.Sprintf("; files that this node cannot read: %d", b.MissingFiles)
		}
		if b.Problem != "" {
			text += "; failing: " + terminal.Printable(b.Problem)
		}
		return text
	}
	if s.LastBackup == nil {
		return "none recorded"
	}
	return timeText(s.LastBackup.At)
}
