package node

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"slices"
	"sync"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/features"
	"github.com/klatch-chat/klatch/internal/features/problems"
	"github.com/klatch-chat/klatch/internal/features/webhook/outgoing"
	"github.com/klatch-chat/klatch/internal/lib/retry"
	"github.com/klatch-chat/klatch/internal/node/config"
	"github.com/klatch-chat/klatch/storage"
)

const (
	lookEvery  = 5 * time.Second  // at the node itself
	askEvery   = 10 * time.Second // other servers
	askTimeout = 5 * time.Second
)

// diagnosis finds the problems of a node: see package problems. One goroutine looks at the node's counters,
// and another one asks other servers, so that a silent server delays no finding.
type diagnosis struct {
	node     *node
	config   config.Config // at the start
	engine   *engine.Engine
	store    *storage.Store
	disk     vfs.FS
	tls      certificates
	meter    *loadMeter
	monitor  *problems.Monitor
	peers    *peerReports   // nil: no cluster
	provider *providerProbe // nil: none
	started  time.Time
	stop     func() // ends both goroutines; may be called again

	// The goroutine that looks owns these.
	load        loadSample // of the last loadWindow
	stalled     bool
	unready     time.Time // when the node last was not ready
	descriptors descriptorCount
}

// startDiagnosis needs all parts of the node except its listeners.
func (n *node) startDiagnosis(c config.Config, tls certificates, meter *loadMeter) {
	e := n.control.engine
	d := &diagnosis{node: n, config: c, engine: e, store: n.control.store, disk: config.Disk, tls: tls, meter: meter, started: e.Now()}
	engine.Slot[outgoing.BeforePost](e).Store(n.webhooks.beforePost)
	d.monitor = problems.NewMonitor(e, n.hostName(), d.kinds())
	if n.members != nil {
		d.peers = newPeerReports(n, d.monitor, c)
		n.reload.applied = d.peers.setConfig
	}
	if c.OIDC.Issuer != "" && !c.OutboundOff {
		d.provider = &providerProbe{issuer: c.OIDC.Issuer, proxy: proxyOf(c)}
	}
	ctx, cancel := context.WithCancel(context.Background())
	d.look(ctx, e.Now()) // a script that has waited for the start sees an expired certificate
	var running sync.WaitGroup
	for pause, step := range map[time.Duration]func(context.Context, time.Time){lookEvery: d.look, askEvery: d.ask} {
		running.Go(func() {
			for retry.Sleep(ctx, pause) == nil {
				step(ctx, e.Now())
			}
		})
	}
	d.stop = func() {
		cancel()
		running.Wait()
		if d.peers != nil {
			d.peers.transport.CloseIdleConnections()
		}
	}
	n.diagnosis, n.close = d, append(n.close, func() error { d.stop(); return nil })
	n.control.problems.Store(d.monitor)
}

// kinds returns all that can be wrong. A nil diagnosis has the same list, for its names and texts.
func (d *diagnosis) kinds() []feature.Problem {
	all := slices.Concat(d.storageProblems(), d.loadProblems(), d.certificateProblems(), d.clusterProblems(), d.providerProblems())
	for _, f := range features.All {
		all = append(all, f.Problems...)
	}
	return all
}

// finding adapts a function for feature.Problem.Find.
func finding(find func() string) func(*engine.Engine, time.Time) string {
	return func(*engine.Engine, time.Time) string { return find() }
}

// describeIf returns the detail of a problem, or "" if there is none.
func describeIf(wrong bool, format string, args ...any) string {
	if !wrong {
		return ""
	}
	return fmt.Sprintf(format, args...)
}

func (d *diagnosis) look(ctx context.Context, now time.Time) {
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	d.stalled = d.engine.Alive(ctx) != nil
	if !d.engine.Ready() {
		d.unready = now
	}
	d.load = d.meter.record(now)
	d.monitor.Check(now)
}

func (d *diagnosis) ask(ctx context.Context, now time.Time) {
	var requests sync.WaitGroup
	defer requests.Wait()
	if d.provider != nil {
		requests.Go(func() { d.provider.ask(ctx, now) })
	}
	if d.peers != nil {
		if !d.node.members.hasJoined() {
			return
		}
		d.peers.fetch(ctx, now)
	}
	sending, cancel := context.WithTimeout(ctx, askEvery)
	defer cancel()
	writable := d.engine.Ready() && d.store.Writable() == nil && d.findNoQuorum() == "" && !d.monitor.Own().Has("writes_stalled")
	if err := d.monitor.Announce(sending, now, writable); err != nil {
		d.node.log.Debug("could not announce problems", "err", err)
	}
}

// hostName tells people which machine and process a node is.
func (n *node) hostName() string {
	name, _ := os.Hostname() // the node's ID is always beside it
	if n.embedded() {
		return name
	}
	return fmt.Sprintf("%.64s:%d", name, n.public.Addr().Port)
}

// listProblems answers klatch health, without reading the store.
func (h *controlHandler) listProblems(w http.ResponseWriter, _ *http.Request) {
	if m := h.problems.Load(); m != nil {
		reply(w, m.List())
	} else {
		refuse(w, http.StatusServiceUnavailable, errors.New("this node has just started"))
	}
}

var problemMetrics = []metric[problems.Report]{
	gauges("problem", "1 while this node has a problem that klatch health lists.", []string{"problem", "severity"},
		func(r problems.Report, each series) {
			for _, kind := range (*diagnosis)(nil).kinds() {
				each(boolean(r.Has(kind.Name)), kind.Name, problems.Severity(kind))
			}
		}),
}
