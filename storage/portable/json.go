package portable

import (
	"encoding/base64"
	"encoding/hex"
	"encoding/json/jsontext"
	"fmt"
	"io"
	"strconv"
	"strings"

	"github.com/klatch-chat/klatch/engine"
)

// member is one name and value of an object.
type member struct {
	name  string
	value jsontext.Value // in the line
}

// maxMembers limits the members of an object. No event has so many.
const maxMembers = 64

// members parses an object. Duplicate names are an error.
func members(object []byte) (list []member, err error) {
	r := reader(object)
	if err := r.open('{'); err != nil {
		return nil, err
	}
	for r.dec.PeekKind() != '}' {
		if len(list) == maxMembers {
			return nil, fmt.Errorf("an object of more than %d members", maxMembers)
		}
		name, err := r.value()
		if err != nil {
			return nil, err
		}
		value, err := r.value()
		if err != nil {
			return nil, err
		}
		list = append(list, member{string(unquoted(name)), value})
	}
	return list, r.close()
}

// values calls one for each value of an array.
func values(array []byte, one func(v jsontext.Value) error) error {
	r := reader(array)
	if err := r.open('['); err != nil {
		return err
	}
	for r.dec.PeekKind() != ']' {
		v, err := r.value()
		if err != nil {
			return err
		}
		if err := one(v); err != nil {
			return err
		}
	}
	return r.close()
}

// jsonReader strictly parses one object or array.
type jsonReader struct {
	b   []byte
	dec *jsontext.Decoder
}

func reader(b []byte) *jsonReader {
	return &jsonReader{b: b, dec: jsontext.NewDecoder(&byteReader{b})}
}

// byteReader reads from a byte slice.
type byteReader struct{ b []byte }

func (r *byteReader) Read(p []byte) (int, error) {
	if len(r.b) == 0 {
		return 0, io.EOF
	}
	n := copy(p, r.b)
	r.b = r.b[n:]
	return n, nil
}

func (r *jsonReader) open(want jsontext.Kind) error {
	t, err := r.dec.ReadToken()
	if err == nil && t.Kind() != want {
		err = fmt.Errorf("%s where %s should be", describe(t.Kind()), describe(want))
	}
	return asJSON(err)
}

// value returns the next value, which aliases b.
func (r *jsonReader) value() (jsontext.Value, error) {
	v, err := r.dec.ReadValue()
	if err != nil {
		return nil, asJSON(err)
	}
	end := r.dec.InputOffset()
	return jsontext.Value(r.b[end-int64(len(v)) : end]), nil
}

// close reads the end of the object or array. Nothing may follow it.
func (r *jsonReader) close() error {
	if _, err := r.dec.ReadToken(); err != nil {
		return asJSON(err)
	}
	switch _, err := r.dec.ReadToken(); err {
	case io.EOF:
		return nil
	case nil:
		return fmt.Errorf("more than one value")
	default:
		return asJSON(err)
	}
}

// asJSON wraps an error of the JSON library, which says what is wrong and where in the line.
func asJSON(err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("read JSON: %v", err) // never io.EOF, which is the file's end
}

func describe(k jsontext.Kind) string {
	switch k {
	case '{':
		return "an object"
	case '[':
		return "an array"
	case '"':
		return "a string"
	case '0':
		return "a number"
	case 't', 'f':
		return "true or false"
	case 'n':
		return "null"
	}
	return "something else"
}

// unquoted returns the text of a string that has been parsed without an error.
func unquoted(v jsontext.Value) []byte {
	b, _ := jsontext.AppendUnquote(nil, v)
	return b
}

// appendItemOf appends the value of a member in CBOR, in the form of its field.
func appendItemOf(dst []byte, f *field, m *member) ([]byte, error) {
	switch f.form {
	case formText:
		text, err := m.text()
		return append(appendHead(dst, majorText, uint64(len(text))), text...), err
	case formFlag:
		return m.appendFlag(dst)
	case formID:
		id, err := m.id()
		return appendIDItem(dst, id), err
	case formBytes:
		b, err := m.bytes()
		return append(appendHead(dst, majorBytes, uint64(len(b))), b...), err
	case formHash:
		b, err := m.hash()
		return append(appendHead(dst, majorBytes, uint64(len(b))), b...), err
	case formCount:
		n, err := m.count()
		return appendHead(dst, majorUint, n), err
	case formTime:
		t, err := m.time()
		return appendHead(dst, majorUint, uint64(t)), err
	case formRole:
		role, err := m.role()
		return appendHead(dst, majorUint, uint64(role)), err
	case formIDs:
		return m.appendList(dst, func(dst []byte, one *member) ([]byte, error) {
			id, err := one.id()
			return appendIDItem(dst, id), err
		})
	}
	return m.appendList(dst, func(dst []byte, one *member) ([]byte, error) { return one.appendObject(dst, f.items) })
}

