package storage

import (
	"encoding/base64"
	"errors"
	"slices"

	"github.com/klatch-chat/klatch/engine"
)

// roomRecord is a room, in registers like those of a user.
type roomRecord struct {
	Created engine.ID        `cbor:"1,keyasint,omitzero"` // the first creation; zero: none yet
	By      engine.ID        `cbor:"2,keyasint,omitzero"` // the creator, from the first creation
	Name    register[string] `cbor:"3,keyasint,omitzero"`
	Topic   register[string] `cbor:"4,keyasint,omitzero"`
	Private register[bool]   `cbor:"5,keyasint,omitzero"`
	Direct  register[bool]   `cbor:"6,keyasint,omitzero"`
	Deleted engine.ID        `cbor:"7,keyasint,omitzero"` // the first deletion; a room is never undeleted

	Archived *register[bool]   `cbor:"8,keyasint,omitempty"` // nil: never set
	Title    *register[string] `cbor:"9,keyasint,omitempty"`
	Default  *register[bool]   `cbor:"10,keyasint,omitempty"`

	Avatar *register[engine.StoredFile] `cbor:"11,keyasint,omitempty"`
}

func (r *roomRecord) exists() bool { return !r.Created.IsZero() && r.Deleted.IsZero() }

func (r *roomRecord) claim() claim {
	if !r.exists() || r.Name.Value == "" {
		return claim{}
	}
	return claim{r.Name.Value, r.Name.Version}
}

func (r *roomRecord) public() bool {
	return r.exists() && !r.Private.Value && !r.Direct.Value && !r.Archived.get()
}

// open reports whether new accounts join the room.
func (r *roomRecord) open() bool { return r.public() && r.Default.get() }

func readRoomRecord(g getter, id engine.ID) (*roomRecord, error) {
	r := new(roomRecord)
	v, err := g.get(idKey(kindRoom, id))
	if err != nil || v == nil {
		return r, err
	}
	return r, decodeRecord(v, r)
}

func readRoom(g getter, id engine.ID) (engine.Room, error) {
	r, err := readRoomRecord(g, id)
	if err == nil && !r.exists() {
		err = engine.ErrNotFound
	}
	if err != nil {
		return engine.Room{}, err
	}
	out := engine.Room{
		ID: id, Title: r.Title.get(), Topic: r.Topic.Value, Private: r.Private.Value, Direct: r.Direct.Value,
		Archived: r.Archived.get(), Default: r.open(), Avatar: engine.AvatarURL("rooms", id, r.avatar().Hash),
	}
	if out.Name, err = shownName(g, spaceRoom, r.Name.Value, id); err != nil {
		return out, err
	}
	if out.Data, err = readRoomData(g, id); err != nil {
		return out, err
	}
	if err := readRoomRules(g, &out); err != nil {
		return out, err
	}
	out.PublishedFrom, err = readPublishedFrom(g, id, r)
	if err != nil {
		return out, err
	}
	v, err := g.get(idKey(kindMembers, id))
	if err != nil {
		return out, err
	}
	out.Members, err = parseCount(v)
	return out, err
}

// Room implements engine.Reader.
func (s *Store) Room(id engine.ID) (engine.Room, error) {
	a := engine.About(engine.AboutRoom, id, engine.ID{})
	return cached(s.cache, a, a, a, 256, func() (engine.Room, error) { return readRoom(s, id) })
}

// Room implements engine.Reader.
func (t *Tx) Room(id engine.ID) (engine.Room, error) {
	if t.unchanged(engine.About(engine.AboutRoom, id, engine.ID{})) {
		return t.s.Room(id)
	}
	return readRoom(t, id)
}

// RoomNamed implements engine.Reader.
func (s *Store) RoomNamed(name string) (engine.ID, error) { return s.named(spaceRoom, name) }

// RoomNamed implements engine.Reader.
func (t *Tx) RoomNamed(name string) (engine.ID, error) { return named(t, spaceRoom, name) }

func readRoomExists(g getter, id engine.ID) (bool, error) {
	r, err := readRoomRecord(g, id)
	return !r.Created.IsZero() || !r.Deleted.IsZero(), err
}

// RoomExists implements engine.Reader.
func (s *Store) RoomExists(id engine.ID) (bool, error) { return readRoomExists(s, id) }

// RoomExists implements engine.Reader.
func (t *Tx) RoomExists(id engine.ID) (bool, error) { return readRoomExists(t, id) }

func (t *Tx) createRoom(e *engine.Event, p *engine.RoomCreated) error {
	err := t.changeRoom(e.Room, func(r *roomRecord) {
		id := e.ID()
		if minID(r.Created, id) == id {
			r.Created, r.By = id, e.User
		}
		r.Name.set(id, p.Name)
		r.Topic.set(id, p.Topic)
		r.Private.set(id, p.Private)
		was := r.Direct.Value
		if r.Direct.set(id, p.Direct); r.Direct.Value != was {
			t.note(t.changeThreadsOf(e.Room))
		}
	})
	if err != nil {
		return err
	}
	for _, m := range p.Members {
		if err := t.setMember(e.Room, m.User, e.ID(), m.Role); err != nil {
			return err
		}
	}
	return nil
}

