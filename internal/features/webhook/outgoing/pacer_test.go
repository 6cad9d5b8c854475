package outgoing

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/lib/background"
)

func TestPacer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const unlimited = 100_000
		seq, n := 1_000_000, background.Processors()
		p := pacer{head: func() engine.Position { return engine.Position{}.With(1, uint64(seq)) }}
		for _, c := range []struct{ grown, want int }{{0, unlimited}, {busyEvents*n + 1, busyAttempts * n}, {busyEvents*n - 1, unlimited}} {
			time.Sleep(paceWindow)
			seq += c.grown
			got := 0
			for got < unlimited && p.take() == 0 {
				got++
			}
			if got != c.want {
				t.Errorf("after %d events: %d attempts, want %d", c.grown, got, c.want)
			}
			for range got {
				p.done()
			}
			if p.take() != 0 {
				t.Error("a single attempt has to wait")
			}
			p.done()
		}
	})
}
