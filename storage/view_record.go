package storage

import (
	"cmp"
	"crypto/sha256"
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/klatch-chat/klatch/engine"
)

// A record (engine/records.go) is a register: the version, then the value. Its key is
//
//	k | owner | type 0 | key              of the server, a user or a room
//	k | room  | type 1 | message | key    of a message
//
// so that one scan lists a type for a room and all its messages. A removed record keeps its version,
// because older events may still arrive. It moves to the type with the prefix 2, so that lists do
// not step over it.
//
// Deleting an owner deletes these keys, and events for a deleted owner write none. The views are
// therefore the same in any order.

const (
	beforeKey     = "\x00"
	beforeMessage = "\x01"
	removedType   = "\x02"

	sealedValue = 0 // precedes an encrypted value. No JSON begins with it
)

func recordKey(owner engine.ID, p *engine.RecordSet, removed bool) []byte {
	text := p.Type + beforeKey + p.Key
	if !p.Message.IsZero() {
		text = p.Type + beforeMessage + string(p.Message[:]) + p.Key
	}
	if removed {
		text = removedType + text
	}
	return textKey(kindRecord, text, owner)
}

// parseRecordKey returns a record without its value.
func parseRecordKey(raw []byte) (p engine.RecordSet, removed bool, err error) {
	k, err := parseKey(raw)
	if err != nil {
		return p, false, err
	}
	text, removed := strings.CutPrefix(k.text, removedType)
	end := strings.IndexAny(text, beforeKey+beforeMessage)
	if end < 0 {
		return p, false, errKey
	}
	p.Type, p.Key = text[:end], text[end+1:]
	if text[end:end+1] == beforeMessage {
		if len(p.Key) < idSize {
			return p, false, errKey
		}
		p.Message, p.Key = engine.ID([]byte(p.Key[:idSize])), p.Key[idSize:]
	}
	return p, removed, nil
}

// withValue sets the value of a record from its register. It returns ErrNotFound if there is none.
func withValue(p engine.RecordSet, v []byte) (engine.RecordSet, error) {
	switch {
	case v == nil || len(v) == idSize:
		return engine.RecordSet{}, engine.ErrNotFound
	case len(v) < idSize:
		return engine.RecordSet{}, errRecord
	case v[idSize] == sealedValue:
		p.Sealed = slices.Clone(v[idSize+1:])
	default:
		p.Value = string(v[idSize:])
	}
	return p, nil
}

// recordVersion returns the event that last set or removed a record; zero if there is none.
func recordVersion(get func([]byte) ([]byte, error), owner engine.ID, p *engine.RecordSet) (engine.ID, error) {
	v, err := get(recordKey(owner, p, false))
	if err == nil && v == nil {
		v, err = get(recordKey(owner, p, true))
	}
	if err != nil || v == nil {
		return engine.ID{}, err
	}
	version, _, err := versioned(v)
	return version, err
}

// ownerDeleted returns the first event that deleted the owner of a record; zero if there is none, or
// if the record outlives its owner.
func ownerDeleted(get func([]byte) ([]byte, error), e *engine.Event, p *engine.RecordSet) (deleted engine.ID, err error) {
	read := func(k []byte, record any) error {
		v, err := get(k)
		if err != nil || v == nil {
			return err
		}
		return decodeRecord(v, record)
	}
	if p.OutlivesOwner() {
		return deleted, nil
	}
	if e.Room.IsZero() {
		var user userRecord
		err := read(idKey(kindUser, e.User), &user)
		return user.Deleted, err
	}
	var room roomRecord
	if err := read(idKey(kindRoom, e.Room), &room); err != nil || p.Message.IsZero() {
		return room.Deleted, err
	}
	v, err := get(messageKey(e.Room, p.Message, subDeleted))
	if err != nil || v == nil {
		return room.Deleted, err
	}
	deleted, err = parseID(v)
	return minID(room.Deleted, deleted), err
}

