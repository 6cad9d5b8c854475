package node

import "testing"

func TestGCPercent(t *testing.T) {
	for _, c := range []struct{ live, cache, want int64 }{{0, 0, 100}, {100, 9, 100}, {160, 40, 80}, {400, 100, 80}, {700, 208, 80}, {170, 110, 60}, {50, 110, 60}} {
		if got := gcPercent(c.live<<20, c.cache<<20); int64(got) != c.want {
			t.Errorf("%+v: got %d", c, got)
		}
	}
}