func appendIDItem(dst []byte, id engine.ID) []byte {
	return append(appendHead(dst, majorBytes, uint64(len(id))), id[:]...)
}

func (m *member) appendFlag(dst []byte) ([]byte, error) {
	switch m.value.Kind() {
	case 't':
		return append(dst, cborTrue), nil
	case 'f':
		return append(dst, cborFalse), nil
	}
	return dst, m.not('t')
}

func (m *member) appendList(dst []byte, one func(dst []byte, v *member) ([]byte, error)) ([]byte, error) {
	if m.value.Kind() != '[' {
		return dst, m.not('[')
	}
	var list []byte
	n := uint64(0)
	err := values(m.value, func(v jsontext.Value) (err error) {
		n++
		list, err = one(list, &member{m.name, v})
		return err
	})
	return append(appendHead(dst, majorArray, n), list...), err
}

func (m *member) appendObject(dst []byte, fields []field) ([]byte, error) {
	if m.value.Kind() != '{' {
		return dst, m.not('{')
	}
	list, err := members(m.value)
	if err != nil {
		return dst, err
	}
	var parts []part
	for i := range list {
		f := named(fields, list[i].name)
		if f == nil {
			return dst, fieldErrorf(m.name, "%s: there is no such field", list[i].name)
		}
		value, err := appendItemOf(nil, f, &list[i])
		if err != nil {
			return dst, fieldErrorf(m.name, "%v", err)
		}
		parts = append(parts, part{f.key, value})
	}
	return appendParts(dst, parts), nil
}

// not returns the error for a value of the wrong type.
func (m *member) not(want jsontext.Kind) error {
	return fieldErrorf(m.name, "%s where %s should be", describe(m.value.Kind()), describe(want))
}

func (m *member) text() (string, error) {
	if m.value.Kind() != '"' {
		return "", m.not('"')
	}
	return string(unquoted(m.value)), nil
}

func (m *member) count() (uint64, error) {
	if m.value.Kind() != '0' {
		return 0, m.not('0')
	}
	n, err := strconv.ParseUint(string(m.value), 10, 64)
	if err != nil {
		return 0, fieldErrorf(m.name, "%s is not a non-negative integer", m.value)
	}
	return n, nil
}

func (m *member) id() (id engine.ID, err error) {
	text, err := m.text()
	if err != nil || text == "" {
		return id, err
	}
	if id, err = engine.ParseID(text); err != nil {
		return id, fieldErrorf(m.name, "%v", err)
	}
	return id, nil
}

func (m *member) bytes() ([]byte, error) {
	text, err := m.text()
	if err != nil {
		return nil, err
	}
	b, err := base64.StdEncoding.Strict().DecodeString(text)
	if err != nil || strings.ContainsAny(text, "\r\n") {
		return nil, fieldErrorf(m.name, "it is not base64")
	}
	return b, nil
}

func (m *member) hash() ([]byte, error) {
	text, err := m.text()
	if err != nil {
		return nil, err
	}
	b, err := hex.DecodeString(text)
	if err != nil {
		return nil, fieldErrorf(m.name, "it is not hexadecimal")
	}
	return b, nil
}

func (m *member) time() (t engine.Time, err error) {
	text, err := m.text()
	if err != nil {
		return 0, err
	}
	if err := t.UnmarshalText([]byte(text)); err != nil || t < 0 || t > lastTime {
		return 0, fieldErrorf(m.name, "%q is not a valid time such as 2026-01-31T12:00:00.000Z", text)
	}
	return t, nil
}

func (m *member) role() (role engine.Role, err error) {
	text, err := m.text()
	if err == nil && role.UnmarshalText([]byte(text)) != nil {
		err = fieldErrorf(m.name, "%q is not a role", text)
	}
	return role, err
}
