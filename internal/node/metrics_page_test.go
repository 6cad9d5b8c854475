package node

import (
	"flag"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/klatch-chat/klatch/cluster"
	"github.com/klatch-chat/klatch/cluster/filesync"
	"github.com/klatch-chat/klatch/cluster/jetstream"
	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/engine/api"
	"github.com/klatch-chat/klatch/engine/realtime"
	"github.com/klatch-chat/klatch/engine/socket"
	"github.com/klatch-chat/klatch/engine/socketio/redisadapter"
	"github.com/klatch-chat/klatch/internal/features/email"
	"github.com/klatch-chat/klatch/internal/features/erasure"
	"github.com/klatch-chat/klatch/internal/features/problems"
	"github.com/klatch-chat/klatch/internal/features/push"
	"github.com/klatch-chat/klatch/internal/lib/version"
	"github.com/klatch-chat/klatch/internal/node/listen"
	"github.com/klatch-chat/klatch/internal/testenv/enginetest"
	"github.com/klatch-chat/klatch/storage"
	"github.com/klatch-chat/klatch/storage/continuous"
	"github.com/klatch-chat/klatch/storage/files"
)

const metricsHead = `# Metrics

<!-- Generated from the code by make docs. -->

Prometheus reads these from ` + "`/metrics`" + ` on ` + "`--ops-addr`" + `, with those of the Go runtime (` + "`go_`" + `) and the process (` + "`process_`" + `). Times are in seconds and sizes in bytes; counters end in ` + "`_total`" + ` and start with the process. Each node counts for itself: sum over all nodes. Labels have few values: at most 64 peers and origins.

[grafana.json](../grafana.json) is a dashboard, [alerts.yml](../alerts.yml) has alerts, and [troubleshooting.md](../run/troubleshooting.md) explains what to do.

| metric | kind | labels | meaning |
| --- | --- | --- | --- |
`

// openLabels have values that no table could list.
var openLabels = []string{"problem", "consumer", "peer", "origin", "route", "method", "status", "version", "revision", "go"}

func metricsPage(t *testing.T) string {
	t.Helper()
	families, err := sampleRegistry(t).Gather()
	if err != nil {
		t.Fatal(err)
	}
	page := metricsHead
	for _, f := range families {
		values := map[string][]string{}
		var names []string
		for _, m := range f.GetMetric() {
			for _, l := range m.GetLabel() {
				if !slices.Contains(names, l.GetName()) {
					names = append(names, l.GetName())
				}
				if !slices.Contains(values[l.GetName()], l.GetValue()) {
					values[l.GetName()] = append(values[l.GetName()], l.GetValue())
				}
			}
		}
		var labels []string
		for _, name := range names {
			label := "`" + name + "`"
			if !slices.Contains(openLabels, name) {
				slices.Sort(values[name])
				label += ": " + strings.Join(values[name], ", ")
			}
			labels = append(labels, label)
		}
		page += fmt.Sprintf("| `%s` | %s | %s | %s |\n", f.GetName(), strings.ToLower(f.GetType().String()), strings.Join(labels, "; "), f.GetHelp())
	}
	return page
}

// sampleRegistry has every figure of a node in a cluster, each label with a value.
func sampleRegistry(t *testing.T) *prometheus.Registry {
	t.Helper()
	r, idle := prometheus.NewRegistry(), idleStats(t)
	sources{
		version:  version.Info{Version: "v", Revision: "r", Go: "go"},
		ready:    func() bool { return true },
		engine:   func() engine.Stats { return engine.Stats{Consumers: []engine.ConsumerStats{{Name: "c"}}} },
		sockets:  func() socket.Stats { return socket.Stats{} },
		realtime: func() realtime.Stats { return idle },
		socketIO: func() realtime.SocketIOStats { return realtime.SocketIOStats{} },
		storage:  func() storage.Metrics { return storage.Metrics{Levels: make([]storage.Level, 7)} },
		refused:  func() refusedConnections { return refusedConnections{} },
		cluster: func() clusterView {
			return clusterView{
				stats: cluster.Stats{Links: []cluster.LinkStats{{Peer: "p"}}, Origins: []cluster.OriginStats{{Origin: "o"}}},
				peers: []cluster.Member{{Node: "p"}},
			}
		},
	}.register(r)
	newRequestMetrics(r).observe(api.Observation{Route: "r", Method: "GET", Status: 200})
	r.MustRegister(
		&collector[api.Stats]{func() api.Stats { return api.Stats{} }, responseMetrics},
		&collector[filesync.Stats]{func() filesync.Stats { return filesync.Stats{} }, fileSyncMetrics},
		&collector[jetstream.StreamStats]{func() jetstream.StreamStats { return jetstream.StreamStats{} }, streamMetrics},
		&collector[redisadapter.Stats]{func() redisadapter.Stats { return redisadapter.Stats{} }, redisMetrics},
		&collector[files.Stats]{func() files.Stats { return files.Stats{} }, fileMetrics},
		&collector[limitStats]{func() limitStats { return limitStats{} }, limitMetrics},
		&collector[webhookStats]{func() webhookStats { return webhookStats{} }, webhookMetrics},
		&collector[push.Stats]{func() push.Stats { return push.Stats{} }, pushMetrics},
		&collector[email.Stats]{func() email.Stats { return email.Stats{} }, mailMetrics},
		&collector[erasure.Stats]{func() erasure.Stats { return erasure.Stats{} }, erasureMetrics},
		&collector[continuous.Stats]{func() continuous.Stats { return continuous.Stats{} }, backupMetrics},
		&collector[listen.Stats]{func() listen.Stats { return listen.Stats{} }, queueMetrics},
		&collector[problems.Report]{func() problems.Report { return problems.Report{} }, problemMetrics},
	)
	return r
}

// idleStats returns what a handler counts that nobody has used yet: every code of an error, at 0.
func idleStats(t *testing.T) realtime.Stats {
	t.Helper()
	n := enginetest.Open(t, engine.Config{})
	defer n.Stop()
	sockets := socket.NewServer(socket.Config{Logger: silent})
	n.OnStop(func() error { return sockets.Close(t.Context()) })
	return realtime.New(realtime.Config{Engine: n.Engine, Sockets: sockets}).Stats()
}

var updateDocs = flag.Bool("docs.update", false, "write the generated page of docs (make docs)")

// The page is made of the figures.
func TestDocsAreGenerated(t *testing.T) {
	const path = "../../docs/reference/metrics.md"
	want := metricsPage(t)
	if *updateDocs {
		if err := os.WriteFile(path, []byte(want), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if string(mustRead(t, path)) != want {
		t.Errorf("%s is stale: make docs", path)
	}
}
