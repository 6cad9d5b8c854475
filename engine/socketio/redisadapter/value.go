package redisadapter

import (
	"bytes"
	"encoding/json/jsontext"
	"errors"
	"io"
	"math"
	"strconv"

	"github.com/klatch-chat/klatch/engine/socketio"
)

// JSON and MessagePack are both decoded into values of these types: nil, bool, int64, uint64,
// float64, string, []byte, []any and object.

// object is a JavaScript object. Unlike a map it keeps the order of its keys.
type object []member

type member struct {
	key   string
	value any
}

// maxDepth limits the nesting of a message, and with it the recursion over its values.
const maxDepth = 256

var (
	errDepth    = errors.New("the message is nested too deeply")
	errTrailing = errors.New("the message has extra bytes after its last value")
)

// get returns the value of a key; nil if there is none.
func (o object) get(key string) any {
	value, _ := o.find(key)
	return value
}

func (o object) find(key string) (value any, found bool) {
	for _, m := range o {
		if m.key == key {
			value, found = m.value, true
		}
	}
	return value, found
}

// field returns the value of a key if it has type T, and otherwise the zero T.
func field[T any](o object, key string) T {
	value, _ := o.get(key).(T)
	return value
}

var lenientJSON = []jsontext.Options{jsontext.AllowDuplicateNames(true), jsontext.AllowInvalidUTF8(true)}

func decodeJSON(text []byte) (any, error) {
	d := jsontext.NewDecoder(bytes.NewBuffer(text), lenientJSON...)
	value, err := readJSON(d)
	if err != nil {
		return nil, err
	}
	if _, err := d.ReadToken(); err != io.EOF {
		return nil, errTrailing
	}
	return value, nil
}

func readJSON(d *jsontext.Decoder) (any, error) {
	if d.StackDepth() > maxDepth {
		return nil, errDepth
	}
	t, err := d.ReadToken()
	if err != nil {
		return nil, err
	}
	switch t.Kind() {
	case 't', 'f':
		return t.Bool(), nil
	case '"':
		return t.String(), nil
	case '0':
		return parseNumber(t.String()), nil
	case '[':
		list := []any{}
		for d.PeekKind() != ']' {
			value, err := readJSON(d)
			if err != nil {
				return nil, err
			}
			list = append(list, value)
		}
		_, err = d.ReadToken()
		return list, err
	case '{':
		o := object{}
		for d.PeekKind() != '}' {
			if t, err = d.ReadToken(); err != nil {
				return nil, err
			}
			m := member{key: t.String()}
			if m.value, err = readJSON(d); err != nil {
				return nil, err
			}
			o = append(o, m)
		}
		_, err = d.ReadToken()
		return o, err
	}
	return nil, nil
}

// parseNumber keeps whole numbers exact, for the servers and clients that can.
func parseNumber(text string) any {
	if n, err := strconv.ParseInt(text, 10, 64); err == nil {
		return n
	}
	if n, err := strconv.ParseUint(text, 10, 64); err == nil {
		return n
	}
	f, _ := strconv.ParseFloat(text, 64) // infinite if it is too large, as in JavaScript
	return f
}

// appendJSON encodes a value as JSON.stringify does. It also takes a jsontext.Value.
func appendJSON(b []byte, value any) []byte {
	switch v := value.(type) {
	case bool:
		return strconv.AppendBool(b, v)
	case int64:
		return strconv.AppendInt(b, v, 10)
	case uint64:
		return strconv.AppendUint(b, v, 10)
	case float64:
		if !math.IsNaN(v) && !math.IsInf(v, 0) {
			return append(b, jsontext.Float(v).String()...)
		}
	case string:
		b, _ = jsontext.AppendQuote(b, v) // replaces invalid UTF-8
		return b
	case jsontext.Value:
		return append(b, v...)
	case []byte:
		b = append(b, `{"type":"Buffer","data":[`...)
		for i, n := range v {
			b = strconv.AppendUint(comma(b, i), uint64(n), 10)
		}
		return append(b, "]}"...)
	case []any:
		b = append(b, '[')
		for i, element := range v {
			b = appendJSON(comma(b, i), element)
		}
		return append(b, ']')
	case object:
		b = append(b, '{')
		for i, m := range v {
			b = appendJSON(append(appendJSON(comma(b, i), m.key), ':'), m.value)
		}
		return append(b, '}')
	}
	return append(b, "null"...)
}

func comma(b []byte, index int) []byte {
	if index > 0 {
		return append(b, ',')
	}
	return b
}

// replace replaces each value in a tree by the result of f, in place and innermost first.
func replace(value any, f func(any) any) any {
	switch v := value.(type) {
	case []any:
		for i := range v {
			v[i] = replace(v[i], f)
		}
	case object:
		for i := range v {
			v[i].value = replace(v[i].value, f)
		}
	}
	return f(value)
}

// reviveBuffer returns the bytes of a Buffer that has passed through JSON, and any other
// value unchanged.
func reviveBuffer(value any) any {
	o, _ := value.(object)
	numbers, ok := o.get("data").([]any)
	if !ok || len(o) != 2 || field[string](o, "type") != "Buffer" {
		return value
	}
	data := make([]byte, len(numbers))
	for i, number := range numbers {
		n, ok := number.(int64)
		if !ok || n < 0 || n > math.MaxUint8 {
			return value
		}
		data[i] = byte(n)
	}
	return data
}

// toPayload converts arguments, which it changes, to their form in a packet.
func toPayload(args []any) (p socketio.Payload) {
	p.JSON = appendJSON(nil, replace(args, func(value any) any {
		data, ok := value.([]byte)
		if !ok {
			return value
		}
		p.Attachments = append(p.Attachments, data)
		return object{{"_placeholder", true}, {"num", int64(len(p.Attachments) - 1)}}
	}))
	return p
}

// fromPayload is the reverse of toPayload. Each attachment may be used once. Otherwise a
// client's acknowledgement could name one a thousand times, and grow as much.
func fromPayload(p socketio.Payload) ([]any, error) {
	value, err := decodeJSON(p.JSON)
	args, ok := value.([]any)
	if !ok {
		return nil, errors.Join(errors.New("the arguments are not a JSON array"), err)
	}
	if len(p.Attachments) == 0 {
		return args, nil
	}
	used := make([]bool, len(p.Attachments))
	replace(args, func(value any) any {
		o, _ := value.(object)
		if !field[bool](o, "_placeholder") {
			return value
		}
		num, ok := o.get("num").(int64)
		if !ok || num < 0 || num >= int64(len(used)) || used[num] {
			err = errors.New("a placeholder has no attachment of its own")
			return nil
		}
		used[num] = true
		return p.Attachments[num]
	})
	return args, err
}
