package rooms

import (
	"context"

	"github.com/klatch-chat/klatch/internal/core"
	"github.com/klatch-chat/klatch/internal/features/groups"
)

// ErrRoomBanned refuses to add a user who is banned from the room.
var ErrRoomBanned = &core.Error{Code: core.CodeConflict, Message: "the user is banned from this room: lift the ban first"}

// Join makes the caller a member. If they are one already, nothing changes.
func Join(ctx context.Context, e *core.Engine, who *core.Identity, room core.ID) (core.RoomView, core.Receipt, error) {
	_, role, err := e.Enter(who, room, core.ActJoin)
	if err != nil {
		return core.RoomView{}, core.Receipt{}, err
	}
	if role != core.RoleNone {
		receipt, err := e.Settled(ctx)
		return Viewed(e, who, room, receipt, err)
	}
	if err := MayJoin(e, who.User, false); err != nil {
		return core.RoomView{}, core.Receipt{}, err
	}
	receipt, err := e.Write(ctx, func(b *core.Batch) error {
		if err := core.RefuseBanned(b.Tx, room, who.User, core.ErrRoomBan); err != nil {
			return err
		}
		return groups.Join(b, room, who.User, who.User)
	})
	return Viewed(e, who, room, receipt, err)
}

// Leave ends the caller's membership.
func Leave(ctx context.Context, e *core.Engine, who *core.Identity, room core.ID) (core.Receipt, error) {
	if _, _, err := e.Enter(who, room, core.ActLeave); err != nil {
		return core.Receipt{}, err
	}
	return WriteRole(ctx, e, who, room, who.User, core.RoleNone)
}

// WriteRole gives a user a role in a room, unless they are banned from it. The caller checks rights.
func WriteRole(ctx context.Context, e *core.Engine, who *core.Identity, room, user core.ID, role core.Role) (core.Receipt, error) {
	return e.Write(ctx, func(b *core.Batch) error {
		if role != core.RoleNone {
			if err := core.RefuseBanned(b.Tx, room, user, ErrRoomBanned); err != nil {
				return err
			}
		}
		return groups.SetRole(b, room, user, role, who.User)
	})
}

// SetMember adds a user to a room or changes their role. Only owners can assign roles above
// member.
func SetMember(ctx context.Context, e *core.Engine, who *core.Identity, room, user core.ID, role core.Role) (core.Receipt, error) {
	if role == core.RoleNone || role > core.RoleOwner {
		return core.Receipt{}, core.InvalidField("role", "required", "role must be owner, moderator or member")
	}
	if err := core.FirstError(e.MayKnow(who, user), CheckUser(e, user)); err != nil {
		return core.Receipt{}, err
	}
	had, err := e.Store().Role(room, user)
	if err != nil {
		return core.Receipt{}, err
	}
	a := core.ActInvite
	if role > core.RoleMember || had > core.RoleMember {
		a = core.ActPromote
		ctx = core.Auditing(ctx, who, core.AuditEntry{Action: "set_member", Room: room, User: user, Details: map[string]string{"role": role.String()}})
	}
	var added addition
	r, _, err := e.Enter(who, room, a)
	if a == core.ActInvite {
		err = OrAsMember(e, who, room, err)
	} else if err == nil {
		err = checkRole(e, who.User, r, user, had, role)
	}
	if err == nil && had == core.RoleNone {
		if err = e.Accepts(user, who.User, room); err == nil {
			added, err = mayBeAdded(e, user, who.User, 0)
		}
	}
	if err != nil {
		return core.Receipt{}, err
	}
	return e.Write(ctx, func(b *core.Batch) error {
		if err := core.FirstError(core.RefuseBanned(b.Tx, room, user, ErrRoomBanned), added.admit(b)); err != nil {
			return err
		}
		if err := groups.SetRole(b, room, user, role, who.User); err != nil {
			return err
		}
		return added.store(b, room)
	})
}

// RemoveMember removes a member from a room. Moderators can remove members, and owners
// everybody.
func RemoveMember(ctx context.Context, e *core.Engine, who *core.Identity, room, user core.ID) (core.Receipt, error) {
	had, err := e.Store().Role(room, user)
	if err != nil {
		return core.Receipt{}, err
	}
	a := core.ActRemove
	switch {
	case user == who.User:
		a = core.ActLeave
	case had > core.RoleMember:
		a = core.ActPromote
	}
	if _, _, err := e.Enter(who, room, a); err != nil {
		return core.Receipt{}, err
	}
	if had == core.RoleNone {
		return core.Receipt{}, core.ErrNotFound
	}
	if user != who.User {
		ctx = core.Auditing(ctx, who, core.AuditEntry{Action: "remove_member", Room: room, User: user})
	}
	return WriteRole(ctx, e, who, room, user, core.RoleNone)
}

// Members lists a room's members in order of ID, starting after a given one. Callers who are
// in the room see their presence; in a direct room only that of members who have taken part
// in it, or who share another room with the caller.
func Members(e *core.Engine, who *core.Identity, room, after core.ID, limit int) (members []core.Member, more bool, err error) {
	r, role, err := e.Enter(who, room, core.ActRead)
	if err != nil {
		return nil, false, err
	}
	members, err = e.Store().Members(room, after, limit+1)
	if err != nil {
		return nil, false, err
	}
	if more = len(members) > limit; more {
		members = members[:limit]
	}
	if err := addStatuses(e, who, r, role, members); err != nil {
		return nil, false, err
	}
	return members, more, groups.Label(e, who, room, members)
}

// addStatuses adds the presence that a caller with a role in the room may see.
func addStatuses(e *core.Engine, who *core.Identity, r core.Room, role core.Role, members []core.Member) error {
	if role == core.RoleNone {
		return nil
	}
	ids := make([]core.ID, len(members))
	for i := range members {
		ids[i] = members[i].ID
	}
	statuses, err := e.StatusesIn(r, who.User, ids)
	for i, status := range statuses {
		members[i].Status = status
	}
	return err
}

// CheckUser returns core.ErrNotFound if there was never such a user, and a conflict if they were deleted.
func CheckUser(e *core.Engine, user core.ID) error {
	st, err := e.Store().Standing(user)
	if err == nil && st.Deleted {
		err = core.ErrDeleted
	}
	return err
}
