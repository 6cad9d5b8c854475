package engine

import (
	"encoding/hex"
	"errors"
	"fmt"
)

// A key is a backend's own identifier of a room, such as the number of an order. Only administrators
// and the tokens of a backend give keys, so nobody can take one first. The ID of the room is derived
// from its key: nodes that create it at the same time create one room.
//
// A deleted room never returns. If the backend uses its key again, the deleted room gets a record
// that points to its successor.

const (
	keyPrefix  = "key:" // names a room by its key. No name contains a colon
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
	roomKeys       = RecordType[roomKey]{Name: RecordRoomKey}
	roomSuccessors = RecordType[ID]{Name: RecordRoomSuccessor}
)

type roomKey struct {
	Key     string `json:"key"`
	Claimed bool   `json:"claimed,omitempty"` // a token created the room, and the backend has not described it yet
}

func checkKey(key string) error { return checkText("key", key, 1, maxKey) }

type keyState int

const (
	keyUnused keyState = iota
	keyInUse
	keyDeleted // its last room is deleted
)

// keyedRoom is the last room of a key.
type keyedRoom struct {
	id    ID
	state keyState
	uses  int
	since Time // when its predecessor was deleted; zero if it has none
}

// roomOfKey finds the room of a key in the store or in a batch.
func (e *Engine) roomOfKey(r Reader, key string) (keyedRoom, error) {
	k := keyedRoom{id: DerivedID("room key", key)}
	for {
		if _, err := r.Room(k.id); !errors.Is(err, ErrNotFound) {
			k.state = keyInUse
			return k, err
		}
		state, err := e.history.RoomState(k.id)
		// Outside the committer the two reads may straddle the creation. Inside, a room that the store
		// has and the batch has not is deleted by the batch.
		_, inBatch := r.(Tx)
		if k.uses == 0 && (errors.Is(err, ErrNotFound) || err == nil && state.Deleted == 0 && !inBatch) {
			return k, nil
		}
		if err != nil && !errors.Is(err, ErrNotFound) {
			return k, err
		}
		k.state = keyDeleted
		next, found, err := roomSuccessors.get(r, k.id, "")
		if k.uses++; err != nil || !found || k.uses >= maxKeyUses {
			return k, err
		}
		k.id, k.since = next, state.Deleted
	}
}

var errKeyUses = &Error{Code: CodeConflict, Message: fmt.Sprintf("%d rooms with this key have been deleted: use another key", maxKeyUses)}

// successor returns the ID for a new room of a key that is not in use.
func (k keyedRoom) successor() (ID, error) {
	switch {
	case k.state == keyUnused:
		return k.id, nil
	case k.uses >= maxKeyUses:
		return ID{}, errKeyUses
	}
	return DerivedID("room after", string(k.id[:])), nil
}

// nameForKey returns the name of a new room that is given none: its key, if that is a free name.
// A name that merely resembles the key could be the claim of another room's users.
func nameForKey(r Reader, key string, room ID) (string, error) {
	if checkName("name", key) != nil {
		return anonymousName(room), nil
	}
	taken, err := roomsNamed(r, key)
	if len(taken) > 0 {
		return anonymousName(room), err
	}
	return key, err
}

// anonymousName returns a name that no other room has.
func anonymousName(room ID) string {
	sum := DerivedID("name", room.String())
	return neutralName + "-" + hex.EncodeToString(sum[:6])
}

// keyOf returns the key that leads to a room; "" if there is none.
func (e *Engine) keyOf(room ID) (string, error) {
	record, found, err := roomKeys.get(e.store, room, "")
	if err != nil || !found {
		return "", err
	}
	if k, err := e.roomOfKey(e.store, record.Key); err != nil || k.id != room { // a copy beside its original
		return "", err
	}
	return record.Key, nil
}
