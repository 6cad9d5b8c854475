package node

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"

	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/features/problems"
	"github.com/klatch-chat/klatch/internal/node/config"
	"github.com/klatch-chat/klatch/internal/node/control"
	"github.com/klatch-chat/klatch/internal/testenv/rig"
)

// examined is a real node whose diagnosis the test runs step by step, so a minute takes no time.
type examined struct {
	*node
	t     *testing.T
	now   time.Time
	steps int
	disk  *faultyDisk
	stop  func() error
	token string // of the administrator ada, after signUp
	logs  *logText
}

// faultyDisk has 100 GiB.
type faultyDisk struct {
	vfs.FS
	free   atomic.Uint64
	onSync atomic.Pointer[func() error] // of the write-ahead log
}

func (d *faultyDisk) GetDiskUsage(string) (vfs.DiskUsage, error) {
	return vfs.DiskUsage{AvailBytes: d.free.Load(), TotalBytes: 100 << 30}, nil
}

func examine(t *testing.T, data string, flags values) *examined {
	t.Helper()
	return examineConfigured(t, nodeConfig(t, data, flags))
}

func examineConfigured(t *testing.T, c config.Config) *examined {
	t.Helper()
	x, usual := &examined{t: t, disk: &faultyDisk{}, logs: &logText{}}, config.Disk
	x.disk.free.Store(50 << 30)
	x.disk.FS = errorfs.Wrap(usual, errorfs.InjectorFunc(func(op errorfs.Op) error {
		if hook := x.disk.onSync.Load(); hook != nil && strings.HasSuffix(op.Path, ".log") && (op.Kind == errorfs.OpFileSync || op.Kind == errorfs.OpFileSyncData) {
			return (*hook)()
		}
		return nil
	}))
	config.Disk = x.disk
	defer func() { config.Disk = usual }()
	log, tuning := newLogger(x.logs, c)
	x.node, x.stop = startConfigured(t, c, log)
	x.reload.logs = tuning
	x.diagnosis.stop()
	x.diagnosis.meter.cores = func() float64 { return 1000 } // the test itself is busy
	x.now = time.Now()
	return x
}

// restart keeps the directory and the administrator.
func (x *examined) restart(flags values) *examined {
	x.t.Helper()
	_ = x.stop() // a failed disk fails that too
	next := examine(x.t, x.diagnosis.config.Data, flags)
	next.token = x.token
	return next
}

func (x *examined) signUp() *examined {
	x.t.Helper()
	ada, _ := register(x.t, x.node, "ada", x.setup)
	x.token = ada.Token
	x.must("POST", "/rooms", object{"name": "tea"})
	return x
}

func (x *examined) signedIn() rig.Caller { return x.caller(x.t).As(x.token) }

func (x *examined) call(method, path string, body any) (status int, text string) {
	x.t.Helper()
	r := x.signedIn().Do(method, path, body)
	return r.StatusCode, r.Text()
}

func (x *examined) must(method, path string, body any) object {
	x.t.Helper()
	return parseObject(x.signedIn().Do(method, path, body).OK().Body)
}

func (x *examined) post() { x.call("POST", "/rooms/tea/messages", object{"body": "hello"}) }

func (x *examined) step() {
	x.now, x.steps = x.now.Add(lookEvery), x.steps+1
	if rig.Simulating() {
		time.Sleep(lookEvery)
		x.now = time.Now()
	}
	if x.steps%int(askEvery/lookEvery) == 0 {
		x.diagnosis.ask(x.t.Context(), x.now)
	}
	x.diagnosis.look(x.t.Context(), x.now)
}

// listed returns a problem as klatch health gets it.
func (x *examined) listed(name string) (p problems.NodeProblem, found bool) {
	x.t.Helper()
	var l problems.NodeProblems
	succeed(x.t, control.NewClient(x.diagnosis.config.Data, time.Minute).Get("/problems", &l))
	if i := slices.IndexFunc(l.Problems, func(p problems.NodeProblem) bool { return p.Name == name }); i >= 0 {
		return l.Problems[i], true
	}
	return p, false
}

// notices waits until the node's other goroutines have noticed a cause, or its end.
func (x *examined) notices(name string, wrong bool) {
	x.t.Helper()
	kinds := x.diagnosis.kinds()
	find := kinds[slices.IndexFunc(kinds, func(p feature.Problem) bool { return p.Name == name })].Find
	await(x.t, fmt.Sprintf("%s is %t", name, wrong), func() bool { return (find(x.diagnosis.engine, x.now) != "") == wrong })
}

// begins expects a problem within a minute, in the list and in the metric.
func (x *examined) begins(name, detail string) {
	x.t.Helper()
	for range time.Minute / lookEvery {
		if !x.diagnosis.monitor.Own().Has(name) {
			x.step()
		}
	}
	p, found := x.listed(name)
	if !found || !strings.Contains(p.Detail, detail) {
		x.t.Fatalf("after a minute, %s with %q is %+v", name, detail, p)
	}
	if line := fmt.Sprintf("klatch_problem{problem=%q,severity=%q} 1\n", name, p.Severity); !strings.Contains(scrape(x.t, x.node), line) {
		x.t.Errorf("the metrics lack %s", line)
	}
}

// lacks expects that the node does not have some problems after a minute.
func (x *examined) lacks(names ...string) {
	x.t.Helper()
	for range time.Minute / lookEvery {
		x.step()
	}
	if own := x.diagnosis.monitor.Own(); slices.ContainsFunc(names, own.Has) {
		x.t.Fatalf("after a minute the node has one of %s: %+v", names, own.Problems)
	}
}

// serveUnlessDown returns a server that refuses all requests while down is set.
func serveUnlessDown(t *testing.T, status int, h http.HandlerFunc) (url string, down *atomic.Bool) {
	down = new(atomic.Bool)
	server := rig.Serve(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if down.Load() {
			w.WriteHeader(status)
		} else {
			h(w, r)
		}
	}))
	return server.URL, down
}
