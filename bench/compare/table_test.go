package main

import (
	"strings"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/bench"
)

func TestTable(t *testing.T) {
	rooms := bench.Config{Kind: bench.Fanout, Users: 10, Rooms: 2, Rate: 20, Body: 200, Duration: time.Second}
	result := func(p50, p99 float64) bench.Result {
		return bench.Result{Kind: bench.Fanout, DeliveryRate: 100, P50: p50, P99: p99, P999: 20, WorstP99: 30, Delivered: 1e6, Usage: bench.Usage{CPU: p50, MaxMiB: 64}}
	}
	late := result(4, 8)
	late.Bottleneck = "the generator was late"
	lossy := result(2, 10)
	lossy.Lost = 3
	c := &comparison{
		contenders: contenders,
		scenarios:  []scenario{{Name: "rooms", config: rooms}, {Name: "rooms-max", config: rooms.ToFindMax()}},
		results: map[cell][]bench.Result{
			{"rooms", "klatch"}:      {result(1, 2), result(1.5, 2)},
			{"rooms", "baseline"}:    {result(2, 4), lossy},
			{"rooms", "uwebsockets"}: {late, late},
		},
	}
	var out strings.Builder
	if err := c.write(&out); err != nil {
		t.Fatal(err)
	}
	want := `
rooms: 10 users in 2 rooms, 20 posts (100 deliveries) a second of 200 bytes, 1s

server       deliveries/s  p50 ms            to baseline  to uwebsockets  p99 ms             to baseline  to uwebsockets  p99.9 ms  worst second's p99  CPU µs/delivery   to baseline  to uwebsockets  memory MiB  search behind s  remarks
klatch       100           1.25 (1.00–1.50)  × 0.62       × 0.31          2.00               × 0.35       × 0.25          20.00     30.00               1.25 (1.00–1.50)  × 0.62       × 0.31          64          0.00             ok
baseline     100           2.00              × 1.00       × 0.50          7.00 (4.00–10.00)  × 1.00       × 0.88          20.00     30.00               2.00              × 1.00       × 0.50          64          0.00             3 lost
uwebsockets  100           4.00              × 2.00       × 1.00          8.00               × 1.40       × 1.00          20.00     30.00               4.00              × 2.00       × 1.00          64          0.00             the generator was late
`
	if out.String() != want {
		t.Errorf("got%s\nwant%s", out.String(), want)
	}
}

func TestBrief(t *testing.T) {
	for _, c := range []struct {
		r    bench.Result
		want string
	}{
		{bench.Result{
			Kind: bench.Fanout, Users: 4, Rooms: 2, DeliveryRate: 100, P50: 1, P99: 2, P999: 3, WorstP99: 4, Delivered: 1000, SearchLag: 0.5,
			Usage: bench.Usage{CPU: 0.1, MaxMiB: 64}, Refusals: &bench.Refusals{Posts: 7, P50: 1, P99: 2, RetryMS: 100},
		}, "50 posts/s, 1.00 p50 ms, 2.00 p99 ms, 3.00 p99.9 ms, 4.00 worst second's p99, 200.0 CPU µs/post, 64 memory MiB, 0.50 search behind s, " +
			"7 posts refused (p50 1.0, p99 2.0 ms, retry in 100 ms)"},
		{bench.Result{
			Kind: bench.Pages, DeliveryRate: 100, P50: 1, P99: 2, Delivered: 1000, Usage: bench.Usage{Seconds: 1, CPU: 0.1, MaxMiB: 64},
			Pages: &bench.PagesResult{HitRatio: 0.9, Stale: 2, Bytes: 5300},
		}, "100 requests/s, 1.00 p50 ms, 2.00 p99 ms, 100.0 CPU µs/request, 5300 bytes, 90 cache hits %, 64 memory MiB, 2 stale pages"},
	} {
		if got := brief(bench.Config{Kind: c.r.Kind, Users: c.r.Users, Rooms: c.r.Rooms}, c.r); got != c.want {
			t.Errorf("got %q, want %q", got, c.want)
		}
	}
}

func TestUsage(t *testing.T) {
	for args, want := range map[string]string{
		"--servers klatsch":               `there is no server "klatsch"`,
		"--servers baseline":              "the server baseline needs --baseline with a binary or a commit",
		"--servers floor rooms@4k":        "rooms@4k: the rate must be a number above 0",
		"--rounds 0":                      "--rounds must be at least 1",
		"--servers floor nothing":         "there is no scenario \"nothing\"; the scenarios are pairs, pairs-max, rooms, rooms-max, hall, hall-max, crowd, pages",
		"--servers floor --flag nonsense": "flag provided but not defined",
	} {
		var out, progress strings.Builder
		err := run(strings.Fields(args), &out, &progress)
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: error %v, want %q", args, err, want)
		}
	}
}
