package storage

import (
	"errors"
	"slices"

	"github.com/klatch-chat/klatch/engine"
)

// memberReg is the register of one membership. A member who left stays in it, because older
// events may still arrive. The lists of members contain only those who are in the room.
type memberReg struct {
	version engine.ID
	role    engine.Role
}

func parseMember(b []byte) (m memberReg, err error) {
	if b == nil {
		return memberReg{}, nil
	}
	if len(b) != idSize+1 {
		return memberReg{}, errRecord
	}
	return memberReg{engine.ID(b[:idSize]), engine.Role(b[idSize])}, nil
}

func (m memberReg) encode() []byte {
	return append(append(make([]byte, 0, idSize+1), m.version[:]...), byte(m.role))
}

// knownRole maps roles of later versions to RoleMember.
func knownRole(r engine.Role) engine.Role {
	if r > engine.RoleOwner {
		return engine.RoleMember
	}
	return r
}

func parseRole(b []byte) (engine.Role, error) {
	if len(b) != 1 {
		return engine.RoleNone, errRecord
	}
	return knownRole(engine.Role(b[0])), nil
}

func readMember(g getter, room, user engine.ID) (memberReg, error) {
	v, err := g.get(idKey(kindMemberReg, room, user))
	if err != nil {
		return memberReg{}, err
	}
	return parseMember(v)
}

func readRole(g getter, room, user engine.ID) (engine.Role, error) {
	m, err := readMember(g, room, user)
	return knownRole(m.role), err
}

// Role implements engine.Reader.
func (s *Store) Role(room, user engine.ID) (engine.Role, error) {
	if role, found := s.listedRole(room, user); found {
		s.cache.hits.Add(1)
		return role, nil
	}
	a := engine.About(engine.AboutRole, room, user)
	return cached(s.cache, a, a, a, 0, func() (engine.Role, error) { return readRole(s, room, user) })
}

// listedRole returns a user's role from the first page of a list of their rooms, if that is cached and has the room.
// That saves an entry and a read for each room that they open. Sessions of the web client load the open rooms,
// and others all.
func (s *Store) listedRole(room, user engine.ID) (role engine.Role, found bool) {
	all := engine.About(engine.AboutRoomsOf, user, engine.ID{})
	open := engine.About(aboutOpenRoomsPage, user, engine.ID{})
	e, valid := s.cache.findEither(&open, &all)
	rooms, isList := e.value.(*[]engine.Membership)
	if !valid || !isList {
		return engine.RoleNone, false
	}
	i, found := slices.BinarySearchFunc(*rooms, room, func(m engine.Membership, id engine.ID) int { return m.Room.Compare(id) })
	if !found {
		return engine.RoleNone, false
	}
	return (*rooms)[i].Role, true
}

// Role implements engine.Reader.
func (t *Tx) Role(room, user engine.ID) (engine.Role, error) {
	if t.unchanged(engine.About(engine.AboutRole, room, user)) {
		return t.s.Role(room, user)
	}
	return readRole(t, room, user)
}

func (t *Tx) setMember(room, user, version engine.ID, role engine.Role) error {
	old, err := readMember(t, room, user)
	if err != nil {
		return err
	}
	now := memberReg{version, role}
	if c := version.Compare(old.version); c < 0 || (c == 0 && role <= old.role) {
		return nil // a creation may list a user twice: the stronger role wins
	}
	if err := t.set(idKey(kindMemberReg, room, user), now.encode()); err != nil {
		return err
	}
	t.invalidate(engine.About(engine.AboutRole, room, user))
	if old.version.IsZero() {
		t.noteNewMember(room, user)
		t.note(t.indexEverMember(room, user))
	}
	return t.listMember(room, user, old.role, role)
}

// listMember updates both lists of members, and their count.
func (t *Tx) listMember(room, user engine.ID, before, after engine.Role) error {
	if before == after {
		return nil
	}
	byRoom, byUser := idKey(kindRoomMember, room, user), idKey(kindUserRoom, user, room)
	if after == engine.RoleNone {
		t.note(t.del(byRoom))
		t.note(t.del(byUser))
	} else {
		t.note(t.set(byRoom, []byte{byte(after)}))
		t.note(t.set(byUser, []byte{byte(after)}))
	}
	t.note(t.indexMember(room, user, after))
	t.movesMembers = true
	t.invalidate(engine.About(engine.AboutRoomsOf, user, engine.ID{}))
	t.invalidate(engine.About(engine.AboutRoom, room, engine.ID{}))
	by := 0
	switch {
	case before == engine.RoleNone:
		by = 1
	case after == engine.RoleNone:
		by = -1
	}
	if by == 0 {
		return nil
	}
	return t.addCount(idKey(kindMembers, room), by)
}

