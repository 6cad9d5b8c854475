package rooms

import (
	"context"
	"fmt"
	"strings"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/accounts"
)

// NewRoom describes a room to create. Without a Name, it is derived from Title.
type NewRoom struct {
	Name    string
	Topic   string
	Private bool
	Title   string
	// Key is a backend's own identifier of the room. Only administrators may give one. If the key has
	// a room, that room is returned.
	Key string

	Data engine.AppData
}

// CreateRoom creates a room; the caller becomes its owner.
func CreateRoom(ctx context.Context, e *engine.Engine, who *engine.Identity, n NewRoom) (engine.RoomView, engine.Receipt, error) {
	if err := e.May(e.Store(), who, engine.PermitCreateRooms); err != nil {
		return engine.RoomView{}, engine.Receipt{}, err
	}
	if n.Key != "" {
		if err := e.Administers(who); err != nil {
			return engine.RoomView{}, engine.Receipt{}, err
		}
	}
	id, receipt, err := CreateFor(ctx, e, who, who.User, n)
	return Viewed(e, who, id, receipt, err)
}

// CreateFor creates a room for a caller who may do that. owner may be zero.
func CreateFor(ctx context.Context, e *engine.Engine, who *engine.Identity, owner engine.ID, n NewRoom, members ...FirstMember) (id engine.ID, receipt engine.Receipt, err error) {
	n.Name, n.Title, n.Private = engine.NormalName(n.Name), strings.TrimSpace(n.Title), n.Private || e.AppMode()
	data, err := engine.CompactData(string(n.Data))
	n.Data, err = engine.AppData(data), engine.FirstError(checkTitle(n.Title), engine.CheckText("topic", n.Topic, 0, maxTopic), err)
	if err == nil && n.Key != "" {
		if err = engine.CheckKey(n.Key); strings.HasPrefix(n.Key, engine.KeyPrefix) {
			err = engine.InvalidField("key", "malformed", `write the key without "key:", which only references to the room need`)
		}
	}
	if err == nil && (n.Name != "" || n.Title == "" && n.Key == "") {
		err = engine.CheckName("name", n.Name)
	}
	if err == nil && !owner.IsZero() {
		err = MayJoin(e, owner, false)
	}
	if err != nil {
		return engine.ID{}, engine.Receipt{}, err
	}
	var made engine.ID // the committer may still write it after a timeout
	receipt, err = e.Write(ctx, func(b *engine.Batch) (err error) {
		repeated := false // it must not bring back a member who was removed since
		if n.Key == "" {
			made, err = createNamed(e, b, who.User, owner, n)
		} else if repeated, err = isDescribed(e, b, n.Key); err == nil {
			made, err = createKeyed(e, b, who.User, owner, n)
		}
		for i := 0; err == nil && !repeated && i < len(members); i++ {
			err = members[i].join(e, b, made, who.User)
		}
		return err
	})
	if err != nil {
		return engine.ID{}, engine.Receipt{}, err
	}
	return made, receipt, nil
}

// createNamed creates a room without a key.
func createNamed(e *engine.Engine, b *engine.Batch, by, owner engine.ID, n NewRoom) (engine.ID, error) {
	first, err := accounts.UntouchedFirst(b, owner, n.Name)
	if err != nil {
		return engine.ID{}, err
	}
	if !first.IsZero() {
		return first, takeFirst(b, first, owner, n)
	}
	s := b.Stamp()
	id, derived := b.Id(s), false
	switch {
	case n.Name != "":
		err = nameAvailable(e, b.Tx, owner, n.Name, id)
	case e.AppMode(): // a title may be a customer's text, and must not become another room's claim
		n.Name = engine.AnonymousName(id)
	default:
		n.Name, err = freeNameFor(b.Tx, owner, n.Title, id)
		derived = true
	}
	if err == nil {
		err = appendRoom(b, &engine.Event{Stamp: s, Room: id, User: by}, owner, n)
	}
	if err == nil && derived {
		err = engine.DerivedNames.SetIn(b, engine.OfRoom(id), "", n.Name)
	}
	return id, err
}

// takeFirst makes the first administrator's room what the owner wanted to create.
func takeFirst(b *engine.Batch, room, owner engine.ID, n NewRoom) error {
	err := b.Append(&engine.Event{Kind: engine.KindRoomUpdated, Room: room, User: owner, Payload: &engine.RoomUpdated{Topic: &n.Topic, Private: &n.Private, By: owner}})
	if err == nil {
		err = engine.DerivedNames.RemoveIn(b, engine.OfRoom(room), "")
	}
	if err == nil && n.Data != "" {
		err = b.SetData(room, engine.ID{}, string(n.Data))
	}
	if err != nil || n.Title == "" {
		return err
	}
	return setTitle(b, room, owner, n.Title)
}

// appendRoom completes and appends the event that creates a room, and its title and data.
func appendRoom(b *engine.Batch, ev *engine.Event, owner engine.ID, n NewRoom) error {
	p := &engine.RoomCreated{Name: n.Name, Topic: n.Topic, Private: n.Private}
	if !owner.IsZero() {
		p.Members = []engine.MemberRole{{User: owner, Role: engine.RoleOwner}}
	}
	ev.Kind, ev.Payload = engine.KindRoomCreated, p
	err := b.Append(ev)
	if err == nil && n.Private {
		err = b.NamedPrivate(ev.Room, ev.User, n.Name)
	}
	if err == nil && n.Data != "" {
		err = b.SetData(ev.Room, engine.ID{}, string(n.Data))
	}
	if err != nil || n.Title == "" || n.Title == n.Name {
		return err
	}
	return setTitle(b, ev.Room, ev.User, n.Title)
}

// namesTried is how many numbers are tried before a name gets one of its room's ID.
const namesTried = 20

// freeNameFor returns a free name for a title. If the name belongs to a room of another title, it
// gets a number. It returns a conflict if the user sees a room with the same title.
func freeNameFor(r engine.Reader, user engine.ID, title string, room engine.ID) (string, error) {
	first := engine.NameFor(title)
	name := first
	for n := 2; ; n++ {
		taken, err := roomWithName(r, user, name, room)
		switch {
		case err != nil || taken == nil:
			return name, err
		case strings.EqualFold(taken.Title, title) || taken.Title == "" && taken.Name == engine.NormalName(title):
			return "", errTitleTaken
		case n > namesTried:
			sum := engine.DerivedID("name", room.String())
			return fmt.Sprintf("%s-%x", first, sum[:4]), nil
		}
		name = fmt.Sprintf("%s-%d", first, n)
	}
}
