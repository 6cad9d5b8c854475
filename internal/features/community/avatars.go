package community

import (
	"context"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/rooms"
)

// Avatars are small pictures of people and rooms. User and Room name the address of theirs, which
// changes with the picture, so that browsers can keep it. Clients draw initials for those who have
// none.

// SetAvatar gives the caller a picture, or takes it away if its hash is zero.
func SetAvatar(ctx context.Context, e *engine.Engine, who *engine.Identity, picture engine.StoredFile) (u engine.User, receipt engine.Receipt, err error) {
	receipt, err = writeAvatar(ctx, e, who, engine.ID{}, picture)
	if err == nil {
		u, err = e.Store().User(who.User)
	}
	return u, receipt, err
}

// SetRoomAvatar does the same for a room. Those who may rename the room may do this.
func SetRoomAvatar(ctx context.Context, e *engine.Engine, who *engine.Identity, room engine.ID, picture engine.StoredFile) (engine.RoomView, engine.Receipt, error) {
	if _, _, err := e.Enter(who, room, engine.ActRename); err != nil {
		return engine.RoomView{}, engine.Receipt{}, err
	}
	receipt, err := writeAvatar(ctx, e, who, room, picture)
	return rooms.Viewed(e, who, room, receipt, err)
}

// writeAvatar sets the avatar of a room or, if room is zero, of the caller.
func writeAvatar(ctx context.Context, e *engine.Engine, who *engine.Identity, room engine.ID, image engine.StoredFile) (receipt engine.Receipt, err error) {
	level := engine.DurableMajority
	if !image.Hash.IsZero() {
		if level, err = e.SecureFiles([]engine.StoredFile{image}); err != nil {
			return receipt, err
		}
	}
	receipt, err = e.Write(ctx, func(b *engine.Batch) error {
		return b.Append(&engine.Event{Kind: engine.KindAvatarSet, Room: room, User: who.User, Payload: &engine.AvatarSet{Hash: image.Hash, Size: image.Size, By: who.User}})
	})
	return engine.AtMost(receipt, level), err
}

// AvatarOf returns the picture of a user.
func AvatarOf(e *engine.Engine, user engine.ID) (engine.FileHash, error) {
	return e.Store().AvatarOf(user)
}

// RoomAvatar returns the picture of a room that the caller may see.
func RoomAvatar(e *engine.Engine, who *engine.Identity, room engine.ID) (engine.FileHash, error) {
	if _, err := e.Room(who, room); err != nil {
		return engine.FileHash{}, err
	}
	return AvatarOf(e, room)
}
