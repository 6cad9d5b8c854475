package jetstream

import (
	"context"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/lib/retry"
)

// barrierGap limits how many barriers clients can cause.
const barrierGap = 50 * time.Millisecond

// barrier is an empty message that follows everything acknowledged so far. The stream's state is no
// substitute: a leader that has lost its majority still reports that for some seconds.
type barrier struct {
	done bool
	seq  uint64 // zero: it failed
}

// Latest implements engine.LatestPosition. Calls at the same time share one barrier.
func (n *Node) Latest(ctx context.Context) (p engine.Position, enough bool) {
	n.mu.Lock()
	if n.nextBarrier == nil {
		n.nextBarrier = new(barrier)
	}
	b := n.nextBarrier
	n.mu.Unlock()
	n.wakeBarrier.send()
	err := n.wait(ctx, func() bool {
		enough = b.seq > 0 && n.current && n.read.Seq >= b.seq
		return enough || b.done && b.seq == 0 || n.offline != nil
	})
	return engine.Position{}, err == nil && enough // the store has it all already
}

func (n *Node) publishBarriers(ctx context.Context) {
	every(ctx, n.wakeBarrier, func() {
		var b *barrier
		n.update(func() { b, n.nextBarrier = n.nextBarrier, nil })
		if b == nil {
			return
		}
		seq, _ := n.publish(ctx, subjectBarrier, nil) // the probe reports why
		n.update(func() { *b = barrier{true, seq} })
		retry.Sleep(ctx, barrierGap)
	})
}
