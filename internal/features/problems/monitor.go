package problems

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
)

const (
	// A problem ends when it has not been found for firstCalm. Each time that it returns within
	// relapseWithin, that time becomes four times as long, so a value near its threshold does not flap.
	firstCalm, longestCalm = 15 * time.Second, 16 * time.Minute
	relapseWithin          = 30 * time.Minute

	// settleTime is how long a node needs after its start to find the problems that it had before.
	settleTime = time.Minute
	maxDetail  = 500 // characters
)

// Report is what one node has found. Nodes of different releases exchange it.
type Report struct {
	Problems []NodeProblem `json:"problems"`
	Settled  bool          `json:"settled"`
}

// Monitor has the problems that one node knows of.
type Monitor struct {
	engine     *engine.Engine
	node, host string

	// The caller of Check owns these.
	watches []watch
	begun   time.Time

	mu    sync.Mutex
	own   Report
	peers map[string]*Report // replaced, never changed
}

// watch is the state of one kind of problem.
type watch struct {
	feature.Problem
	listed      bool
	detail      string
	first, last time.Time // that it was found; first is zero if it is neither listed nor pending
	ended       time.Time
	calm        time.Duration
}

// NewMonitor returns the monitor whose list an engine's operations serve. host names the node for people.
func NewMonitor(e *engine.Engine, host string, kinds []feature.Problem) *Monitor {
	m := &Monitor{engine: e, node: e.Store().Origin().String(), host: host}
	for _, kind := range kinds {
		m.watches = append(m.watches, watch{Problem: kind})
	}
	engine.Slot[Monitor](e).Store(m)
	return m
}

// Check looks for each problem once. Calls must not overlap.
func (m *Monitor) Check(now time.Time) {
	if m.begun.IsZero() {
		m.begun = now
	}
	report, log := Report{Settled: now.Sub(m.begun) >= settleTime}, m.engine.Logger()
	for i := range m.watches {
		w := &m.watches[i]
		was := w.listed
		switch w.observe(now, w.Find(m.engine, now)); {
		case w.listed && !was:
			log.Warn("a problem has begun", "problem", w.Name, "severity", Severity(w.Problem), "title", w.Title,
				"detail", w.detail, "consequence", w.Consequence, "remedy", w.Remedy)
		case was && !w.listed:
			log.Info("a problem has ended", "problem", w.Name, "title", w.Title)
		}
		if w.listed {
			report.Problems = append(report.Problems, NodeProblem{
				Name: w.Name, Severity: Severity(w.Problem), Node: m.node, Host: m.host, Shared: w.Shared, Since: engine.Time(w.first.UnixMilli()),
				Title: w.Title, Detail: w.detail, Consequence: w.Consequence, Remedy: w.Remedy,
			})
		}
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	m.own = report
}

func (w *watch) observe(now time.Time, detail string) {
	if detail == "" {
		if w.listed && now.Sub(w.last) >= w.calm {
			w.listed, w.ended = false, now
		}
		if !w.listed {
			w.first = time.Time{}
		}
		return
	}
	// A detail may quote any bytes of another server.
	w.last, w.detail = now, fmt.Sprintf("%.*s", maxDetail, strings.Join(strings.FieldsFunc(strings.ToValidUTF8(detail, "?"), func(r rune) bool { return r <= ' ' }), " "))
	if w.first.IsZero() {
		w.first = now
	}
	if !w.listed && now.Sub(w.first) >= w.After {
		if w.listed, w.calm = true, min(4*w.calm, longestCalm); now.Sub(w.ended) > relapseWithin {
			w.calm = firstCalm
		}
	}
}

// Severity returns critical or warning.
func Severity(p feature.Problem) string {
	if p.Critical {
		return "critical"
	}
	return "warning"
}

// Own returns the result of the last Check.
func (m *Monitor) Own() Report {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.own
}

// SetPeers receives the reports of all other members, by node; nil for one that has sent none.
func (m *Monitor) SetPeers(reports map[string]*Report) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.peers = reports
}

// Has reports whether a problem is listed.
func (r Report) Has(name string) bool {
	return slices.ContainsFunc(r.Problems, func(p NodeProblem) bool { return p.Name == name })
}
