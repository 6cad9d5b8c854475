package storage

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"github.com/klatch-chat/klatch/engine"
)

// install replaces all that is replicated by ingesting tables, in these steps:
//
//  1. Events of this node that the snapshot lacks are saved under local keys, and synced.
//  2. Pebble ingests the tables, and those of the sender's indexes: after a crash either all of them or none.
//  3. The saved events are appended again, and the local keys removed, in one batch.
//     Views are derived from events of kinds that the sender did not know, and those that an
//     older version may have left wrong are repaired (view_repair.go).
//  4. The state in memory is updated: position, stamps, caches.
//
// After a crash that follows step 2, Open does step 3. Readers may briefly see the state between
// 2 and 3; the position moves in 4. If 3 fails, readers fall back to the state before 2, as they
// do when a commit fails.
func (s *Store) install(p *preamble, paths []string, indexes *indexReceiver) error {
	if err := s.writable(); err != nil {
		return err
	}
	if !s.busy.CompareAndSwap(false, true) {
		return errors.New("install a snapshot: a batch is open")
	}
	defer s.busy.Store(false)
	s.turn <- struct{}{}
	defer func() { <-s.turn }()
	own, err := s.carried(p.position)
	if err != nil {
		return err
	}
	if err := s.noteCarried(own); err != nil {
		return err
	}
	if err := s.beforeInstall(int(p.format)); err != nil {
		return err
	}
	if !indexes.complete {
		return s.replace(paths)
	}
	defer s.suspendIndexer()()
	clean := s.hasOnlyKeys()
	if err := s.replace(slices.Concat(paths, indexes.tables.paths)); err != nil {
		return err
	}
	if clean && len(indexes.erased) > 0 { // the disk has nothing but what the sender had after its erasure
		_ = s.db.Set(localKey(localErased), indexes.erased, pebble.NoSync) // without it, the node erases again
	}
	return nil
}

// beforeInstall updates the node's own values. The sender may have erased less than this node, or more.
func (s *Store) beforeInstall(format int) error {
	s.installed.Add(1)
	s.activityIndexed.Store(false)
	s.activityBegun = false
	t := newTx(s, s.heads)
	defer t.close()
	t.format = max(t.format, format)
	for o, last := range s.Position().All() {
		for seq := uint64(0); seq <= last; seq += staleBlock {
			t.markStale(o, seq)
		}
	}
	if err := errors.Join(t.del(localKey(localApplied)), t.del(localKey(localErased)), t.del(threadKey(repairPlace)), t.del(threadKey(threadCompleteBefore)), t.seal()); err != nil {
		return err
	}
	return s.db.Apply(t.batch, pebble.Sync)
}

func (s *Store) replace(paths []string) error {
	before := s.db.NewSnapshot()
	defer s.cache.announceAll()()
	err := s.db.Ingest(context.Background(), paths)
	if ferr := s.guard.failure(); ferr != nil {
		return s.fail(before, ferr)
	}
	if err != nil {
		// Nothing has changed: Pebble makes later failures fatal, which trips the guard.
		return errors.Join(unavailable("the node could not take the snapshot", err), before.Close())
	}
	s.cache.invalidateAll()
	h, err := s.readHeads()
	if rooms := s.loadThreadRooms(); err == nil && !isDamage(rooms) { // only the node's old index can be damaged
		err = rooms
	}
	if err == nil {
		err = s.finishInstall(&h)
	}
	if err == nil {
		err = s.repairViews(&h)
	}
	if err != nil {
		return s.fail(before, err)
	}
	s.cache.invalidateAll()
	s.adopt(h)
	s.indexer.Load().rouse()
	s.startActivityBuild()
	return before.Close()
}

// Limits of the own events that a node keeps across a snapshot. These are a new node's key, and
// what its users did before it joined the others.
const (
	maxCarried      = 1000
	maxCarriedBytes = 8 << 20
)

const localCarried = "carried/" // followed by the sequence number in 8 bytes

