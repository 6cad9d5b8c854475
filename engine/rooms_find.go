package engine

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/klatch-chat/klatch/internal/lifecycle"
)

// This file finds the room that a name stands for.
//
// Names are not unique. A private room does not reserve its name, because the refusal would reveal
// the room, and a renamed or deleted room frees its name. So anybody can give their own room the
// name under which a backend knows a private one, and wait for its members and posts. Two rules
// prevent that:
//
//   - If several rooms that the caller could mean have the name, it is ambiguous.
//   - If a private room that the caller could mean had the name, another room inherits it only if
//     an administrator or an owner of that room gave it. Both could reach the same people anyway.
//
// A backend, and a token's claim, could mean any room. A user could mean the public one, and those
// in which they are or were.
//
// Rejected: preferring the oldest room, which an attacker can create first; following a renamed room
// by its old name, which puts the users of a reused name into the old room; reserving private names,
// which reveals them.

// namesakes are the rooms of one name.
type namesakes struct {
	name    string
	keyed   ID // the present room that has the name as its key; set by withKey
	present []Room
	former  []formerRoom // private rooms that were renamed or deleted
	more    bool         // the history is too long to examine
}

type formerRoom struct {
	id    ID
	until Time // it had the name until then at the latest
}

// namesakes reads present names from r, which may be a batch, and the history from the store.
func (e *Engine) namesakes(r Reader, name string) (n namesakes, err error) {
	n.name = name
	ids, err := r.RoomsNamed(name)
	if err != nil {
		return n, err
	}
	if n.present, err = Each(ids, r.Room); err != nil {
		return n, err
	}
	n.present = slices.DeleteFunc(n.present, func(r Room) bool { return r.Name != name }) // shown with a suffix
	// The history comes second, so that a room that is renamed meanwhile is in one of the lists.
	if ids, err = e.store.RoomsEverNamed(name); err != nil {
		return n, err
	}
	n.more = len(ids) > MaxNameHistory
	for _, id := range ids {
		if slices.ContainsFunc(n.present, func(r Room) bool { return r.ID == id }) {
			continue
		}
		state, err := e.store.RoomState(id)
		if err != nil && !errors.Is(err, ErrNotFound) {
			return n, err
		}
		switch {
		case !state.Private:
		case (state.Name == name || state.Name == ErasedName(name)) && state.Deleted != 0:
			n.former = append(n.former, formerRoom{id, state.Deleted})
		default:
			n.former = append(n.former, formerRoom{id, state.Named})
		}
	}
	return n, nil
}

// withKey adds the last room of a key that equals the name: a caller may mean that room, whatever
// its own name is.
func (e *Engine) withKey(r Reader, n namesakes, k keyedRoom) (namesakes, error) {
	switch k.State {
	case KeyInUse:
		n.keyed = k.Id
		n.former = slices.DeleteFunc(n.former, func(f formerRoom) bool { return f.id == k.Id })
		if !slices.ContainsFunc(n.present, func(r Room) bool { return r.ID == k.Id }) {
			room, err := r.Room(k.Id)
			n.present = append(n.present, room)
			return n, err
		}
	case KeyDeleted:
		state, err := e.store.RoomState(k.Id)
		n.former = append(n.former, formerRoom{k.Id, state.Deleted})
		return n, err
	}
	return n, nil
}

// candidates returns the rooms that have or had a text as name or key.
func (e *Engine) candidates(ref string) (namesakes, error) {
	n, err1 := e.namesakes(e.store, NormalName(ref))
	k, err2 := e.RoomOfKey(e.store, ref)
	if err := FirstError(err1, err2); err != nil {
		return n, err
	}
	return e.withKey(e.store, n, k)
}

// unused reports whether no room has the name, and no private room ever had it.
func (n *namesakes) unused() bool { return len(n.present) == 0 && len(n.former) == 0 && !n.more }

