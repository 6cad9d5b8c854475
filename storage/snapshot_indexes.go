package storage

import (
	"bytes"
	"errors"
	"fmt"
	"io"

	"github.com/klatch-chat/klatch/engine"
)

// Building the indexes costs several times as much as copying a snapshot. So a peer with the same
// indexVersion can get them too, in further chunks that continue the snapshot's checksum:
//
//	index      entries as in a data chunk, of the keys in indexRanges
//	index end  one entry: indexVersion, and the sender's localErased
//
// They come from the same moment as the snapshot, with the values that say how far each index is and which
// search segments an erasure has yet to replace. The receiver ingests them with the snapshot, in place of its
// own, and is then as the sender would be after a restart.
//
// They are optional. If they are missing, cut off or malformed, the receiver builds its own.
//
// Rejected: sending Pebble's tables, which hold the sender's secrets and old values. Indexing the newest
// messages first, which makes every new node pay for the whole history all the same.

const (
	chunkIndex    = 4
	chunkIndexEnd = 5
)

// indexVersion must change with the meaning of any key in indexRanges.
var indexVersion = fmt.Sprintf("%s search.%d activity.%d", localApplied, searchVersion, activityFormat)

// indexRanges are the prefixes of the local keys that a peer can use, in order.
var indexRanges = [...]string{localApplied, localNonces, localSearch, localThreads}

func localPrefix(name string) []byte { return append([]byte{kindLocal}, name...) }

// IndexVersion names the format of the chunks of NextIndex.
func (s *snapshot) IndexVersion() string { return indexVersion }

// NextIndex is Next for the indexes, once Next has returned io.EOF. After an error the snapshot is
// still valid without them.
func (s *snapshot) NextIndex() ([]byte, error) {
	if s.db == nil {
		return nil, errors.New("read the indexes: the snapshot is closed")
	}
	if s.stage == chunkEnd {
		s.stage, s.last = chunkIndex, s.last[:0]
	}
	if s.stage != chunkIndex {
		return nil, io.EOF
	}
	s.out.start(chunkIndex)
	for _, name := range indexRanges {
		if err := s.fillIndex(localPrefix(name)); err != nil {
			return nil, fmt.Errorf("read the indexes: %w", err)
		}
		if len(s.out.buf) > chunkHeader {
			return s.out.seal(), nil
		}
	}
	erased, err := getOf(s.db, localKey(localErased))
	if err != nil {
		return nil, fmt.Errorf("read the indexes: %w", err)
	}
	s.stage = chunkIndexEnd
	s.out.start(chunkIndexEnd)
	s.out.entry([]byte(indexVersion), erased)
	return s.out.seal(), nil
}

// fillIndex adds the next keys with a prefix to a chunk.
func (s *snapshot) fillIndex(prefix []byte) error {
	it, err := iterOf(s.db, prefix)
	if err != nil {
		return err
	}
	for ok := seekAfter(it, s.last); ok && err == nil && len(s.out.buf) < s.size; ok = it.Next() {
		err = s.add(it)
	}
	return done(it, err)
}

// IndexVersion names the chunks of NextIndex that Write accepts after the snapshot's end.
func (d *snapshotReceiver) IndexVersion() string { return indexVersion }

func isIndexChunk(b []byte) bool {
	return len(b) >= chunkHeader && (b[1] == chunkIndex || b[1] == chunkIndexEnd)
}

// indexReceiver writes a peer's indexes to tables that also delete all of indexRanges.
type indexReceiver struct {
	tables   *tables
	left     []string // of indexRanges; the first one is being written
	erased   []byte   // the sender's localErased
	complete bool
	err      error
}

func newIndexReceiver(s *Store, dir string) *indexReceiver {
	t := newTables(s.guard, dir, s.tables)
	t.name, t.start = "index-", localKey(indexRanges[0])
	return &indexReceiver{tables: t, left: indexRanges[:]}
}

func (r *indexReceiver) take(in *chunkReader, chunk []byte) error {
	sort, body, err := in.open(chunk)
	for err == nil && len(body) > 0 {
		var k, v []byte
		switch k, v, body, err = takeEntry(body); {
		case err != nil:
		case sort == chunkIndex:
			err = r.add(k, v)
		case string(k) != indexVersion:
			err = errOther
		default:
			err = r.advance(nil)
			r.erased, r.complete = bytes.Clone(v), err == nil
		}
	}
	return err
}

// add takes no key outside indexRanges. The table's writer refuses those that are out of order.
func (r *indexReceiver) add(k, v []byte) error {
	if err := r.advance(k); err != nil {
		return err
	}
	if len(r.left) == 0 || k[len(k)-1] != noSuffix {
		return fmt.Errorf("%w: a key that belongs to no index", errChunk)
	}
	return r.tables.add(k, v)
}

// advance closes the ranges up to the one that has a key.
func (r *indexReceiver) advance(k []byte) error {
	for len(r.left) > 0 && (len(k) == 0 || k[0] != kindLocal || !bytes.HasPrefix(k[1:], []byte(r.left[0]))) {
		_, end := bounds(localPrefix(r.left[0]))
		next := end
		if r.left = r.left[1:]; len(r.left) > 0 {
			next = localKey(r.left[0])
		}
		if err := r.tables.cut(end, next); err != nil {
			return err
		}
	}
	return nil
}

// hasOnlyKeys reports whether the store has never held anything that an erasure would remove.
func (s *Store) hasOnlyKeys() bool {
	for o, last := range s.Position().All() {
		if head, err := s.logHead(o, last); err != nil || last > 1 || head.Kind != engine.KindNodeKey {
			return false
		}
	}
	return true
}
