package node

import (
	"fmt"
	"math"
	"net/http"
	"net/http/httptest"
	"os"
	"runtime"
	"runtime/debug"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/internal/testenv"
	"github.com/klatch-chat/klatch/internal/testenv/rig"
)

// The quota is a figure that the test sets, so no response is really late.
func TestRemedyOfABusyCPU(t *testing.T) {
	rig.Simulate(t, func(t *testing.T) {
		x := examine(t, t.TempDir(), values{"rate-limit": "off"}).signUp()
		x.pass(time.Minute)
		quota := .01 + 2*x.diagnosis.load.coresUsed() // a garbage collection must not reach it
		overload := func() {
			x.diagnosis.meter.cores = func() float64 { return quota }
			for begun := processCPU(); (processCPU() - begun).Seconds() < quota*loadWindow.Seconds(); {
				x.must("GET", "/rooms/tea/messages", nil)
			}
			x.begins("cpu_busy", fmt.Sprintf("of %.3g cores", quota))
		}
		overload()
		x.advises("cpu_busy", "`klatch admin stats` shows the costliest operations")
		x.wantText("klatch admin stats", x.command("stats"), "GET /api/v1/rooms/{room}/messages")
		x.advises("cpu_busy", "Give the node more CPU")
		x.diagnosis.meter.cores = func() float64 { return 100 * quota }
		if detail := x.finds("cpu_busy"); detail != "" {
			t.Errorf("with more CPU, the same load is still a problem: %s", detail)
		}
		x.ends("cpu_busy")

		overload()
		x.advises("cpu_busy", "reduce the load")
		x.ends("cpu_busy")
	})
}

// readsUntilCollected returns how many requests pass until the garbage collector has run three times, up to a limit.
func (x *examined) readsUntilCollected(limit int) (reads int) {
	runtime.GC()
	var before, now debug.GCStats
	debug.ReadGCStats(&before)
	for ; reads < limit && now.NumGC < before.NumGC+3; reads++ {
		x.must("GET", "/rooms/tea/messages", nil)
		debug.ReadGCStats(&now)
	}
	return reads
}

func TestRemedyOfLowMemory(t *testing.T) {
	flags := values{"rate-limit": "off"}
	x := examine(t, t.TempDir(), flags).signUp()
	needed := make([]byte, 64<<20)
	usual := debug.SetMemoryLimit(int64(len(needed)))
	defer debug.SetMemoryLimit(usual)
	runtime.GC()
	x.begins("memory_low", "may use 64 MiB")
	tight := x.readsUntilCollected(5000)
	x.advises("memory_low", "If `GOMEMLIMIT` is set, raise it too. Then restart the node")
	debug.SetMemoryLimit(math.MaxInt64)
	x = x.restart(flags)
	x.ends("memory_low")
	if ample := x.readsUntilCollected(tight + 1); ample <= tight {
		t.Errorf("the collector interrupts %d reads with too little memory as often as %d with enough", tight, ample)
	}
	runtime.KeepAlive(needed)
}

func TestRemedyOfLargeCaches(t *testing.T) {
	testenv.Long(t, "fills the caches with 25 MB")
	if hasCgo() {
		t.Skip("with cgo, the store's caches do not count for the Go runtime's limit")
	}
	fill := func(x *examined) {
		var ids []string
		for range 50 {
			ids = append(ids, x.must("POST", "/rooms/tea/messages", object{"body": strings.Repeat(".", 500<<10)}).text("id"))
		}
		for _, id := range ids {
			x.must("GET", "/rooms/tea/messages/"+id, nil)
		}
		runtime.GC()
		runtime.GC() // which also empties sync.Pool
	}
	data, token, limit := t.TempDir(), "", int64(0)
	t.Run("before", func(t *testing.T) { // whose end releases the node
		x := examine(t, data, values{"memory": "512MiB", "max-message": "1MiB", "rate-limit": "off"}).signUp()
		fill(x)
		token, limit = x.token, int64(readMemory().live)
		defer debug.SetMemoryLimit(debug.SetMemoryLimit(limit))
		x.begins("memory_low", "")
		x.advises("memory_low", "lower `--memory`")
	})
	x := examine(t, data, values{"memory": "8MiB", "max-message": "1MiB", "rate-limit": "off"})
	x.token = token
	fill(x)
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(limit))
	x.ends("memory_low")
}

func TestRemedyOfFewDescriptors(t *testing.T) {
	rig.Simulate(t, func(t *testing.T) { // whose connections need none
		x := examine(t, t.TempDir(), nil).signUp()
		var limit syscall.Rlimit
		succeed(t, syscall.Getrlimit(syscall.RLIMIT_NOFILE, &limit))
		raise := func() { succeed(t, syscall.Setrlimit(syscall.RLIMIT_NOFILE, &limit)) }
		defer raise()
		succeed(t, syscall.Setrlimit(syscall.RLIMIT_NOFILE, &syscall.Rlimit{Cur: new(descriptorCount).read(x.now, 0) + 200, Max: limit.Max}))
		var open []*os.File
		defer func() {
			for _, f := range open {
				f.Close()
			}
		}()
		for range 1000 {
			f, err := os.Open(os.DevNull)
			if err != nil {
				break
			}
			open = append(open, f)
		}
		if status, _ := x.sendFile("text"); status < 500 {
			t.Errorf("without descriptors, an upload returns %d", status)
		}
		for _, f := range open[:5] { // the metrics read /proc
			f.Close()
		}
		x.begins("descriptors_low", "are open")
		x.advises("descriptors_low", "or `ulimit -n`, and restart the node")
		raise()
		x = x.restart(nil)
		x.ends("descriptors_low")
		if status, _ := x.sendFile("text"); status != http.StatusCreated {
			t.Errorf("an upload returns %d", status)
		}
	})
}

