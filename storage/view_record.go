package storage

import (
	"cmp"
	"strings"

	"github.com/klatch-chat/klatch/engine"
)

// A record (engine/records.go) is a register: the version, then the value. A removed record keeps
// its version, because older events may still arrive.

var (
	_ engine.RecordReader = (*Store)(nil)
	_ engine.RecordReader = (*Tx)(nil)
)

const afterType = "\x00" // separates the type of a record from its key

func recordKey(owner engine.ID, typ, key string) []byte {
	return textKey(kindRecord, typ+afterType+key, owner)
}

func (t *Tx) setRecord(e *engine.Event, p *engine.RecordSet) error {
	return t.setVersioned(recordKey(cmp.Or(e.Room, e.User), p.Type, p.Key), e.ID(), []byte(p.Value))
}

// setVersioned writes a version and a value to a key, unless the key has a later version.
func (t *Tx) setVersioned(k []byte, version engine.ID, value []byte) error {
	old, err := t.get(k)
	switch {
	case err != nil:
		return err
	case old != nil && len(old) < idSize:
		return errRecord
	case old != nil && version.Compare(engine.ID(old[:idSize])) <= 0:
		return nil
	}
	return t.set(k, append(version[:], value...))
}

func readRecord(g getter, owner engine.ID, typ, key string) (string, error) {
	v, err := orNotFound(g.get(recordKey(owner, typ, key)))
	switch {
	case err != nil:
		return "", err
	case len(v) < idSize:
		return "", errRecord
	case len(v) == idSize:
		return "", engine.ErrNotFound
	}
	return string(v[idSize:]), nil
}

// Record implements engine.RecordReader.
func (s *Store) Record(owner engine.ID, typ, key string) (string, error) {
	return readRecord(s, owner, typ, key)
}

// Record implements engine.RecordReader.
func (t *Tx) Record(owner engine.ID, typ, key string) (string, error) {
	return readRecord(t, owner, typ, key)
}

// RecordsOf returns all records of a user or room, in order of type and key.
func (s *Store) RecordsOf(owner engine.ID) (list []engine.RecordSet, err error) {
	err = s.scan(appendIDs(nil, kindRecord, owner), func(k key, v []byte) error {
		if len(v) < idSize {
			return errRecord
		}
		if typ, name, _ := strings.Cut(k.text, afterType); len(v) > idSize {
			list = append(list, engine.RecordSet{Type: typ, Key: name, Value: string(v[idSize:])})
		}
		return nil
	})
	return list, err
}
