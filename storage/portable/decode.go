package portable

import (
	"cmp"
	"encoding/json/jsontext"
	"slices"
	"strconv"
	"strings"

	"github.com/klatch-chat/klatch/engine"
)

// eventParser is an event while its line is being parsed.
type eventParser struct {
	event engine.Event
	id    engine.ID
	at    string
	kind  *kind // nil: unknown
	said  map[string]bool
	parts []part
	data  []byte
}

// part is one field of the content, as CBOR.
type part struct {
	key   uint64
	value []byte
}

// parseEvent parses the line of an event. Data does not alias the line, and Payload is nil.
func parseEvent(list []member) (*engine.Event, error) {
	d := eventParser{said: make(map[string]bool, len(list))}
	for i := range list {
		d.said[list[i].name] = true
		if err := d.take(&list[i]); err != nil {
			return nil, err
		}
	}
	if err := d.whole(); err != nil {
		return nil, err
	}
	for i := range list {
		if err := d.fill(&list[i]); err != nil {
			return nil, err
		}
	}
	return d.finish()
}

// take parses a member that every kind of event may have.
func (d *eventParser) take(m *member) (err error) {
	switch m.name {
	case nameOrigin:
		var text string
		if text, err = m.text(); err == nil {
			d.event.Origin, err = engine.ParseOrigin(text)
			if err != nil || len(text) != 16 || strings.ToLower(text) != text || d.event.Origin == 0 {
				err = fieldErrorf(m.name, "%q is not a valid node id", text)
			}
		}
	case nameSeq:
		d.event.Seq, err = m.count()
		if err == nil && d.event.Seq == 0 {
			err = fieldErrorf(m.name, "it begins with 1")
		}
	case nameID:
		d.id, err = m.id()
	case nameAt:
		d.at, err = m.text()
	case nameKind:
		err = d.takeKind(m)
	case nameRoom:
		d.event.Room, err = m.id()
	}
	return err
}

func (d *eventParser) takeKind(m *member) error {
	name, err := m.text()
	if err != nil {
		return err
	}
	if d.kind = byName[name]; d.kind != nil {
		d.event.Kind = d.kind.number
		return nil
	}
	digits, ok := strings.CutPrefix(name, unknownPrefix)
	n, err := strconv.ParseUint(digits, 10, 8)
	if !ok || err != nil || strconv.FormatUint(n, 10) != digits {
		return fieldErrorf(nameKind, "there is no %q: a later version of klatch may know it", name)
	}
	d.event.Kind = engine.Kind(n)
	return nil
}

// whole checks that the members that every event needs are there and consistent.
func (d *eventParser) whole() error {
	for _, name := range []string{nameOrigin, nameSeq, nameID, nameAt, nameKind} {
		if !d.said[name] {
			return fieldErrorf(name, "it is missing")
		}
	}
	d.event.Stamp = d.id.Stamp()
	if d.id.Origin() != d.event.Origin || d.event.Stamp == 0 {
		return fieldErrorf(nameID, "it is not of this origin")
	}
	if at := string(appendTime(nil, d.id.Time())); at != `"`+d.at+`"` {
		return fieldErrorf(nameAt, "the id says %s", at)
	}
	return nil
}

// fill parses a member of the event's content.
func (d *eventParser) fill(m *member) (err error) {
	switch m.name {
	case nameOrigin, nameSeq, nameID, nameAt, nameKind, nameRoom:
		return nil
	case nameUser:
		d.event.User, err = m.id()
		return err
	case nameData:
		d.data, err = m.bytes()
		return err
	case nameWithheld:
		return d.takeWithheld(m)
	}
	if d.kind == nil {
		return fieldErrorf(m.name, "an unknown kind has no such field")
	}
	if m.name == nameExtra {
		return d.takeExtra(m)
	}
	f := named(d.kind.fields, m.name)
	if f == nil {
		return fieldErrorf(m.name, "there is no such field of %s", d.kind.name)
	}
	value, err := appendItemOf(nil, f, m)
	d.parts = append(d.parts, part{f.key, value})
	return err
}

func (d *eventParser) takeWithheld(m *member) error {
	if m.value.Kind() != '[' {
		return m.not('[')
	}
	return values(m.value, func(v jsontext.Value) error {
		if v.Kind() != '"' {
			return (&member{m.name, v}).not('"')
		}
		name := string(unquoted(v))
		if name != nameData && (d.kind == nil || named(d.kind.fields, name) == nil) {
			return fieldErrorf(m.name, "there is no field %q to withhold", name)
		}
		return nil
	})
}

// takeExtra parses the fields that the exporting version did not know. This version may know them.
func (d *eventParser) takeExtra(m *member) error {
	if m.value.Kind() != '{' {
		return m.not('{')
	}
	list, err := members(m.value)
	if err != nil {
		return err
	}
	for i := range list {
		key, err := strconv.ParseUint(list[i].name, 10, 64)
		if err != nil || strconv.FormatUint(key, 10) != list[i].name {
			return fieldErrorf(m.name, "%q is not the number of a field that a later version has", list[i].name)
		}
		value, err := list[i].bytes()
		if err != nil {
			return err
		}
		r := items{b: value}
		if r.skip(1); r.err != nil || len(r.b) > 0 {
			return fieldErrorf(m.name, "%s: it is not one item of CBOR", list[i].name)
		}
		d.parts = append(d.parts, part{key, value})
	}
	return nil
}

// finish encodes the content.
func (d *eventParser) finish() (*engine.Event, error) {
	switch {
	case d.said[nameData] && len(d.parts) > 0:
		return nil, fieldErrorf(nameData, "it cannot be combined with fields of its content")
	case d.said[nameData]:
		d.event.Data = d.data
	case d.kind == nil:
		return nil, fieldErrorf(nameData, "it is missing")
	default:
		d.event.Data = appendParts(nil, d.parts)
	}
	for i := 1; i < len(d.parts); i++ { // sorted by now
		if key := d.parts[i].key; key == d.parts[i-1].key {
			return nil, fieldErrorf(nameExtra, "%d is the number of a field that the line has by name", key)
		}
	}
	return &d.event, nil
}

// appendParts appends a map with sorted keys.
func appendParts(dst []byte, parts []part) []byte {
	slices.SortFunc(parts, func(a, b part) int { return cmp.Compare(a.key, b.key) })
	dst = appendHead(dst, majorMap, uint64(len(parts)))
	for i := range parts {
		dst = append(appendHead(dst, majorUint, parts[i].key), parts[i].value...)
	}
	return dst
}
