// Package messageadmin lets administrators list and delete messages, one at a time or in bulk.
package messageadmin

import (
	"context"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
)

// AdminMessage returns a message: any one to the operator, and to administrators those of
// rooms that they may read.
func AdminMessage(e *engine.Engine, who *engine.Identity, id engine.ID) (engine.Message, error) {
	if err := e.Administers(who); err != nil {
		return engine.Message{}, err
	}
	if !who.Operator {
		return FindMessage(e, who, id)
	}
	m, err := e.AnyMessage(id)
	e.FillStream(&m)
	return m, err
}

// AdminDeleteMessage permanently hides the content of any message.
func AdminDeleteMessage(ctx context.Context, e *engine.Engine, who *engine.Identity, id engine.ID) (engine.Receipt, error) {
	if err := e.Administers(who); err != nil {
		return engine.Receipt{}, err
	}
	return DeleteAsStaff(ctx, e, who, id)
}

// DeleteAsStaff is AdminDeleteMessage for moderators too. The caller checks that they may delete this message.
func DeleteAsStaff(ctx context.Context, e *engine.Engine, who *engine.Identity, id engine.ID) (engine.Receipt, error) {
	m, err := e.AnyMessage(id)
	if err == nil && m.Deleted {
		err = engine.ErrNotFound
	}
	if err != nil {
		return engine.Receipt{}, err
	}
	ctx = engine.Auditing(ctx, who, engine.AuditEntry{Action: "delete_message", Room: m.Room, User: m.User, Object: id.String()})
	return e.Moderate(ctx, who, engine.WriteOverhead, func(b *engine.Batch) error {
		if err := feature.WithdrawMessage(e, b, who.User, engine.MessageRef{Room: m.Room, Message: id}); err != nil {
			return err
		}
		return b.AppendEnd(m, &engine.Event{Kind: engine.KindDeleted, Room: m.Room, User: who.User, Payload: &engine.Deleted{Message: id}})
	})
}

// FindMessage finds a message by its ID alone, if the caller may read its room.
func FindMessage(e *engine.Engine, who *engine.Identity, id engine.ID) (engine.Message, error) {
	room, err := e.Store().RoomOf(id)
	if err != nil {
		return engine.Message{}, err
	}
	return e.Message(who, room, id)
}

// FileOf returns a file of a message that the caller may read, by its place.
func FileOf(e *engine.Engine, who *engine.Identity, message engine.ID, place int) (engine.Attachment, error) {
	m, err := FindMessage(e, who, message)
	if err == nil && (place < 0 || place >= len(m.Files)) {
		err = engine.ErrNotFound
	}
	if err != nil {
		return engine.Attachment{}, err
	}
	return m.Files[place], nil
}
