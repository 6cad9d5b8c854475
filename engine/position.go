package engine

import (
	"cmp"
	"encoding/base64"
	"encoding/binary"
	"errors"
	"maps"
	"slices"
	"strings"
)

// Position says which events a node has applied: for each origin the highest contiguous
// sequence number. The zero value covers nothing. A Position is immutable; With and Merge
// return new ones, so it can be shared freely.
//
// Clients hold its text form as a cursor, or send it as Klatch-After: base64url of a
// version byte and, for each origin in ascending order, eight bytes of origin and a uvarint
// of seq. To clients it is opaque. Cursor returns the form that stays short when many nodes
// have written and gone (see position_floor.go).
//
// Positions that clients get as cursors may also carry a proof: the stamp of one event that
// they cover. If a node's data directory goes back in time, its sequence numbers come again
// with other events, and with other stamps (see cursor_proof.go).
type Position struct {
	floor *floor // what marks are relative to; nil: nothing
	marks []mark // ascending by origin, only those that are not as in the floor; so seq may be 0
	proof proof
}

type mark struct {
	origin Origin
	seq    uint64
}

const (
	positionVersion = 1
	maxPositionText = 16 << 20 // characters; a million origins
	maxCursorText   = 1 << 20
)

var errPosition = errors.New("malformed position")

// findMark is slices.BinarySearchFunc without the calls, because a resume asks for each event that it passes.
func findMark(marks []mark, o Origin) (int, bool) {
	low, high := 0, len(marks)
	for low < high {
		middle := (low + high) / 2
		if marks[middle].origin < o {
			low = middle + 1
		} else {
			high = middle
		}
	}
	return low, low < len(marks) && marks[low].origin == o
}

// PositionOf returns the position with these sequence numbers. With would copy it for each origin.
func PositionOf(seqs map[Origin]uint64) (p Position) {
	for _, o := range slices.Sorted(maps.Keys(seqs)) {
		p.raise(o, seqs[o])
	}
	return p
}

// Seq returns the sequence number of an origin; 0 if there is none.
func (p Position) Seq(o Origin) uint64 {
	if i, ok := findMark(p.marks, o); ok {
		return p.marks[i].seq
	}
	return p.floor.seq(o)
}

// With returns p with another sequence number for one origin; 0 removes the origin.
func (p Position) With(o Origin, seq uint64) Position {
	i, ok := findMark(p.marks, o)
	m, needed := slices.Clone(p.marks), seq != p.floor.seq(o)
	switch {
	case ok && needed:
		m[i].seq = seq
	case ok:
		m = slices.Delete(m, i, i+1)
	case needed:
		m = slices.Insert(m, i, mark{o, seq})
	}
	p.marks = m
	return p
}

// raise sets the mark of an origin in place. Only for positions that nobody else has seen.
func (p *Position) raise(o Origin, seq uint64) {
	i, ok := findMark(p.marks, o)
	switch needed := seq != p.floor.seq(o); {
	case ok && needed:
		p.marks[i].seq = seq
	case ok:
		p.marks = slices.Delete(p.marks, i, i+1)
	case needed:
		p.marks = slices.Insert(p.marks, i, mark{o, seq})
	}
}

// own returns a copy for raise.
func (p Position) own() Position { return Position{floor: p.floor, marks: slices.Clone(p.marks)} }

// compare calls visit for every origin whose numbers may differ, in ascending order, until
// that returns false.
func (p Position) compare(q Position, visit func(o Origin, p, q uint64) bool) {
	a, b, under := p.marks, q.marks, p.floor
	if p.floor != q.floor {
		a, b, under = p.flat(), q.flat(), nil
	}
	for more := true; more && len(a)+len(b) > 0; {
		switch {
		case len(b) == 0 || len(a) > 0 && a[0].origin < b[0].origin:
			more = visit(a[0].origin, a[0].seq, under.seq(a[0].origin))
			a = a[1:]
		case len(a) == 0 || b[0].origin < a[0].origin:
			more = visit(b[0].origin, under.seq(b[0].origin), b[0].seq)
			b = b[1:]
		default:
			more = visit(a[0].origin, a[0].seq, b[0].seq)
			a, b = a[1:], b[1:]
		}
	}
}

// combine chooses a number for each origin. Only min and max will do.
func (p Position) combine(q Position, choose func(p, q uint64) uint64) (r Position) {
	if p.floor == q.floor {
		r.floor = p.floor
	}
	p.compare(q, func(o Origin, have, other uint64) bool {
		if seq := choose(have, other); seq != r.floor.seq(o) {
			r.marks = append(r.marks, mark{o, seq})
		}
		return true
	})
	return r.on(cmp.Or(p.floor, q.floor))
}

