package klatch

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/accounts"
	"github.com/klatch-chat/klatch/internal/features/roomadmin"
	"github.com/klatch-chat/klatch/internal/features/rooms"
)

// SystemMessage is a message from the program itself.
type SystemMessage struct {
	Body  string          // Markdown
	Data  json.RawMessage // any JSON value of at most 4 KiB; optional
	Nonce string          // with one, a repeat in the room within a day posts nothing
}

// PostSystem posts a system message, and returns its ID. It does not call Config.BeforePost.
//
// Here and in AddMember and RemoveMember, room is an ID, a name, or "key:" and a key. If there is no
// such room, the error matches engine.ErrNotFound.
func (c *Chat) PostSystem(ctx context.Context, room string, m SystemMessage) (id string, err error) {
	err = c.manage(ctx, "post to "+room, func(e *engine.Engine) error {
		in, err := e.FindRoom(room)
		if err != nil {
			return err
		}
		posted, _, err := e.PostSystem(ctx, engine.TheOperator, engine.NewMessage{Room: in, Body: m.Body, Data: string(m.Data), Nonce: m.Nonce})
		id = idText(posted.ID)
		return err
	})
	return id, err
}

// AddMember adds a user to a room; a member keeps their role. It creates the account if klatch has not
// seen the user yet, and a private room for a new key. It ignores the user's Rooms and Expires.
func (c *Chat) AddMember(ctx context.Context, room string, user Identity) error {
	return c.manage(ctx, "add a member to "+room, func(e *engine.Engine) error {
		token, err := e.Vouch(engine.ExternalUser{Username: user.ID, PreferredUsername: user.Username, DisplayName: user.DisplayName})
		if err != nil {
			return err
		}
		who, err := e.Authenticate(ctx, token)
		if err != nil {
			return err
		}
		in, err := e.FindRoom(room)
		if key, ok := strings.CutPrefix(room, "key:"); ok && key != "" && errors.Is(err, engine.ErrNotFound) {
			var made roomadmin.AdminRoom
			made, _, err = roomadmin.AdminCreateRoom(audited(ctx, "add_room", engine.ID{}), e, engine.TheOperator, engine.ID{}, rooms.NewRoom{Key: key, Private: true})
			in = made.ID
		}
		if err != nil {
			return err
		}
		if role, err := e.Store().Role(in, who.User); err != nil || role != engine.RoleNone {
			return err
		}
		_, err = roomadmin.AdminSetMember(audited(ctx, "set_member", who.User), e, engine.TheOperator, in, who.User, engine.RoleMember)
		return err
	})
}

// RemoveMember removes the user with an Identity.ID from a room. Leave the room out of their
// Identity.Rooms first, or they join again.
func (c *Chat) RemoveMember(ctx context.Context, room, userID string) error {
	return c.manage(ctx, "remove a member from "+room, func(e *engine.Engine) error {
		in, err1 := e.FindRoom(room)
		user, err2 := e.UserID("sub:" + userID)
		if err := cmp.Or(err1, err2); err != nil {
			return err
		}
		_, err := roomadmin.AdminSetMember(audited(ctx, "remove_member", user), e, engine.TheOperator, in, user, engine.RoleNone)
		return err
	})
}

// EndSessions closes the connections of the user with an Identity.ID on every node, and revokes their
// JWTs, signed URLs and push subscriptions. Call it after the program has signed them out:
// Config.Authenticate decides about their next request. It does nothing for an unknown user.
func (c *Chat) EndSessions(ctx context.Context, userID string) error {
	return c.manage(ctx, "end sessions", func(e *engine.Engine) error {
		user, err := e.UserID("sub:" + userID)
		if err == nil {
			_, err = accounts.RevokeSessionsOf(audited(ctx, "revoke_sessions", user), e, engine.TheOperator, user)
		}
		if errors.Is(err, engine.ErrNotFound) {
			return nil
		}
		return err
	})
}

// manage runs a call of the program. Close waits for it.
func (c *Chat) manage(ctx context.Context, what string, call func(*engine.Engine) error) error {
	c.calls.RLock()
	defer c.calls.RUnlock()
	var err error = engine.ErrUnavailable
	if e := c.Engine(); !c.closed && e.Ready() {
		e.CatchUp(ctx) // the previous call may have run on another node
		err = call(e)
	}
	if err != nil {
		return fmt.Errorf("klatch: %s: %w", what, err)
	}
	return nil
}

func audited(ctx context.Context, action string, user engine.ID) context.Context {
	return engine.WithAudit(ctx, &engine.AuditEntry{Action: action, User: user})
}
