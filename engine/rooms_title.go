package engine

import (
	"errors"
	"fmt"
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

// RoomScanner is the part of a Store that FindTitled needs.
type RoomScanner interface {
	ScanRooms(after ID, fn func(Room) (more bool)) error
}

// FindTitled returns the only room that has a title, in any case. It reads all rooms, because titles have no index.
func FindTitled(in RoomScanner, title string) (ID, error) {
	if title == "" {
		return ID{}, ErrNotFound
	}
	var found ID
	var names []string
	err := in.ScanRooms(ID{}, func(r Room) bool {
		if strings.EqualFold(r.Title, title) {
			found = r.ID
			names = append(names, r.ID.String())
		}
		return len(names) <= maxNamesakesShown
	})
	switch {
	case err != nil:
		return ID{}, err
	case len(names) == 0:
		return ID{}, ErrNotFound
	case len(names) > 1:
		return ID{}, &Error{Code: CodeConflict, Message: fmt.Sprintf("several rooms have this title: specify one by its name or id (%s)", someOf(names))}
	}
	return found, nil
}

// findShown finds a room by what clients show of it: its title, or # and its name or title.
// App mode accepts no titles, because customers may have written them.
func (e *Engine) findShown(ref string) (ID, error) {
	if e.AppMode() {
		return ID{}, ErrNotFound
	}
	if strings.HasPrefix(ref, "#") {
		id, err := e.FindRoom(strings.TrimLeft(ref, "#"))
		if !errors.Is(err, ErrNotFound) {
			return id, err
		}
	}
	return e.findByTitle(ref)
}

// findByTitle is FindTitled with the second rule of rooms_find.go: a title does not let a room take the
// place of a private room that had the title's name.
func (e *Engine) findByTitle(title string) (ID, error) {
	id, err := FindTitled(e.store, title)
	if err != nil {
		return ID{}, err
	}
	name := NameFor(title)
	if name == neutralName { // it says nothing about the title
		return id, nil
	}
	n, err := e.namesakes(e.store, name)
	if err != nil {
		return ID{}, err
	}
	n.present = nil // their titles differ
	return e.inheriting(n, id, n.rivalsOf(id))
}
