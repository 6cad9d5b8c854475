package core

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/klatch-chat/klatch/internal/nameindex"
)

// Rooms have a title in any script for people, and a name for links and commands, which is their
// address. The engine derives the name from the title unless the client gives one. Only a name that
// was derived follows later titles: programs and tokens rely on one that they chose.
//
// Accents are dropped: Küche becomes kuche. The server does not know the language of a title, and
// only German writes ü as ue; elsewhere that would be a spelling mistake. Scripts without Latin
// letters are not transcribed, because that too depends on the language.

const (
	maxTitle    = 100 // characters
	neutralName = "room"
)

// DerivedNames holds a room's name while that is derived from its title.
var DerivedNames = RecordType[string]{Name: "room.derived_name"}

// nameFor returns the name that belongs to a title, and a neutral one if nothing of the title can
// be part of a name.
func nameFor(title string) string {
	words := strings.FieldsFunc(nameindex.Plain(title), func(r rune) bool { return (r < 'a' || r > 'z') && (r < '0' || r > '9') })
	name := strings.Join(words, "-")
	if !strings.ContainsFunc(name, func(r rune) bool { return r >= 'a' }) {
		name = strings.Trim(neutralName+"-"+name, "-")
	}
	name = strings.TrimRight(name[:min(len(name), maxName-len("-01234567"))], "-")
	if checkName("name", name) != nil { // it looks like an ID
		return neutralName
	}
	return name
}

// checkTitle checks a room's title; "" is none.
// RoomTitled finds a room by a title from which its name was derived, for callers who manage all rooms.
func (e *Engine) RoomTitled(title string) (ID, error) {
	id, err := e.FindRoom(nameFor(title))
	if err != nil {
		return id, err
	}
	r, err := e.store.Room(id)
	if err == nil && !strings.EqualFold(r.Title, title) {
		err = ErrNotFound
	}
	return id, err
}

func checkTitle(s string) error {
	if s != "" && !visible(s) {
		return InvalidField("title", "malformed", "title must contain a visible character")
	}
	return CheckText("title", s, 0, maxTitle)
}

// namesTried is how many numbers are tried before a name gets one of its room's ID.
const namesTried = 20

// freeNameFor returns a free name for a title. If the name belongs to a room of another title, it
// gets a number. It returns a conflict if the user sees a room with the same title.
func freeNameFor(r State, user ID, title string, room ID) (string, error) {
	first := nameFor(title)
	name := first
	for n := 2; ; n++ {
		taken, err := roomWithName(r, user, name, room)
		switch {
		case err != nil || taken == nil:
			return name, err
		case strings.EqualFold(taken.Title, title) || taken.Title == "" && taken.Name == NormalName(title):
			return "", errTitleTaken
		case n > namesTried:
			sum := DerivedID("name", room.String())
			return fmt.Sprintf("%s-%x", first, sum[:4]), nil
		}
		name = fmt.Sprintf("%s-%d", first, n)
	}
}

var errTitleTaken = &Error{Code: CodeConflict, Message: "a room with this title already exists", Fields: []FieldError{{"title", "taken"}}}

// ChangeRoom applies a change whose values have been checked.
func (e *Engine) ChangeRoom(b *Batch, user ID, r Room, c RoomChange) error {
	derived, follows, err := DerivedNames.GetOf(b.Tx, r.ID, "")
	if err != nil {
		return err
	}
	follows = follows && derived == WithoutSuffix(r.Name) && c.Name == nil && !e.cfg.AppMode
	name, none := r.Name, ""
	if c.Title != nil && *c.Title == cmp.Or(r.Title, r.Name) {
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
	opens := r.Private && c.Private != nil && !*c.Private // its name becomes a public one
	if c.Name != nil || opens {
		if err := e.nameAvailable(b.Tx, user, name, r.ID); err != nil {
			return err
		}
	}
	if p := (RoomUpdated{Name: c.Name, Topic: c.Topic, Private: c.Private, By: user}); p != (RoomUpdated{By: user}) {
		if err := b.Append(&Event{Kind: KindRoomUpdated, Room: r.ID, User: user, Payload: &p}); err != nil {
			return err
		}
	}
	if c.Name != nil && follows {
		err = DerivedNames.SetIn(b, ofRoom(r.ID), "", name)
	} else if c.Name != nil {
		err = DerivedNames.RemoveIn(b, ofRoom(r.ID), "")
	}
	if err == nil && c.Name != nil && r.Private {
		err = b.namedPrivate(r.ID, user, name)
	}
	if err == nil && c.Data != "" && c.Data != cmp.Or(r.Data, "null") {
		err = b.setData(r.ID, ID{}, string(c.Data))
	}
	if err != nil || c.Title == nil || *c.Title == r.Title {
		return err
	}
	if *c.Title == name {
		c.Title = &none
	}
	return b.titled(r.ID, user, *c.Title)
}

func (b *Batch) titled(room, user ID, title string) error {
	return b.Append(&Event{Kind: KindRoomDetails, Room: room, User: user, Payload: &RoomDetails{Title: &title, By: user}})
}
