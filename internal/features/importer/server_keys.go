package importer

import (
	"errors"
	"fmt"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/importer/record"
	"github.com/klatch-chat/klatch/internal/lifecycle"
)

// A room with a record.Room.AppKey goes into the room of that key, which only the app's backend or its tokens can
// have created, and never into a room that merely has its name.
//
// A new room is named after its key, not its title. Claims and emits trust the names that an import gives, and
// a user of the old chat may have chosen a title that is the key of a future room.

// keyedRooms are the server's records of where the history of each key went, by sourceID. If that room is deleted
// and the backend uses the key again, the history must not follow.
var keyedRooms = engine.RecordType[keyedRoom]{
	Name: "import.keyed", Owner: lifecycle.Server, Key: lifecycle.Key{lifecycle.Other},
	Refs: lifecycle.Refs{"room": lifecycle.Other},
}

type keyedRoom struct {
	Room    engine.ID `json:"room"`
	Created bool      `json:"created,omitempty"` // by an import
}

// keyedDestination is destinationOf for a room with a key.
func (p *planner) keyedDestination(r record.Room) (d destination, err error) {
	if err := engine.CheckKey(r.AppKey); err != nil {
		return d, fmt.Errorf("%s: %w", r.Place, err)
	}
	to, err := p.roomOfKey(r)
	if d = (destination{to.Room, to.Room}); !to.Created {
		d.own = engine.DerivedID("imported room", r.Key)
	}
	if err != nil || !p.isCleared(r.Key, d.id) {
		return d, err
	}
	usable, err := p.isUsable(d, r)
	if !usable { // it must not close, and no other room can have its key
		delete(p.cleared, sourceID(r.Key))
	}
	return d, err
}

func (p *planner) roomOfKey(r record.Room) (keyedRoom, error) {
	before, found, err := keyedRooms.Get(p.Store, engine.OfServer, sourceID(r.Key))
	if err != nil {
		return before, err
	}
	if found {
		_, gone := p.Store.Room(before.Room)
		_, removed, err := undone.Get(p.Store, engine.OfServer, before.Room.String())
		if err := errors.Join(ignoreNotFound(gone), err); err != nil || gone == nil || !removed && !p.isCleared(r.Key, before.Room) {
			return before, err
		}
	}
	k, err := p.Engine.RoomOfKey(p.Engine.Store(), r.AppKey)
	to := keyedRoom{Room: k.Id, Created: k.State != engine.KeyInUse}
	if err == nil && to.Created {
		to.Room, err = k.Successor()
	}
	return to, errors.Join(err, p.setJSON(engine.ID{}, engine.ID{}, keyedRooms.Name, sourceID(r.Key), to))
}

// nameOfKeyed returns the name of a new room, and whether another room has its key as name.
func (p *planner) nameOfKeyed(key string, id engine.ID) (name string, taken bool, err error) {
	if name, err = engine.NameForKey(p.Engine.Store(), key, id); p.roomNames[name] {
		name = engine.AnonymousName(id)
	}
	p.roomNames[name] = true
	return name, name != key && engine.CheckRoomName(key) == nil, err
}

// attachKey makes a key lead to its room, also if an earlier run was interrupted before that. A room that a
// token has created gets its title and topic.
func (p *planner) attachKey(r record.Room, room Room) error {
	if r.AppKey == "" || room.Refusal != "" {
		return nil
	}
	k, err1 := p.Engine.RoomOfKey(p.Engine.Store(), r.AppKey)
	key, found, err2 := engine.RoomKeys.GetOf(p.Store, room.ID, "")
	err := errors.Join(err1, err2)
	if err == nil && k.State == engine.KeyDeleted {
		err = p.setJSON(k.Id, engine.ID{}, engine.RecordRoomSuccessor, "", room.ID)
	}
	if err == nil && !found {
		err = p.setJSON(room.ID, engine.ID{}, engine.RecordRoomKey, "", engine.RoomKey{Key: r.AppKey})
	}
	if err != nil || !key.Claimed {
		return err
	}
	here, err := p.Store.Room(room.ID)
	if title := oneLine(r.Title, maxTitle); here.Title == "" && title != "" {
		p.emit(engine.KindRoomDetails, room.ID, engine.ID{}, &engine.RoomDetails{Title: &title})
	}
	if topic := oneLine(r.Topic, maxTopic); here.Topic == "" && topic != "" {
		p.emit(engine.KindRoomUpdated, room.ID, engine.ID{}, &engine.RoomUpdated{Topic: &topic})
	}
	return err
}

// removeKeyedMembers ends the imported memberships of a room with a key that stays, because the accounts stay
// too. Those who have a message there remain.
func (u *undo) removeKeyedMembers(planned Room) error {
	r := u.rooms[planned.ID]
	if planned.Key == "" || r == nil || r.gone || r.held || r.shared {
		return nil
	}
	if _, dated, err := membersAsOf.GetOf(u.Store, r.ID, ""); err != nil {
		return err
	} else if dated {
		u.set(r.ID, &engine.RecordSet{Type: membersAsOf.Name, Value: fmt.Sprint(membersUndone)})
	}
	for after := (engine.ID{}); ; {
		members, err := u.Store.Members(r.ID, after, engine.MaxPage)
		if err != nil || len(members) == 0 {
			return engine.FirstError(err, u.write(&u.log, writeEvents))
		}
		for _, m := range members {
			version, err := u.Store.RoleVersion(r.ID, m.ID)
			if after = m.ID; err != nil {
				return err
			}
			if version.Origin().Imported() && !r.authors[m.ID] {
				u.emit(engine.KindMemberSet, r.ID, m.ID, &engine.MemberSet{Role: engine.RoleNone})
			}
		}
	}
}