func (t *Tx) updateRoom(e *engine.Event, p *engine.RoomUpdated) error {
	return t.changeRoom(e.Room, func(r *roomRecord) {
		r.Name.setPtr(e.ID(), p.Name)
		r.Topic.setPtr(e.ID(), p.Topic)
		r.Private.setPtr(e.ID(), p.Private)
	})
}

func (t *Tx) detailRoom(e *engine.Event, p *engine.RoomDetails) error {
	return t.changeRoom(e.Room, func(r *roomRecord) {
		if p.Title != nil {
			r.Title = r.Title.with(e.ID(), *p.Title)
		}
		if p.Default != nil {
			r.Default = r.Default.with(e.ID(), *p.Default)
		}
	})
}

func (t *Tx) deleteRoom(e *engine.Event) error {
	err := t.changeRoom(e.Room, func(r *roomRecord) { r.Deleted = minID(r.Deleted, e.ID()) })
	if err != nil {
		return err
	}
	return errors.Join(t.releaseRoom(e.Room), t.deleteRecords(e.Room, engine.ID{}))
}

// changeRoom applies an event to a room's record, and updates the indexes.
func (t *Tx) changeRoom(id engine.ID, apply func(r *roomRecord)) error {
	r, err := readRoomRecord(t, id)
	if err != nil {
		return err
	}
	before, name, wasPublic, existed, wasPrivate, wasOpen, avatar := r.claim(), r.Name.Value, r.public(), r.exists(), r.Private.Value, r.open(), r.avatar()
	archivedBy := r.archivedBy()
	apply(r)
	t.note(t.moveInIndex(id, archivedBy, r.archivedBy()))
	b, err := encMode.Marshal(r)
	if err != nil {
		return err
	}
	if err := t.set(idKey(kindRoom, id), b); err != nil {
		return err
	}
	if err := t.keepAvatar(id, avatar, r.avatar()); err != nil {
		return err
	}
	t.invalidate(engine.About(engine.AboutRoom, id, engine.ID{}))
	if !r.Deleted.IsZero() { // a late event may change whether RoomsEverNamed lists it
		t.invalidate(nameTag(spaceRoom, name))
		t.invalidate(nameTag(spaceRoom, r.Name.Value))
	}
	if wasPublic || r.public() {
		t.invalidate(publicTag)
	}
	if r.exists() != existed {
		if err := t.invalidateMembers(id); err != nil {
			return err
		}
	}
	if wasPublic && (!r.public() || r.Name.Value != name) {
		t.note(t.del(publicKey(name, id)))
	}
	if r.public() && (!wasPublic || r.Name.Value != name) {
		t.note(t.set(publicKey(r.Name.Value, id), []byte{}))
	}
	switch {
	case wasOpen && !r.open():
		t.note(t.del(idKey(kindDefault, id)))
	case r.open() && !wasOpen:
		t.note(t.set(idKey(kindDefault, id), []byte{}))
	}
	if err := t.reclaim(spaceRoom, id, before, r.claim()); err != nil || r.Private.Value == wasPrivate {
		return err
	}
	return t.reveal(id, r.claim().name)
}

// DefaultRooms implements engine.Store.
func (s *Store) DefaultRooms() (rooms []engine.ID, err error) {
	rooms, err = cached(s.cache, defaultTag, publicTag, publicTag, 64, func() (rooms []engine.ID, err error) {
		err = s.scan([]byte{kindDefault}, func(k key, _ []byte) error { rooms = append(rooms, k.ids[0]); return nil })
		return rooms, err
	})
	return slices.Clone(rooms), err
}

// PublicRooms implements engine.Store. The cursor is a key of the index.
func (s *Store) PublicRooms(after string, limit int) (rooms []engine.Room, next string, err error) {
	start := []byte{kindPublic, noSuffix}
	if after != "" {
		if start, err = publicCursor(after); err != nil {
			return nil, "", err
		}
	}
	limit = max(limit, 1)
	var ids []engine.ID
	var last []byte
	err = s.listAfter([]byte{kindPublic}, start, func(k key, _ []byte) (bool, error) {
		if len(ids) == limit {
			next = base64.RawURLEncoding.EncodeToString(last)
			return false, nil
		}
		ids, last = append(ids, k.ids[0]), k.build()
		return true, nil
	})
	if err != nil {
		return nil, "", err
	}
	for _, id := range ids {
		r, err := s.Room(id)
		if errors.Is(err, engine.ErrNotFound) || err == nil && (r.Private || r.Direct || r.Archived) {
			continue // deleted or closed since the scan
		}
		if err != nil {
			return nil, "", err
		}
		rooms = append(rooms, r)
	}
	return rooms, next, nil
}

func publicCursor(after string) ([]byte, error) {
	b, err := base64.RawURLEncoding.DecodeString(after)
	if err == nil {
		var k key
		if k, err = parseKey(b); err == nil && k.kind != kindPublic {
			err = errKey
		}
	}
	if err != nil {
		return nil, &engine.Error{
			Code: engine.CodeInvalidField, Message: "the cursor is not valid for the list of rooms",
			Fields: []engine.FieldError{{Field: "after", Code: "malformed"}},
		}
	}
	return b, nil
}
