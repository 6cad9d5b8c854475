package storage

import (
	"errors"
	"slices"

	"github.com/klatch-chat/klatch/engine"
)

// The room index divides each user's rooms into open and archived ones, so that a support agent's closed
// tickets cost nothing. Its keys are the node's own, and are built and repaired with the thread index:
//
//	o | user | room              the role in a room that is not archived
//	d | user | version | room    the role in a room that the event with this ID has archived
//	e | user | room              empty: the user is or was in the room
//
// Like the list of all rooms, it includes deleted rooms and those whose creation has not arrived.
//
// Rejected: lists in memory, for which the first connection after each start would read every room.

const (
	indexOpenRoom     = 'o'
	indexArchivedRoom = 'd'
	indexEverRoom     = 'e'
)

// archivedBy returns the event that has archived the room, or zero.
func (r *roomRecord) archivedBy() engine.ID {
	if r.Archived.get() {
		return r.Archived.Version
	}
	return engine.ID{}
}

func (t *Tx) setRoomIndex(room, archivedBy, user engine.ID, role engine.Role) error {
	k := threadKey(indexOpenRoom, user, room)
	if !archivedBy.IsZero() {
		k = threadKey(indexArchivedRoom, user, archivedBy, room)
	}
	if role == engine.RoleNone {
		return t.del(k)
	}
	return t.set(k, []byte{byte(role)})
}

// indexedRoom is what a batch knows about a room whose members it has changed.
type indexedRoom struct {
	archivedBy engine.ID
	changed    []engine.ID // users, whom a scan of the disk may not find
}

func (t *Tx) indexMember(room, user engine.ID, role engine.Role) error {
	known := t.indexedRooms[room]
	if known == nil {
		r, err := readRoomRecord(t, room)
		if err != nil {
			return err
		}
		if t.indexedRooms == nil {
			t.indexedRooms = map[engine.ID]*indexedRoom{}
		}
		known = &indexedRoom{archivedBy: r.archivedBy()}
		t.indexedRooms[room] = known
	}
	known.changed = append(known.changed, user)
	return t.setRoomIndex(room, known.archivedBy, user, role)
}

// moveInIndex moves the entries of a room's members after a change of archivedBy.
func (t *Tx) moveInIndex(room, before, after engine.ID) error {
	if before == after {
		return nil
	}
	move := func(user engine.ID, role engine.Role) error {
		t.invalidate(engine.About(engine.AboutRoomsOf, user, engine.ID{}))
		return errors.Join(t.setRoomIndex(room, before, user, engine.RoleNone), t.setRoomIndex(room, after, user, role))
	}
	err := t.s.memberships(kindRoomMember, room, engine.ID{}, func(m engine.Membership) (bool, error) { return true, move(m.Room, m.Role) })
	known := t.indexedRooms[room]
	if err != nil || known == nil {
		return err
	}
	known.archivedBy = after
	for _, user := range known.changed {
		role, err := readRole(t, room, user)
		if err := errors.Join(err, move(user, role)); err != nil {
			return err
		}
	}
	return nil
}

// indexRoom adds a membership to the room index.
func (r *viewRepair) indexRoom(k key, v []byte) error {
	role, err := parseRole(v)
	if err != nil {
		return err
	}
	return r.t.indexMember(k.ids[0], k.ids[1], role)
}

func (t *Tx) indexEverMember(room, user engine.ID) error {
	return t.set(threadKey(indexEverRoom, user, room), []byte{})
}

// indexEverMember adds a member's register to the room index.
func (r *viewRepair) indexEverMember(k key, _ []byte) error {
	return r.t.indexEverMember(k.ids[0], k.ids[1])
}

// RoomsEverOf implements engine.Store. Without the index it scans the members of all rooms.
func (s *Store) RoomsEverOf(user engine.ID) ([]engine.ID, error) {
	it, err := s.roomIndex(indexEverRoom, user)
	if errors.Is(err, errors.ErrUnsupported) {
		return s.scanRoomsEverOf(user)
	}
	if err != nil {
		return nil, err
	}
	var rooms []engine.ID
	for ok := it.First(); ok; ok = it.Next() {
		rooms = append(rooms, lastID(it.Key()))
	}
	return rooms, done(it, nil)
}

func (s *Store) scanRoomsEverOf(user engine.ID) ([]engine.ID, error) {
	var rooms []engine.ID
	err := s.scan([]byte{kindMemberReg}, func(k key, _ []byte) error {
		if k.ids[1] == user {
			rooms = append(rooms, k.ids[0])
		}
		return nil
	})
	return rooms, err
}

// roomIndex opens a user's part of the index.
func (s *Store) roomIndex(kind byte, user engine.ID) (*iterator, error) {
	if !s.roomsIndexed.Load() {
		return nil, errors.ErrUnsupported
	}
	return s.iter(threadPrefix(kind, user))
}

// OpenRoomsOf is RoomsOf without archived rooms. It returns errors.ErrUnsupported if the store is read-only,
// or has not indexed what another version wrote.
func (s *Store) OpenRoomsOf(user, after engine.ID, limit int) ([]engine.Membership, error) {
	return s.roomsPage(aboutOpenRoomsPage, s.readOpenRooms, user, after, limit)
}

// These name the cache entries of roomsPage. Their tag is AboutRoomsOf.
const aboutRoomsPage, aboutOpenRoomsPage engine.SubjectKind = 'a', 'o'

// roomsPage caches the pages in which the engine reads all rooms of a user.
func (s *Store) roomsPage(kind engine.SubjectKind, read func(user, after engine.ID, limit int) ([]engine.Membership, error), user, after engine.ID, limit int) ([]engine.Membership, error) {
	if limit != engine.RoomsPage {
		return read(user, after, limit)
	}
	tag := engine.About(engine.AboutRoomsOf, user, engine.ID{})
	list, err := cached(s.cache, engine.About(kind, user, after), tag, tag, 0, func() ([]engine.Membership, error) {
		return read(user, after, limit)
	})
	return slices.Clone(list), err
}

func (s *Store) readOpenRooms(user, after engine.ID, limit int) (list []engine.Membership, err error) {
	it, err := s.roomIndex(indexOpenRoom, user)
	if err != nil {
		return nil, err
	}
	for ok := it.SeekGE(threadKey(indexOpenRoom, user, after)); ok && err == nil && len(list) < limit; ok = it.Next() {
		m := engine.Membership{Room: lastID(it.Key())}
		if m.Role, err = parseRole(it.Value()); err == nil && m.Room != after {
			list, err = s.appendRoom(list, m)
		}
	}
	return list, done(it, err)
}

// ArchivedRoomsOf yields a user's archived rooms, each with the ID of the event that archived it, the latest first.
// They may include deleted ones. Its errors are those of OpenRoomsOf and of yield.
func (s *Store) ArchivedRoomsOf(user engine.ID, yield func(m engine.Membership, event engine.ID) (more bool, err error)) error {
	it, err := s.roomIndex(indexArchivedRoom, user)
	if err != nil {
		return err
	}
	for more := it.Last(); more && err == nil; more = more && it.Prev() {
		k := it.Key()
		m := engine.Membership{Room: lastID(k)}
		if m.Role, err = parseRole(it.Value()); err == nil {
			more, err = yield(m, lastID(k[:len(k)-idSize]))
		}
	}
	return done(it, err)
}
