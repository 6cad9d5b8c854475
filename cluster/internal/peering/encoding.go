package peering

import (
	"errors"
	"fmt"
	"reflect"

	"github.com/fxamacker/cbor/v2"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/lib/parts"
)

// ErrMalformed is matched by the errors of all parsers.
var ErrMalformed = errors.New("malformed frame")

// Append appends the CBOR form of one of our own structs.
func Append(b []byte, v any) []byte {
	encoded, err := encoder.Marshal(v)
	if err != nil {
		panic(err) // our own structs
	}
	return append(b, encoded...)
}

// Decode parses what Append wrote.
func Decode(b []byte, v any) error {
	if err := decoder.Unmarshal(b, v); err != nil {
		return fmt.Errorf("%w: %w", ErrMalformed, err)
	}
	return nil
}

var encoder, decoder = modes()

func modes() (cbor.EncMode, cbor.DecMode) {
	e, err := cbor.EncOptions{Time: cbor.TimeRFC3339Nano}.EncMode()
	if err != nil {
		panic(err)
	}
	d, err := cbor.DecOptions{
		DupMapKey: cbor.DupMapKeyEnforcedAPF, MaxNestedLevels: 20,
		MaxArrayElements: 1 << 17, MaxMapPairs: 1 << 17, IndefLength: cbor.IndefLengthForbidden,
		IntDec: cbor.IntDecConvertSignedOrFail, DefaultMapType: reflect.TypeFor[map[string]any](),
	}.DecMode()
	if err != nil {
		panic(err)
	}
	return e, d
}

// AppendEvent appends the binary form of an event, after its length.
func AppendEvent(b, event []byte) []byte { return parts.Append(b, event) }

// ParseEvents parses what AppendEvent wrote. The events refer to b.
func ParseEvents(b []byte) (events []*engine.Event, err error) {
	err = parts.Each(b, func(item []byte) error {
		e, err := engine.ParseEvent(item)
		events = append(events, e)
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrMalformed, err)
	}
	return events, nil
}

// PresenceSize is the size of one user's presence: the ID, and a byte of status.
const PresenceSize = len(engine.ID{}) + 1

var statusBytes = map[engine.Status]byte{engine.Offline: 0, engine.Online: 1, engine.Away: 2, engine.Busy: 3}

var statusOfByte = [...]engine.Status{engine.Offline, engine.Online, engine.Away, engine.Busy}

// TakePresence appends at most limit users, and deletes them from the map.
func TakePresence(b []byte, users map[engine.ID]engine.Status, limit int) []byte {
	for user, status := range users {
		if limit == 0 {
			break
		}
		b = append(append(b, user[:]...), statusBytes[status])
		delete(users, user)
		limit--
	}
	return b
}

// ParsePresence parses what TakePresence wrote.
func ParsePresence(b []byte) ([]engine.Presence, error) {
	if len(b)%PresenceSize != 0 {
		return nil, fmt.Errorf("%w: presence", ErrMalformed)
	}
	changes := make([]engine.Presence, 0, len(b)/PresenceSize)
	for ; len(b) > 0; b = b[PresenceSize:] {
		s := b[PresenceSize-1]
		if int(s) >= len(statusOfByte) {
			s = statusBytes[engine.Online] // a status of a later version
		}
		changes = append(changes, engine.Presence{User: engine.ID(b[:PresenceSize-1]), Status: statusOfByte[s]})
	}
	return changes, nil
}
