package engine

import "errors"

// MaxNameHistory is how many rooms of one name the engine examines. A name with a longer history
// is ambiguous unless an administrator gave it.
const MaxNameHistory = 100

// NameHistory is an optional interface of Store. Without it the engine knows only present names
// and members, and Config.AppMode is refused.
type NameHistory interface {
	// RoomsEverNamed lists the rooms that have or had a name, at most MaxNameHistory + 1. It may
	// omit rooms that were public when they were deleted.
	RoomsEverNamed(name string) ([]ID, error)
	// NamedBy returns the user who last gave a room a name, and when. The zero user is the operator.
	NamedBy(room ID, name string) (user ID, at Time, err error)
	// RoomState describes a room, also a deleted one.
	RoomState(ID) (RoomState, error)
	// RoleChanged returns when a user's role in a room was last set or taken away; zero if never.
	RoleChanged(room, user ID) (Time, error)
	// UsersNamed lists the accounts that have a username, with or without a suffix.
	UsersNamed(name string) ([]ID, error)
}

// RoomState is what remains known of a room after its deletion.
type RoomState struct {
	Name    string // without a suffix
	Private bool
	Named   Time // when it got Name
	Deleted Time // zero while it exists
}

func historyOf(s Store) NameHistory {
	if h, ok := s.(NameHistory); ok {
		return h
	}
	return presentOnly{s}
}

// presentOnly is the NameHistory of a store that keeps none.
type presentOnly struct{ Store }

func (s presentOnly) RoomsEverNamed(name string) ([]ID, error) { return roomsNamed(s.Store, name) }
func (presentOnly) NamedBy(ID, string) (ID, Time, error)       { return ID{}, 0, ErrNotFound }
func (presentOnly) RoleChanged(_, _ ID) (Time, error)          { return 0, nil }
func (presentOnly) UsersNamed(string) ([]ID, error)            { return nil, nil }

func (s presentOnly) RoomState(id ID) (RoomState, error) {
	r, err := s.Room(id)
	if !errors.Is(err, ErrNotFound) {
		return RoomState{Name: r.Name, Private: r.Private}, err
	}
	if existed, err := s.RoomExists(id); err != nil || !existed {
		return RoomState{}, firstError(err, ErrNotFound)
	}
	return RoomState{Deleted: 1}, nil
}
