package node

import (
	"context"
	"fmt"
	"math"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"testing/fstest"
	"time"

	"github.com/klatch-chat/klatch/cli/config"
	"github.com/klatch-chat/klatch/engine/api"
)

const problemsHead = `# Problems

<!-- Generated from the code by make docs. -->

All that ` + "`klatch health`" + ` can list. [Monitoring](../run/monitoring.md) has the thresholds.

| name | severity | problem | consequence | remedy |
| --- | --- | --- | --- | --- |
`

// Each problem is in the reference, has its threshold in the manual, is translated, and is caused by a test.
func TestProblemDocsAreGenerated(t *testing.T) {
	const path = "../../docs/reference/problems.md"
	page, tests := problemsHead, ""
	files, _ := filepath.Glob("diagnosis*_test.go")
	for _, file := range files {
		tests += string(mustRead(t, file))
	}
	translations, _ := filepath.Glob("../../web/src/i18n/problems/??.ts")
	for _, p := range (*diagnosis)(nil).kinds() {
		if strings.Contains(page, "| `"+p.Name+"` |") || p.Title == "" || p.Consequence == "" || p.Remedy == "" || p.After > 45*time.Second {
			t.Errorf("%s is declared twice, lacks a text, or takes over a minute", p.Name)
		}
		page += fmt.Sprintf("| `%s` | %s | %s | %s | %s |\n", p.Name, map[bool]string{true: "critical", false: "warning"}[p.Critical], p.Title, p.Consequence, p.Remedy)
		if !strings.Contains(tests, `begins("`+p.Name) && !strings.Contains(tests, `followsOutage("`+p.Name) {
			t.Errorf("no test causes %s", p.Name)
		}
		for _, file := range append(translations, "../../docs/run/monitoring.md") {
			if !strings.Contains(string(mustRead(t, file)), p.Name) {
				t.Errorf("%s lacks %s", file, p.Name)
			}
		}
	}
	if *updateDocs {
		succeed(t, os.WriteFile(path, []byte(page), 0o644))
	}
	if string(mustRead(t, path)) != page {
		t.Errorf("%s is stale: make docs", path)
	}
}

func TestProblemsOfAFullDisk(t *testing.T) {
	x := examine(t, t.TempDir(), nil).signUp()
	if x.lacks(); len(x.diagnosis.monitor.List().Problems) > 0 {
		t.Fatalf("a healthy node has %+v", x.diagnosis.monitor.List())
	}
	x.disk.free.Store(1 << 30)
	x.begins("disk_low", "1024 MiB of")
	if _, text := x.call("GET", "/admin/problems", nil); !strings.Contains(text, "disk_low") {
		t.Errorf("an administrator gets %s", text)
	}
	x.disk.free.Store(1 << 20)
	x.notices("writes_refused", true)
	x.begins("writes_refused", "nearly full")
	for range 10 {
		x.post()
	}
	x.begins("requests_failing", "10 server errors")
	x.disk.free.Store(50 << 30)
	x.notices("writes_refused", false)
	x.lacks("disk_low", "writes_refused", "requests_failing")

	x.disk.onSync.Store(new(func() error { return syscall.EIO }))
	x.post()
	x.begins("disk_failed", "input/output error")
	x.lacks("writes_refused")
	x.restart(nil).lacks("disk_failed")
}

func TestProblemsOfASlowDisk(t *testing.T) {
	x := examine(t, t.TempDir(), values{"rate-limit": "off"}).signUp()
	for range 20 { // these must not hide the slow ones
		x.post()
	}
	x.lacks()
	x.now = x.now.Add(time.Hour) // if the real disk was slow, what follows is no relapse
	x.lacks()
	x.disk.onSync.Store(new(func() error { <-time.After(1010 * time.Millisecond); return nil }))
	for range 3 {
		x.post()
	}
	x.disk.onSync.Store(nil)
	x.must("GET", "/rooms/tea/messages", nil)
	x.begins("disk_slow", "took over 100ms")
	x.begins("posts_slow", "3 of 3 posts")
	r := x.diagnosis.meter.lastMinute(x.now)
	if r.Posts.Count != 3 || r.Posts.P50 < 1 || r.Syncs.P99 < 1 || r.Reads.Count != 1 || r.MemoryBytes == 0 || r.CoresUsed == 0 ||
		!slices.ContainsFunc(r.Costliest, func(o api.OperationStats) bool { return strings.HasPrefix(o.Name, "POST ") && o.Seconds >= 3 }) {
		t.Errorf("the last minute: %+v", r)
	}
	x.lacks("disk_slow", "posts_slow")
	if r := x.diagnosis.meter.lastMinute(x.now); r.Posts.Count != 0 || len(r.Costliest) != 0 {
		t.Errorf("the next minute: %+v", r)
	}
}

func TestProblemOfAHangingDisk(t *testing.T) {
	x := examine(t, t.TempDir(), nil)
	hanging, hang := context.WithCancel(t.Context())
	repaired, repair := context.WithCancel(t.Context())
	defer repair()
	x.disk.onSync.Store(new(func() error { hang(); <-repaired.Done(); return nil }))
	var write sync.WaitGroup
	write.Go(func() { _, _ = x.control.engine.NoteBackup(t.Context()) })
	<-hanging.Done()
	for range 4 { // without the second that each look waits
		x.now = x.now.Add(lookEvery)
		x.diagnosis.look(hanging, x.now)
	}
	x.begins("writes_stalled", "")
	repair()
	write.Wait()
	x.lacks("writes_stalled")
}

