package engine

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"strconv"
	"time"
)

// ID names a message, room, user or token. It has 128 bits, written as a ULID
// (https://github.com/ulid/spec): 48 bits of Unix milliseconds and a 16-bit counter from a
// hybrid logical clock, then the 64-bit origin. IDs sort by time, both as bytes and as
// text, and nodes make them without coordination. A few IDs are derived from a name instead
// (see DerivedID); those do not sort by time.
type ID [16]byte

// Origin names the node that first accepted an event.
type Origin uint64

// Stamp is a hybrid logical time: 48 bits of Unix milliseconds, then a 16-bit counter.
type Stamp uint64

const (
	crockford = "0123456789ABCDEFGHJKMNPQRSTVWXYZ"
	idLen     = 26 // characters of an ID's text
)

// crockfordValue maps a character of either case to its five bits; 0xFF for none.
var crockfordValue = func() (t [256]byte) {
	for i := range t {
		t[i] = 0xFF
	}
	for i := range len(crockford) {
		c := crockford[i]
		t[c] = byte(i)
		if c >= 'A' {
			t[c+'a'-'A'] = byte(i)
		}
	}
	return t
}()

// MakeID joins a stamp and an origin.
func MakeID(s Stamp, o Origin) (id ID) {
	binary.BigEndian.PutUint64(id[:8], uint64(s))
	binary.BigEndian.PutUint64(id[8:], uint64(o))
	return id
}

// ParseID parses the 26 characters of a ULID, in either case.
func ParseID(s string) (id ID, err error) {
	if len(s) != idLen {
		return ID{}, fmt.Errorf("an id has %d characters, not %d", idLen, len(s))
	}
	// 26 characters hold 130 bits: the first may use three of its five.
	if crockfordValue[s[0]] > 7 {
		return ID{}, fmt.Errorf("id %q is out of range", s)
	}
	var acc uint64
	bits, n := 0, 0
	for i := range len(s) {
		v := crockfordValue[s[i]]
		if v == 0xFF {
			return ID{}, fmt.Errorf("id %q contains the invalid character %q", s, s[i])
		}
		acc = acc<<5 | uint64(v)
		bits += 5
		if i == 0 {
			bits = 3
		}
		for bits >= 8 {
			bits -= 8
			id[n] = byte(acc >> bits)
			n++
		}
	}
	return id, nil
}

// IsZero reports whether the ID is zero, which names nothing.
func (id ID) IsZero() bool { return id == ID{} }

// Compare orders IDs by time, for functions such as slices.SortFunc.
func (id ID) Compare(other ID) int { return bytes.Compare(id[:], other[:]) }

// Stamp returns the hybrid time in the ID.
func (id ID) Stamp() Stamp { return Stamp(binary.BigEndian.Uint64(id[:8])) }

// Origin returns the node that made the ID.
func (id ID) Origin() Origin { return Origin(binary.BigEndian.Uint64(id[8:])) }

// Time returns the millisecond in the ID.
func (id ID) Time() Time { return id.Stamp().Time() }

// String returns the ULID text.
func (id ID) String() string { return string(id.appendULID(make([]byte, 0, idLen))) }

func (id ID) appendULID(b []byte) []byte {
	hi, lo := binary.BigEndian.Uint64(id[:8]), binary.BigEndian.Uint64(id[8:])
	var text [idLen]byte
	for i := idLen - 1; i >= 0; i-- {
		text[i] = crockford[lo&31]
		hi, lo = hi>>5, lo>>5|hi<<59
	}
	return append(b, text[:]...)
}

// AppendText implements encoding.TextAppender, which encoding/json prefers to MarshalText. The zero ID is empty text.
func (id ID) AppendText(b []byte) ([]byte, error) {
	if id.IsZero() {
		return b, nil
	}
	return id.appendULID(b), nil
}

// MarshalText implements encoding.TextMarshaler.
func (id ID) MarshalText() ([]byte, error) { return id.AppendText(make([]byte, 0, idLen)) }

// UnmarshalText implements encoding.TextUnmarshaler.
func (id *ID) UnmarshalText(b []byte) (err error) {
	if len(b) == 0 {
		*id = ID{}
		return nil
	}
	*id, err = ParseID(string(b))
	return err
}

// String returns 16 hexadecimal digits.
func (o Origin) String() string { return fmt.Sprintf("%016x", uint64(o)) }

// ParseOrigin parses what Origin.String returns.
func ParseOrigin(s string) (Origin, error) {
	v, err := strconv.ParseUint(s, 16, 64)
	return Origin(v), err
}

// Time returns the millisecond in the stamp.
func (s Stamp) Time() Time { return Time(s >> 16) }

// StampAt returns the first stamp of a millisecond. Times before 1970 count as 1970.
func StampAt(t time.Time) Stamp { return Stamp(max(0, t.UnixMilli())) << 16 }

// Time is a time in Unix milliseconds. Its text form is RFC 3339 in UTC with three
// decimals.
type Time int64

// Std returns the time as a time.Time.
func (t Time) Std() time.Time { return time.UnixMilli(int64(t)).UTC() }

// MarshalText implements encoding.TextMarshaler.
func (t Time) MarshalText() ([]byte, error) {
	// Package time has a fast path for this layout, and none for one with three decimals.
	at := t.Std()
	b, ms := at.AppendFormat(make([]byte, 0, 24), time.RFC3339), at.Nanosecond()/1e6
	return append(b[:len(b)-1], '.', byte('0'+ms/100), byte('0'+ms/10%10), byte('0'+ms%10), 'Z'), nil
}

// UnmarshalText implements encoding.TextUnmarshaler.
func (t *Time) UnmarshalText(b []byte) error {
	v, err := time.Parse(time.RFC3339Nano, string(b))
	if err != nil {
		return err
	}
	*t = Time(v.UnixMilli())
	return nil
}
