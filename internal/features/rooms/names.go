package rooms

import "github.com/klatch-chat/klatch/engine"

// errRoomNameTaken refuses a name that another room has.
var errRoomNameTaken = &engine.Error{Code: engine.CodeConflict, Message: "a room with this name already exists", Fields: []engine.FieldError{{Field: "name", Code: "taken"}}}

// maxNamesakes bounds the private rooms of one name: each costs a look-up by that name.
const maxNamesakes = 100

// roomNameFree returns a conflict if a user may not give a name to a room.
func roomNameFree(r engine.Reader, user engine.ID, name string, but engine.ID) error {
	taken, err := roomWithName(r, user, name, but)
	if err == nil && taken != nil {
		err = errRoomNameTaken
	}
	return err
}

// roomWithName returns another room because of which a user may not give a name to a room; nil if
// there is none. Private rooms that the user is not in take no name, because the refusal would
// reveal them.
func roomWithName(r engine.Reader, user engine.ID, name string, but engine.ID) (*engine.Room, error) {
	rooms, err := r.RoomsNamed(name)
	if err != nil {
		return nil, err
	}
	for _, id := range rooms {
		if id == but {
			continue
		}
		room, err := r.Room(id)
		if err != nil {
			return nil, err
		}
		role, err := r.Role(id, user)
		if err != nil {
			return nil, err
		}
		if !room.Private || role != engine.RoleNone || len(rooms) > maxNamesakes {
			return &room, nil
		}
	}
	return nil, nil
}
