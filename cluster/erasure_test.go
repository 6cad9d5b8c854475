package cluster

import (
	"context"
	"slices"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/features/erasure"
	"github.com/klatch-chat/klatch/internal/testenv"
)

// TestSnapshotOfAPeerThatHasNotErased: the worker of a new node finds the order in the snapshot, and erases
// what came with it.
func TestSnapshotOfAPeerThatHasNotErased(t *testing.T) {
	testenv.Long(t, "starts a cluster")
	t.Parallel()
	const secret, kept = "xylophonist", "kettledrum"
	a := openNode(t, vfs.NewMem(), engine.DurableLocal)
	ann := a.AddUser("ann")
	room := a.AddRoom("hall", ann)
	for _, body := range many(kept, 20) {
		a.post(ann, room, body)
	}
	m, _, err := a.Post(t.Context(), ann, engine.NewMessage{Room: room, Body: secret})
	must(t, err)
	_, err = a.Delete(t.Context(), ann, room, m.ID)
	must(t, err)
	ops := erasure.Feature.Operations
	order := ops[slices.IndexFunc(ops, func(op feature.Operation) bool { return op.ID == "adminOrderErasure" })]
	_, err = order.Serve(t.Context(), &feature.Call{Engine: a.Engine, Who: engine.TheOperator, Admin: true}, func(any) error { return nil })
	must(t, err)

	b := openNodeWith(t, vfs.NewMem(), func(c *Config) { c.Join, c.snapshotAfter = []string{a.cluster.Addr()}, 10 })
	eventually(t, "linked", linked(a, b))
	eventually(t, "a snapshot has brought the text", func() bool { return b.cluster.Stats().Seeded == 1 && len(b.onDisk(secret)) > 0 })
	worker := erasure.Start(b.Node.Engine, erasure.Config{Steps: []erasure.Step{func(ctx context.Context, order engine.ID, _ func(string, uint64, uint64)) error {
		_, err := b.store.Erase(ctx, order, nil)
		return err
	}}})
	defer func() { must(t, worker.Close()) }()
	eventually(t, "the new node has erased", func() bool { return worker.Stats().Age > 0 })
	if found := b.onDisk(secret); len(found) > 0 {
		t.Errorf("the new node has %q", found)
	}
	eventually(t, "it has the other messages", func() bool { return len(b.onDisk(kept)) > 0 })
}
