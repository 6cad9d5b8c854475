package files

import (
	"cmp"
	"errors"
	"time"

	"github.com/klatch-chat/klatch/engine"
)

const (
	sweepEvery = time.Hour
	// gracePeriod is how long content stays after a sweep has found that no message names it. It is
	// more than the life of an upload plus clockSkew, so nothing that can still be posted is removed.
	gracePeriod = uploadLife + time.Hour
	// clockSkew is how far a bucket's clock may be ahead. S3 refuses requests beyond 15 minutes.
	clockSkew = 30 * time.Minute
	readyPoll = 100 * time.Millisecond
)

// run sweeps as soon as the node is ready, and then every hour.
func (s *Store) run() {
	if err := s.measure(); err != nil {
		s.options.Logger.Error("could not list the files", "err", err)
	}
	close(s.measured)
	hourly, poll := time.NewTicker(sweepEvery), time.NewTicker(readyPoll)
	defer hourly.Stop()
	defer poll.Stop()
	if s.options.Ready == nil {
		poll.Stop()
	}
	for {
		var err error
		select {
		case <-s.ctx.Done():
			return
		case <-poll.C:
			if s.options.Ready() {
				poll.Stop()
				err = s.Sweep()
			}
		case <-hourly.C:
			if s.options.State != nil && s.options.Ready != nil && !s.options.Ready() {
				continue // it would mark the files of the other nodes as unused
			}
			err = errors.Join(s.Sweep(), s.measure())
		}
		if err != nil && s.ctx.Err() == nil {
			s.options.Logger.Error("could not remove old files", "err", err)
		}
	}
}

// measure counts the content. What is placed meanwhile may count twice, until the next time.
func (s *Store) measure() error {
	var count, bytes int64
	err := s.backend.Walk(s.retrying(), func(_ engine.FileHash, info Info) error {
		count++
		bytes += info.Size
		return nil
	})
	if s.ctx.Err() != nil {
		return nil
	}
	s.count.Store(count)
	s.bytes.Store(bytes)
	return err
}

// Sweep removes expired uploads, and content that no message has named for a day.
func (s *Store) Sweep() error {
	s.sweeping.Lock()
	defer s.sweeping.Unlock()
	s.expireUploads()
	s.forgetAccounts()
	if s.options.Named == nil {
		return s.expireLedger()
	}
	var unsettled error
	if s.options.Settled != nil {
		unsettled = s.options.Settled(s.ctx)
	}
	owned, err := s.owned.load()
	if err != nil {
		return err
	}
	unused, err := s.unused.load()
	if err != nil {
		return err
	}
	named := hashSet{}
	var unmarked error // a disk that is too full for markers needs the removals all the more
	err = s.eachNeeded(func(f engine.StoredFile) error {
		named.add(f.Hash)
		if s.options.Shared != nil {
			unmarked = cmp.Or(unmarked, owned.add(f.Hash, s.options.Now()))
		}
		return s.ctx.Err()
	})
	if err != nil {
		return err
	}
	_, err = s.listClaims(s.ctx, named)
	return errors.Join(unmarked, s.markUnused(named, owned, unused), s.removeUnused(named, unused, unsettled), s.expireRecords(), s.expireLedger(), err, s.removeDue(s.ctx))
}

// eachNeeded calls fn for the content that messages name, and then for that of rooms on hold. In this
// order it misses no message that is deleted meanwhile.
func (s *Store) eachNeeded(fn func(engine.StoredFile) error) error {
	if err := s.options.Named(fn); err != nil || s.options.Held == nil {
		return err
	}
	return s.options.Held(fn)
}

// hashSet holds a prefix of each hash: a file that stays by chance does no harm.
type hashSet map[[8]byte]bool

func (s hashSet) add(h engine.FileHash)      { s[[8]byte(h[:])] = true }
func (s hashSet) has(h engine.FileHash) bool { return s[[8]byte(h[:])] }

func (s hashSet) addAll(file engine.Attachment) {
	for _, f := range file.Contents() {
		s.add(f.Hash)
	}
}

func (s *Store) expireUploads() {
	now := engine.Time(s.options.Now().UnixMilli())
	s.mu.Lock()
	var expired []*upload
	for _, u := range s.uploads {
		if u.expires <= now {
			expired = append(expired, u)
		}
	}
	s.mu.Unlock()
	for _, u := range expired {
		s.forget(u)
	}
}

// own records that a content in the bucket belongs to this installation. Everything on the node's own
// disk does.
func (s *Store) own(h engine.FileHash) error {
	if s.options.Shared == nil {
		return nil
	}
	return s.owned.add(h, s.options.Now())
}

// markUnused starts the grace period of owned content that no message names.
func (s *Store) markUnused(named hashSet, owned, unused markerSet) error {
	mark := func(h engine.FileHash) error {
		if named.has(h) {
			return s.ctx.Err()
		}
		return unused.add(h, s.options.Now())
	}
	if s.options.Shared != nil {
		return owned.each(mark)
	}
	return s.disk.Walk(s.ctx, func(h engine.FileHash, _ Info) error { return mark(h) })
}

// removeUnused removes content whose grace period is over, unless the node is unsettled.
func (s *Store) removeUnused(named hashSet, unused markerSet, unsettled error) error {
	removed, kept := 0, 0
	err := unused.each(func(h engine.FileHash) error {
		if named.has(h) {
			return s.unused.remove(h)
		}
		s.removing.Lock()
		defer s.removing.Unlock()
		since, ok := unused.added(h)
		if !ok || s.options.Now().Sub(since) < gracePeriod {
			return s.ctx.Err()
		}
		if unsettled != nil {
			kept++
			return nil
		}
		gone, err := s.remove(h, since.Add(clockSkew))
		if gone {
			removed++
		}
		return cmp.Or(err, s.ctx.Err())
	})
	if removed > 0 {
		s.options.Logger.Info("removed unreferenced files", "files", removed)
	}
	if kept > 0 {
		s.options.Logger.Warn("unreferenced files are kept for now", "files", kept, "err", unsettled)
	}
	return err
}

// remove removes a content that was placed before a time, and its markers. Content that was placed
// later belongs to the node that placed it.
func (s *Store) remove(h engine.FileHash, before time.Time) (gone bool, err error) {
	info, err := s.backend.Stat(s.ctx, h)
	if err == nil {
		if s.spared(info) {
			return false, nil
		}
		gone, err = s.backend.Remove(s.ctx, h, before)
	}
	if err != nil && !errors.Is(err, engine.ErrNotFound) {
		return false, err
	}
	if gone {
		s.count.Add(-1)
		s.bytes.Add(-info.Size)
	}
	return gone, errors.Join(s.owned.remove(h), s.unused.remove(h))
}

func (s *Store) spared(content Info) bool {
	return s.options.Spared != nil && s.options.Spared(content.Placed)
}

// Stats are the figures of a store.
type Stats struct {
	Files, Bytes int64 // content
	Uploads      int   // that can still be completed or posted
	Refused      uint64
	Damaged      uint64 // files that were found damaged
}

// Stats returns the figures.
func (s *Store) Stats() Stats {
	s.mu.Lock()
	defer s.mu.Unlock()
	return Stats{s.count.Load(), s.bytes.Load(), len(s.uploads), s.refused.Load(), s.damaged.Load()}
}
