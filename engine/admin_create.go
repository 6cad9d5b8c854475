package engine

import (
	"cmp"
	"context"
	"slices"
	"strings"
)

// A backend creates accounts by subject and rooms by key. Both IDs are derived, so repeating a
// request, on any node, returns what the first one created and changes nothing. If a token was
// faster and created the account or room, the first request completes it.

var subjects = RecordType[subject]{Name: "user.subject"}

// subject is the sub claim of an account's tokens. Accounts of earlier versions have no such record.
type subject struct {
	Sub       string `json:"sub"`
	Described bool   `json:"described,omitempty"` // an administrator has created or completed the account
}

var errSubjectDeleted = &Error{Code: CodeConflict, Message: "the account of this sub is deleted, which is permanent: use another sub"}

// account returns an account with its subject.
func (e *Engine) account(user ID) (Account, error) {
	a, err := e.store.Account(user)
	if err != nil || a.Deleted {
		return a, err
	}
	s, _, err := subjects.get(e.store, user, "")
	a.Subject = s.Sub
	return a, err
}

// addSubject is AddAccount for an account that the tokens of another backend sign in to.
func (e *Engine) addSubject(ctx context.Context, who *Identity, n NewAccount) (Account, Receipt, error) {
	chosen := strings.TrimSpace(n.Username) != ""
	n.Username, n.DisplayName = nameAsTyped(n.Username, n.DisplayName)
	if !chosen {
		n.Username = usernameOf(n.Subject)
	}
	err := firstError(checkText("sub", n.Subject, 1, maxSubject), checkUsername(n.Username), checkDisplayName(n.DisplayName))
	if err == nil && n.Password != "" {
		err = invalidField("password", "malformed", "an account with a sub signs in with the backend's tokens: leave the password out")
	}
	if err != nil {
		return Account{}, Receipt{}, err
	}
	id := userOfSubject(n.Subject)
	receipt, err := e.manage(ctx, who, writeOverhead, func(b *batch) error {
		st, err := b.tx.Standing(id)
		exists := err == nil
		if exists && st.Deleted {
			return errSubjectDeleted
		}
		known, _, readErr := subjects.get(b.tx, id, "")
		if err := firstError(ignoreNotFound(err), readErr); err != nil || exists && known.Described {
			return err
		}
		if exists {
			err = b.completeAccount(id, n, chosen)
		} else {
			// A username that is taken gets a suffix, as with a token: no user can keep the backend from this.
			err = b.append(&Event{Kind: KindUserCreated, User: id, Payload: &UserCreated{Username: n.Username, DisplayName: n.DisplayName, Admin: n.Admin, Bot: n.Bot}})
			if err == nil && !n.Bot {
				err = b.welcome(id)
			}
		}
		if err == nil && n.DisplayName != "" {
			err = b.namedByAdministrator(id)
		}
		if err != nil {
			return err
		}
		return subjects.set(b, ofUser(id), "", subject{n.Subject, true})
	})
	return e.accounted(id, receipt, err)
}

// completeAccount gives an account that a token has created what an administrator says about it.
func (b *batch) completeAccount(id ID, n NewAccount, rename bool) error {
	u, err := b.tx.User(id)
	if err == nil && n.Bot && !u.Bot {
		err = &Error{Code: CodeConflict, Message: "a person has signed in with this sub, so it cannot be a bot's"}
	}
	var p UserUpdated
	if rename && n.Username != withoutSuffix(u.Username) {
		p.Username = &n.Username
	}
	if n.DisplayName != "" {
		p.DisplayName = &n.DisplayName
	}
	if n.Admin {
		p.Admin = &n.Admin
	}
	if err != nil || p == (UserUpdated{}) {
		return err
	}
	return b.append(&Event{Kind: KindUserUpdated, User: id, Payload: &p})
}

