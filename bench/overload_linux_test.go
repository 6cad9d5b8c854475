package bench

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"
)

// A refusal has a ref and a hint. It is no error, and its post is not expected.
func TestRefusalsAreNoLoss(t *testing.T) {
	p := Klatch(nil)
	c := newcomer(p)
	c.fleet.cfg.Kind, c.fleet.start, c.number = Fanout, time.Now().Add(-time.Minute), 10
	c.loop.tally.from = int64(time.Second)
	for _, frame := range []string{
		`{"type":"error","ref":5,"code":"unavailable","message":"in the warm-up","retry_after_ms":9000}`,
		`{"type":"error","ref":30000000000,"code":"unavailable","message":"busy","retry_after_ms":100}`,
		`{"type":"error","ref":30000000000,"code":"rate_limited","message":"busy","retry_after_ms":300}`,
		`{"type":"error","ref":30000000000,"code":"internal","message":"no hint"}`,
		`{"type":"error","code":"unavailable","message":"not of a post","retry_after_ms":100}`,
		`{"type":"ack","ref":30000000000,"id":"01M83G7N1J0007Z5Y1GMAQEHC4"}`,
	} {
		p.Message(c, []byte(frame))
	}
	tally, r := &c.loop.tally, &run{cfg: c.fleet.cfg, fleet: c.fleet}
	if got := refusalsOf(tally); got.Posts != 2 || got.RetryMS != 200 || got.P50 < 30_000 || got.P50 >= 60_000 {
		t.Errorf("%+v", got)
	}
	if tally.errors != 2 || r.expected() != 7 || tally.all.TotalCount() != 0 {
		t.Errorf("%d errors, %d deliveries expected, %d latencies", tally.errors, r.expected(), tally.all.TotalCount())
	}
}

// A trial ends when more than a hundredth of all its deliveries have been slow.
func TestHopelessTrialStopsEarly(t *testing.T) {
	cfg := shortly((&fake{}).start(t))
	cfg.Kind, cfg.MaxP99, cfg.Duration = FindMax, time.Nanosecond, 30*time.Second
	r, err := newRun(cfg).try(context.Background(), cfg.Rate, cfg.Duration)
	if err != nil || r.Posted != 33 || !strings.HasPrefix(r.broken(cfg.MaxP99), "p99") {
		t.Errorf("%d of 3000 posts, %q, %v", r.Posted, r.broken(cfg.MaxP99), err)
	}
}

func TestUntilIndexed(t *testing.T) {
	for name, test := range map[string]struct {
		responses []string
		indexes   bool
		fails     bool
	}{
		"catches up": {responses: []string{`200 {"incomplete":true}`, `503 busy`, `200 {"incomplete":false}`}, indexes: true},
		"no index":   {responses: []string{`503 this node does not index messages`}},
		"broken":     {responses: []string{`500 oh`}, fails: true},
	} {
		var asked atomic.Int32
		s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			response, status := test.responses[asked.Add(1)-1], 0
			_, _ = fmt.Sscan(response, &status)
			http.Error(w, response, status)
		}))
		c := newcomer(Klatch(nil))
		c.base = s.URL
		indexes, err := (&run{cfg: Config{Kind: Fanout}, fleet: c.fleet}).untilIndexed(context.Background())
		if indexes != test.indexes || (err != nil) != test.fails || int(asked.Load()) != len(test.responses) {
			t.Errorf("%s: %t, %v after %d requests", name, indexes, err, asked.Load())
		}
		s.Close()
	}
}