// carried returns the events of this node that a snapshot lacks. If the snapshot lacks too
// many of them, or any event of another origin, the error is engine.ErrGap.
func (s *Store) carried(pos engine.Position) (own [][]byte, err error) {
	for o, seq := range s.Position().All() {
		if o != s.origin && pos.Seq(o) < seq {
			return nil, fmt.Errorf("install a snapshot: %w: it lacks events of %s", engine.ErrGap, o)
		}
	}
	after, last := pos.Seq(s.origin), s.Position().Seq(s.origin)
	if last > after && last-after > maxCarried {
		return nil, fmt.Errorf("install a snapshot: %w: it lacks %d events of this node", engine.ErrGap, last-after)
	}
	size := 0
	for entry, err := range s.Events(s.origin, after, last) {
		if err != nil {
			return nil, err
		}
		e, err := entry.Load()
		if err != nil {
			return nil, err
		}
		b, err := e.AppendBinary(nil)
		if err != nil {
			return nil, err
		}
		if size += len(b); size > maxCarriedBytes {
			return nil, fmt.Errorf("install a snapshot: %w: it lacks more than %d bytes of events of this node", engine.ErrGap, maxCarriedBytes)
		}
		own = append(own, b)
	}
	return own, nil
}

// noteCarried saves events for settle. They replace those that a failed installation may have
// left.
func (s *Store) noteCarried(own [][]byte) error {
	if len(own) == 0 {
		return nil
	}
	b := s.db.NewBatch()
	defer b.Close()
	err := deleteCarried(b)
	for i := range own {
		e, perr := engine.ParseEvent(own[i])
		if err = errors.Join(err, perr); err != nil {
			return err
		}
		err = b.Set(localKey(localCarried+string(binary.BigEndian.AppendUint64(nil, e.Seq))), own[i], nil)
	}
	if err != nil {
		return err
	}
	if err := s.sync(b); err != nil {
		return unavailable("the node's disk has failed", err)
	}
	return nil
}

func deleteCarried(b *pebble.Batch) error {
	lower, upper := bounds(append([]byte{kindLocal}, localCarried...))
	return b.DeleteRange(lower, upper, nil)
}

// finishInstall does step 3 of an installation, at its end or at Open.
func (s *Store) finishInstall(h *heads) error {
	if err := s.appendCarried(h); err != nil {
		return fmt.Errorf("append the node's own events again: %w", err)
	}
	if s.readOnly {
		return nil // its views are those of the version that wrote them
	}
	if err := s.deriveKnown(h); err != nil {
		return fmt.Errorf("derive events of kinds that were unknown: %w", err)
	}
	return nil
}

func (s *Store) appendCarried(h *heads) error {
	var events []*engine.Event
	err := s.scan(append([]byte{kindLocal}, localCarried...), func(_ key, v []byte) error {
		e, err := engine.ParseEvent(append([]byte(nil), v...))
		events = append(events, e)
		return err
	})
	if err != nil || len(events) == 0 {
		return err
	}
	if s.readOnly {
		return fmt.Errorf("%w: %d events are to be added to a snapshot that it has received: start the node once", ErrNotWritable, len(events))
	}
	t := newTx(s, *h)
	defer t.close()
	for _, e := range events {
		if _, _, err := t.Append(e); err != nil {
			return err
		}
	}
	if hasApplied(s.db, []byte(appliedKey), h.events) { // by the sender
		t.overlay[appliedKey] = appliedValue(h.events + t.count)
	}
	for _, k := range []string{activityAppliedKey, activityBegunKey} {
		if s.hasActivity(k, h.events) {
			t.overlay[k] = activityValue(h.events + t.count)
		}
	}
	if err := deleteCarried(t.batch); err != nil {
		return err
	}
	return s.commitInstall(t, h)
}

// commitInstall commits a batch of settle, and advances the heads.
func (s *Store) commitInstall(t *Tx, h *heads) error {
	if t.err != nil {
		return t.err
	}
	if err := t.seal(); err != nil {
		return err
	}
	if err := s.sync(t.batch); err != nil {
		return err
	}
	h.advance(t)
	return nil
}
