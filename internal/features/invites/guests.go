package invites

import (
	"fmt"
	"slices"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/features/guests"
	"github.com/klatch-chat/klatch/internal/lifecycle"
)

// An invitation for guests names their rooms. Released versions would admit a member with it, so it has
// a limited token, which they refuse, and its code is in a type of record that they do not read.

const maxGuestRooms = 20

var (
	guestCodes = engine.RecordType[engine.ID]{Name: "server.guest-invite-code", Owner: lifecycle.Server, Refs: lifecycle.Refs{"": lifecycle.Other}}
	guestRooms = engine.RecordType[[]engine.ID]{ // by invitation
		Name: "server.guest-invite", Owner: lifecycle.Server, Key: lifecycle.Key{lifecycle.Other},
		Refs: lifecycle.Refs{"": lifecycle.WeakRoom},
	}
)

// ForGuest reports whether an invitation admits guests.
func ForGuest(invite engine.Claims) bool { return len(invite.GuestRooms) > 0 }

// Welcome gives a new account the role and rooms of an invitation for guests, or else the default rooms.
// It also stores the address to which the invitation was mailed.
func Welcome(b *engine.Batch, user engine.ID, invite engine.Claims) error {
	if err := noteRecipient(b, user, invite); err != nil {
		return err
	}
	if err := keepAddress(b, user, invite); err != nil {
		return err
	}
	if ForGuest(invite) {
		return guests.Welcome(b, user, user, invite.GuestRooms...)
	}
	return b.Welcome(user)
}

// Pending reports whether an invitation can still admit a guest to a room.
func Pending(e *engine.Engine, room engine.ID) (bool, error) {
	list, err := guestRooms.List(e.Store(), engine.OfServer)
	for _, r := range list {
		id, bad := engine.ParseID(r.Key)
		if bad != nil || !slices.Contains(r.Value, room) {
			continue
		}
		if i, err := e.Store().Invitation(id); err != nil || isOpen(e, i) {
			return err == nil, err
		}
	}
	return false, err
}

// findGuestRooms returns the rooms of a new invitation; nil if refs is.
func findGuestRooms(e *engine.Engine, refs []string) ([]engine.ID, error) {
	switch {
	case refs == nil:
		return nil, nil
	case len(refs) == 0: // must not invite a member
		return nil, feature.Invalid("guest_rooms", "required", "a guest needs at least one room")
	case len(refs) > maxGuestRooms:
		return nil, feature.Invalid("guest_rooms", "too_long", fmt.Sprintf("an invitation can name at most %d rooms", maxGuestRooms))
	}
	var ids []engine.ID
	for _, ref := range refs {
		id, err1 := e.FindRoom(ref)
		room, err2 := e.Store().Room(id)
		if err := engine.FirstError(err1, err2); err != nil {
			return nil, feature.Unknown("guest_rooms", "room", err)
		}
		if room.Direct || room.Archived {
			return nil, feature.Invalid("guest_rooms", "malformed", "nobody can be invited to a direct or archived room")
		}
		ids = append(ids, id)
	}
	slices.SortFunc(ids, engine.ID.Compare)
	return slices.Compact(ids), nil
}

func storeGuestCode(b *engine.Batch, code string, invite engine.Claims) error {
	if err := guestRooms.SetIn(b, engine.OfServer, invite.ID.String(), invite.GuestRooms); err != nil {
		return err
	}
	return guestCodes.SetIn(b, engine.OfServer, inviteCodeKey(code), invite.ID)
}

func findGuestCode(from engine.Reader, code string) (invite engine.ID, _ []engine.ID, _ error) {
	invite, _, err1 := guestCodes.Get(from, engine.OfServer, inviteCodeKey(code))
	rooms, _, err2 := guestRooms.Get(from, engine.OfServer, invite.String())
	if len(rooms) == 0 {
		return invite, nil, engine.FirstError(err1, err2, engine.ErrNotFound)
	}
	return invite, rooms, nil
}
