package engine_test

import (
	"context"
	"testing"
	"testing/synctest"
	"time"
)

// stalled is a client that never reads.
type stalled struct{ *client }

func (stalled) Backlogged() bool { return true }

func (stalled) Drained(ctx context.Context) error {
	<-ctx.Done()
	return ctx.Err()
}

func TestAStalledClientHoldsNoTurn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := openNode(t)
		ann, start := n.AddUser("ann"), time.Now()
		for range 100 {
			go func() { _, _ = n.Connect(t.Context(), ann, stalled{newClient(t)}, plain{}, "") }()
		}
		synctest.Wait()
		if n.connect(ann, ""); time.Since(start) > 0 {
			t.Errorf("an opening waited %v", time.Since(start))
		}
	})
}