// AdminCreateRoom creates a room on behalf of a user, who becomes its owner and first member. A room
// with a key, and any room in app mode, needs no owner. In app mode the room is private.
func (e *Engine) AdminCreateRoom(ctx context.Context, who *Identity, owner ID, n NewRoom) (AdminRoom, Receipt, error) {
	if err := e.administers(who); err != nil {
		return AdminRoom{}, Receipt{}, err
	}
	if !owner.IsZero() || n.Key == "" && !e.cfg.AppMode {
		if err := e.exists(owner); err != nil {
			return AdminRoom{}, Receipt{}, err
		}
	}
	id, receipt, err := e.createRoom(ctx, who, owner, n)
	if err != nil {
		return AdminRoom{}, Receipt{}, err
	}
	r, err := e.adminRoom(id)
	return r, receipt, err
}

// createKeyed creates the room of a key, unless it exists.
func (e *Engine) createKeyed(b *batch, by, owner ID, n NewRoom) (ID, error) {
	k, err := e.roomOfKey(b.tx, n.Key)
	if err != nil {
		return ID{}, err
	}
	if k.state == keyInUse {
		return k.id, e.completeRoom(b, k.id, by, owner, n)
	}
	id, err := k.successor()
	if err != nil {
		return ID{}, err
	}
	if n.Name == "" {
		n.Name, err = nameForKey(b.tx, n.Key, id)
	} else {
		err = e.nameAvailable(b.tx, owner, n.Name, id)
	}
	if err == nil {
		err = b.appendRoom(&Event{Room: id, User: by}, owner, n)
	}
	if err == nil && k.state == keyDeleted {
		err = roomSuccessors.set(b, ofRoom(k.id), "", id)
	}
	if err != nil {
		return ID{}, err
	}
	return id, roomKeys.set(b, ofRoom(id), "", roomKey{Key: n.Key})
}

// completeRoom gives a room that a token has created what an administrator says about it. The room
// stays private: it may have messages.
func (e *Engine) completeRoom(b *batch, id, by, owner ID, n NewRoom) error {
	record, _, err := roomKeys.get(b.tx, id, "")
	if err != nil || !record.Claimed {
		return err
	}
	r, err := b.tx.Room(id)
	if err != nil {
		return err
	}
	c := RoomChange{Data: n.Data}
	if n.Name != "" && n.Name != r.Name {
		c.Name = &n.Name
	}
	if n.Title != "" {
		c.Title = &n.Title
	}
	if n.Topic != "" {
		c.Topic = &n.Topic
	}
	if err := e.changeRoom(b, by, r, c); err != nil {
		return err
	}
	if !owner.IsZero() {
		if err := b.setRole(id, owner, RoleOwner, by); err != nil {
			return err
		}
	}
	return roomKeys.set(b, ofRoom(id), "", roomKey{Key: n.Key})
}

// nameAvailable is roomNameFree. In app mode only administrators name rooms, and they know of all
// of them, so there a name must be no other room's name or key.
func (e *Engine) nameAvailable(r Reader, user ID, name string, room ID) error {
	if !e.cfg.AppMode {
		return roomNameFree(r, user, name, room)
	}
	rooms, err1 := roomsNamed(r, name)
	k, err2 := e.roomOfKey(r, name)
	if k.state == keyInUse {
		rooms = append(rooms, k.id)
	}
	if err := cmp.Or(err1, err2); err != nil || !slices.ContainsFunc(rooms, func(id ID) bool { return id != room }) {
		return err
	}
	return errRoomNameTaken
}

// AdminUpdateRoom changes the name, title or topic of any room except direct ones, and the data of all.
func (e *Engine) AdminUpdateRoom(ctx context.Context, who *Identity, room ID, c RoomChange) (Receipt, error) {
	r, err := e.AdminRoom(who, room)
	switch {
	case err != nil:
	case r.Direct && c != RoomChange{Data: c.Data}:
		err = &Error{Code: CodeConflict, Message: "a direct room has no name, title or topic"}
	case c.Private != nil:
		err = errOpening
	default:
		c, err = checkedChange(c)
	}
	if err != nil {
		return Receipt{}, err
	}
	return e.manage(ctx, who, writeOverhead, func(b *batch) error { return e.changeRoom(b, who.User, r.Room, c) })
}
