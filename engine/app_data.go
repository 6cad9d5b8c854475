package engine

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"unicode/utf8"

	"github.com/klatch-chat/klatch/internal/lib/jsondata"
	"github.com/klatch-chat/klatch/internal/lifecycle"
	"github.com/klatch-chat/klatch/internal/text/eventline"
)

// Apps attach data to rooms and messages. A post contains the first data of its message. Later data,
// and all data of rooms, are records, so that data and text change independently on different nodes.
// The store reads these records into Message.Data and Room.Data.

// The types of the records of app data. Their key is empty, and their value is the data, or null.
const (
	RecordMessageData = "message.data"
	RecordRoomData    = "room.data"
)

var (
	messageData = RecordType[AppData]{Name: RecordMessageData, Owner: lifecycle.Message, Refs: lifecycle.Refs{"klatch.quote": lifecycle.Marker}}
	roomData    = RecordType[AppData]{Name: RecordRoomData, Owner: lifecycle.Room}
)

// Limits of app data. Larger things belong into a store of the app's own, with their address here.
const (
	maxData      = 4 << 10 // bytes, without spaces
	maxDataDepth = 16      // arrays and objects inside each other; decoders of clients have limits too
)

// AppData is any JSON value, as text; empty for none.
type AppData string

// MarshalJSON implements json.Marshaler.
func (d AppData) MarshalJSON() ([]byte, error) {
	if d == "" {
		return []byte("null"), nil
	}
	return []byte(d), nil
}

// UnmarshalJSON implements json.Unmarshaler. It keeps null, which in a change means "remove".
func (d *AppData) UnmarshalJSON(b []byte) error {
	*d = AppData(b)
	return nil
}

// AppData returns what an app has attached to the post; nil if nothing.
func (p *Posted) AppData() json.RawMessage {
	if p.Data == "" {
		return nil
	}
	return json.RawMessage(p.Data)
}

// AsideData marks a reply that clients show in its thread only, as ThreadOnly does. Unlike those, such
// a reply is read with its room, and is in the room's counts if it mentions the user.
const AsideData = `{"klatch":{"aside":true}}`

// Aside reports whether only its thread shows the message.
func (p *Posted) Aside() bool { return !p.ReplyTo.IsZero() && (p.ThreadOnly || p.Data == AsideData) }

func (p *Posted) isEventLine() bool { return eventline.Of(p.Body, p.Data) != "" }

var errEventLine = &Error{Code: CodeForbidden, Message: "only the server writes a message that reports an event"}

// SetData appends the record with new data for a room or, if message is not zero, for a message.
func (b *Batch) SetData(room, message ID, compact string) error {
	p := &RecordSet{Type: RecordRoomData, Value: cmp.Or(compact, "null"), Message: message}
	if !message.IsZero() {
		p.Type = RecordMessageData
	}
	return b.Append(OfRoom(room).event(p))
}

// checkData asks the features (feature.DataCheck) whether a message of an author may have some data.
func (e *Engine) checkData(author ID, data string) error {
	if data == "" {
		return nil
	}
	if checks := Slot[[]func(*Engine, ID, string) error](e).Load(); checks != nil {
		for _, check := range *checks {
			if err := check(e, author, data); err != nil {
				return err
			}
		}
	}
	return nil
}

// CompactData checks an app's data, and removes its spaces. null becomes the empty string.
func CompactData(text string) (string, error) {
	data := []byte(text)
	if len(data) == 0 {
		return "", nil
	}
	var v any
	if !utf8.Valid(data) || json.Unmarshal(data, &v) != nil {
		return "", InvalidField("data", "malformed", "data must be JSON, with numbers of 64 bits")
	}
	var b bytes.Buffer
	_ = json.Compact(&b, jsondata.ReplaceLoneSurrogates(data)) // it is valid
	switch {
	case v == nil:
		return "", nil
	case b.Len() > maxData:
		return "", &Error{Code: CodeTooLarge, Message: fmt.Sprintf("data may have at most %d bytes as JSON", maxData),
			Fields: []FieldError{{"data", "too_long"}}}
	case jsondata.Depth(v) > maxDataDepth:
		return "", InvalidField("data", "malformed", fmt.Sprintf("data may be nested at most %d levels deep", maxDataDepth))
	}
	return b.String(), nil
}
