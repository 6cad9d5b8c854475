package rooms

import (
	"cmp"
	"context"
	"errors"
	"strings"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/features/accounts"
	"github.com/klatch-chat/klatch/internal/lifecycle"
)

const (
	maxTitle = 100 // characters
	maxTopic = 1000
)

// UpdateRoom changes a room's name, topic, data or privacy. Only owners may make a private room
// public: everybody can then read its whole past.
func UpdateRoom(ctx context.Context, e *engine.Engine, who *engine.Identity, room engine.ID, c engine.RoomChange) (engine.RoomView, engine.Receipt, error) {
	r, role, err := e.Enter(who, room, engine.ActRename)
	if err == nil && role < engine.RoleModerator { // one of the server's staff
		ctx = engine.Auditing(ctx, who, engine.AuditEntry{Action: "change_room"})
	}
	if c == (engine.RoomChange{Topic: c.Topic}) {
		err = OrAsMember(e, who, room, err)
	}
	if err == nil && r.Private && c.Private != nil && !*c.Private {
		if _, _, err = e.Enter(who, room, engine.ActOpen); errors.Is(err, engine.ErrForbidden) {
			err = ErrOpening
		}
	}
	if err == nil && !r.Private && c.Private != nil && *c.Private {
		err = mayHide(e, who, room)
	}
	if err == nil {
		c, err = CheckedChange(c)
	}
	if err == nil {
		err = e.ChargeRoom(who, r, c)
	}
	if err != nil {
		return engine.RoomView{}, engine.Receipt{}, err
	}
	if c == (engine.RoomChange{}) {
		receipt, err := e.Settled(ctx)
		return Viewed(e, who, room, receipt, err)
	}
	receipt, err := e.Write(ctx, func(b *engine.Batch) error { return ChangeRoom(e, b, who.User, r, c) })
	return Viewed(e, who, room, receipt, err)
}

// CheckedChange returns a change with its values as they are stored, or why they cannot be.
func CheckedChange(c engine.RoomChange) (_ engine.RoomChange, err error) {
	if c.Name != nil {
		name := engine.NormalName(*c.Name)
		c.Name, err = &name, engine.CheckName("name", name)
	}
	if err == nil && c.Title != nil {
		title := strings.TrimSpace(*c.Title)
		c.Title, err = &title, checkTitle(title)
	}
	if err == nil && c.Topic != nil {
		err = engine.CheckText("topic", *c.Topic, 0, maxTopic)
	}
	if err == nil && c.Data != "" {
		var data string
		data, err = engine.CompactData(string(c.Data))
		c.Data = engine.AppData(cmp.Or(data, "null"))
	}
	return c, err
}

// ErrOpening refuses to make a private room public.
var ErrOpening = &engine.Error{Code: engine.CodeForbidden, Message: "only owners may make a private room public: everybody could read its whole history"}

// DeleteRoom permanently deletes a room.
func DeleteRoom(ctx context.Context, e *engine.Engine, who *engine.Identity, room engine.ID) (engine.Receipt, error) {
	if _, _, err := e.Enter(who, room, engine.ActDeleteRoom); err != nil {
		return engine.Receipt{}, err
	}
	return e.Write(engine.Auditing(ctx, who, engine.AuditEntry{Action: "delete_room", Room: room}), func(b *engine.Batch) error {
		if err := feature.Withdraw(e, b, who.User, room); err != nil {
			return err
		}
		return b.Append(&engine.Event{Kind: engine.KindRoomDeleted, Room: room, User: who.User, Payload: &engine.RoomDeleted{By: who.User}})
	})
}

func checkTitle(s string) error {
	if s != "" && !engine.IsVisible(s) {
		return engine.InvalidField("title", "malformed", "title must contain a visible character")
	}
	return engine.CheckText("title", s, 0, maxTitle)
}

var errTitleTaken = &engine.Error{Code: engine.CodeConflict, Message: "a room with this title already exists", Fields: []engine.FieldError{{Field: "title", Code: "taken"}}}

// wasPrivate has the rooms whose privacy has changed, so that making a room public does not take it out of a
// hold on a person. The server owns the records, because they must outlive their room.
var wasPrivate = engine.RecordType[bool]{Name: engine.RecordWasPrivate, Owner: lifecycle.Server, Key: lifecycle.Key{lifecycle.WeakRoom}}

// ChangeRoom applies a change whose values have been checked.
func ChangeRoom(e *engine.Engine, b *engine.Batch, user engine.ID, r engine.Room, c engine.RoomChange) error {
	derived, follows, err := engine.DerivedNames.GetOf(b.Tx, r.ID, "")
	if err != nil {
		return err
	}
	follows = follows && derived == accounts.WithoutSuffix(r.Name) && c.Name == nil && !e.AppMode()
	name, none := r.Name, ""
	if c.Title != nil && *c.Title == cmp.Or(r.Title, r.Name) && (c.Name == nil || r.Title == "") {
		c.Title = nil
	}
	switch {
	case c.Name != nil:
		if name = *c.Name; c.Title == nil && name != r.Name && r.Title != "" {
			c.Title = &none
		}
	case follows && c.Title != nil && *c.Title != "" && *c.Title != r.Title:
		if name, err = freeNameFor(b.Tx, user, *c.Title, r.ID); err != nil {
			return err
		}
		c.Name = &name
	}
	if c.Private != nil && !*c.Private {
		present, err := b.Tx.Room(r.ID)
		if err != nil {
			return err
		}
		if !present.PublishedFrom.IsZero() { // it is public, and setting that again would end its publication
			c.Private = nil
		}
	}
	opens := r.Private && c.Private != nil && !*c.Private // its name becomes a public one
	if c.Name != nil || opens {
		if err := nameAvailable(e, b.Tx, user, name, r.ID); err != nil {
			return err
		}
	}
	if c.Private != nil && *c.Private != r.Private {
		if err := wasPrivate.SetIn(b, engine.OfServer, r.ID.String(), true); err != nil {
			return err
		}
	}
	if p := (engine.RoomUpdated{Name: c.Name, Topic: c.Topic, Private: c.Private, By: user}); p != (engine.RoomUpdated{By: user}) {
		if err := b.Append(&engine.Event{Kind: engine.KindRoomUpdated, Room: r.ID, User: user, Payload: &p}); err != nil {
			return err
		}
	}
	if c.Name != nil && follows {
		err = engine.DerivedNames.SetIn(b, engine.OfRoom(r.ID), "", name)
	} else if c.Name != nil {
		err = engine.DerivedNames.RemoveIn(b, engine.OfRoom(r.ID), "")
	}
	if err == nil && c.Name != nil && r.Private {
		err = b.NamedPrivate(r.ID, user, name)
	}
	if err == nil && c.Data != "" && c.Data != cmp.Or(r.Data, "null") {
		err = b.SetData(r.ID, engine.ID{}, string(c.Data))
	}
	if err != nil || c.Title == nil || *c.Title == r.Title {
		return err
	}
	if *c.Title == name {
		c.Title = &none
	}
	return setTitle(b, r.ID, user, *c.Title)
}

// setTitle sets the title of a room.
func setTitle(b *engine.Batch, room, user engine.ID, title string) error {
	return b.Append(&engine.Event{Kind: engine.KindRoomDetails, Room: room, User: user, Payload: &engine.RoomDetails{Title: &title, By: user}})
}
