package engine

import (
	"encoding/hex"
	"errors"
	"fmt"

	"github.com/klatch-chat/klatch/internal/lifecycle"
)

// A key is a backend's own identifier of a room, such as the number of an order. Only administrators
// and the tokens of a backend give keys, so nobody can take one first. The ID of the room is derived
// from its key: nodes that create it at the same time create one room.
//
// A deleted room never returns. If the backend uses its key again, the deleted room gets a record
// that points to its successor.

const (
	KeyPrefix  = "key:" // names a room by its key. No name contains a colon
	maxKey     = 255    // characters
	maxKeyUses = 100    // rooms that have one key, one after the other
)

// The types of records that a restored room needs.
const (
	// RecordRoomKey is the type of the record that a room with a key has.
	RecordRoomKey = "room.key"
	// RecordRoomSuccessor is the type of the record with the ID of the room that inherits the key.
	RecordRoomSuccessor = "room.successor"
)

var (
	RoomKeys       = RecordType[RoomKey]{Name: RecordRoomKey, Owner: lifecycle.Room}
	RoomSuccessors = RecordType[ID]{Name: RecordRoomSuccessor, Owner: lifecycle.Room, NoCopy: true, Refs: lifecycle.Refs{"": lifecycle.WeakRoom}}
)

// RoomKey is the value of RoomKeys.
type RoomKey struct {
	Key     string `json:"key"`
	Claimed bool   `json:"claimed,omitempty"` // a token created the room, and the backend has not described it yet
}

// CheckKey returns why a text cannot be a room's key, or nil.
func CheckKey(key string) error { return CheckText("key", key, 1, maxKey) }

type keyState int

const (
	keyUnused keyState = iota
	KeyInUse
	KeyDeleted // its last room is deleted
)

// keyedRoom is the last room of a key.
type keyedRoom struct {
	Id    ID
	State keyState
	uses  int
	since Time // when its predecessor was deleted; zero if it has none
}

// RoomOfKey finds the room of a key in the store or in a batch.
func (e *Engine) RoomOfKey(r Reader, key string) (keyedRoom, error) {
	k := keyedRoom{Id: DerivedID("room key", key)}
	for {
		if _, err := r.Room(k.Id); !errors.Is(err, ErrNotFound) {
			k.State = KeyInUse
			return k, err
		}
		state, err := e.store.RoomState(k.Id)
		// Outside the committer the two reads may straddle the creation. Inside, a room that the store
		// has and the batch has not is deleted by the batch.
		_, inBatch := r.(Tx)
		if k.uses == 0 && (errors.Is(err, ErrNotFound) || err == nil && state.Deleted == 0 && !inBatch) {
			return k, nil
		}
		if err != nil && !errors.Is(err, ErrNotFound) {
			return k, err
		}
		k.State = KeyDeleted
		next, found, err := RoomSuccessors.GetOf(r, k.Id, "")
		if k.uses++; err != nil || !found || k.uses >= maxKeyUses {
			return k, err
		}
		k.Id, k.since = next, state.Deleted
	}
}

var errKeyUses = &Error{Code: CodeConflict, Message: fmt.Sprintf("%d rooms with this key have been deleted: use another key", maxKeyUses)}

// Successor returns the ID for a new room of a key that is not in use.
func (k keyedRoom) Successor() (ID, error) {
	switch {
	case k.State == keyUnused:
		return k.Id, nil
	case k.uses >= maxKeyUses:
		return ID{}, errKeyUses
	}
	return DerivedID("room after", string(k.Id[:])), nil
}

// NameForKey returns the name of a new room that is given none: its key, if that is a free name.
// A name that merely resembles the key could be the claim of another room's users.
func NameForKey(r Reader, key string, room ID) (string, error) {
	if CheckName("name", key) != nil {
		return AnonymousName(room), nil
	}
	taken, err := r.RoomsNamed(key)
	if len(taken) > 0 {
		return AnonymousName(room), err
	}
	return key, err
}

// AnonymousName returns a name that no other room has.
func AnonymousName(room ID) string {
	sum := DerivedID("name", room.String())
	return neutralName + "-" + hex.EncodeToString(sum[:6])
}

// KeyOf returns the key that leads to a room; "" if there is none.
func (e *Engine) KeyOf(room ID) (string, error) {
	record, found, err := RoomKeys.GetOf(e.store, room, "")
	if err != nil || !found {
		return "", err
	}
	if k, err := e.RoomOfKey(e.store, record.Key); err != nil || k.Id != room { // a copy beside its original
		return "", err
	}
	return record.Key, nil
}
