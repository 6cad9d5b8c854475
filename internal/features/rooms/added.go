package rooms

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/lifecycle"
)

// Members add each other to rooms without asking. So that they cannot fill somebody's list of rooms,
// the rooms that a user was added to and has not read yet are limited: for each member who adds them,
// and for all together. A room stops counting when the user reads on in it or leaves it, and after
// addedLife. The rooms of a banned account stop counting too, so a ban makes room for the others.
//
// Administrators and bots have no such limit. Nor has a direct room of two: an account can open only one
// with each user.

const (
	maxAddedByOne = 50
	maxAddedByAll = 250
	addedLife     = 30 * 24 * time.Hour
)

// addedRooms belong to the user who was added, by room.
var addedRooms = engine.RecordType[addedRoom]{
	Name: "user.added", Owner: lifecycle.User, Key: lifecycle.Key{lifecycle.Room}, NoCopy: true,
	Refs: lifecycle.Refs{"by": lifecycle.WeakUser, "marker": lifecycle.Marker},
}

type addedRoom struct {
	By     engine.ID   `json:"by"`
	At     engine.Time `json:"at"`
	Marker engine.ID   `json:"marker,omitzero"` // at which the user started
}

// addition is a user whom a member is about to add to a room. The zero value has no limit.
type addition struct {
	user, by engine.ID
	name     string   // of user
	ended    []string // keys of addedRooms that no longer count
}

// mayBeAdded checks that one user may add another to a room. members is the size of a direct room, and
// zero for other rooms.
func mayBeAdded(e *engine.Engine, user, by engine.ID, members int) (a addition, err error) {
	direct := members > 0
	if err := MayJoin(e, user, direct); err != nil || user == by || by.IsZero() {
		return a, err
	}
	if trusted, err := e.Trusted(&engine.Identity{User: by}, engine.RoleNone); err != nil || trusted {
		return a, err
	}
	if err := admitRoom(e, roomsOf{User: user, Direct: direct, Added: true}); err != nil || members == 2 {
		return a, err
	}
	u, err1 := e.Store().User(user)
	list, err2 := addedRooms.List(e.Store(), engine.OfUser(user))
	if err := engine.FirstError(err1, err2); err != nil {
		return a, err
	}
	if a = (addition{user: user, by: by, name: u.Username}); a.check(list) == nil {
		return a, nil
	}
	for _, r := range list {
		counts, err := stillAdded(e, user, r)
		if err != nil {
			return a, err
		}
		if !counts {
			a.ended = append(a.ended, r.Key)
		}
	}
	return a, a.check(list)
}

// stillAdded reports whether a room counts towards the limits.
func stillAdded(e *engine.Engine, user engine.ID, r engine.Record[addedRoom]) (bool, error) {
	room, _ := engine.ParseID(r.Key)
	_, err := e.Store().Room(room)
	if _, banned := e.Bans().OfUser(r.Value.By); banned || errors.Is(err, engine.ErrNotFound) || e.Now().Sub(r.Value.At.Std()) >= addedLife {
		return false, nil
	}
	role, err1 := e.Store().Role(room, user)
	marker, err2 := e.Store().Marker(room, user)
	return role != engine.RoleNone && marker.Compare(r.Value.Marker) <= 0, engine.FirstError(err, err1, err2)
}

// check applies the limits to the user's records.
func (a addition) check(list []engine.Record[addedRoom]) error {
	own, all := 0, 0
	for _, r := range list {
		if slices.Contains(a.ended, r.Key) {
			continue
		}
		if all++; r.Value.By == a.by {
			own++
		}
	}
	switch {
	case own >= maxAddedByOne:
		return &engine.Error{Code: engine.CodeForbidden, Message: fmt.Sprintf("you have added %s to %d rooms that they have not read yet, which is the limit: wait, or ask an administrator to add them", a.name, own)}
	case all >= maxAddedByAll:
		return &engine.Error{Code: engine.CodeForbidden, Message: fmt.Sprintf("%s has been added to too many rooms that they have not read yet: wait, or ask an administrator to add them", a.name)}
	}
	return nil
}

// admit repeats the check in the committer, where concurrent requests see each other.
func (a addition) admit(b *engine.Batch) error {
	if a.user.IsZero() {
		return nil
	}
	list, err := addedRooms.List(b.Tx, engine.OfUser(a.user))
	return engine.FirstError(err, a.check(list))
}

// store records that the user was added to a room.
func (a addition) store(b *engine.Batch, room engine.ID) error {
	if a.user.IsZero() {
		return nil
	}
	for _, key := range a.ended {
		if err := addedRooms.RemoveIn(b, engine.OfUser(a.user), key); err != nil {
			return err
		}
	}
	last, err := b.LastOf(room)
	if err != nil {
		return err
	}
	return addedRooms.SetIn(b, engine.OfUser(a.user), room.String(), addedRoom{a.by, b.Stamp().Time(), last})
}
