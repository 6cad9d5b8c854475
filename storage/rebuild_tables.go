package storage

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"math/big"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/sstable"

	"github.com/klatch-chat/klatch/engine"
)

// loneTable is a table that is read without Pebble's other tables. It finds only keys that are
// written once, such as entries of the log and messages: of other keys it may have old values.
type loneTable struct {
	name        string
	first, last []byte
	reader      *sstable.Reader // nil: not opened yet, or err
	err         error
}

// loneTables lists the tables, newest first.
func (s *Store) loneTables() (list []*loneTable, err error) {
	levels, err := s.db.SSTables()
	if err != nil {
		return nil, fmt.Errorf("list tables: %w", err)
	}
	for _, level := range levels {
		for i := len(level) - 1; i >= 0; i-- {
			list = append(list, &loneTable{name: tableOf(&level[i]).name, first: level[i].Smallest.UserKey, last: level[i].Largest.UserKey})
		}
	}
	return list, nil
}

func (t *loneTable) close() error {
	if t.reader == nil {
		return nil
	}
	return t.reader.Close()
}

// do calls fn with an iterator over the table. Pebble trusts lengths and offsets in a damaged table
// and may panic.
func (t *loneTable) do(s *Store, fn func(it sstable.Iterator) error) (err error) {
	defer func() {
		if r := recover(); r != nil {
			err = fmt.Errorf("%w: %v", ErrDamaged, r)
		}
		s.damagedBlocks.remember(s.guard.PathJoin(s.dir, t.name), err)
	}()
	if t.reader == nil && t.err == nil {
		t.reader, t.err = s.openDamaged(t.name)
	}
	if t.err != nil {
		return t.err
	}
	it, err := t.reader.NewIter(sstable.NoTransforms, nil, nil, sstable.AssertNoBlobHandles)
	if err != nil {
		return err
	}
	return done(it, fn(it)) // Close repeats the error of a read
}

// openDamaged opens a table, or what can be salvaged of one whose index is damaged.
func (s *Store) openDamaged(name string) (r *sstable.Reader, err error) {
	defer func() {
		if p := recover(); p != nil { // from an index that Pebble trusted
			r, err = s.salvageTable(name)
		}
	}()
	_, r, err = s.openTable(name)
	if err == nil {
		if _, err = r.Layout(); err == nil {
			return r, nil
		}
		err = errors.Join(err, r.Close())
	}
	if errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	return s.salvageTable(name)
}

// get looks up a key.
func (t *loneTable) get(s *Store, k []byte) (value []byte, ok bool) {
	if compare(k, t.first) < 0 || compare(t.last, k) < 0 {
		return nil, false
	}
	err := t.do(s, func(it sstable.Iterator) error {
		kv := it.SeekGE(k, 0)
		if kv == nil || !bytes.Equal(kv.K.UserKey, k) || !isSet(kv.Kind()) {
			return it.Error()
		}
		v, _, err := kv.Value(nil)
		value, ok = bytes.Clone(v), err == nil
		return err
	})
	return value, ok && err == nil
}

func isSet(kind pebble.InternalKeyKind) bool {
	return kind == pebble.InternalKeyKindSet || kind == pebble.InternalKeyKindSetWithDelete
}

// each calls fn for the positions, log entries or messages in the table, and continues behind each damaged block.
func (t *loneTable) each(v *logRecovery, kind byte, fn func(k *key, value []byte) error) error {
	from := map[byte][]byte{
		kindPosition: originKey(kindPosition, 0), kindLog: logKey(0, 0), kindMessage: messageKey(engine.ID{}, engine.ID{}, subPost),
	}[kind]
	_, upper := bounds([]byte{kind})
	if compare(from, t.first) < 0 {
		from = t.first
	}
	keys := 0
	for from != nil && compare(from, upper) < 0 && compare(from, t.last) <= 0 {
		last, stop := from, error(nil)
		err := t.do(v.s, func(it sstable.Iterator) error {
			for kv := it.SeekGE(from, 0); kv != nil && compare(kv.K.UserKey, upper) < 0; kv = it.Next() {
				last = bytes.Clone(kv.K.UserKey)
				value, _, err := kv.Value(nil)
				if err != nil || !isSet(kv.Kind()) {
					continue // the values of a block may be lost, and its keys not
				}
				if stop = v.add(&keys, last, value, fn); stop != nil {
					return nil
				}
			}
			return it.Error()
		})
		if stop != nil || err == nil {
			return stop
		}
		from = t.behind(v.s, last)
	}
	return nil
}

// behind finds the first key behind a damaged block, in which or before which last is. It tries
// keys at distances that double, and then halves the last one. It returns nil if there is none.
func (t *loneTable) behind(s *Store, last []byte) (next []byte) {
	readable := func(at *big.Int) bool {
		var found []byte
		err := t.do(s, func(it sstable.Iterator) error {
			if kv := it.SeekGE(keyAt(last, at), 0); kv != nil {
				found = bytes.Clone(kv.K.UserKey)
			}
			return it.Error()
		})
		if err == nil {
			next = found
		}
		return err == nil
	}
	start := placeOf(last)
	limit := new(big.Int).Lsh(big.NewInt(1), uint(8*len(bodyOf(last))))
	low, high := big.NewInt(0), big.NewInt(1)
	for !readable(new(big.Int).Add(start, high)) {
		low.Set(high)
		if high.Lsh(high, 1); new(big.Int).Add(start, high).Cmp(limit) >= 0 {
			return nil
		}
	}
	for step := new(big.Int); step.Sub(high, low).Cmp(big.NewInt(1)) > 0; {
		middle := new(big.Int).Add(low, step.Rsh(step, 1))
		if readable(new(big.Int).Add(start, middle)) {
			high = middle
		} else {
			low = middle
		}
	}
	readable(new(big.Int).Add(start, high))
	return next
}

// bodyOf returns what distinguishes the keys of one kind and length: without the kind, and without
// the bytes that say how long the suffix is.
func bodyOf(k []byte) []byte {
	if len(k) != messageKeySize || k[0] != kindMessage {
		return k[1 : len(k)-1]
	}
	return append(bytes.Clone(k[1:roomPrefix-1]), k[roomPrefix:len(k)-1]...)
}

func placeOf(k []byte) *big.Int { return new(big.Int).SetBytes(bodyOf(k)) }

// keyAt builds the key of the same kind and length as like, at a place.
func keyAt(like []byte, at *big.Int) []byte {
	body := at.FillBytes(make([]byte, len(bodyOf(like))))
	k := bytes.Clone(like)
	if like[0] != kindMessage || len(like) != messageKeySize {
		copy(k[1:], body)
		return k
	}
	copy(k[1:roomPrefix-1], body)
	copy(k[roomPrefix:], body[idSize:])
	return k
}
