package storage

import (
	"bytes"
	"errors"
	"fmt"
	"io"

	"github.com/cockroachdb/pebble/v2"

	"github.com/klatch-chat/klatch/engine"
)

// snapshot reads everything that is replicated, as it was at one moment. No iterator survives
// a call of Next: it would keep memtables and obsolete tables for as long as the other node
// takes to receive. Pebble's snapshot only keeps old versions.
type snapshot struct {
	db       *pebble.Snapshot
	preamble preamble
	size     int // of a chunk

	out   chunkWriter
	stage byte   // the sort of the next chunk
	last  []byte // the last key that has been sent
	keys  uint64
}

var _ engine.Snapshot = (*snapshot)(nil)

// Snapshot implements engine.Store.
func (s *Store) Snapshot() (engine.Snapshot, error) {
	if s.closed.Load() {
		return nil, errClosed()
	}
	snap := &snapshot{db: s.db.NewSnapshot(), size: chunkSize, stage: chunkBegin}
	err := s.flushed()
	if err == nil {
		snap.preamble, err = s.preamble(snap.db)
	}
	if err != nil {
		return nil, errors.Join(err, snap.Close())
	}
	return snap, nil
}

// flushed returns when everything that is visible now is on stable storage. Pebble shows a
// batch before its sync ends, and what a crash may still undo must not reach another node: its
// origin would use the same sequence numbers again. The log is synced in order, so flushed
// syncs an empty record behind the batch. A store that is open for reading only has no batches.
func (s *Store) flushed() error {
	if s.readOnly {
		return nil
	}
	err := s.db.LogData([]byte{0}, pebble.Sync)
	if ferr := s.guard.failure(); ferr != nil {
		err = ferr
	}
	if err != nil {
		return unavailable("the node's disk has failed", err)
	}
	return nil
}

func (s *Store) preamble(r pebble.Reader) (p preamble, err error) {
	format, err := readFormat(r)
	if err != nil {
		return p, err
	}
	p.format, p.kinds = uint64(max(format, s.Format())), s.kinds()
	p.position, err = readPosition(r)
	return p, err
}

// Position implements engine.Snapshot.
func (s *snapshot) Position() engine.Position { return s.preamble.position }

// Next implements engine.Snapshot.
func (s *snapshot) Next() ([]byte, error) {
	switch s.stage {
	case chunkBegin:
		s.out.start(chunkBegin)
		s.preamble.encode(&s.out)
		s.stage = chunkData
		return s.out.seal(), nil
	case chunkData:
		before := s.keys
		s.out.start(chunkData)
		if err := s.fill(); err != nil {
			return nil, fmt.Errorf("read snapshot: %w", err)
		}
		if s.keys > before {
			return s.out.seal(), nil
		}
		s.out.start(chunkEnd)
		s.out.number(s.keys)
		s.stage = chunkEnd
		return s.out.seal(), nil
	}
	return nil, io.EOF
}

// fill adds the next keys to a chunk.
func (s *snapshot) fill() error {
	if s.db == nil {
		return errors.New("it is closed")
	}
	it, err := iterOf(s.db, nil)
	if err != nil {
		return err
	}
	for ok := skipLocal(it, seekAfter(it, s.last)); ok && err == nil && len(s.out.buf) < s.size; ok = err == nil && skipLocal(it, it.Next()) {
		err = s.add(it)
	}
	return done(it, err)
}

// seekAfter moves to the first key after last, which may be empty.
func seekAfter(it *pebble.Iterator, last []byte) bool {
	return it.SeekGE(last) && (!bytes.Equal(it.Key(), last) || it.Next())
}

// skipLocal skips this node's own keys.
func skipLocal(it *pebble.Iterator, ok bool) bool {
	if ok && it.Key()[0] == kindLocal {
		_, end := bounds([]byte{kindLocal})
		return it.SeekGE(end)
	}
	return ok
}

func (s *snapshot) add(it *pebble.Iterator) error {
	k := it.Key()
	v, err := it.ValueAndErr()
	if err != nil {
		return err
	}
	if len(k) > maxChunkKey || len(v) > maxChunkValue {
		return fmt.Errorf("a key of %d bytes has a value of %d: too large to send", len(k), len(v))
	}
	s.out.entry(k, v)
	s.last = append(s.last[:0], k...)
	s.keys++
	return nil
}

// Close implements engine.Snapshot.
func (s *snapshot) Close() error {
	db := s.db
	if s.db = nil; db == nil {
		return nil
	}
	return db.Close()
}
