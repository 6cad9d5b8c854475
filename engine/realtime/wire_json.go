package realtime

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"strconv"
	"strings"
	"sync"

	"github.com/klatch-chat/klatch/engine/socket"
	"github.com/klatch-chat/klatch/internal/lib/pagesize"
)

// jsonWire is klatch.v1.json.
type jsonWire struct{ deflated bool }

func (jsonWire) binary() bool { return false }

// jsonBuffer is an encoder with its buffer. Frames are copies of exactly their size, so
// that the buffer can be reused.
type jsonBuffer struct {
	bytes.Buffer
	*json.Encoder
}

var jsonBuffers = sync.Pool{New: func() any {
	b := &jsonBuffer{}
	b.Encoder = json.NewEncoder(&b.Buffer)
	b.SetEscapeHTML(false) // frames are not pages; "<" stays one byte
	return b
}}

// maxPooled prevents a huge page of history from staying in the pool.
const maxPooled = 64 << 10

// encodedAck is the JSON of an ack. Only a connection that speaks JSON may be given one.
type encodedAck []byte

// maxAckHead is more than appendAckHead appends.
const maxAckHead = 48

// appendAckHead appends the opening brace and the fields with which every ack begins.
func appendAckHead(out []byte, ref *int64) []byte {
	out = append(out, `{"type":"ack"`...)
	if ref != nil {
		out = strconv.AppendInt(append(out, `,"ref":`...), *ref, 10)
	}
	return out
}

// encode returns the JSON of a value, which is valid until free.
func (b *jsonBuffer) encode(v any) []byte {
	if a, ok := v.(encodedAck); ok {
		return a
	}
	if a, ok := v.(*getAck); ok {
		return b.encodeGet(a)
	}
	b.Reset()
	if r := longReady(v); r != nil {
		b.Grow(pagesize.Of(r))
	}
	if object, ok := appendCommon(b.AvailableBuffer(), v); ok {
		b.Write(object)
		return b.Bytes()
	}
	if err := b.Encoder.Encode(v); err != nil {
		b.Reset()
		must(v, b.Encoder.Encode(unwritable))
	}
	return bytes.TrimSuffix(b.Bytes(), []byte("\n"))
}

func (b *jsonBuffer) free() {
	if b.Cap() <= maxPooled {
		jsonBuffers.Put(b)
	}
}

// Encode implements engine.Wire.
func (w jsonWire) Encode(notice any) []byte {
	b := jsonBuffers.Get().(*jsonBuffer)
	defer b.free()
	return w.frame(b.encode(notice))
}

func (w jsonWire) frame(payload []byte) []byte {
	if w.deflated {
		return socket.DeflatedTextFrame(payload)
	}
	return socket.TextFrame(payload)
}

func (jsonWire) decode(data []byte, f *frame) error {
	if decodeCommon(data, f) {
		return nil
	}
	err := json.Unmarshal(data, f)
	var wrong *json.UnmarshalTypeError
	switch {
	case errors.As(err, &wrong) && wrong.Field != "":
		field, _, _ := strings.Cut(wrong.Field, ".")
		if field == "ref" {
			f.Ref = nil // the decoder left a 0, which could be the ref of another frame
		}
		return wrongType(field)
	case err != nil || f.Type == "" && !isObject(data): // null decodes into anything
		return malformed(err)
	}
	return nil
}

func isObject(data []byte) bool { return bytes.HasPrefix(bytes.TrimLeft(data, " \t\r\n"), []byte("{")) }

func (jsonWire) value(raw rawData) (any, error) {
	if len(raw) == 0 {
		return nil, nil
	}
	d := json.NewDecoder(bytes.NewReader(raw))
	d.UseNumber()
	var v any
	if err := d.Decode(&v); err != nil {
		return nil, badData()
	}
	if _, err := d.Token(); err != io.EOF {
		return nil, badData()
	}
	return plain(v, 0)
}

// plain converts the numbers of JSON to those of Go, and checks the bounds of data.
func plain(v any, depth int) (_ any, err error) {
	if depth > dataDepth {
		return nil, badData()
	}
	switch v := v.(type) {
	case json.Number:
		return plainNumber(v)
	case []any:
		if len(v) > dataElements {
			return nil, badData()
		}
		for i := range v {
			if v[i], err = plain(v[i], depth+1); err != nil {
				return nil, err
			}
		}
	case map[string]any:
		if len(v) > dataElements {
			return nil, badData()
		}
		for k := range v {
			if v[k], err = plain(v[k], depth+1); err != nil {
				return nil, err
			}
		}
	}
	return v, nil
}

func plainNumber(n json.Number) (any, error) {
	if i, err := n.Int64(); err == nil {
		return i, nil
	}
	f, err := n.Float64()
	if err != nil {
		return nil, badData()
	}
	return f, nil
}