func (t *Tx) setRecord(e *engine.Event, p *engine.RecordSet) error {
	if strings.ContainsAny(p.Type, beforeKey+beforeMessage+removedType) || strings.HasPrefix(p.Value, "\x00") {
		return nil // no node writes this; it stays in the log only
	}
	if err := errors.Join(t.dataChanged(e, p), t.indexFollow(e, p)); err != nil {
		return err
	}
	owner, version := cmp.Or(e.Room, e.User), e.ID()
	if deleted, err := ownerDeleted(t.get, e, p); err != nil || !deleted.IsZero() {
		return err
	}
	if wins, err := t.recordWins(owner, p, version); err != nil || !wins {
		return err
	}
	value := append(version[:], p.Value...)
	if len(p.Sealed) > 0 {
		value = append(append(version[:], sealedValue), p.Sealed...)
	}
	removed := len(value) == idSize
	k := recordKey(owner, p, removed)
	if t.records == nil {
		t.records = map[engine.ID][]string{}
	}
	t.records[owner] = append(t.records[owner], string(k))
	t.invalidateRecords(owner, p.Type)
	t.standingChanged(e, p)
	if p.Type == engine.AccountSubjects.Name {
		t.note(t.subjectChanges(owner, subjectIn(p)))
	}
	t.note(t.del(recordKey(owner, p, !removed)))
	if err := t.set(k, value); err != nil {
		return err
	}
	if p.Type == engine.RecordGuest {
		return t.indexOutsider(owner)
	}
	return nil
}

// recordWins reports whether an event replaces the stored value of its record.
func (t *Tx) recordWins(owner engine.ID, p *engine.RecordSet, version engine.ID) (bool, error) {
	if strings.HasSuffix(p.Type, engine.RecordMaximum) {
		old, err := readRecord(t, owner, engine.RecordSet{Type: p.Type, Key: p.Key, Message: p.Message})
		if ignoreNotFound(err) != nil || p.Value != old.Value {
			return p.Value > old.Value, ignoreNotFound(err)
		}
	}
	old, err := recordVersion(t.get, owner, p)
	return version.Compare(old) > 0, err
}

func ignoreNotFound(err error) error {
	if errors.Is(err, engine.ErrNotFound) {
		return nil
	}
	return err
}

// deleteRecords deletes the records of a user, or of a room and its messages. With a message it
// deletes only the records of that one.
func (t *Tx) deleteRecords(owner, message engine.ID) error {
	return t.deleteRecordsWithin(owner, message, message)
}

// deleteRecordsWithin is deleteRecords for the messages from first to last. It seeks from type to type
// past all others.
func (t *Tx) deleteRecordsWithin(owner, first, last engine.ID) error {
	within := func(message engine.ID) bool {
		return first.IsZero() || message.Compare(first) >= 0 && message.Compare(last) <= 0
	}
	visit := func(k []byte) (engine.RecordSet, bool, error) {
		p, removed, err := parseRecordKey(k)
		if err == nil && !p.OutlivesOwner() && within(p.Message) {
			t.invalidateRecords(owner, p.Type)
			if p.Type == engine.RecordMessageData {
				t.invalidateMessages(owner)
			}
			err = t.del(k)
		}
		return p, removed, err
	}
	for _, k := range t.records[owner] {
		if !first.IsZero() && first == last && !strings.Contains(k, string(first[:])) {
			continue
		}
		if _, _, err := visit([]byte(k)); err != nil {
			return err
		}
	}
	it, err := t.s.iter(appendIDs(nil, kindRecord, owner))
	if err != nil {
		return err
	}
	for ok := it.First(); ok; {
		p, removed, err := visit(it.Key())
		switch {
		case err != nil:
			return done(it, err)
		case within(p.Message):
			ok = it.Next()
		case p.Message.Compare(first) < 0:
			ok = it.SeekGE(recordKey(owner, &engine.RecordSet{Type: p.Type, Message: first}, removed))
		default: // no type has this byte, so the next key is of a later type
			ok = it.SeekGE(recordKey(owner, &engine.RecordSet{Type: p.Type + removedType}, removed))
		}
	}
	return done(it, nil)
}

func recordsTag(owner engine.ID) engine.Subject {
	return engine.About(engine.AboutRecords, owner, engine.ID{})
}

// typeTag is the tag of an owner's records of one type. The server's types have one each, because some change often.
func typeTag(owner engine.ID, typ string) engine.Subject {
	if owner.IsZero() {
		return engine.AboutServerRecords(typ)
	}
	return recordsTag(owner)
}

func (t *Tx) invalidateRecords(owner engine.ID, typ string) {
	t.invalidate(recordsTag(owner))
	t.invalidate(typeTag(owner, typ))
	t.typeTags = append(t.typeTags, engine.AboutRecordType(owner, typ))
}

func readRecord(g getter, owner engine.ID, p engine.RecordSet) (engine.RecordSet, error) {
	v, err := g.get(recordKey(owner, &p, false))
	if err != nil {
		return engine.RecordSet{}, err
	}
	return withValue(p, v)
}

