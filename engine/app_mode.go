package engine

import (
	"errors"

	"github.com/klatch-chat/klatch/internal/lifecycle"
)

// App mode (Engine.AppMode) is for chat inside another app, whose users are strangers to each other.
// Administrators, which includes the app's backend, and the claims of its tokens decide who talks to
// whom. Every other user is restricted:
//
//   - A room exists for them only while they are in it, also a public one.
//   - Another user exists for them only while both are in a room. Strangers and unknown names
//     return the same errors. A room names its former members until they change their profile.
//   - They create no rooms, and change no membership and no name. The exception is a direct room of
//     two people who share another room. It accepts posts only as long as they do, unless the
//     backend has opened it (Introductions).
//   - An archived room is frozen: they delete nothing in it, and it permits no direct room.
//
// The mode changes no data. It restricts requests, so it also applies to what existed before.

var (
	errBackendOnly = &Error{Code: CodeForbidden, Message: "in app mode only the backend creates, changes and deletes rooms, and decides who is in them"}
	errNoContact   = &Error{Code: CodeForbidden, Message: "in app mode a direct room is for two people, and only while they share another room that is not archived"}
)

// Introductions mark the direct rooms that a backend has opened. Their members need no other room.
var Introductions = RecordType[bool]{Name: "room.introduced", Owner: lifecycle.Room}

// Introduced reports whether a backend has opened a direct room.
func (e *Engine) Introduced(room ID) (bool, error) {
	_, found, err := Introductions.Get(e.store, OfRoom(room), "")
	return found, err
}

// Restricted reports whether the caller is a guest or app mode restricts them, or their account cannot be read.
func (e *Engine) Restricted(who *Identity) bool {
	return e.AppMode() && e.Administers(who) != nil || e.IsGuest(who.User)
}

// allowInApp applies the restrictions to an action in a room, before the table of permissions.
func (e *Engine) allowInApp(who *Identity, a action, r Room, role Role) error {
	switch {
	case role == RoleNone:
		if e.Restricted(who) {
			return ErrNotFound
		}
	case a == ActDeleteOwn || a == ActDeleteOthers:
		if !e.Restricted(who) {
			return nil
		}
		if r.Archived {
			return ErrArchived
		}
		return e.May(e.store, who, PermitDeleteOwn) // a room's moderators are users of the app too
	case a == ActPost || a == ActReply || a == ActReact || a == ActEditOwn:
		return e.mayContactInApp(who, r)
	case a == ActLeave && r.Direct:
	case a == ActLeave || a == ActRename || a == ActHide || a == ActOpen || a == ActInvite || a == ActPromote || a == ActRemove || a == ActDeleteRoom:
		if e.Restricted(who) {
			return errBackendOnly
		}
	}
	return nil
}

// MayKnow returns ErrNotFound if a user is hidden from a restricted caller.
func (e *Engine) MayKnow(who *Identity, user ID) error {
	if user == who.User || user == SystemUserID || !e.Restricted(who) {
		return nil
	}
	shared, err := e.sharesRoom(who.User, user, func(r Room) (bool, error) { return who.scope.covers(r.ID), nil })
	if err == nil && !shared {
		err = ErrNotFound
	}
	return err
}

// MayContact checks that the caller may open a direct room of some users, who include the caller.
func (e *Engine) MayContact(who *Identity, users []ID) error {
	if !e.Restricted(who) {
		return nil
	}
	if e.AppMode() { // there the row also closes the direct rooms that exist
		if err := e.May(e.store, who, PermitStartDirect); err != nil {
			return err
		}
	}
	for _, u := range users {
		if err := e.MayKnow(who, u); err != nil {
			return err
		}
	}
	switch pair := len(users) == 2; { // a larger one would introduce strangers
	case !e.AppMode() && pair:
		return nil
	case !e.AppMode():
		return errGuestGroup
	case !pair:
		return errNoContact
	}
	shared, err := e.sharesRoom(users[0], users[1], func(r Room) (bool, error) { return !r.Direct && !r.Archived, nil })
	if err == nil && !shared {
		err = errNoContact
	}
	return err
}

// mayContactIn checks that neither a block nor app mode keeps the caller from writing to a room.
func (e *Engine) mayContactIn(who *Identity, r Room) error {
	return FirstError(e.mayContactInApp(who, r), e.acceptsPost(who.User, r))
}

// mayContactInApp checks that the caller may still write to a room. They may always answer an
// administrator.
func (e *Engine) mayContactInApp(who *Identity, r Room) error {
	if !r.Direct || !e.AppMode() || !e.Restricted(who) {
		return nil
	}
	introduced, err := e.Introduced(r.ID)
	if err != nil || introduced {
		return err
	}
	recipients, err := e.recipientsIn(r)
	if err != nil {
		return err
	}
	var ids []ID
	for _, u := range recipients {
		if u.Admin() {
			return nil
		}
		ids = append(ids, u.ID)
	}
	err = e.MayContact(who, ids)
	if errors.Is(err, ErrNotFound) { // the other has closed the last room that they shared
		return errNoContact
	}
	return err
}

// recipientsIn returns the users whom a message in a direct room reaches, including its author.
func (e *Engine) recipientsIn(r Room) ([]User, error) {
	if r.Members < 2 {
		pair, err := pairOf(e.store, r.ID)
		if err != nil {
			return nil, err
		}
		if pair != nil {
			return e.UsersOf(pair)
		}
	}
	members, err := e.store.Members(r.ID, ID{}, MaxDirect)
	if err != nil {
		return nil, err
	}
	users := make([]User, len(members))
	for i, m := range members {
		users[i] = m.User
	}
	return users, nil
}

// hidesProfile reports whether app mode hides a user's profile from the members of a room: the user is
// not in it, and has changed the profile since they left.
func (e *Engine) hidesProfile(room, user ID) (bool, error) {
	if !e.AppMode() || user == SystemUserID {
		return false, nil
	}
	if role, err := e.store.Role(room, user); err != nil || role != RoleNone {
		return false, err
	}
	changed, err1 := e.store.ProfileChanged(user)
	left, err2 := e.store.RoleChanged(room, user)
	return changed != 0 && changed >= left, FirstError(err1, err2)
}

// withoutHidden returns the users whose profiles a room may show to the caller.
func (e *Engine) withoutHidden(who *Identity, room ID, users []ID) ([]ID, error) {
	if !e.AppMode() || !e.Restricted(who) {
		return users, nil
	}
	return Each(users, func(id ID) (ID, error) {
		hidden, err := e.hidesProfile(room, id)
		if err == nil && hidden {
			err = ErrNotFound
		}
		return id, err
	})
}

// UsersIn is UsersOf for users who have written, reacted or pinned in a room. In app mode it leaves out
// former members who have changed their profile since they left, unless the caller is an administrator.
func (e *Engine) UsersIn(who *Identity, room ID, ids []ID) ([]User, error) {
	ids, err := e.withoutHidden(who, room, ids)
	if err != nil {
		return nil, err
	}
	return e.UsersOf(ids)
}

// reportDefaultRooms warns of rooms that everybody joined before app mode was turned on.
func (e *Engine) reportDefaultRooms() error {
	ids, err := e.store.DefaultRooms()
	if err != nil {
		return err
	}
	rooms, err := Each(ids, e.store.Room)
	for _, r := range rooms {
		if r.Members > 1 {
			e.log.Warn("app mode: the members of this former default room see each other; delete it unless they should", "room", r.Name, "id", r.ID, "members", r.Members)
		}
	}
	return err
}
