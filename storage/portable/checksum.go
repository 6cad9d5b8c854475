package portable

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json/jsontext"
	"hash"
	"math"
	"slices"
	"strconv"
)

// The forms of a file over which its trailer's checksum may have been computed.
const (
	asRead    = iota // the bytes themselves, as for any program that writes this format
	asWritten        // the same JSON values as a Writer encodes them
	asFirst          // likewise for the first release, which did not escape what terminals obey
	forms
)

// checksum hashes a file in all its forms. They share one hash until they differ.
type checksum struct {
	sums [forms]hash.Hash // nil: equal to asRead
}

func newChecksum() *checksum { return &checksum{[forms]hash.Hash{asRead: sha256.New()}} }

// header adds the first line, of which h is the content.
func (c *checksum) header(line []byte, h Header) {
	written, _ := lineOf(h) // it has been parsed and checked
	c.add([forms][]byte{line, written, written})
}

// event adds the line of an event, and returns it as a Writer would encode it.
func (c *checksum) event(line []byte) []byte {
	written, first := line, line
	if mayBeReformatted(line) {
		written = canonical{}.line(line)
		if first = written; bytes.Contains(written, []byte(`\u`)) {
			first = canonical{firstRelease: true}.line(line)
		}
	}
	c.add([forms][]byte{line, written, first})
	return written
}

func (c *checksum) add(lines [forms][]byte) {
	for form := forms - 1; form >= asRead; form-- { // asRead is last, because the others copy its state
		if c.sums[form] == nil && !bytes.Equal(lines[form], lines[asRead]) {
			c.sums[form], _ = c.sums[asRead].(hash.Cloner).Clone() // SHA-256 can be cloned
		}
		if c.sums[form] != nil {
			c.sums[form].Write(lines[form])
		}
	}
}

// matches reports whether any form has a checksum.
func (c *checksum) matches(sum string) bool {
	return slices.ContainsFunc(c.sums[:], func(h hash.Hash) bool { return h != nil && hex.EncodeToString(h.Sum(nil)) == sum })
}

// mayBeReformatted looks for the traces of JSON tools: another order, spaces, CRLF or other escapes.
// It spares almost all lines of an untouched file from being encoded again. A wrong false can only make
// the checksum fail.
func mayBeReformatted(line []byte) bool {
	if !bytes.HasPrefix(line, []byte(`{"origin":"`)) || !bytes.HasSuffix(line, []byte("}\n")) {
		return true
	}
	for rest, found := line, true; found; rest = rest[min(1, len(rest)):] {
		if _, rest, found = bytes.Cut(rest, []byte{'\\'}); found && bytes.IndexByte([]byte(`"\nrt`), rest[0]) < 0 {
			return true
		}
	}
	for _, lead := range []byte{0x7F, 0xC2, 0xD8, 0xE2} { // see plain
		if i := bytes.IndexByte(line, lead); i >= 0 && bytes.ContainsFunc(line[i:], obeyed) {
			return true
		}
	}
	return false
}

// canonical encodes the JSON of an event again, with a Writer's order and escapes. It keeps every
// member and value, also invalid ones, so that a changed content never gives the same line.
type canonical struct{ firstRelease bool }

// line returns its argument if that is not an object.
func (c canonical) line(line []byte) []byte {
	list, err := members(line)
	if err != nil {
		return line
	}
	var fields []field
	for i := range list {
		if list[i].name == nameKind {
			name, _ := list[i].text()
			if k := byName[name]; k != nil {
				fields = k.fields
			}
		}
	}
	return append(c.object(make([]byte, 0, len(line)), list, fields, 0), '\n')
}

// object appends an event, or with a depth above 0 an object inside it.
func (c canonical) object(dst []byte, list []member, fields []field, depth int) []byte {
	slices.SortStableFunc(list, func(a, b member) int { return cmp.Compare(rank(a.name, fields), rank(b.name, fields)) })
	dst = append(dst, '{')
	for _, m := range list {
		var inner []field
		if f := named(fields, m.name); f != nil {
			inner = f.items
		}
		dst = append(c.text(dst, []byte(m.name)), ':')
		dst = append(c.value(dst, m.value, inner, depth+1), ',')
	}
	return append(bytes.TrimSuffix(dst, []byte(",")), '}')
}

var (
	leadingNames  = []string{nameOrigin, nameSeq, nameID, nameAt, nameKind, nameRoom, nameUser}
	trailingNames = []string{nameData, nameExtra, nameWithheld}
)

// rank orders the members of an object as a Writer does.
func rank(name string, fields []field) uint64 {
	if f := named(fields, name); f != nil {
		return uint64(len(leadingNames)) + f.key
	}
	if i := slices.Index(leadingNames, name); i >= 0 {
		return uint64(i)
	}
	if i := slices.Index(trailingNames, name); i >= 0 {
		return math.MaxUint32 + uint64(i)
	}
	key, _ := strconv.ParseUint(name, 10, 64) // in "extra"
	return key
}

func (c canonical) value(dst []byte, v jsontext.Value, fields []field, depth int) []byte {
	const maxDepth = 2 // an object in an array
	switch kind := v.Kind(); {
	case kind == '"':
		return c.text(dst, unquoted(v))
	case kind == '{' && depth <= maxDepth:
		if list, err := members(v); err == nil {
			return c.object(dst, list, fields, depth)
		}
	case kind == '[' && depth <= maxDepth:
		dst = append(dst, '[')
		_ = values(v, func(one jsontext.Value) error { // the line has been parsed
			dst = append(c.value(dst, one, fields, depth+1), ',')
			return nil
		})
		return append(bytes.TrimSuffix(dst, []byte(",")), ']')
	}
	return append(dst, v...)
}

func (c canonical) text(dst, text []byte) []byte {
	dst = append(dst, '"')
	if !c.firstRelease {
		return append(appendEscaped(dst, text), '"')
	}
	for _, b := range text {
		if b < ' ' || b == '"' || b == '\\' {
			dst = appendEscape(dst, b)
		} else {
			dst = append(dst, b)
		}
	}
	return append(dst, '"')
}