// wantHandshakes opens WebSocket connections, and expects the status of the last one.
func (x *examined) wantHandshakes(count, want int) {
	x.t.Helper()
	status := 0
	for range count {
		conn, response := upgrade(x.t, x.node)
		x.t.Cleanup(func() { conn.Close() })
		status = response.StatusCode
	}
	if status != want {
		x.t.Fatalf("the last of %d handshakes returns %d, want %d", count, status, want)
	}
}

func TestRemedyOfRefusedConnections(t *testing.T) {
	rig.Simulate(t, func(t *testing.T) {
		flags := values{"max-connections": "1", "cluster-addr": "127.0.0.1:0"}
		x := examine(t, t.TempDir(), flags)
		x.wantHandshakes(2, http.StatusServiceUnavailable)
		x.begins("connections_refused", "the limit is 1 ")
		x.advises("connections_refused", "add a node")
		added := examine(t, t.TempDir(), values{"max-connections": "1", "join": x.members.Addr()})
		added.notices("not_ready", false)
		added.wantHandshakes(1, http.StatusSwitchingProtocols)
		x.ends("connections_refused")

		x = examine(t, t.TempDir(), values{"max-connections": "1"})
		x.wantHandshakes(2, http.StatusServiceUnavailable)
		x.begins("connections_refused", "the limit is 1 ")
		x.advises("connections_refused", "Raise `--max-connections` and the limit of file descriptors, and restart the node")
		x = x.restart(values{"max-connections": "2"})
		x.wantHandshakes(2, http.StatusSwitchingProtocols)
		x.ends("connections_refused")
	})
}

// refusedOf makes 300 requests, and returns how many a limit refuses.
func (x *examined) refusedOf(request func(i int) *http.Request) (refused int) {
	for i := range 300 {
		w := httptest.NewRecorder()
		x.handler.ServeHTTP(w, request(i))
		if w.Code == http.StatusTooManyRequests {
			refused++
		}
	}
	return refused
}

func TestRemedyOfAClientOverItsRate(t *testing.T) {
	rig.Simulate(t, func(t *testing.T) {
		x := examine(t, t.TempDir(), nil).signUp()
		user := x.must("GET", "/me", nil).text("id")
		post := func(int) *http.Request {
			r := httptest.NewRequest("POST", "/api/v1/rooms/tea/messages", strings.NewReader("{}"))
			r.Header = http.Header{"Content-Type": {"application/json"}, "Authorization": {"Bearer " + x.token}}
			return r
		}
		refused := x.refusedOf(post)
		x.begins("requests_limited", fmt.Sprintf("%d by --rate-limit", refused))
		x.advises("requests_limited", "With `--access-log on`, the log names the client")
		x.reconfigure(values{"access-log": "on"})
		x.refusedOf(post)
		x.wantText("a refusal in the log", grepText(x.logs.String(), "status=429"), user)
		x.advises("requests_limited", "Stop it")
		x.ends("requests_limited")
		x.wantPosts(http.StatusCreated)

		x.refusedOf(post)
		x.begins("requests_limited", "by --rate-limit")
		x.advises("requests_limited", "raise the limit that refuses it")
		x.reconfigure(values{"rate-limit": "100/s,burst=400"})
		if refused := x.refusedOf(post); refused > 0 {
			t.Errorf("the higher limit refuses %d", refused)
		}
		x.ends("requests_limited")
	})
}

// grepText returns the first line that has some words.
func grepText(text, words string) string {
	for line := range strings.Lines(text) {
		if strings.Contains(line, words) {
			return line
		}
	}
	return ""
}

// A higher --rate-limit would not help these clients.
func TestRemedyOfASharedAddress(t *testing.T) {
	rig.Simulate(t, func(t *testing.T) {
		x := examine(t, t.TempDir(), values{"max-address-connections": "1"})
		visit := func(i int) *http.Request { // from 192.0.2.1
			r := httptest.NewRequest("GET", "/api/v1/me", nil)
			r.Header = http.Header{"Authorization": {"Bearer expired"}, "X-Forwarded-For": {fmt.Sprintf("198.51.100.%d", i%200)}}
			return r
		}
		refused := x.refusedOf(visit)
		x.begins("requests_limited", fmt.Sprintf("%d by the fixed limits of an address", refused))
		x.advises("requests_limited", "Behind a proxy, set `--trusted-proxies`")
		x.reconfigure(values{"max-address-connections": "1", "trusted-proxies": "192.0.2.1"})
		if refused := x.refusedOf(visit); refused > 0 {
			t.Errorf("behind a trusted proxy, %d are refused", refused)
		}
		x.ends("requests_limited")

		x.wantHandshakes(101, http.StatusTooManyRequests)
		x.begins("requests_limited", "by --max-address-connections")
		x.advises("requests_limited", "raise the limit that refuses it")
		x.reconfigure(values{"max-address-connections": "200"})
		x.wantHandshakes(100, http.StatusSwitchingProtocols)
		x.ends("requests_limited")
	})
}
