package engine

import "context"

// roomAuthors is implemented by package storage. Without it PurgeProfile leaves rooms as they are.
type roomAuthors interface {
	RoomsSetBy(ctx context.Context, user ID, fn func(room ID, name, title, topic, avatar bool)) error
}

// roomTexts says which present values of a room a user has set.
type roomTexts struct {
	room                       ID
	name, title, topic, avatar bool
}

// PurgeProfile removes what a spammer shows to others besides messages and reactions: their display name
// and avatar, their memberships, and the titles, topics and avatars of rooms that they were the last to
// set. Their username stays. If a call is interrupted, repeat it.
func (e *Engine) PurgeProfile(ctx context.Context, who *Identity, user ID) (Receipt, error) {
	receipt, err := e.manage(ctx, who, writeOverhead, func(b *batch) error {
		u, err := b.tx.User(user)
		if err == nil && u.DisplayName != "" {
			err = b.append(&Event{Kind: KindUserUpdated, User: user, Payload: &UserUpdated{DisplayName: new("")}})
		}
		if err == nil && u.Avatar != "" {
			err = b.append(&Event{Kind: KindAvatarSet, User: user, Payload: &AvatarSet{By: who.User}})
		}
		return err
	})
	for more := true; err == nil && more; {
		receipt, more, err = e.leaveSome(ctx, who, user, receipt)
	}
	var rooms []roomTexts
	if store, ok := e.store.(roomAuthors); ok && err == nil {
		err = store.RoomsSetBy(ctx, user, func(room ID, name, title, topic, avatar bool) {
			rooms = append(rooms, roomTexts{room, name, title, topic, avatar})
		})
	}
	for i := 0; err == nil && i < len(rooms); i++ {
		receipt, err = e.clearRoom(ctx, who, rooms[i])
	}
	return receipt, err
}

// clearRoom removes a user's texts from a room. Clients show the name of a room without a title, so their
// name is replaced too. But links and programs may rely on a name that was not derived from the title:
// it stays while the room has a moderator to decide that, or is a default room.
func (e *Engine) clearRoom(ctx context.Context, who *Identity, set roomTexts) (Receipt, error) {
	moderated, err := e.hasModerator(set.room)
	if err != nil {
		return Receipt{}, err
	}
	return e.manage(ctx, who, writeOverhead, func(b *batch) error {
		r, err1 := b.tx.Room(set.room)
		derived, _, err2 := derivedNames.get(b.tx, set.room, "")
		if err := firstError(err1, err2); err != nil {
			return ignoreNotFound(err)
		}
		var c RoomChange
		name := withoutSuffix(r.Name)
		if set.name && (set.title || r.Title == "") && name != anonymousName(r.ID) && (name == derived || !moderated && !r.Default) {
			c.Name = new(anonymousName(b.id(b.stamp()))) // the user could have taken one that they can predict
		}
		if set.title {
			c.Title = new("")
		}
		if set.topic {
			c.Topic = new("")
		}
		if set.name && !moderated && len(r.Data) > 0 { // nobody is left who could have set it, or can remove it
			c.Data = "null"
		}
		if err := e.changeRoom(b, who.User, r, c); err != nil || !set.avatar {
			return err
		}
		return b.append(&Event{Kind: KindAvatarSet, Room: r.ID, User: who.User, Payload: &AvatarSet{By: who.User}})
	})
}

func (e *Engine) hasModerator(room ID) (bool, error) {
	for after := (ID{}); ; {
		members, err := e.store.Members(room, after, roomsPage)
		for _, m := range members {
			if after = m.ID; m.RoomRole >= RoleModerator {
				return true, nil
			}
		}
		if err != nil || len(members) < roomsPage {
			return false, err
		}
	}
}
