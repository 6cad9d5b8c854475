package core

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
)

const (
	MaxDirect = 16 // users of a direct room
	RoomsPage = 200
)

// NewRoom describes a room to create. Without a Name, it is derived from Title.
type NewRoom struct {
	Name    string
	Topic   string
	Private bool
	Title   string
	// Key is a backend's own identifier of the room. Only administrators may give one. If the key has
	// a room, that room is returned.
	Key string

	Data AppData
}

// RoomChange lists what to change of a room. Nil fields stay as they are, except that a new title
// replaces a name that was derived from the old title, and a new name alone removes the title:
// clients that know only names show it.
type RoomChange struct {
	Name    *string
	Topic   *string
	Private *bool
	Title   *string
	Data    AppData // empty: it stays; null removes it
}

// Room returns a room as the caller sees it.
func (e *Engine) Room(who *Identity, room ID) (RoomView, error) {
	r, role, err := e.Enter(who, room, ActRead)
	if err != nil {
		return RoomView{}, err
	}
	return e.ViewOf(r, role, who.User)
}

// ViewOf adds to a room what only this user sees.
func (e *Engine) ViewOf(r Room, role Role, user ID) (RoomView, error) {
	v := RoomView{Room: r, Role: role}
	last, err := e.store.Last(r.ID)
	if err != nil {
		return v, err
	}
	if role != RoleNone {
		var u Unread
		u, err = e.markers.unread(r.ID, user)
		v.Unread, v.Mentions, v.LastRead = u.Messages, u.Mentions, u.LastRead
		last = cmp.Or(u.Through, last) // clients count the messages after it themselves
	}
	if !last.IsZero() {
		v.Last = &Last{ID: last, At: last.Time()}
	}
	return v, err
}

// JoinedRooms lists a user's rooms in order of ID, starting after a given one. next is the
// ID to continue after; zero at the end.
func (e *Engine) JoinedRooms(user, after ID, limit int) (rooms []RoomView, next ID, err error) {
	ms, err := e.store.RoomsOf(user, after, limit+1)
	if err != nil {
		return nil, ID{}, err
	}
	if len(ms) > limit {
		ms = ms[:limit]
		next = ms[limit-1].Room
	}
	for _, m := range ms {
		r, err := e.store.Room(m.Room)
		if errors.Is(err, ErrNotFound) {
			continue // deleted after the list was read
		}
		if err != nil {
			return nil, ID{}, err
		}
		v, err := e.ViewOf(r, m.Role, user)
		if err != nil {
			return nil, ID{}, err
		}
		rooms = append(rooms, v)
	}
	return rooms, next, nil
}

// PublicRooms lists the public rooms, each as the caller sees it.
func (e *Engine) PublicRooms(who *Identity, after string, limit int) (views []RoomView, next string, err error) {
	if e.Restricted(who) {
		return nil, "", nil
	}
	rooms, next, err := e.store.PublicRooms(after, limit)
	for _, r := range rooms {
		role, err := e.store.Role(r.ID, who.User)
		if err != nil {
			return nil, "", err
		}
		v, err := e.ViewOf(r, role, who.User)
		if err != nil {
			return nil, "", err
		}
		views = append(views, v)
	}
	return views, next, err
}

// Viewed returns a room as it is after a write, even if the write ended the caller's
// access.
func (e *Engine) Viewed(who *Identity, id ID, receipt Receipt, err error) (RoomView, Receipt, error) {
	if err != nil {
		return RoomView{}, Receipt{}, err
	}
	r, err := e.store.Room(id)
	if err != nil {
		return RoomView{}, Receipt{}, err
	}
	role, err := e.store.Role(id, who.User)
	if err != nil {
		return RoomView{}, Receipt{}, err
	}
	v, err := e.ViewOf(r, role, who.User)
	return v, receipt, err
}

// DirectRoom returns the only direct room whose members are exactly the caller and these
// users. It creates the room if there is none.
func (e *Engine) DirectRoom(ctx context.Context, who *Identity, users []ID) (RoomView, Receipt, error) {
	all := append([]ID{who.User}, users...)
	slices.SortFunc(all, ID.Compare)
	all = slices.Compact(all)
	if len(all) < 2 || len(all) > MaxDirect {
		return RoomView{}, Receipt{}, InvalidField("users", "malformed", fmt.Sprintf("specify 1 to %d other users", MaxDirect-1))
	}
	if err := e.mayContact(who, all); err != nil {
		return RoomView{}, Receipt{}, err
	}
	members := make([]MemberRole, len(all))
	for i, u := range all {
		if err := e.CheckUser(u); err != nil {
			return RoomView{}, Receipt{}, err
		}
		members[i] = MemberRole{u, RoleMember}
	}
	id := IDOfDirectRoom(all)
	exists, err := e.store.RoomExists(id)
	added := make([]addition, len(all))
	for i := 0; err == nil && !exists && i < len(all); i++ {
		if err = e.Accepts(all[i], who.User); err == nil {
			added[i], err = e.mayBeAdded(all[i], who.User, len(all))
		}
	}
	if err != nil {
		return RoomView{}, Receipt{}, err
	}
	if exists { // a caller who has left it comes back, and nobody else does
		if _, err := e.store.Room(id); err != nil {
			return RoomView{}, Receipt{}, err
		}
		receipt, err := e.WriteRole(ctx, who, id, who.User, RoleMember)
		return e.Viewed(who, id, receipt, err)
	}
	receipt, err := e.Write(ctx, func(b *Batch) error {
		if exists, err := b.Tx.RoomExists(id); err != nil || exists {
			return err
		}
		for _, a := range added {
			if err := a.admit(b); err != nil {
				return err
			}
		}
		err := b.Append(&Event{Kind: KindRoomCreated, Room: id, User: who.User, Payload: &RoomCreated{Private: true, Direct: true, Members: members}})
		for i := 0; err == nil && i < len(added); i++ {
			err = added[i].store(b, id)
		}
		return err
	})
	return e.Viewed(who, id, receipt, err)
}

