// Package appusers lets an app's backend describe its users with data and avatars, and ask who is online.
// The data is a record of its own and not a field of engine.User, which every page of messages repeats.
package appusers

import (
	"context"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/lifecycle"
)

// Feature declares the operations. engine/api has the upload of an avatar.
var Feature = feature.Feature{
	Name: "app", Summary: "what an app has attached to users",
	Records: lifecycle.List(records),
	Operations: []feature.Operation{{
		ID: "getUserData", Access: feature.AnyToken, Summary: "What an app's backend has attached to a user",
		Method: "GET", Path: "/users/{user}/data", Handler: feature.Handle(showData),
	}, {
		ID: "adminSetUserData", Access: feature.Admin, Summary: "Replace a user's data; for a backend token",
		Method: "PUT", Path: "/admin/users/{user}/data", Handler: feature.Handle(setData),
	}, {
		ID: "adminRemoveUserAvatar", Access: feature.Admin, Summary: "Remove a user's avatar; for a backend token",
		Method: "DELETE", Path: "/admin/users/{user}/avatar", Errors: feature.Conflict, Handler: feature.Handle(removeAvatar),
	}, {
		ID: "adminListPresence", Access: feature.AdminRead, Summary: "Which of some users are online; they need not share a room",
		Method: "GET", Path: "/admin/presence", Params: presenceParams, Handler: feature.Handle(listPresence),
	}},
	PersonalData: func(_ context.Context, e *engine.Engine, user engine.ID) (any, error) { return DataOf(e.Store(), user) },
}

var records = engine.RecordType[engine.AppData]{Name: "user.data", Owner: lifecycle.User, Personal: true}

// UserData is what an app's backend has attached to a user. Everybody who may see the user can read it.
type UserData struct {
	Data engine.AppData `json:"data,omitempty"` // any JSON value of at most 4 KiB; absent or null: none
}

// DataOf returns a user's data. It checks no rights.
func DataOf(from engine.Reader, user engine.ID) (UserData, error) {
	data, _, err := records.Get(from, engine.OfUser(user), "")
	return UserData{data}, err
}

// Authorize checks that the caller may describe users.
func Authorize(e *engine.Engine, who *engine.Identity) error {
	if who.Operator || feature.IsBackend(e, who) {
		return nil
	}
	return &engine.Error{Code: engine.CodeForbidden, Message: "this needs app mode, and a token of klatch admin token add --backend"}
}

func showData(_ context.Context, c *feature.Call, _ feature.None) (UserData, error) {
	u, err := c.Engine.FindUserOf(c.Who, c.Path["user"])
	if err != nil {
		return UserData{}, err
	}
	return DataOf(c.Engine.Store(), u.ID)
}

func setData(ctx context.Context, c *feature.Call, in UserData) (none feature.None, err error) {
	data, err := engine.CompactData(string(in.Data))
	if err := engine.FirstError(Authorize(c.Engine, c.Who), err); err != nil {
		return none, err
	}
	return none, c.Update(ctx, func(u *engine.Update) error {
		switch old, err := DataOf(u, c.User); {
		case err != nil || string(old.Data) == data:
			return err
		case data == "":
			return records.Remove(u, engine.OfUser(c.User), "")
		}
		return records.Set(u, engine.OfUser(c.User), "", engine.AppData(data))
	})
}

func removeAvatar(ctx context.Context, c *feature.Call, _ feature.None) (feature.None, error) {
	return c.Done(SetUserAvatar(ctx, c.Engine, c.Who, c.User, engine.StoredFile{}))
}

// SetUserAvatar gives a user an avatar, or removes it if its hash is zero.
func SetUserAvatar(ctx context.Context, e *engine.Engine, who *engine.Identity, user engine.ID, image engine.StoredFile) (engine.Receipt, error) {
	level, err := engine.DurableMajority, Authorize(e, who)
	if err == nil && !image.Hash.IsZero() {
		level, err = e.SecureFiles([]engine.StoredFile{image})
	}
	if err != nil {
		return engine.Receipt{}, err
	}
	receipt, err := e.Manage(ctx, who, engine.WriteOverhead, func(b *engine.Batch) error {
		if standing, err := b.Tx.Standing(user); err != nil || standing.Deleted {
			return engine.FirstError(err, engine.ErrDeleted)
		}
		return b.Append(&engine.Event{Kind: engine.KindAvatarSet, User: user, Payload: &engine.AvatarSet{Hash: image.Hash, Size: image.Size, By: who.User}})
	})
	return engine.AtMost(receipt, level), err
}