// Merge returns the smallest position that covers both.
func (p Position) Merge(q Position) Position {
	older := p.proof
	if !p.Covers(q) {
		p = p.combine(q, func(a, b uint64) uint64 { return max(a, b) })
	}
	if p.proof = older; q.proof.stamp > older.stamp {
		p.proof = q.proof
	}
	return p
}

// Within returns the greatest position that both p and q cover.
func (p Position) Within(q Position) Position {
	return p.combine(q, func(a, b uint64) uint64 { return min(a, b) })
}

// Covers reports whether p has everything that q has.
func (p Position) Covers(q Position) (covers bool) {
	covers = true
	p.compare(q, func(_ Origin, have, want uint64) bool { covers = have >= want; return covers })
	return covers
}

// Behind returns how many events p covers and q does not.
func (p Position) Behind(q Position) (n uint64) {
	p.compare(q, func(_ Origin, covered, have uint64) bool { n += covered - min(covered, have); return true })
	return n
}

// Beyond returns the part of p that q does not cover.
func (p Position) Beyond(q Position) (rest Position) {
	p.compare(q, func(o Origin, covered, have uint64) bool {
		if covered > have {
			rest.marks = append(rest.marks, mark{o, covered})
		}
		return true
	})
	return rest
}

// All yields every origin with its sequence number, in ascending order of origin.
func (p Position) All() func(yield func(Origin, uint64) bool) {
	return func(yield func(Origin, uint64) bool) {
		for _, m := range p.flat() {
			if !yield(m.origin, m.seq) {
				return
			}
		}
	}
}

// IsZero reports whether p covers nothing.
func (p Position) IsZero() bool { return p.floor == nil && len(p.marks) == 0 }

// Equal reports whether both cover the same events.
func (p Position) Equal(q Position) (equal bool) {
	equal = true
	p.compare(q, func(_ Origin, a, b uint64) bool { equal = a == b; return equal })
	return equal
}

// String returns the text form, which names every origin.
func (p Position) String() string {
	return textOf([]byte{positionVersion}, p.proof.within(p.flat()))
}

func textOf(head []byte, marks []mark) string {
	b := append(make([]byte, 0, len(head)+len(marks)*(8+binary.MaxVarintLen64)), head...)
	for _, m := range marks {
		b = binary.BigEndian.AppendUint64(b, uint64(m.origin))
		b = binary.AppendUvarint(b, m.seq)
	}
	return base64.RawURLEncoding.EncodeToString(b)
}

// ParsePosition parses the text form. The error gives no reason, because positions are
// opaque to those who send them.
func ParsePosition(s string) (Position, error) {
	b, err := positionBytes(s, maxPositionText)
	if err != nil || b[0] != positionVersion {
		return Position{}, errPosition
	}
	return parseMarks(nil, b[1:])
}

// positionBytes returns the content of a text, which has a version at least.
func positionBytes(s string, limit int) ([]byte, error) {
	if len(s) > limit || strings.ContainsAny(s, "\r\n") {
		return nil, errPosition
	}
	b, err := base64.RawURLEncoding.Strict().DecodeString(s)
	if err != nil || len(b) == 0 {
		return nil, errPosition
	}
	return b, nil
}

// parseMarks parses what follows the version, or the number of the floor.
func parseMarks(f *floor, b []byte) (p Position, err error) {
	p.floor = f
	for len(b) > 0 {
		if len(b) < 9 {
			return Position{}, errPosition
		}
		o := Origin(binary.BigEndian.Uint64(b))
		seq, n := binary.Uvarint(b[8:])
		if n <= 0 || (seq == 0 && f.seq(o) == 0) || (len(p.marks) > 0 && p.marks[len(p.marks)-1].origin >= o) {
			return Position{}, errPosition
		}
		p.marks = append(p.marks, mark{o, seq})
		b = b[8+n:]
	}
	p.takeProof()
	return p, nil
}

// MarshalText implements encoding.TextMarshaler.
func (p Position) MarshalText() ([]byte, error) { return []byte(p.String()), nil }

// UnmarshalText implements encoding.TextUnmarshaler.
func (p *Position) UnmarshalText(b []byte) (err error) {
	*p, err = ParsePosition(string(b))
	return err
}