// rivalsOf lists the other private rooms that have or had the name.
func (n *namesakes) rivalsOf(room ID) (rivals []ID) {
	for _, r := range n.present {
		if r.Private && r.ID != room {
			rivals = append(rivals, r.ID)
		}
	}
	for _, f := range n.former {
		if f.id != room {
			rivals = append(rivals, f.id)
		}
	}
	return rivals
}

// only returns the room that the name stands for if any room could be meant.
func (e *Engine) only(n namesakes) (ID, error) {
	switch len(n.present) {
	case 0:
		return ID{}, ErrNotFound
	case 1:
		return e.inheriting(n, n.present[0].ID, n.rivalsOf(n.present[0].ID))
	}
	return ID{}, errSeveralRooms
}

// inheriting returns room if it may stand for the name in place of some private rooms.
func (e *Engine) inheriting(n namesakes, room ID, rivals []ID) (ID, error) {
	if len(rivals) == 0 && !n.more || room == n.keyed {
		return room, nil
	}
	by, admin, err := e.namer(room, n.name)
	switch {
	case errors.Is(err, ErrNotFound) || err == nil && n.more && !admin:
		return ID{}, errReusedName
	case err != nil || admin:
		return room, err
	}
	for _, id := range rivals {
		if role, err := e.store.Role(id, by); err != nil || role != RoleOwner {
			return ID{}, FirstError(err, errReusedName)
		}
	}
	return room, nil
}

// adminNames remembers that an administrator named a private room, for when they are none any more.
var adminNames = RecordType[naming]{Name: "room.admin_name", Owner: lifecycle.Room, Refs: lifecycle.Refs{"by": lifecycle.WeakUser}}

type naming struct {
	Name string `json:"name"` // as ErasedName, because the record outlives its room
	By   ID     `json:"by"`
}

// NamedPrivate is called after a user has given a private room a name.
func (b *Batch) NamedPrivate(room, by ID, name string) error {
	if u, err := b.Tx.User(by); err != nil || !u.Admin() {
		return IgnoreNotFound(err) // the operator has no account
	}
	return adminNames.SetIn(b, OfRoom(room), "", naming{ErasedName(name), by})
}

// namer returns who gave a room its name, and whether they are or were then an administrator.
func (e *Engine) namer(room ID, name string) (user ID, admin bool, err error) {
	if user, _, err = e.store.NamedBy(room, name); err != nil || user.IsZero() {
		return user, err == nil, err
	}
	u, err := e.store.User(user)
	if err != nil || u.Admin() {
		return user, u.Admin(), err
	}
	named, _, err := adminNames.GetOf(e.store, room, "")
	return user, named == naming{ErasedName(name), user}, err
}

var (
	errSeveralRooms = &Error{Code: CodeConflict, Message: "several rooms have this name: specify one by its id"}
	errReusedName   = &Error{Code: CodeConflict, Message: "this name may also refer to another, private room: specify the room by its id"}
)

// parseRoomRef resolves an ID, a key, or a name with a suffix. For a plain name, done is false.
func (e *Engine) parseRoomRef(ref string) (id ID, done bool, err error) {
	if id, err := ParseID(ref); err == nil {
		return id, true, nil
	}
	if key, ok := strings.CutPrefix(ref, KeyPrefix); ok {
		k, err := e.RoomOfKey(e.store, key)
		if err == nil && k.State != KeyInUse {
			err = ErrNotFound
		}
		return k.Id, true, err
	}
	if strings.Contains(ref, "~") {
		id, err := e.store.RoomNamed(NormalName(ref))
		return id, true, err
	}
	return ID{}, false, nil
}

