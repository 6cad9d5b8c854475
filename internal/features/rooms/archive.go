package rooms

import (
	"context"
	"errors"
	"strconv"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/lifecycle"
)

// The people who may delete a room may also archive it, and bring it back. Owners cannot undo what an
// administrator has decided: they archive no default room, and bring back only a room that an owner archived.
//
// Rejected: marking the rooms that administrators archive. Released versions and imports write no mark.

// archivedByOwner is true while a room is archived because one of its owners chose that.
var archivedByOwner = engine.RecordType[bool]{Name: "room.archived_by_owner", Owner: lifecycle.Room}

var (
	errArchiveDefault  = &engine.Error{Code: engine.CodeConflict, Message: "new accounts join this room: only an administrator can archive it"}
	errArchivedByAdmin = &engine.Error{Code: engine.CodeForbidden, Message: "an administrator has archived this room: ask one to bring it back"}
)

// Archive makes a room read-only, or writable again, for one of its owners or an administrator.
func Archive(ctx context.Context, e *engine.Engine, who *engine.Identity, room engine.ID, archived bool) (engine.Receipt, error) {
	r, _, err := e.Enter(who, room, engine.ActDeleteRoom)
	if err != nil {
		return engine.Receipt{}, err
	}
	if err := e.ChargeArchiving(who, r); err != nil {
		return engine.Receipt{}, err
	}
	entry := engine.AuditEntry{Action: "change_room", Room: room, Details: map[string]string{"archived": strconv.FormatBool(archived)}}
	return e.Write(engine.Auditing(ctx, who, entry), func(b *engine.Batch) error {
		if e.AdministersIn(b.Tx, who) == nil {
			return ArchiveAsAdmin(b, who.User, room, archived)
		}
		return archiveAsOwner(b, who.User, room, archived)
	})
}

// ArchiveAsAdmin applies an administrator's decision. Archiving a room that an owner has archived keeps
// the owners from bringing it back.
func ArchiveAsAdmin(b *engine.Batch, admin, room engine.ID, archived bool) error {
	r, err := b.Tx.Room(room)
	if err != nil {
		return err
	}
	if err := markArchived(b, room, false); err != nil {
		return err
	}
	if r.Archived == archived {
		return nil
	}
	return appendArchived(b, admin, room, archived)
}

func archiveAsOwner(b *engine.Batch, owner, room engine.ID, archived bool) error {
	r, err := b.Tx.Room(room)
	if err != nil {
		return err
	}
	if r.Archived == archived {
		return nil
	}
	if err := ownerMayToggle(b.Tx, r); err != nil {
		return err
	}
	if err := markArchived(b, room, archived); err != nil {
		return err
	}
	return appendArchived(b, owner, room, archived)
}

// ownerMayToggle checks that an owner may archive an open room, or bring back an archived one.
func ownerMayToggle(in engine.Reader, r engine.Room) error {
	if r.Default {
		return errArchiveDefault
	}
	if !r.Archived {
		return nil
	}
	byOwner, _, err := archivedByOwner.GetOf(in, r.ID, "")
	if err != nil {
		return err
	}
	if !byOwner {
		return errArchivedByAdmin
	}
	return nil
}

// markArchived sets archivedByOwner, unless it has that value. So a backend's rooms get no record.
func markArchived(b *engine.Batch, room engine.ID, byOwner bool) error {
	stored, _, err := archivedByOwner.GetOf(b.Tx, room, "")
	if err != nil {
		return err
	}
	if stored == byOwner {
		return nil
	}
	return archivedByOwner.SetIn(b, engine.OfRoom(room), "", byOwner)
}

func appendArchived(b *engine.Batch, by, room engine.ID, archived bool) error {
	return b.Append(&engine.Event{Kind: engine.KindRoomArchived, Room: room, User: by, Payload: &engine.RoomArchived{Archived: archived, By: by}})
}

// mayToggleArchived reports whether Archive would change the room for a caller who may delete it.
func mayToggleArchived(e *engine.Engine, who *engine.Identity, r engine.Room) (bool, error) {
	if e.Administers(who) == nil {
		return true, nil
	}
	err := ownerMayToggle(e.Store(), r)
	if errors.Is(err, errArchiveDefault) || errors.Is(err, errArchivedByAdmin) {
		return false, nil
	}
	return err == nil, err
}

// countArchivedByOwners counts a user's rooms that owners have archived. It examines only the last
// maxRoomsPerUser archived rooms, because a backend may have archived any number.
func countArchivedByOwners(e *engine.Engine, user engine.ID) (int, error) {
	if e.AppMode() {
		return 0, nil
	}
	count, examined := 0, 0
	err := e.EachArchivedRoomOf(context.Background(), user, func(m engine.Membership, _ engine.ID) (bool, error) {
		byOwner, _, err := archivedByOwner.GetOf(e.Store(), m.Room, "")
		if err != nil {
			return false, err
		}
		if byOwner {
			count++
		}
		examined++
		return examined < maxRoomsPerUser, nil
	})
	if err != nil {
		return 0, err
	}
	return count, nil
}
