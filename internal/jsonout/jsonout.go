// Package jsonout appends the JSON of the values that make up most of a node's output: messages, rooms and users.
// The bytes equal those of encoding/json without HTML escaping, which encodes their rare fields.
//
// Rejected: encoding/json/v2, which also uses reflection. BenchmarkMessage compares the three.
package jsonout

import (
	"bytes"
	"encoding/json"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/klatch-chat/klatch/engine"
)

// Appender is a value with an encoder of its own.
type Appender interface {
	AppendJSON(b []byte) ([]byte, error)
}

// Any appends any value. Like all functions here, it returns at least b after an error.
func Any(b []byte, v any) ([]byte, error) {
	if a, ok := v.(Appender); ok {
		return a.AppendJSON(b)
	}
	w := bytes.NewBuffer(b)
	enc := json.NewEncoder(w)
	enc.SetEscapeHTML(false)
	if err := enc.Encode(v); err != nil {
		return b, err
	}
	return w.Bytes()[:w.Len()-1], nil // without the newline
}

// List appends an array, or null for a nil slice.
func List[T any](b []byte, items []T, item func([]byte, *T) []byte) []byte {
	if items == nil {
		return append(b, "null"...)
	}
	b = append(b, '[')
	for i := range items {
		if i > 0 {
			b = append(b, ',')
		}
		b = item(b, &items[i])
	}
	return append(b, ']')
}

// TryList is List for items that can fail.
func TryList[T any](b []byte, items []T, item func([]byte, *T) ([]byte, error)) ([]byte, error) {
	if items == nil {
		return append(b, "null"...), nil
	}
	b = append(b, '[')
	for i := range items {
		if i > 0 {
			b = append(b, ',')
		}
		var err error
		b, err = item(b, &items[i])
		if err != nil {
			return b, err
		}
	}
	return append(b, ']'), nil
}

// ID appends the quoted text of ID.MarshalText.
func ID(b []byte, id engine.ID) []byte {
	b, _ = id.AppendText(append(b, '"'))
	return append(b, '"')
}

// OptionalID appends an ID or null.
func OptionalID(b []byte, id *engine.ID) []byte {
	if id == nil {
		return append(b, "null"...)
	}
	return ID(b, *id)
}

// Time appends the quoted text of Time.MarshalText.
func Time(b []byte, t engine.Time) []byte {
	at := t.Std()
	b = at.AppendFormat(append(b, '"'), time.RFC3339)
	ms := at.Nanosecond() / 1e6
	return append(b[:len(b)-1], '.', byte('0'+ms/100), byte('0'+ms/10%10), byte('0'+ms%10), 'Z', '"')
}

// The short escapes of RFC 8259, section 7: each letter stands for the byte at the same index.
const (
	EscapeLetters = `"\bfnrt/`
	EscapedBytes  = "\"\\\b\f\n\r\t/"
)

// String appends a quoted string.
func String(b []byte, s string) []byte {
	const hex = "0123456789abcdef"
	b = append(b, '"')
	done := 0 // s[:done] is in b
	for i := 0; i < len(s); {
		if c := s[i]; ' ' <= c && c < utf8.RuneSelf && c != '"' && c != '\\' {
			i++
			continue
		}
		c, size := utf8.DecodeRuneInString(s[i:])
		if size == 1 || c == '\u2028' || c == '\u2029' { // an invalid byte has size 1, and becomes U+FFFD
			b = append(b, s[done:i]...)
			done = i + size
			if short := strings.IndexByte(EscapedBytes, s[i]); short >= 0 {
				b = append(b, '\\', EscapeLetters[short])
			} else if c == utf8.RuneError {
				b = utf8.AppendRune(b, c)
			} else {
				b = append(b, '\\', 'u', hex[c>>12], hex[c>>8&15], hex[c>>4&15], hex[c&15])
			}
		}
		i += size
	}
	return append(append(b, s[done:]...), '"')
}

// OptionalString appends a string or null.
func OptionalString(b []byte, s *string) []byte {
	if s == nil {
		return append(b, "null"...)
	}
	return String(b, *s)
}

// The following functions append a field. Its key includes the comma and the colon.

// Number appends a field.
func Number(b []byte, key string, n int) []byte {
	return strconv.AppendInt(append(b, key...), int64(n), 10)
}

// Bool appends a field.
func Bool(b []byte, key string, value bool) []byte {
	return strconv.AppendBool(append(b, key...), value)
}

// Text appends a field unless it is empty.
func Text(b []byte, key, s string) []byte {
	if s == "" {
		return b
	}
	return String(append(b, key...), s)
}

// Flag appends a field if it is true.
func Flag(b []byte, key string, set bool) []byte {
	if !set {
		return b
	}
	return append(append(b, key...), "true"...)
}
