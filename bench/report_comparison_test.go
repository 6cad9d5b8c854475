package bench

import (
	"encoding/xml"
	"strings"
	"testing"
)

func TestWriteComparison(t *testing.T) {
	fanout := func(server string, rooms int, p50 float64) Result {
		return Result{Kind: Fanout, Server: server, Users: 1000, Rooms: rooms, Rate: 200, P50: p50}
	}
	var b strings.Builder
	err := WriteComparison(&b, []Result{
		fanout("a<b", 50, 1), fanout("a<b", 50, 90), fanout("a<b", 50, 3), fanout("a<b", 1, 20),
		{Kind: Curve, Server: "c", TLS: true, Users: 1000, Rooms: 50, Trials: []Trial{{Rate: 200, P50: 0.5, CPU: 22}}},
		{Kind: Storm, Server: "ignored"},
	})
	if err != nil {
		t.Fatal(err)
	}
	svg := b.String()
	if err := xml.Unmarshal([]byte(svg), new(struct{})); err != nil {
		t.Error(err)
	}
	for _, want := range []string{"a&lt;b: 3.00", "a&lt;b: 20.0", "c, TLS: 0.50", "c, TLS: 22.0", "1,000 users in 50 rooms", "1,000 users in one room"} {
		if !strings.Contains(svg, want) {
			t.Errorf("no %q in %s", want, svg)
		}
	}
	if strings.Contains(svg, "ignored") || strings.Contains(svg, "NaN") {
		t.Error(svg)
	}
	if err := WriteComparison(&b, nil); err == nil {
		t.Error("no results are no error")
	}
}