// IDOfDirectRoom returns the ID of the direct room of some users, who are in order.
func IDOfDirectRoom(users []ID) ID {
	key := make([]byte, 0, len(users)*len(ID{}))
	for _, u := range users {
		key = append(key, u[:]...)
	}
	return DerivedID("direct", string(key))
}

// UpdateRoom changes a room's name, topic, data or privacy. Only owners may make a private room
// public: everybody can then read its whole past.
func (e *Engine) UpdateRoom(ctx context.Context, who *Identity, room ID, c RoomChange) (RoomView, Receipt, error) {
	r, role, err := e.Enter(who, room, ActRename)
	if role < RoleModerator { // an administrator
		ctx = Auditing(ctx, who, AuditEntry{Action: "change_room"})
	}
	if err == nil && r.Private && c.Private != nil && !*c.Private {
		if _, _, err = e.Enter(who, room, actOpen); errors.Is(err, ErrForbidden) {
			err = ErrOpening
		}
	}
	if err == nil {
		c, err = CheckedChange(c)
	}
	if err == nil {
		err = e.chargeRoom(who, r, c)
	}
	if err != nil {
		return RoomView{}, Receipt{}, err
	}
	if c == (RoomChange{}) {
		receipt, err := e.Settled(ctx)
		return e.Viewed(who, room, receipt, err)
	}
	receipt, err := e.Write(ctx, func(b *Batch) error { return e.ChangeRoom(b, who.User, r, c) })
	return e.Viewed(who, room, receipt, err)
}

// CheckedChange returns a change with its values as they are stored, or why they cannot be.
func CheckedChange(c RoomChange) (_ RoomChange, err error) {
	if c.Name != nil {
		name := NormalName(*c.Name)
		c.Name, err = &name, checkName("name", name)
	}
	if err == nil && c.Title != nil {
		title := strings.TrimSpace(*c.Title)
		c.Title, err = &title, checkTitle(title)
	}
	if err == nil && c.Topic != nil {
		err = CheckText("topic", *c.Topic, 0, maxTopic)
	}
	if err == nil && c.Data != "" {
		var data string
		data, err = compactData(string(c.Data))
		c.Data = AppData(cmp.Or(data, "null"))
	}
	return c, err
}

// ErrOpening refuses to make a private room public.
var ErrOpening = &Error{Code: CodeForbidden, Message: "only owners may make a private room public: everybody could read its whole history"}

// DeleteRoom permanently deletes a room.
func (e *Engine) DeleteRoom(ctx context.Context, who *Identity, room ID) (Receipt, error) {
	if _, _, err := e.Enter(who, room, actDeleteRoom); err != nil {
		return Receipt{}, err
	}
	return e.Write(Auditing(ctx, who, AuditEntry{Action: "delete_room"}), func(b *Batch) error {
		return b.Append(&Event{Kind: KindRoomDeleted, Room: room, User: who.User, Payload: &RoomDeleted{By: who.User}})
	})
}

// Join makes the caller a member. If they are one already, nothing changes.
func (e *Engine) Join(ctx context.Context, who *Identity, room ID) (RoomView, Receipt, error) {
	_, role, err := e.Enter(who, room, actJoin)
	if err != nil {
		return RoomView{}, Receipt{}, err
	}
	if role != RoleNone {
		receipt, err := e.Settled(ctx)
		return e.Viewed(who, room, receipt, err)
	}
	if err := e.MayJoin(who.User, false); err != nil {
		return RoomView{}, Receipt{}, err
	}
	receipt, err := e.Write(ctx, func(b *Batch) error {
		if err := RefuseBanned(b.Tx, room, who.User, errRoomBan); err != nil {
			return err
		}
		return b.Join(room, who.User, RoleMember, who.User)
	})
	return e.Viewed(who, room, receipt, err)
}

// Join adds a member, whose read marker starts at the newest message, so that older ones do
// not count as unread.
func (b *Batch) Join(room, user ID, role Role, by ID) error {
	if had, err := b.Tx.Role(room, user); err != nil || had != RoleNone {
		return err
	}
	last, err := b.lastOf(room)
	if err != nil {
		return err
	}
	err = b.Append(&Event{Kind: KindMemberSet, Room: room, User: user, Payload: &MemberSet{Role: role, By: by}})
	if err != nil || last.IsZero() {
		return err
	}
	return b.Append(&Event{Kind: KindRead, Room: room, User: user, Payload: &Read{Message: last}})
}

