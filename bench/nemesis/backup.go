package nemesis

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"time"
)

// backup is one run of klatch admin backup, and the result of restoring it.
type backup struct {
	start    time.Duration
	quiet    bool         // all faults were healed, and nobody wrote
	before   *NodeAnswers // of the node, before the command started
	refused  error        // the command exited non-zero
	broken   error        // it exited 0, but the backup does not verify, restore or start
	restored *NodeAnswers
}

// backUp backs up a node that showed before, restores the backup on the spare node, and records
// the result.
func (w *warden) backUp(ctx context.Context, before *NodeAnswers, quiet bool) error {
	w.spareMu.Lock()
	defer w.spareMu.Unlock()
	spare := w.fleet.spare
	dir := filepath.Join(spare.dir, "backup")
	if err := errors.Join(os.RemoveAll(dir), spare.wipe()); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, 2*transferTimeout)
	defer cancel()
	b := backup{start: w.rec.now(), quiet: quiet, before: before}
	if _, b.refused = w.fleet.nodes[before.Node].command(ctx, "admin", "backup", dir); b.refused == nil {
		b.restored, b.broken = w.restore(ctx, spare, dir)
	}
	w.rec.mu.Lock()
	defer w.rec.mu.Unlock()
	w.rec.h.backups = append(w.rec.h.backups, b)
	return ctx.Err()
}

// restore returns everything that a node shows after it was restored from a backup.
func (w *warden) restore(ctx context.Context, n *node, dir string) (a *NodeAnswers, err error) {
	if _, err := n.command(ctx, "admin", "restore", dir); err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, n.kill()) }()
	if err := n.start(ctx); err != nil {
		return nil, err
	}
	if a, err = w.answers(ctx, n); err != nil {
		return nil, err
	}
	w.downloadAll(ctx, n, a)
	return a, w.searchAll(ctx, n, a)
}
