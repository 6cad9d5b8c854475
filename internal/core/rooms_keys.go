package core

import (
	"cmp"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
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

func checkKey(key string) error { return CheckText("key", key, 1, maxKey) }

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
func (e *Engine) roomOfKey(r State, key string) (keyedRoom, error) {
	k := keyedRoom{id: DerivedID("room key", key)}
	for {
		if _, err := r.Room(k.id); !errors.Is(err, ErrNotFound) {
			k.state = keyInUse
			return k, err
		}
		state, err := e.store.RoomState(k.id)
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
		next, found, err := roomSuccessors.GetOf(r, k.id, "")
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
func nameForKey(r State, key string, room ID) (string, error) {
	if checkName("name", key) != nil {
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
	record, found, err := roomKeys.GetOf(e.store, room, "")
	if err != nil || !found {
		return "", err
	}
	if k, err := e.roomOfKey(e.store, record.Key); err != nil || k.id != room { // a copy beside its original
		return "", err
	}
	return record.Key, nil
}

// createKeyed creates the room of a key, unless it exists.
func (e *Engine) createKeyed(b *Batch, by, owner ID, n NewRoom) (ID, error) {
	k, err := e.roomOfKey(b.Tx, n.Key)
	if err != nil {
		return ID{}, err
	}
	if k.state == keyInUse {
		return k.id, e.completeRoom(b, k.id, by, owner, n)
	}
	id, err := k.successor()
	if err != nil {
		return ID{}, err
	}
	if n.Name == "" {
		n.Name, err = nameForKey(b.Tx, n.Key, id)
	} else {
		err = e.nameAvailable(b.Tx, owner, n.Name, id)
	}
	if err == nil {
		err = b.appendRoom(&Event{Room: id, User: by}, owner, n)
	}
	if err == nil && k.state == keyDeleted {
		err = roomSuccessors.SetIn(b, ofRoom(k.id), "", id)
	}
	if err != nil {
		return ID{}, err
	}
	return id, roomKeys.SetIn(b, ofRoom(id), "", roomKey{Key: n.Key})
}

// completeRoom gives a room that a token has created what an administrator says about it. The room
// stays private: it may have messages.
func (e *Engine) completeRoom(b *Batch, id, by, owner ID, n NewRoom) error {
	record, _, err := roomKeys.GetOf(b.Tx, id, "")
	if err != nil || !record.Claimed {
		return err
	}
	r, err := b.Tx.Room(id)
	if err != nil {
		return err
	}
	c := RoomChange{Data: n.Data}
	if n.Name != "" && n.Name != r.Name {
		c.Name = &n.Name
	}
	if n.Title != "" {
		c.Title = &n.Title
	}
	if n.Topic != "" {
		c.Topic = &n.Topic
	}
	if err := e.ChangeRoom(b, by, r, c); err != nil {
		return err
	}
	if !owner.IsZero() {
		if err := b.setRole(id, owner, RoleOwner, by); err != nil {
			return err
		}
	}
	return roomKeys.SetIn(b, ofRoom(id), "", roomKey{Key: n.Key})
}

// nameAvailable is roomNameFree. In app mode only administrators name rooms, and they know of all
// of them, so there a name must be no other room's name or key.
func (e *Engine) nameAvailable(r State, user ID, name string, room ID) error {
	if !e.cfg.AppMode {
		return roomNameFree(r, user, name, room)
	}
	rooms, err1 := r.RoomsNamed(name)
	k, err2 := e.roomOfKey(r, name)
	if k.state == keyInUse {
		rooms = append(rooms, k.id)
	}
	if err := cmp.Or(err1, err2); err != nil || !slices.ContainsFunc(rooms, func(id ID) bool { return id != room }) {
		return err
	}
	return errRoomNameTaken
}
