package engine

import (
	"context"
	"encoding/hex"
	"fmt"
)

// Avatars are small pictures of people and rooms. User and Room name the address of theirs, which
// changes with the picture, so that browsers can keep it. Clients draw initials for those who have
// none.

// AvatarURL returns the address of an avatar below that of the server, or "" for none. kind is
// "users" or "rooms".
func AvatarURL(kind string, owner ID, picture FileHash) string {
	if picture.IsZero() {
		return ""
	}
	return fmt.Sprintf("api/v1/%s/%s/avatar?v=%s", kind, owner, hex.EncodeToString(picture[:6]))
}

// Avatars is an optional interface of Store. Without it nobody has an avatar.
type Avatars interface {
	// AvatarOf returns the picture of a user or room. Without one the error matches ErrNotFound.
	AvatarOf(owner ID) (FileHash, error)
}

// SetAvatar gives the caller a picture, or takes it away if its hash is zero.
func (e *Engine) SetAvatar(ctx context.Context, who *Identity, picture StoredFile) (u User, receipt Receipt, err error) {
	receipt, err = e.writeAvatar(ctx, who, ID{}, picture)
	if err == nil {
		u, err = e.store.User(who.User)
	}
	return u, receipt, err
}

// SetRoomAvatar does the same for a room. Those who may rename the room may do this.
func (e *Engine) SetRoomAvatar(ctx context.Context, who *Identity, room ID, picture StoredFile) (RoomView, Receipt, error) {
	if _, _, err := e.enter(who, room, actRename); err != nil {
		return RoomView{}, Receipt{}, err
	}
	receipt, err := e.writeAvatar(ctx, who, room, picture)
	return e.viewed(who, room, receipt, err)
}

// writeAvatar sets the avatar of a room or, if room is zero, of the caller.
func (e *Engine) writeAvatar(ctx context.Context, who *Identity, room ID, image StoredFile) (receipt Receipt, err error) {
	level := DurableMajority
	if !image.Hash.IsZero() {
		if level, err = e.secure([]StoredFile{image}); err != nil {
			return receipt, err
		}
	}
	receipt, err = e.write(ctx, func(b *batch) error {
		return b.append(&Event{Kind: KindAvatarSet, Room: room, User: who.User, Payload: &AvatarSet{image.Hash, image.Size, who.User}})
	})
	return receipt.atMost(level), err
}

// AvatarOf returns the picture of a user.
func (e *Engine) AvatarOf(user ID) (FileHash, error) {
	avatars, ok := e.store.(Avatars)
	if !ok {
		return FileHash{}, ErrNotFound
	}
	return avatars.AvatarOf(user)
}

// RoomAvatar returns the picture of a room that the caller may see.
func (e *Engine) RoomAvatar(who *Identity, room ID) (FileHash, error) {
	if _, err := e.Room(who, room); err != nil {
		return FileHash{}, err
	}
	return e.AvatarOf(room)
}
