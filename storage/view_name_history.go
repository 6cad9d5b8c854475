package storage

import (
	"slices"

	"github.com/klatch-chat/klatch/engine"
)

// Every name that a room has ever had stays in a register, with the user who gave it. The engine
// needs that to keep a name from leading to another room unnoticed (engine/rooms_find.go).

// Cached answers that have no tag of their own. No kind of tag has these numbers.
const (
	answerEverNamed engine.SubjectKind = 'h'
	answerRoomState engine.SubjectKind = 's'
)

// nameID stands for a name in keys, so that no name is a prefix of another.
func nameID(name string) engine.ID {
	id, _ := engine.ParseID(engine.ErasedName(name)[1:])
	return id
}

// noteName records that an event gives its room a name, if it does.
func (t *Tx) noteName(e *engine.Event) error {
	var name string
	var by engine.ID
	switch p := e.Payload.(type) {
	case *engine.RoomCreated:
		name, by = p.Name, e.User
	case *engine.RoomUpdated:
		if p.Name != nil {
			name, by = *p.Name, p.By
		}
	}
	if name == "" {
		return nil
	}
	t.invalidate(nameTag(spaceRoom, name))
	t.invalidatedAll = t.invalidatedAll || name == engine.ErasedName(name) // its tag is unknown
	return t.setVersioned(idKey(kindNameHistory, nameID(name), e.Room), e.ID(), by[:])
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

// RoomsEverNamed implements engine.Store.
func (s *Store) RoomsEverNamed(name string) ([]engine.ID, error) {
	id, tag := nameID(name), nameTag(spaceRoom, name)
	rooms, err := cached(s.cache, engine.About(answerEverNamed, id, engine.ID{}), tag, tag, 32, func() (rooms []engine.ID, err error) {
		prefix := appendIDs(nil, kindNameHistory, id)
		start, _ := bounds(prefix)
		err = s.listAfter(prefix, start, func(k key, _ []byte) (bool, error) {
			r, err := readRoomRecord(s, k.ids[1])
			// A change of a room invalidates only the tag of its present name.
			if r.Deleted.IsZero() || r.Private.Value || nameID(r.Name.Value) != id {
				rooms = append(rooms, k.ids[1])
			}
			return len(rooms) <= engine.MaxNameHistory, err
		})
		return rooms, err
	})
	return slices.Clone(rooms), err
}

// NamedBy implements engine.Store.
func (s *Store) NamedBy(room engine.ID, name string) (user engine.ID, at engine.Time, err error) {
	v, err := orNotFound(s.get(idKey(kindNameHistory, nameID(name), room)))
	if err == nil && len(v) != 2*idSize {
		err = errRecord
	}
	if err != nil {
		return user, 0, err
	}
	return engine.ID(v[idSize:]), engine.ID(v[:idSize]).Time(), nil
}

// RoomState implements engine.Store.
func (s *Store) RoomState(id engine.ID) (engine.RoomState, error) {
	tag := engine.About(engine.AboutRoom, id, engine.ID{})
	return cached(s.cache, engine.About(answerRoomState, id, engine.ID{}), tag, tag, 64, func() (engine.RoomState, error) {
		r, err := readRoomRecord(s, id)
		if err == nil && r.Created.IsZero() && r.Deleted.IsZero() {
			err = engine.ErrNotFound
		}
		return engine.RoomState{Name: r.Name.Value, Private: r.Private.Value, Direct: r.Direct.Value, Named: r.Name.Version.Time(), Deleted: r.Deleted.Time()}, err
	})
}

// RoleChanged implements engine.Store.
func (s *Store) RoleChanged(room, user engine.ID) (engine.Time, error) {
	m, err := readMember(s, room, user)
	return m.version.Time(), err
}

// RoleChanged is that of engine.Store, with the events of the batch.
func (t *Tx) RoleChanged(room, user engine.ID) (engine.Time, error) {
	m, err := readMember(t, room, user)
	return m.version.Time(), err
}

// EverMembers lists at most limit users who are or were in a room.
func (s *Store) EverMembers(room engine.ID, limit int) (users []engine.ID, err error) {
	err = s.listAfter(appendIDs(nil, kindMemberReg, room), idKey(kindMemberReg, room, engine.ID{}), func(k key, _ []byte) (bool, error) {
		users = append(users, k.ids[1])
		return len(users) < limit, nil
	})
	return users, err
}

// ProfileChanged returns when a user's names or avatar were last set after the account's creation; zero
// if never, or if the account is deleted.
func (s *Store) ProfileChanged(user engine.ID) (at engine.Time, err error) {
	r, err := readUserRecord(s, user)
	if err != nil || r.deleted() {
		return 0, err
	}
	for _, version := range []engine.ID{r.Username.Version, r.DisplayName.Version} {
		if version != r.Created {
			at = max(at, version.Time())
		}
	}
	if r.Avatar != nil {
		at = max(at, r.Avatar.Version.Time())
	}
	return at, nil
}

// UsersNamed implements engine.Store.
func (s *Store) UsersNamed(name string) (ids []engine.ID, err error) {
	list, err := readClaims(s, nameKey(spaceUser, name))
	for _, c := range list {
		ids = append(ids, c.b)
	}
	return ids, err
}
