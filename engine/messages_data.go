package engine

import (
	"bytes"
	"encoding/json"
	"fmt"
	"unicode/utf8"
)

// Limits of what an app attaches to a message. Larger things belong into a store of the app's
// own, with their address here.
const (
	maxData      = 4 << 10 // bytes, without spaces
	maxDataDepth = 16      // arrays and objects inside each other; decoders of clients have limits too
)

// AppData returns what an app has attached to the message; nil if nothing.
func (p *Posted) AppData() json.RawMessage {
	if p.Data == "" {
		return nil
	}
	return json.RawMessage(p.Data)
}

// AsideData is the data of a reply that clients show in its thread only, as the browser client
// does. Such replies are not in the room's count of unread messages, unless they mention the user.
const AsideData = `{"klatch":{"aside":true}}`

// Aside reports whether only its thread shows the message.
func (p *Posted) Aside() bool { return !p.ReplyTo.IsZero() && p.Data == AsideData }

// compactData checks an app's data, and removes its spaces.
func compactData(text string) (string, error) {
	data := []byte(text)
	if len(data) == 0 {
		return "", nil
	}
	var v any
	if !utf8.Valid(data) || json.Unmarshal(data, &v) != nil {
		return "", invalidField("data", "malformed", "data must be JSON, with numbers of 64 bits")
	}
	var b bytes.Buffer
	_ = json.Compact(&b, data) // it is valid
	switch {
	case v == nil:
		return "", nil
	case b.Len() > maxData:
		return "", &Error{Code: CodeTooLarge, Message: fmt.Sprintf("data may have at most %d bytes as JSON", maxData),
			Fields: []FieldError{{"data", "too_long"}}}
	case depth(v) > maxDataDepth:
		return "", invalidField("data", "malformed", fmt.Sprintf("data may be nested at most %d levels deep", maxDataDepth))
	}
	return b.String(), nil
}

// depth returns how many arrays and objects of decoded JSON are inside each other.
func depth(v any) (most int) {
	switch v := v.(type) {
	case []any:
		for _, inner := range v {
			most = max(most, depth(inner))
		}
	case map[string]any:
		for _, inner := range v {
			most = max(most, depth(inner))
		}
	default:
		return 0
	}
	return most + 1
}