// FindRoom returns the ID of a room, given its ID, its name, "key:" and its key, or else its title, for
// callers who manage all rooms. It does not check whether the caller may see the room. An ambiguous name
// or title returns a conflict.
func (e *Engine) FindRoom(ref string) (ID, error) {
	if id, done, err := e.parseRoomRef(ref); done {
		return id, err
	}
	n, err := e.candidates(ref)
	if err != nil {
		return ID{}, err
	}
	if n.unused() {
		return e.findShown(ref)
	}
	id, err := e.only(n)
	if errors.Is(err, errSeveralRooms) { // any conflict
		ids := make([]string, len(n.present))
		for i, r := range n.present {
			if ids[i] = r.ID.String(); r.ID == n.keyed {
				ids[i] = KeyPrefix + ref
			}
		}
		err = &Error{Code: CodeConflict, Message: fmt.Sprintf("%s (%s)", AsError(err).Message, someOf(ids))}
	}
	return id, err
}

// maxNamesakesShown is how many candidates an error lists.
const maxNamesakesShown = 5

// someOf lists the first few candidates for an ambiguous name.
func someOf(candidates []string) string {
	if len(candidates) > maxNamesakesShown {
		candidates = append(candidates[:maxNamesakesShown], "...")
	}
	return strings.Join(candidates, ", ")
}

// FindRoomOf returns the ID of a room that a user names, by its ID, its displayed name or "key:" and
// its key. A name that the user's token claims stands for the room of that claim. Any other name
// stands for the room that the user is in, else for the public one. An ambiguous name returns a
// conflict.
//
// FindRoomOf does not check an ID. For a name or key of a room that is hidden from the user it
// returns ErrNotFound, so that no later error reveals the room. Administrators may know of all rooms.
func (e *Engine) FindRoomOf(who *Identity, ref string) (ID, error) {
	if id, err := ParseID(ref); err == nil {
		return id, nil
	}
	id, err := e.findRoomOf(who, ref)
	if err != nil {
		return ID{}, err
	}
	if role, err := e.store.Role(id, who.User); err != nil || role != RoleNone || e.Administers(who) == nil {
		return id, err
	}
	if _, err := e.Readable(who, id); err != nil {
		return ID{}, err
	}
	return id, nil
}

func (e *Engine) findRoomOf(who *Identity, ref string) (ID, error) {
	if c, ok := who.claimOf(ref); ok {
		return e.findClaimed(who, c)
	}
	if id, done, err := e.parseRoomRef(ref); done {
		return id, err
	}
	n, err := e.candidates(ref)
	if err != nil {
		return ID{}, err
	}
	return e.meantBy(who, n)
}

// meantBy returns the room that a name stands for when a user gives it.
func (e *Engine) meantBy(who *Identity, n namesakes) (ID, error) {
	if len(n.present) == 1 && len(n.former) == 0 && !n.more {
		return n.present[0].ID, nil
	}
	room, err := e.joinedOf(who.User, n.present)
	all := false // every private room is a rival, not only those that the user was in
	if errors.Is(err, ErrNotFound) {
		i := slices.IndexFunc(n.present, func(r Room) bool { return !r.Private })
		if i < 0 || e.Restricted(who) {
			return ID{}, ErrNotFound
		}
		room, all, err = n.present[i].ID, e.Administers(who) == nil, nil
	}
	if err != nil {
		return ID{}, err
	}
	rivals := slices.DeleteFunc(n.rivalsOf(room), func(id ID) bool {
		changed, readErr := e.store.RoleChanged(id, who.User)
		err = FirstError(err, readErr)
		return !all && changed == 0
	})
	if err != nil {
		return ID{}, err
	}
	return e.inheriting(n, room, rivals)
}

// joinedOf returns the only one of some rooms that a user is in.
func (e *Engine) joinedOf(user ID, rooms []Room) (joined ID, err error) {
	for _, r := range rooms {
		switch role, err := e.store.Role(r.ID, user); {
		case err != nil:
			return ID{}, err
		case role == RoleNone:
		case !joined.IsZero():
			return ID{}, errSeveralRooms
		default:
			joined = r.ID
		}
	}
	if joined.IsZero() {
		err = ErrNotFound
	}
	return joined, err
}
