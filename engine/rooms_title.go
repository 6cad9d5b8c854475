package engine

import (
	"strings"

	"github.com/klatch-chat/klatch/internal/lifecycle"
	"github.com/klatch-chat/klatch/internal/text/nameindex"
)

// Rooms have a title in any script for people, and a name for links and commands, which is their
// address. The engine derives the name from the title unless the client gives one. Only a name that
// was derived follows later titles: programs and tokens rely on one that they chose.
//
// Accents are dropped: Küche becomes kuche. The server does not know the language of a title, and
// only German writes ü as ue; elsewhere that would be a spelling mistake. Scripts without Latin
// letters are not transcribed, because that too depends on the language.

const neutralName = "room"

// DerivedNames holds a room's name while that is derived from its title.
var DerivedNames = RecordType[string]{Name: "room.derived_name", Owner: lifecycle.Room}

// NameFor returns the name that belongs to a title, and a neutral one if nothing of the title can
// be part of a name.
func NameFor(title string) string {
	words := strings.FieldsFunc(nameindex.Plain(title), func(r rune) bool { return (r < 'a' || r > 'z') && (r < '0' || r > '9') })
	name := strings.Join(words, "-")
	if !strings.ContainsFunc(name, func(r rune) bool { return r >= 'a' }) {
		name = strings.Trim(neutralName+"-"+name, "-")
	}
	name = strings.TrimRight(name[:min(len(name), maxName-len("-01234567"))], "-")
	if CheckName("name", name) != nil { // it looks like an ID
		return neutralName
	}
	return name
}

// RoomTitled finds a room by a title from which its name was derived, for callers who manage all rooms.
func (e *Engine) RoomTitled(title string) (ID, error) {
	id, err := e.FindRoom(NameFor(title))
	if err != nil {
		return id, err
	}
	r, err := e.store.Room(id)
	if err == nil && !strings.EqualFold(r.Title, title) {
		err = ErrNotFound
	}
	return id, err
}