func TestProblemsOfResources(t *testing.T) {
	x := examine(t, t.TempDir(), nil)
	x.diagnosis.meter.cores = func() float64 { return .0001 }
	x.begins("cpu_busy", "of 0.0001 cores")
	x.diagnosis.meter.cores = func() float64 { return 1000 }
	x.lacks("cpu_busy")

	runtime.GC()
	needed := make([]byte, 64<<20)
	usual := debug.SetMemoryLimit(int64(len(needed)))
	defer debug.SetMemoryLimit(usual)
	runtime.GC()
	x.begins("memory_low", "may use 64 MiB")
	debug.SetMemoryLimit(math.MaxInt64)
	x.lacks("memory_low")
	runtime.KeepAlive(needed)

	for range 800 {
		f, err := os.Open(os.DevNull)
		succeed(t, err)
		t.Cleanup(func() { f.Close() })
	}
	var limit syscall.Rlimit
	succeed(t, syscall.Getrlimit(syscall.RLIMIT_NOFILE, &limit))
	raise := func() { succeed(t, syscall.Setrlimit(syscall.RLIMIT_NOFILE, &limit)) }
	defer raise()
	succeed(t, syscall.Setrlimit(syscall.RLIMIT_NOFILE, &syscall.Rlimit{Cur: new(descriptorCount).read(x.now, 0) + 40, Max: limit.Max}))
	x.begins("descriptors_low", "are open")
	raise()
	x.lacks("descriptors_low")
}

func TestCPUQuota(t *testing.T) {
	root := fstest.MapFS{
		"proc/self/cgroup":                          {Data: []byte("0::/system.slice/klatch\n")},
		"sys/fs/cgroup/system.slice/klatch/cpu.max": {Data: []byte("max 100000\n")},
		"sys/fs/cgroup/system.slice/cpu.max":        {Data: []byte("50000 100000\n")},
	}
	if got, none := cpuQuota(root), cpuQuota(fstest.MapFS{}); got != .5 || !math.IsInf(none, 1) {
		t.Errorf("got %v, and %v without a cgroup", got, none)
	}
}

func TestProblemsOfLimits(t *testing.T) {
	x := examine(t, t.TempDir(), values{"max-connections": "1", "rate-limit": "1/s"}).signUp()
	crowd := func() {
		first := dialRaw(t, x.node, x.token)
		defer first.Conn.Close()
		r, err := http.NewRequest("GET", x.public.URL()+"/api/v1/ws", nil)
		succeed(t, err)
		r.Header = http.Header{"Connection": {"Upgrade"}, "Upgrade": {"websocket"}, "Sec-Websocket-Version": {"13"}, "Sec-Websocket-Key": {"AAAAAAAAAAAAAAAAAAAAAA=="}}
		second, err := http.DefaultClient.Do(r)
		succeed(t, err)
		second.Body.Close()
		for range 200 {
			x.call("POST", "/rooms/tea/messages", object{})
		}
	}
	crowd()
	x.begins("connections_refused", "the limit is 1 ")
	x.begins("requests_limited", "refused")
	x = x.restart(values{"rate-limit": "off"})
	crowd()
	if x.step(); x.diagnosis.load.turnedAway+x.diagnosis.load.limited > 0 {
		t.Errorf("with higher limits: %+v", x.diagnosis.load)
	}
	x.lacks("connections_refused", "requests_limited")
}

func TestProblemsOfACertificate(t *testing.T) {
	dir := t.TempDir()
	c := config.Config{TLSCert: filepath.Join(dir, "cert.pem"), TLSKey: filepath.Join(dir, "key.pem")}
	writePair(t, c, 1)
	x := examine(t, t.TempDir(), values{"tls-cert": c.TLSCert, "tls-key": c.TLSKey})
	x.reload.certificate.now = func() time.Time { return x.now }
	x.begins("certificate_expiring", "until")
	x.now = x.now.Add(time.Hour)
	x.begins("certificate_invalid", "until")
	writePairUntil(t, c, 2, x.now.AddDate(0, 3, 0))
	x.lacks("certificate_expiring", "certificate_invalid")

	noAuthority := httptest.NewTLSServer(http.NotFoundHandler())
	t.Cleanup(noAuthority.Close)
	acme := examine(t, t.TempDir(), values{"acme-domain": "chat.example.org", "acme-directory": noAuthority.URL})
	acme.begins("certificate_missing", "chat.example.org")
	succeed(t, acme.diagnosis.tls.acme.manager.Cache.Put(t.Context(), "chat.example.org", append(mustRead(t, c.TLSKey), mustRead(t, c.TLSCert)...)))
	acme.lacks("certificate_missing", "certificate_expiring")
	acme.now = acme.now.AddDate(0, 3, -7)
	acme.begins("certificate_expiring", "until")
}
