package nemesis

import (
	"context"
	"io"
	"net"
	"net/http"
	"os"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/internal/testenv"
)

// I11: a node catches up over 40 kB/s in all, on its first links. It shows its progress, receives at most
// 1.1 times the events that it lacks, and serves nobody before it has them.
func TestCatchUpOverSlowLink(t *testing.T) {
	testenv.Long(t, "sends 400 kB at 40 kB/s")
	for name, c := range map[string]Config{"packets": {Nodes: 3, Network: Auto}, "streams": {Nodes: 2, Network: Proxy}} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			must := func(err error) {
				t.Helper()
				if err != nil {
					t.Fatal(err)
				}
			}
			c.Binary, c.Dir, c.Concern = klatch(t), directory(t), "one"
			ctx, cancel := context.WithTimeout(t.Context(), transferTimeout)
			defer cancel()
			f, err := openFleet(ctx, c)
			must(err)
			defer func() { must(f.close()) }()
			n, peers := f.nodes[0], f.nodes[1:]
			var b backlog
			must(b.open(ctx, f.nodes))
			must(f.complete(ctx))
			must(n.drain())
			must(os.Remove(n.logFile()))
			must(b.write(ctx, peers))
			for _, p := range peers {
				f.network.Set(p.index, n.index, Rule{Rate: 40_000 / len(peers)})
				f.network.Set(n.index, p.index, Rule{Rate: 40_000 / len(peers)})
			}
			begun := time.Now()
			must(b.restart(ctx, n))
			took := time.Since(begun)

			dial := func(ctx context.Context, _, addr string) (net.Conn, error) { return f.network.Dial(ctx, n.index, addr) }
			response, err := (&http.Client{Transport: &http.Transport{DialContext: dial, DisableKeepAlives: true}}).Get("http://" + n.site.Ops + "/metrics")
			must(err)
			defer response.Body.Close()
			metrics, err := io.ReadAll(response.Body)
			must(err)
			log, err := os.ReadFile(n.logFile())
			must(err)
			received := sum(`link_events_total\{direction="received".*\} (\d+)`, metrics, -1)
			lacked := sum(`of the (\d+) events that it lacked`, log, 1)
			t.Logf("ready after %s; it lacked %d events, and received %d", took.Round(time.Second), lacked, received)
			if lacked <= 50 || received < lacked || 10*received > 11*lacked || strings.Contains(string(log), "link ended") {
				t.Errorf("its log:\n%s", log)
			}
		})
	}
}

// sum adds the numbers of a pattern's first n matches; of all if n is -1.
func sum(pattern string, text []byte, n int) (total int) {
	for _, match := range regexp.MustCompile(pattern).FindAllSubmatch(text, n) {
		number, _ := strconv.Atoi(string(match[1]))
		total += number
	}
	return total
}