// lastOf returns the newest message that a room had before the batch.
func (b *Batch) lastOf(room ID) (last ID, err error) {
	last, ok := b.lasts[room]
	if ok {
		return last, nil
	}
	if last, err = b.k.store.Last(room); err == nil {
		if b.lasts == nil {
			b.lasts = map[ID]ID{}
		}
		b.lasts[room] = last
	}
	return last, err
}

// Leave ends the caller's membership.
func (e *Engine) Leave(ctx context.Context, who *Identity, room ID) (Receipt, error) {
	if _, _, err := e.Enter(who, room, actLeave); err != nil {
		return Receipt{}, err
	}
	return e.WriteRole(ctx, who, room, who.User, RoleNone)
}

// WriteRole gives a user a role in a room, unless they are banned from it. The caller checks rights.
func (e *Engine) WriteRole(ctx context.Context, who *Identity, room, user ID, role Role) (Receipt, error) {
	return e.Write(ctx, func(b *Batch) error {
		if role != RoleNone {
			if err := RefuseBanned(b.Tx, room, user, ErrRoomBanned); err != nil {
				return err
			}
		}
		return b.setRole(room, user, role, who.User)
	})
}

func (b *Batch) setRole(room, user ID, role Role, by ID) error {
	had, err := b.Tx.Role(room, user)
	if err != nil || had == role {
		return err
	}
	if had == RoleNone {
		return b.Join(room, user, role, by)
	}
	return b.changeRole(room, user, role, by)
}

// SetMember adds a user to a room or changes their role. Only owners can assign roles above
// member.
func (e *Engine) SetMember(ctx context.Context, who *Identity, room, user ID, role Role) (Receipt, error) {
	if role == RoleNone || role > RoleOwner {
		return Receipt{}, InvalidField("role", "required", "role must be owner, moderator or member")
	}
	if err := FirstError(e.mayKnow(who, user), e.CheckUser(user)); err != nil {
		return Receipt{}, err
	}
	had, err := e.store.Role(room, user)
	if err != nil {
		return Receipt{}, err
	}
	a := actInvite
	if role > RoleMember || had > RoleMember {
		a = actPromote
		ctx = Auditing(ctx, who, AuditEntry{Action: "set_member", User: user, Details: map[string]string{"role": role.String()}})
	}
	var added addition
	if _, _, err = e.Enter(who, room, a); err == nil && had == RoleNone {
		if err = e.Accepts(user, who.User, room); err == nil {
			added, err = e.mayBeAdded(user, who.User, 0)
		}
	}
	if err != nil {
		return Receipt{}, err
	}
	return e.Write(ctx, func(b *Batch) error {
		if err := FirstError(RefuseBanned(b.Tx, room, user, ErrRoomBanned), added.admit(b)); err != nil {
			return err
		}
		if err := b.setRole(room, user, role, who.User); err != nil {
			return err
		}
		return added.store(b, room)
	})
}

// CheckUser returns ErrNotFound if there was never such a user, and a conflict if they were
// deleted.
func (e *Engine) CheckUser(user ID) error {
	st, err := e.store.Standing(user)
	if err == nil && st.Deleted {
		err = ErrDeleted
	}
	return err
}

// RemoveMember removes a member from a room. Moderators can remove members, and owners
// everybody.
func (e *Engine) RemoveMember(ctx context.Context, who *Identity, room, user ID) (Receipt, error) {
	had, err := e.store.Role(room, user)
	if err != nil {
		return Receipt{}, err
	}
	a := actRemove
	switch {
	case user == who.User:
		a = actLeave
	case had > RoleMember:
		a = actPromote
	}
	if _, _, err := e.Enter(who, room, a); err != nil {
		return Receipt{}, err
	}
	if had == RoleNone {
		return Receipt{}, ErrNotFound
	}
	if user != who.User {
		ctx = Auditing(ctx, who, AuditEntry{Action: "remove_member", User: user})
	}
	return e.WriteRole(ctx, who, room, user, RoleNone)
}

// Members lists a room's members in order of ID, starting after a given one. Callers who are
// in the room see their presence; in a direct room only that of members who have taken part
// in it, or who share another room with the caller.
func (e *Engine) Members(who *Identity, room, after ID, limit int) (members []Member, more bool, err error) {
	r, role, err := e.Enter(who, room, ActRead)
	if err != nil {
		return nil, false, err
	}
	members, err = e.store.Members(room, after, limit+1)
	if err != nil {
		return nil, false, err
	}
	if more = len(members) > limit; more {
		members = members[:limit]
	}
	for i := range members {
		if role == RoleNone {
			break
		}
		shown, err := e.sees(who.User, members[i].ID, r)
		if err != nil {
			return nil, false, err
		}
		if shown {
			members[i].Status = e.StatusOf(members[i].ID)
		}
	}
	return members, more, nil
}
