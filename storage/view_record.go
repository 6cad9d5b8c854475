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
	_ engine.RecordLister = (*Store)(nil)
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

// EachRecord implements engine.RecordLister.
func (s *Store) EachRecord(owner engine.ID, typ string, fn func(key, value string) error) error {
	return s.records(owner, typ+afterType, func(r engine.RecordSet) error { return fn(r.Key, r.Value) })
}

// RecordsOf returns all records of a user or room, in order of type and key.
func (s *Store) RecordsOf(owner engine.ID) (list []engine.RecordSet, err error) {
	err = s.records(owner, "", func(r engine.RecordSet) error { list = append(list, r); return nil })
	return list, err
}

func (s *Store) records(owner engine.ID, prefix string, fn func(engine.RecordSet) error) error {
	return s.scan(append(appendIDs(nil, kindRecord, owner), prefix...), func(k key, v []byte) error {
		switch {
		case len(v) < idSize:
			return errRecord
		case len(v) == idSize:
			return nil
		}
		typ, name, _ := strings.Cut(k.text, afterType)
		return fn(engine.RecordSet{Type: typ, Key: name, Value: string(v[idSize:])})
	})
}
