package storage

import (
	"bytes"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/cockroachdb/pebble/v2"

	"github.com/klatch-chat/klatch/engine"
)

// The repair of views builds the activity index with the thread index. The fifth release needs no repair, but
// does not keep this index. So each commit stores the number of events once more, and if that differs when
// the store opens, a goroutine builds the index anew, in short batches between those of the committer.
//
// The committer updates the index meanwhile: a thread without a head is indexed whole by its first change. Only
// the last batch stores the number, so an interrupted build starts again. Until then readers scan each room.

const (
	activityBatch = 128 // threads or mentions
	activityRetry = 10 * time.Second
)

var activityAppliedKey = string(threadKey(activityApplied))

// openActivity makes the activity index available if it is complete. The views must be repaired.
func (s *Store) openActivity(h *heads) {
	v, err := getOf(s.db, []byte(activityAppliedKey))
	if err == nil && (h.events == 0 || bytes.Equal(v, appliedValue(h.events))) {
		s.endPass()
		s.activityIndexed.Store(true)
	}
}

// startActivityBuild builds the index if that is needed and possible. Close ends the build.
func (s *Store) startActivityBuild() {
	if s.activityIndexed.Load() || !s.roomsIndexed.Load() {
		return
	}
	if ctx, end, err := s.work.begin(context.Background()); err == nil {
		go func() {
			defer end()
			var b activityBuild
			s.runSteps(ctx, func() (bool, error) { return b.step(s) })
		}()
	}
}

// runSteps calls step with the store's turn until it is complete.
func (s *Store) runSteps(ctx context.Context, step func() (complete bool, err error)) {
	for complete := false; !complete && ctx.Err() == nil; {
		select {
		case s.turn <- struct{}{}:
		case <-ctx.Done():
			return
		}
		start := time.Now()
		var err error
		complete, err = step()
		<-s.turn
		switch {
		case errors.Is(err, engine.ErrUnavailable):
			wait(ctx, activityRetry)
		case err != nil:
			s.log.Error("damaged data on disk", "path", s.dir, "err", err)
			return
		default:
			wait(ctx, time.Since(start)) // leaves half of the time to the committer
		}
	}
}

// activityBuild is the progress of a build: the first thread and mention that are left, or nil after the last.
type activityBuild struct {
	started           bool
	threads, mentions []byte
}

// step commits the next batch. The caller has the store's turn.
func (b *activityBuild) step(s *Store) (complete bool, err error) {
	if s.installed.Load() > 0 { // the repair after a snapshot builds the index
		return true, nil
	}
	if err := s.writable(); err != nil {
		return false, err
	}
	t, next := newTx(s, s.heads), *b
	defer t.close()
	switch {
	case !b.started:
		next = activityBuild{true, threadKey(threadCount), idKey(kindMention)}
		err = errors.Join(t.batch.DeleteRange(threadKey(activityEntry), threadKey(activityCrowdUser+1), nil), t.del([]byte(activityAppliedKey)))
	case b.threads != nil:
		next.threads, err = s.scanBatch(threadPrefix(threadCount), b.threads, 2, func(ids, _ []byte) {
			t.changeThread(engine.ID(ids), engine.ID(ids[idSize:]))
		})
	case b.mentions != nil:
		next.mentions, err = s.scanBatch([]byte{kindMention}, b.mentions, 3, func(ids, v []byte) {
			author, err := parseID(v)
			t.note(err)
			t.indexMention(engine.ID(ids), engine.ID(ids[idSize:]), engine.ID(ids[2*idSize:]), author)
		})
	default:
		complete, t.overlay[activityAppliedKey] = true, appliedValue(s.heads.events)
	}
	t.note(err)
	if err := s.commitStep(t); err != nil {
		return false, err
	}
	*b = next
	s.activityIndexed.Store(complete)
	return complete, nil
}

// commitStep writes a batch without a sync: if a crash loses it, the work is done again.
func (s *Store) commitStep(t *Tx) error {
	if err := errors.Join(t.seal(), s.awaitCapacity(t.batch.Len())); err != nil {
		return err
	}
	if err := errors.Join(s.db.Apply(t.batch, pebble.NoSync), s.guard.failure()); err != nil {
		return failed(err)
	}
	return nil
}

// scanBatch calls fn for some keys that have n IDs after a prefix, and returns the next key.
func (s *Store) scanBatch(prefix, from []byte, n int, fn func(ids, value []byte)) (next []byte, err error) {
	it, err := iterOf(s.db, prefix)
	if err != nil {
		return nil, err
	}
	ok := it.SeekGE(from)
	for i := 0; ok && i < activityBatch; i, ok = i+1, it.Next() {
		if len(it.Key()) != len(prefix)+n*idSize+1 {
			return nil, done(it, errKey)
		}
		fn(it.Key()[len(prefix):], it.Value())
	}
	if ok {
		next = slices.Clone(it.Key())
	}
	return next, done(it, nil)
}