// Members implements engine.Store. For a member whose account has not arrived yet, it returns only
// the ID.
func (s *Store) Members(room, after engine.ID, limit int) ([]engine.Member, error) {
	list, err := s.roomMembers(room, after, limit)
	if err != nil {
		return nil, err
	}
	members := make([]engine.Member, len(list))
	for i, m := range list {
		members[i].ID, members[i].RoomRole = m.Room, m.Role
		if u, err := s.User(m.Room); err == nil {
			members[i].User = u
		} else if !errors.Is(err, engine.ErrNotFound) {
			return nil, err
		}
	}
	return members, nil
}

// MemberIDs implements engine.Store.
func (s *Store) MemberIDs(room, after engine.ID, limit int) ([]engine.ID, error) {
	list, err := s.roomMembers(room, after, limit)
	if err != nil {
		return nil, err
	}
	ids := make([]engine.ID, len(list))
	for i, m := range list {
		ids[i] = m.Room
	}
	return ids, nil
}

// aboutFirstMembers names the cache entry of a room's first members, with their number. Every post to a
// direct room needs two, and opening a room needs a page.
const aboutFirstMembers engine.SubjectKind = 'p'

// roomMembers returns memberships whose field Room holds the user's ID. Do not change them.
func (s *Store) roomMembers(room, after engine.ID, limit int) ([]engine.Membership, error) {
	read := func() (list []engine.Membership, err error) {
		err = s.memberships(kindRoomMember, room, after, func(m engine.Membership) (bool, error) {
			list = append(list, m)
			return len(list) < limit, nil
		})
		return list, err
	}
	if limit < 1 || limit > maxPage+1 || !after.IsZero() {
		return read()
	}
	tag := engine.About(engine.AboutRoom, room, engine.ID{})
	return cached(s.cache, engine.About(aboutFirstMembers, room, engine.ID{byte(limit), byte(limit >> 8)}), tag, tag, 0, read)
}

// These many of a user's rooms are cached, because every session that opens needs them. Nearly all
// users have no more than the first number.
var cachedRooms = [...]int{32, 1000}

// RoomsOf implements engine.Store. It skips deleted rooms, and those whose creation has not
// arrived yet.
func (s *Store) RoomsOf(user, after engine.ID, limit int) ([]engine.Membership, error) {
	if !after.IsZero() {
		return s.roomsPage(aboutRoomsPage, s.roomsAfter, user, after, limit)
	}
	limit = max(limit, 1)
	a := engine.About(engine.AboutRoomsOf, user, engine.ID{})
	for i, size := range cachedRooms {
		all, err := cached(s.cache, engine.About(engine.AboutRoomsOf, user, engine.ID{byte(i)}), a, a, 0, func() ([]engine.Membership, error) {
			return s.roomsAfter(user, engine.ID{}, size+1)
		})
		if err != nil {
			return nil, err
		}
		if len(all) <= size || limit <= size {
			return slices.Clone(all[:min(limit, len(all))]), nil
		}
	}
	return s.roomsAfter(user, after, limit)
}

func (s *Store) roomsAfter(user, after engine.ID, limit int) (list []engine.Membership, err error) {
	err = s.memberships(kindUserRoom, user, after, func(m engine.Membership) (bool, error) {
		list, err = s.appendRoom(list, m)
		return len(list) < limit, err
	})
	return list, err
}

// appendRoom appends a membership if its room exists.
func (s *Store) appendRoom(list []engine.Membership, m engine.Membership) ([]engine.Membership, error) {
	_, err := s.Room(m.Room)
	if errors.Is(err, engine.ErrNotFound) {
		return list, nil
	}
	if err == nil {
		list = append(list, m)
	}
	return list, err
}

// memberships calls fn for the members of a room or the rooms of a user, depending on kind.
func (s *Store) memberships(kind byte, of, after engine.ID, fn func(engine.Membership) (bool, error)) error {
	return s.listAfter(appendIDs(nil, kind, of), idKey(kind, of, after), func(k key, v []byte) (bool, error) {
		role, err := parseRole(v)
		if err != nil {
			return false, err
		}
		return fn(engine.Membership{Room: k.ids[1], Role: role})
	})
}
