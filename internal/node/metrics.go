package node

import (
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/engine/realtime"
	"github.com/klatch-chat/klatch/engine/socket"
	"github.com/klatch-chat/klatch/internal/lib/histogram"
	"github.com/klatch-chat/klatch/internal/lib/version"
	"github.com/klatch-chat/klatch/storage"
)

// sources are the functions that each scrape calls once to read the metrics.
type sources struct {
	version  version.Info
	ready    func() bool
	engine   func() engine.Stats
	sockets  func() socket.Stats
	realtime func() realtime.Stats
	socketIO func() realtime.SocketIOStats
	storage  func() storage.Metrics
	refused  func() refusedConnections
	cluster  func() clusterView // nil: no cluster
}

// newMetrics returns the registry of a node: metrics of its parts, of the Go runtime and of
// the process. members is nil if there is no cluster.
func newMetrics(st *storage.Store, e *engine.Engine, stats func() engine.Stats, l *realtimeServer, refused func() refusedConnections, members *membership) *prometheus.Registry {
	s := sources{
		version: version.Current(), ready: e.Ready, engine: stats, sockets: l.stats, realtime: l.native.Stats,
		socketIO: l.socketIO.Stats, storage: st.Metrics, refused: refused,
	}
	if members != nil {
		s.cluster = members.view
	}
	r := prometheus.NewRegistry()
	r.MustRegister(collectors.NewGoCollector(), collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
	s.register(r)
	return r
}

func (s sources) register(r prometheus.Registerer) {
	r.MustRegister(
		buildInfo(s.version),
		readiness(s.ready),
		&collector[engine.Stats]{s.engine, engineMetrics},
		&collector[socket.Stats]{s.sockets, socketMetrics},
		&collector[realtime.Stats]{s.realtime, realtimeMetrics},
		&collector[realtime.SocketIOStats]{s.socketIO, socketIOMetrics},
		&collector[refusedConnections]{s.refused, admissionMetrics},
		&collector[storage.Metrics]{s.storage, storageMetrics},
	)
	if s.cluster != nil {
		r.MustRegister(&collector[clusterView]{s.cluster, clusterMetrics})
	}
}

func buildInfo(v version.Info) prometheus.Collector {
	g := prometheus.NewGauge(prometheus.GaugeOpts{
		Name:        "klatch_build_info",
		Help:        "Always 1; the labels contain the version.",
		ConstLabels: prometheus.Labels{"version": v.Version, "revision": v.Revision, "go": v.Go},
	})
	g.Set(1)
	return g
}

func readiness(ready func() bool) prometheus.Collector {
	return prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "klatch_ready",
		Help: "1 while the node is ready for traffic; 0 while it drains, catches up, or has a full disk and leaves traffic to other nodes.",
	}, func() float64 { return boolean(ready()) })
}

// collector reads the counters of a part once a scrape. The part does not need to know
// Prometheus, and counting costs it nothing more.
type collector[S any] struct {
	stats   func() S
	metrics []metric[S]
}

// metric is one metric of a part.
type metric[S any] struct {
	desc    *prometheus.Desc
	collect func(S, *prometheus.Desc, chan<- prometheus.Metric)
}

// series receives the value and the labels of each time series.
type series func(value float64, labels ...string)

func gauge[S any](name, help string, read func(S) float64) metric[S] {
	return gauges(name, help, nil, func(s S, each series) { each(read(s)) })
}

func counter[S any](name, help string, read func(S) float64) metric[S] {
	return counters(name, help, nil, func(s S, each series) { each(read(s)) })
}

func gauges[S any](name, help string, labels []string, read func(S, series)) metric[S] {
	return newMetric(name, help, labels, prometheus.GaugeValue, read)
}

func counters[S any](name, help string, labels []string, read func(S, series)) metric[S] {
	return newMetric(name+"_total", help, labels, prometheus.CounterValue, read)
}

func newMetric[S any](name, help string, labels []string, kind prometheus.ValueType, read func(S, series)) metric[S] {
	return metric[S]{prometheus.NewDesc("klatch_"+name, help, labels, nil),
		func(s S, desc *prometheus.Desc, out chan<- prometheus.Metric) {
			read(s, func(v float64, labels ...string) { out <- prometheus.MustNewConstMetric(desc, kind, v, labels...) })
		}}
}

// histogramMetric is a metric with buckets.
func histogramMetric[S any](name, help string, read func(S) histogram.Distribution) metric[S] {
	return metric[S]{prometheus.NewDesc("klatch_"+name, help, nil, nil),
		func(s S, desc *prometheus.Desc, out chan<- prometheus.Metric) {
			d := read(s)
			buckets, upTo := map[float64]uint64{}, uint64(0)
			for i, bound := range d.Bounds {
				upTo += d.Counts[i]
				buckets[bound] = upTo
			}
			out <- prometheus.MustNewConstHistogram(desc, d.Count, d.Sum, buckets)
		}}
}

// Describe is prometheus.Collector's.
func (c *collector[S]) Describe(out chan<- *prometheus.Desc) {
	for _, f := range c.metrics {
		out <- f.desc
	}
}

// Collect is prometheus.Collector's.
func (c *collector[S]) Collect(out chan<- prometheus.Metric) {
	stats := c.stats()
	for _, f := range c.metrics {
		f.collect(stats, f.desc, out)
	}
}
