package engine

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
)

// A record is a small replicated value that belongs to the server, a user or a room. It has a type
// and a key, and the last writer wins. The store does not interpret the value, so a new type of
// record needs no new kind of event. Exports contain records as they are: store no secrets in them.

const (
	maxRecordKey   = 600     // bytes
	maxRecordValue = 4 << 10 // bytes of JSON
)

// RecordSet sets a record of Room or, if that is zero, of User. If both are zero, the record belongs
// to the server.
type RecordSet struct {
	Type  string `cbor:"1,keyasint"`
	Key   string `cbor:"2,keyasint,omitempty"`
	Value string `cbor:"3,keyasint,omitempty"` // JSON; empty removes the record
}

// RecordReader is an optional interface of Store and Tx. Without it no record is ever found.
type RecordReader interface {
	// Record returns the value of a record, or ErrNotFound. The zero owner is the server.
	Record(owner ID, typ, key string) (string, error)
}

// recordType names the records whose values are a T. Names are stored, so they never change.
type recordType[T any] string

// recordOwner says to whom a record belongs.
type recordOwner struct{ user, room ID }

var ofServer recordOwner

func ofUser(id ID) recordOwner { return recordOwner{user: id} }
func ofRoom(id ID) recordOwner { return recordOwner{room: id} }

// get reads a record from the store or from a batch.
func (t recordType[T]) get(r Reader, owner ID, key string) (value T, found bool, err error) {
	records, ok := r.(RecordReader)
	if !ok {
		return value, false, nil
	}
	text, err := records.Record(owner, string(t), key)
	if errors.Is(err, ErrNotFound) {
		return value, false, nil
	}
	if err == nil {
		err = json.Unmarshal([]byte(text), &value)
	}
	if err != nil {
		return value, false, fmt.Errorf("read a record of type %s: %w", t, err)
	}
	return value, true, nil
}

// set writes a record. Callers check the size of users' input first: an error here fails the whole
// batch if the write has appended an event before.
func (t recordType[T]) set(b *batch, o recordOwner, key string, value T) error {
	text, err := json.Marshal(value)
	if err != nil {
		return fmt.Errorf("encode a record of type %s: %w", t, err)
	}
	if len(key) > maxRecordKey || len(text) > maxRecordValue {
		return fmt.Errorf("a record of type %s is too large: its key has %d bytes, its value %d", t, len(key), len(text))
	}
	return b.append(&Event{Kind: KindRecordSet, Room: o.room, User: o.user, Payload: &RecordSet{Type: string(t), Key: key, Value: string(text)}})
}

// remove removes a record, if there is one.
func (t recordType[T]) remove(b *batch, o recordOwner, key string) error {
	if _, found, err := t.get(b.tx, cmp.Or(o.room, o.user), key); err != nil || !found {
		return err
	}
	return b.append(&Event{Kind: KindRecordSet, Room: o.room, User: o.user, Payload: &RecordSet{Type: string(t), Key: key}})
}
