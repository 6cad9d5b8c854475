package filesync

import (
	"cmp"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/lib/retry"
)

// catchUpPoll is how often the copier asks whether the node has its cluster's events.
const catchUpPoll = 10 * time.Millisecond

// copier fetches what this node lacks, one file after the other: new ones first. Its fields belong to
// one goroutine.
type copier struct {
	*Sync
	lacking map[engine.FileHash]struct{}
	sources map[engine.Origin]bool // peers that were linked at some time while this node was filling

	live, absent []engine.Origin // at the last scan
}

// run scans again after ever longer pauses while something is missing, and at once when peers change.
func (c *copier) run() {
	if !c.awaitEvents() {
		return
	}
	shortest := max(c.cfg.Every/10, time.Millisecond)
	tick := time.NewTicker(shortest)
	defer tick.Stop()
	for pause, next := shortest, time.Now(); ; {
		if c.mustScan() || !time.Now().Before(next) {
			longest := fullLook * c.cfg.Every
			if c.copyMissing() {
				pause, next = shortest, time.Now().Add(longest)
			} else {
				if c.filling.Load() {
					longest = c.cfg.Every
				}
				next = time.Now().Add(pause)
				pause = retry.Next(pause, shortest, longest)
			}
		}
		select {
		case <-c.ctx.Done():
			return
		case <-c.woken:
			if c.copyFresh() != nil && time.Until(next) > c.cfg.Every {
				pause, next = c.cfg.Every, time.Now().Add(c.cfg.Every)
			}
		case <-tick.C:
		}
	}
}

// awaitEvents waits until the node knows which files it needs, and counts those that it knows so far.
// It returns false after Close.
func (c *copier) awaitEvents() bool {
	poll, count := time.NewTicker(catchUpPoll), time.NewTicker(c.cfg.Every)
	defer poll.Stop()
	defer count.Stop()
	for !c.cfg.Members.CaughtUp() {
		select {
		case <-c.ctx.Done():
			return false
		case <-count.C:
			_ = c.scan() // copyMissing reports an error that lasts
		case <-poll.C:
		}
	}
	return true
}

func (c *copier) mustScan() bool {
	c.mu.Lock()
	overflow := c.overflow
	c.mu.Unlock()
	return overflow || len(c.lacking) > 0 && (!slices.Equal(c.live, c.cfg.Peers.Live()) || !slices.Equal(c.absent, c.cfg.Members.Absent()))
}

// scan compares what messages name with the disk.
func (c *copier) scan() error {
	c.mu.Lock()
	c.fresh, c.overflow = nil, false // their messages are stored, so the scan covers them
	c.mu.Unlock()
	c.live, c.absent = c.cfg.Peers.Live(), c.cfg.Members.Absent()
	lacking := map[engine.FileHash]struct{}{}
	err := c.cfg.Named(func(f engine.StoredFile) error {
		if !c.cfg.Replicas.Intact(f) {
			lacking[f.Hash] = struct{}{}
		}
		return c.ctx.Err()
	})
	if err == nil {
		c.lacking = lacking
		c.missing.Store(int64(len(lacking)))
	}
	return err
}

func (c *copier) copy(w wanted) error {
	if c.filling.Load() {
		for _, node := range c.cfg.Members.Linked() { // not Live, which lists a crashed node for some seconds
			c.sources[node] = true
		}
	}
	err := c.fetch(c.ctx, w, false)
	if err == nil {
		delete(c.lacking, w.Hash)
		c.missing.Store(int64(len(c.lacking)))
	}
	return err
}

// copyFresh fetches the files of new messages, and returns the last error.
func (c *copier) copyFresh() (failed error) {
	c.mu.Lock()
	list := c.fresh
	c.fresh = nil
	c.mu.Unlock()
	list = slices.DeleteFunc(list, func(w wanted) bool { return c.cfg.Replicas.Intact(w.StoredFile) })
	for _, w := range list {
		c.lacking[w.Hash] = struct{}{}
		c.missing.Store(int64(len(c.lacking)))
	}
	for _, w := range list {
		if err := c.copy(w); err != nil {
			failed = err
		}
	}
	return failed
}

// copyMissing fetches all that messages name and the disk lacks. It returns false if something is
// still missing.
func (c *copier) copyMissing() bool {
	if err := c.scan(); err != nil {
		if c.ctx.Err() == nil {
			c.log.Warn("could not look for missing files", "err", err)
		}
		return false
	}
	if c.filling.Load() && len(c.lacking) > 0 {
		c.log.Info("copying the cluster's files: this node is ready when it has them", "files", len(c.lacking))
	}
	lost, failed := 0, error(nil)
	for _, h := range slices.Collect(maps.Keys(c.lacking)) {
		err := c.copy(wanted{StoredFile: engine.StoredFile{Hash: h}})
		switch {
		case c.ctx.Err() != nil:
			return false
		case errors.Is(err, engine.ErrNotFound):
			lost++
		case err != nil:
			failed = err
		}
		_ = c.copyFresh() // what fails stays in lacking
	}
	if lost > 0 {
		c.log.Warn("some attachments are on no live node", "files", lost, "absent", c.absent)
	}
	held := c.copyHeld()
	if c.ctx.Err() != nil {
		return false
	}
	if failed = cmp.Or(failed, held); failed != nil {
		c.log.Warn("could not copy all missing files", "err", failed)
	}
	if c.filling.Load() && lost >= len(c.lacking) && !c.mustScan() && (lost == 0 || !c.cutOff()) {
		c.noteFilling(c.cfg.Replicas.EndFilling())
		c.filling.Store(false)
	}
	return len(c.lacking) == 0 && held == nil
}

// copyHeld fetches the files of deleted messages in rooms on hold, and returns the last error. A file
// that no peer has is no error: it may have been removed before the hold began.
func (c *copier) copyHeld() (failed error) {
	if c.cfg.Held == nil {
		return nil
	}
	list := map[engine.StoredFile]bool{}
	failed = c.cfg.Held(func(f engine.StoredFile) error {
		if _, tried := c.lacking[f.Hash]; !tried && !c.cfg.Replicas.Intact(f) {
			list[f] = true
		}
		return c.ctx.Err()
	})
	for f := range list {
		if c.ctx.Err() != nil {
			break
		}
		if err := c.copy(wanted{StoredFile: f}); err != nil && !errors.Is(err, engine.ErrNotFound) {
			failed = err
		}
		_ = c.copyFresh() // what fails stays in lacking
	}
	return failed
}

// cutOff reports whether files that no live peer has may be on a node that this one has lost contact
// with. A member that it never linked to does not count: it is most likely the one being replaced,
// and files lost with it must not keep its successor out of service.
func (c *copier) cutOff() bool {
	return slices.ContainsFunc(c.absent, func(node engine.Origin) bool { return c.sources[node] || len(c.live) == 0 })
}

func (s *Sync) noteFilling(err error) {
	if err != nil {
		s.log.Warn("could not record whether this node has all files", "err", err)
	}
}
