package node

import (
	"cmp"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/klatch-chat/klatch/engine/api"
	histograms "github.com/klatch-chat/klatch/internal/lib/histogram"
)

// requestMetrics counts HTTP requests. Routes, methods and statuses are the
// server's own words, so no client can make the metrics grow.
type requestMetrics struct {
	seconds *prometheus.HistogramVec
	bytes   prometheus.Counter
	kinds   sync.Map // requestKind -> *requestCounter
	reads   *histograms.Histogram
}

// requestCounter counts one kind of request.
type requestCounter struct {
	seconds      prometheus.Observer
	read         bool
	count, nanos atomic.Uint64
}

func newRequestMetrics(r prometheus.Registerer) *requestMetrics {
	m := &requestMetrics{
		seconds: prometheus.NewHistogramVec(prometheus.HistogramOpts{
			Name:    "klatch_http_request_seconds",
			Help:    "Duration of HTTP requests, except real-time ones.",
			Buckets: []float64{.001, .0025, .005, .01, .025, .05, .1, .25, .5, 1, 2.5, 5},
		}, []string{"route", "method", "status"}),
		reads: histograms.NewFine(),
		bytes: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "klatch_http_answer_bytes_total",
			Help: "Bytes in the bodies of HTTP responses.",
		}),
	}
	r.MustRegister(m.seconds, m.bytes)
	return m
}

// observe is for api.Config.Observe.
func (m *requestMetrics) observe(o api.Observation) {
	c := m.of(kindOf(o))
	c.seconds.Observe(o.Duration.Seconds())
	c.count.Add(1)
	c.nanos.Add(uint64(max(o.Duration, 0)))
	if c.read {
		m.reads.Observe(o.Duration.Seconds())
	}
	m.bytes.Add(float64(o.Bytes))
}

// requestKind is what requests are told apart by.
type requestKind struct {
	route, method string
	status        int
}

func kindOf(o api.Observation) requestKind { return requestKind{o.Route, o.Method, o.Status} }

// of finds a kind's histogram; by labels it takes as long as a small request.
func (m *requestMetrics) of(k requestKind) *requestCounter {
	c, ok := m.kinds.Load(k)
	if !ok {
		c, _ = m.kinds.LoadOrStore(k, &requestCounter{seconds: m.seconds.WithLabelValues(k.route, k.method, strconv.Itoa(k.status)), read: k.isRead()})
	}
	return c.(*requestCounter)
}

func (k requestKind) isProbe() bool {
	return strings.HasSuffix(k.route, "/readyz") || strings.HasSuffix(k.route, "/healthz")
}

// isRead leaves out downloads, whose duration the client's network decides.
func (k requestKind) isRead() bool {
	download := k.route == "assets" || strings.Contains(k.route, "{place}") || strings.HasSuffix(k.route, "/export")
	return k.method == http.MethodGet && k.route != "" && !download && !k.isProbe()
}

// totals returns the calls of each route, and the number of server errors. Probes are neither, and the 503 of an
// incoming webhook may be its rate limit.
func (m *requestMetrics) totals() (routes map[string]api.OperationStats, failed uint64) {
	routes = map[string]api.OperationStats{}
	for key, value := range m.kinds.Range {
		k, c := key.(requestKind), value.(*requestCounter)
		if k.isProbe() {
			continue
		}
		name, calls := k.method+" "+cmp.Or(k.route, "(no route)"), c.count.Load()
		routes[name] = api.OperationStats{Count: routes[name].Count + calls, Seconds: routes[name].Seconds + time.Duration(c.nanos.Load()).Seconds()}
		if k.status == http.StatusInternalServerError || k.status == http.StatusServiceUnavailable && !strings.Contains(k.route, "/hooks/") {
			failed += calls
		}
	}
	return routes, failed
}
