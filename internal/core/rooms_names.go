package core

// ErrRoomNameTaken refuses a name that another room has.
var ErrRoomNameTaken = &Error{Code: CodeConflict, Message: "a room with this name already exists", Fields: []FieldError{{"name", "taken"}}}

// maxNamesakes bounds the private rooms of one name: each costs a look-up by that name.
const maxNamesakes = 100

// RoomNameFree returns a conflict if a user may not give a name to a room.
func RoomNameFree(r State, user ID, name string, but ID) error {
	taken, err := RoomWithName(r, user, name, but)
	if err == nil && taken != nil {
		err = ErrRoomNameTaken
	}
	return err
}

// RoomWithName returns another room because of which a user may not give a name to a room; nil if
// there is none. Private rooms that the user is not in take no name, because the refusal would
// reveal them.
func RoomWithName(r State, user ID, name string, but ID) (*Room, error) {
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
		if !room.Private || role != RoleNone || len(rooms) > maxNamesakes {
			return &room, nil
		}
	}
	return nil, nil
}
