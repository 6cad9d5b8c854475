package storage

import (
	"slices"

	"github.com/klatch-chat/klatch/engine"
)

// aboutRecordTypes names the cache entry of the types of records that a user or room has. Its tag is AboutRecords.
// Opening a room or the page asks for many that most owners lack, such as pins, bans and preferences.
const aboutRecordTypes engine.SubjectKind = 'Y'

// maxRecordTypes bounds that list. Its owner may have any type after the last one.
const maxRecordTypes = 16

// lacksRecords reports whether an owner is known to have no record of a type.
func (s *Store) lacksRecords(owner engine.ID, typ string) bool {
	if owner.IsZero() {
		return false
	}
	lacks := func(types []string) bool {
		at, found := slices.BinarySearch(types, typ)
		return !found && at < maxRecordTypes
	}
	key, tag := engine.About(aboutRecordTypes, owner, engine.ID{}), recordsTag(owner)
	e, fresh := s.cache.find(&key)
	if types, ok := e.value.(*[]string); ok && (fresh || !lacks(*types)) { // false is safe, so writes to a type cause no new list
		return lacks(*types)
	}
	types, err := cached(s.cache, key, tag, tag, 128, func() ([]string, error) { return s.recordTypes(owner) })
	return err == nil && lacks(types) // the caller's own read reports damage
}

func (s *Store) recordTypes(owner engine.ID) (types []string, err error) {
	it, err := s.within(textKey(kindRecord, "\x03", owner), textKey(kindRecord, "\xff", owner))
	if err != nil {
		return nil, err
	}
	for ok := it.First(); ok && len(types) < maxRecordTypes; {
		p, _, err := parseRecordKey(it.Key())
		if err != nil {
			return nil, done(it, err)
		}
		types = append(types, p.Type)
		ok = it.SeekGE(textKey(kindRecord, p.Type+removedType, owner))
	}
	return types, done(it, nil)
}