// Record implements engine.Reader.
func (s *Store) Record(owner, message engine.ID, typ, key string) (engine.RecordSet, error) {
	if s.lacksRecords(owner, typ) {
		return engine.RecordSet{}, engine.ErrNotFound
	}
	p := engine.RecordSet{Type: typ, Key: key, Message: message}
	tag := typeTag(owner, typ)
	return cached(s.cache, recordEntryKey(owner, &p), tag, tag, 0, func() (engine.RecordSet, error) { return readRecord(s, owner, p) })
}

// recordEntryKey names the cache entry of a record. Nearly every request reads some of the server's, whose
// names are mostly short enough to need no hash.
func recordEntryKey(owner engine.ID, p *engine.RecordSet) engine.Subject {
	if owner.IsZero() && p.Message.IsZero() {
		return engine.AboutText(aboutServerRecord, p.Type+beforeKey+p.Key)
	}
	sum := sha256.Sum256(recordKey(owner, p, false))
	return engine.About(aboutRecord, engine.ID(sum[:idSize]), engine.ID(sum[idSize:]))
}

// Record implements engine.Reader.
func (t *Tx) Record(owner, message engine.ID, typ, key string) (engine.RecordSet, error) {
	return readRecord(t, owner, engine.RecordSet{Type: typ, Key: key, Message: message})
}

// Records implements engine.Reader.
func (s *Store) Records(owner engine.ID, typ string) ([]engine.RecordSet, error) {
	if s.lacksRecords(owner, typ) {
		return nil, nil
	}
	return s.records(owner, typ, typ+removedType, nil)
}

// Records implements engine.Reader.
func (t *Tx) Records(owner engine.ID, typ string) ([]engine.RecordSet, error) {
	return t.s.records(owner, typ, typ+removedType, t)
}

// MessageRecords returns the records of one type that a message has, in order of key. Keys are UTF-8.
func (s *Store) MessageRecords(room, message engine.ID, typ, keyPrefix string) ([]engine.RecordSet, error) {
	prefix := typ + beforeMessage + string(message[:]) + keyPrefix
	return s.records(room, prefix, prefix+"\xff", nil)
}

// RecordsAfter implements engine.Store.
func (s *Store) RecordsAfter(owner engine.ID, typ, key string, limit int) (list []engine.RecordSet, err error) {
	if s.lacksRecords(owner, typ) {
		return nil, nil
	}
	it, err := s.within(textKey(kindRecord, typ+beforeKey+key+"\x00", owner), textKey(kindRecord, typ+beforeMessage, owner))
	if err != nil {
		return nil, err
	}
	for ok := it.First(); ok && len(list) < limit; ok = it.Next() {
		p, _, err := parseRecordKey(it.Key())
		if err == nil {
			p, err = withValue(p, it.Value())
		}
		if err != nil {
			return nil, done(it, err)
		}
		list = append(list, p)
	}
	return list, done(it, nil)
}

// RecordsOf returns the records of a user, or of a room and its messages, in order of type, message
// and key.
func (s *Store) RecordsOf(owner engine.ID) ([]engine.RecordSet, error) {
	return s.records(owner, "\x03", "\xff", nil)
}

// records lists the records whose keys are in a range of types, with the changes of a batch if t is
// not nil.
func (s *Store) records(owner engine.ID, from, to string, t *Tx) (list []engine.RecordSet, err error) {
	lower, upper := textKey(kindRecord, from, owner), textKey(kindRecord, to, owner)
	it, err := s.within(lower, upper)
	if err != nil {
		return nil, err
	}
	values := map[string][]byte{}
	for ok := it.First(); ok; ok = it.Next() {
		values[string(it.Key())] = slices.Clone(it.Value())
	}
	if err := done(it, nil); err != nil {
		return nil, err
	}
	if t != nil {
		for _, k := range t.records[owner] {
			if k >= string(lower) && k < string(upper) {
				values[k] = nil
			}
		}
		for k := range values {
			if v, changed := t.overlay[k]; changed {
				values[k] = v
			}
		}
	}
	for _, k := range slices.Sorted(maps.Keys(values)) {
		p, _, err := parseRecordKey([]byte(k))
		if err == nil {
			p, err = withValue(p, values[k])
		}
		if err == nil {
			list = append(list, p)
		} else if !errors.Is(err, engine.ErrNotFound) {
			return nil, err
		}
	}
	return list, nil
}

func readRecordKey(g getter, id engine.ID) (string, error) {
	r, err := readUserRecord(g, id)
	if err != nil || r.exists() {
		return "", err
	}
	return r.Password.Value, nil
}

// RecordKey implements engine.Reader.
func (s *Store) RecordKey(id engine.ID) (string, error) { return readRecordKey(s, id) }

// RecordKey implements engine.Reader.
func (t *Tx) RecordKey(id engine.ID) (string, error) { return readRecordKey(t, id) }
