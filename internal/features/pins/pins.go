// Package pins lets a room keep a short list of its important messages.
//
// A pin is a record of its message. So it ends when the message or the room is deleted, and moves
// with the message into a restored room. Moderators pin and unpin; in a direct room, which has
// none, every member does, as where a rule lets members manage the room.
// Everybody who may read the room sees its pins.
package pins

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/features/rooms"
	"github.com/klatch-chat/klatch/internal/lifecycle"
)

// Limit is the most pins of a room.
const Limit = 50

var records = engine.RecordType[record]{Name: "message.pin", Owner: lifecycle.Message, Limit: Limit, Refs: lifecycle.Refs{"by": lifecycle.WeakUser}}

type record struct {
	By engine.ID   `json:"by,omitzero"`
	At engine.Time `json:"at"`
}

// Feature is the feature.
var Feature = feature.Feature{
	Name: "pin", Summary: "pinned messages: list, add or remove them",
	Records: lifecycle.List(records),
	Operations: []feature.Operation{{
		ID: "listPins", Access: feature.RoomRead, Summary: "List a room's pinned messages, last pinned first; all of them, unless limit or after asks for a page",
		Method: "GET", Path: "/rooms/{room}/pins", Paged: true, Whole: true, Frame: "pins", Command: "list",
		Handler: feature.Handle(list),
	}, {
		ID: "pinMessage", Access: feature.RoomWrite, Summary: "Pin a message",
		Method: "PUT", Path: "/rooms/{room}/messages/{id}/pin", Frame: "pin", Command: "add",
		Errors: feature.Conflict, Handler: feature.Handle(pin),
	}, {
		ID: "unpinMessage", Access: feature.RoomWrite, Summary: "Unpin a message",
		Method: "DELETE", Path: "/rooms/{room}/messages/{id}/pin", Frame: "unpin", Command: "remove",
		Errors: feature.Conflict, Handler: feature.Handle(unpin),
	}},
	Notices: []feature.Notice{
		feature.Notify(engine.Folded, noticeType, "A message was pinned or unpinned. Deleting a message unpins it without this notice", records, notice),
	},
}

// Pin is a pinned message.
type Pin struct {
	Message engine.Message `json:"message"`
	// By is the user who pinned it; absent for the operator.
	By engine.ID `json:"by,omitzero"`
	// At is when it was pinned.
	At engine.Time `json:"at"`
}

// PinList is the pins of a room, or a page of them.
type PinList struct {
	Items []Pin `json:"items"`
	// Users are the authors of the messages, and the users who pinned them.
	Users []engine.User `json:"users"`
	// Next is the cursor of the next page, to pass as after; absent at the end.
	Next string `json:"next,omitempty"`
}

const noticeType = "pin_changed"

// PinChanged says whether a message is pinned now.
type PinChanged struct {
	Type   string    `json:"type"` // pin_changed
	Room   engine.ID `json:"room"`
	ID     engine.ID `json:"id"`
	Pinned bool      `json:"pinned"`
	// By is the user who pinned it; absent for the operator, and if it is not pinned.
	By engine.ID `json:"by,omitzero"`
}

func notice(r engine.Record[record], found bool) *PinChanged {
	return &PinChanged{Type: noticeType, Room: r.Owner.Room, ID: r.Owner.Message, Pinned: found, By: r.Value.By}
}

// Authorize checks that the caller may change the pins of the room.
func Authorize(c *feature.Call) error {
	room, err := c.Engine.Authorize(c.Who, c.Room, engine.RightRead)
	if err != nil {
		return err
	}
	right := engine.RightModerate
	if room.Direct {
		right = engine.RightPost
	}
	_, err = c.Engine.Authorize(c.Who, c.Room, right)
	return rooms.OrAsMember(c.Engine, c.Who, c.Room, err)
}

var errFull = &engine.Error{Code: engine.CodeConflict, Message: fmt.Sprintf("a room may have %d pinned messages: unpin one first", Limit)}

func pin(ctx context.Context, c *feature.Call, none feature.None) (feature.None, error) {
	if err := Authorize(c); err != nil {
		return none, err
	}
	message := engine.RecordOwner{Room: c.Room, Message: c.Message}
	err := c.Update(ctx, func(u *engine.Update) error {
		if _, pinned, err := records.Get(u, message, ""); err != nil || pinned {
			return err
		}
		return records.Set(u, message, "", record{By: c.Who.User, At: u.Now()})
	})
	if errors.Is(err, engine.ErrRecordLimit) {
		err = errFull
	}
	return none, err
}

func unpin(ctx context.Context, c *feature.Call, none feature.None) (feature.None, error) {
	if err := Authorize(c); err != nil {
		return none, err
	}
	return none, c.Update(ctx, func(u *engine.Update) error {
		if _, err := u.Message(c.Room, c.Message, engine.ID{}); err != nil {
			return err
		}
		return records.Remove(u, engine.RecordOwner{Room: c.Room, Message: c.Message}, "")
	})
}

func list(_ context.Context, c *feature.Call, _ feature.None) (PinList, error) {
	l, store := PinList{Items: []Pin{}, Users: []engine.User{}}, c.Engine.Store()
	pins, err := records.List(store, engine.RecordOwner{Room: c.Room})
	if err != nil {
		return l, err
	}
	for _, p := range pins {
		m, err := store.Message(c.Room, p.Owner.Message, c.Who.User)
		if errors.Is(err, engine.ErrNotFound) || m.Deleted {
			continue // still on its way from another node, or deleted a moment ago
		}
		if err != nil {
			return l, err
		}
		l.Items = append(l.Items, Pin{m, p.Value.By, p.Value.At})
	}
	if l.Items, err = feature.Cut(c, l.Items, func(p Pin) (engine.Time, engine.ID) { return p.At, p.Message.ID }); err != nil {
		return l, err
	}
	l.Next = c.Next
	var users []engine.ID
	for _, p := range l.Items {
		users = append(users, p.Message.User, p.By)
	}
	slices.SortFunc(users, engine.ID.Compare)
	shown, err := c.Engine.UsersIn(c.Who, c.Room, slices.Compact(users))
	l.Users = append(l.Users, shown...)
	return l, err
}

// In returns the pinned messages of a room.
func In(from engine.Reader, room engine.ID) (map[engine.ID]bool, error) {
	list, err := records.List(from, engine.RecordOwner{Room: room})
	pinned := map[engine.ID]bool{}
	for _, p := range list {
		pinned[p.Owner.Message] = true
	}
	return pinned, err
}

// Imported returns the payload that pins an imported message, as of its own time.
func Imported(message engine.ID) (*engine.RecordSet, error) {
	value, err := json.Marshal(record{At: message.Time()})
	return &engine.RecordSet{Type: records.Name, Message: message, Value: string(value)}, err
}

// Rows implements feature.Table.
func (l *PinList) Rows() [][]string {
	names := map[engine.ID]string{}
	for _, u := range l.Users {
		names[u.ID] = u.Username
	}
	rows := [][]string{{"MESSAGE", "PINNED", "BY", "AUTHOR", "BODY"}}
	for _, p := range l.Items {
		m := p.Message
		rows = append(rows, []string{m.ID.String(), feature.TimeText(p.At), names[p.By], names[m.User], m.Body})
	}
	return rows
}
