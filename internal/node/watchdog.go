package node

import "context"

// alive reports whether the engine's committer and hub still make progress. The service
// manager restarts a node that is not alive. A node with a full disk or without peers is
// alive, because a restart would not help. So is one whose committer builds indexes for a snapshot.
func (n *node) alive(ctx context.Context) error {
	before := n.longStart.batches.Load()
	if err := n.reload.engine.Alive(ctx); n.longStart.batches.Load() == before {
		return err
	}
	return nil
}
