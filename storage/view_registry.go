package storage

import (
	"encoding/binary"

	"github.com/klatch-chat/klatch/engine"
)

// Account implements engine.Store.
func (s *Store) Account(id engine.ID) (engine.Account, error) {
	u, err := s.User(id)
	if err != nil {
		return engine.Account{}, err
	}
	r, err := readUserRecord(s, id)
	if err != nil {
		return engine.Account{}, err
	}
	_, st, err := r.standing(s, id)
	if err != nil {
		return engine.Account{}, err
	}
	a := engine.Account{
		User: u, Disabled: st.Disabled, Deleted: st.Deleted, Suspended: st.Suspended,
		Password: r.Password.Value != "" && !r.deleted(), CreatedAt: r.Created.Time(),
	}
	v, err := s.get(idKey(kindLatest, id))
	if err == nil && v != nil && len(v) != 8 {
		err = errRecord
	}
	if err == nil && v != nil {
		a.LastSignIn = engine.Time(binary.BigEndian.Uint64(v))
	}
	return a, err
}

// Users implements engine.Store.
func (s *Store) Users(after engine.ID, limit int) ([]engine.ID, error) {
	return s.existing(kindUser, after, limit, func(v []byte) (bool, error) {
		r := new(userRecord)
		err := decodeRecord(v, r)
		return r.exists(), err
	})
}

// EachName implements engine.Store.
func (s *Store) EachName(fn func(id engine.ID, username, displayName string)) error {
	return s.scan([]byte{kindUser}, func(k key, v []byte) error {
		r := new(userRecord)
		err := decodeRecord(v, r)
		if err == nil && r.exists() && !r.deleted() {
			fn(k.ids[0], r.Username.Value, r.DisplayName.Value)
		}
		return err
	})
}

// scannedUser and scannedRoom are the fields of userRecord and roomRecord that a scan needs.
// Decoding takes most of its time, so it skips the others.
type scannedUser struct {
	Created  engine.ID       `cbor:"1,keyasint"`
	Admin    register[bool]  `cbor:"6,keyasint"`
	Bot      register[bool]  `cbor:"7,keyasint"`
	Disabled *register[bool] `cbor:"8,keyasint"`
	Deleted  engine.ID       `cbor:"9,keyasint"`
}

type scannedRoom struct {
	Created engine.ID         `cbor:"1,keyasint"`
	Name    register[string]  `cbor:"3,keyasint"`
	Direct  register[bool]    `cbor:"6,keyasint"`
	Deleted engine.ID         `cbor:"7,keyasint"`
	Title   *register[string] `cbor:"9,keyasint"`
}

// ScanAccounts implements engine.Store.
func (s *Store) ScanAccounts(after engine.ID, fn func(engine.Account) bool) error {
	records, err := newProber(s.view()) // most accounts lack the records of guests and suspensions
	if err != nil {
		return err
	}
	err = s.listAfter([]byte{kindUser}, idKey(kindUser, after), func(k key, v []byte) (bool, error) {
		var part scannedUser
		err := decodeRecord(v, &part)
		r := userRecord{Created: part.Created, Admin: part.Admin, Bot: part.Bot, Disabled: part.Disabled, Deleted: part.Deleted}
		if err != nil || !r.exists() {
			return true, err
		}
		role, st, err := r.standing(records, k.ids[0])
		u := engine.User{ID: k.ids[0], Role: role, Bot: r.Bot.Value}
		return err == nil && fn(engine.Account{User: u, Disabled: st.Disabled, Deleted: st.Deleted, Suspended: st.Suspended, CreatedAt: r.Created.Time()}), err
	})
	return done(&iterator{records.it, &s.reads}, err)
}

// ScanRooms implements engine.Store.
func (s *Store) ScanRooms(after engine.ID, fn func(engine.Room) bool) error {
	return s.listAfter([]byte{kindRoom}, idKey(kindRoom, after), func(k key, v []byte) (bool, error) {
		var part scannedRoom
		err := decodeRecord(v, &part)
		if r := (roomRecord{Created: part.Created, Deleted: part.Deleted}); err != nil || !r.exists() {
			return true, err
		}
		return fn(engine.Room{ID: k.ids[0], Name: part.Name.Value, Title: part.Title.get(), Direct: part.Direct.Value}), nil
	})
}

// Rooms implements engine.Store.
func (s *Store) Rooms(after engine.ID, limit int) ([]engine.ID, error) {
	return s.existing(kindRoom, after, limit, func(v []byte) (bool, error) {
		r := new(roomRecord)
		err := decodeRecord(v, r)
		return r.exists(), err
	})
}

// existing lists the IDs of a kind for which exists is true. It skips what has been deleted, and
// what has not been created yet.
func (s *Store) existing(kind byte, after engine.ID, limit int, exists func(record []byte) (bool, error)) (ids []engine.ID, err error) {
	err = s.listAfter([]byte{kind}, idKey(kind, after), func(k key, v []byte) (bool, error) {
		ok, err := exists(v)
		if ok {
			ids = append(ids, k.ids[0])
		}
		return len(ids) < limit, err
	})
	return ids, err
}

// RoomMade implements engine.Store.
func (s *Store) RoomMade(id engine.ID) (engine.Time, error) {
	r, err := readRoomRecord(s, id)
	if err == nil && !r.exists() {
		err = engine.ErrNotFound
	}
	return r.Created.Time(), err
}
