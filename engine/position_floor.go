package engine

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
)

// A container without a volume is a new node at each start, with an origin of its own, and the
// events of all of them stay. So a position names every node that has ever written, however
// few there are now. Cursors travel with each event, and receipts in HTTP headers, which are
// limited: both have to stay small.
//
// So nodes agree on a floor: a position that all of them cover, known by a number. A position is
// stored as a floor and the origins that are not as they were there, and so is its text for
// clients:
//
//	version 2 (1 byte), number of the floor (8), then origins and numbers as in version 1
//
// The rules:
//
//   - A floor never changes. Its number is a hash of its content, so that all nodes mean the same
//     by it, and two that make the same floor make one.
//   - A node writes cursors relative to a floor only once every peer has it (cluster/floor.go). If
//     a peer is of a version that knows no floors, cursors name all origins.
//   - Nothing is rounded. A node that returns with events which nobody has is ahead of the floor,
//     as any other is ahead of its last position. A cursor may also be behind its floor.
//   - A node keeps the last maxFloors, also on disk. To a cursor of an older floor the answer is
//     Reset.
//   - Positions that leave the cluster or last, such as those of exports, name all origins.
//
// Rejected: a floor by time, "everything dated before noon", needs no number and no consent. But a
// node that was away may return with an event of the morning, and no client would ever get it.

// floor is a position with a number. It is immutable; two floors are the same if their pointers
// are.
type floor struct {
	number uint64 // 2 or more
	events uint64 // that it covers
	marks  []mark
}

const (
	floorVersion = 2 // of a position's text
	maxFloors    = 16
	// FloorAfter is how many origins of nodes that are gone may be in each cursor before a new
	// floor is due.
	FloorAfter = 16
)

func newFloor(p Position) *floor {
	f := &floor{marks: slices.Clone(p.flat())}
	f.events = Position{marks: f.marks}.Behind(Position{})
	sum := sha256.Sum256([]byte(Position{marks: f.marks}.String()))
	f.number = max(2, binary.BigEndian.Uint64(sum[:]))
	return f
}

func (f *floor) seq(o Origin) uint64 {
	if f == nil {
		return 0
	}
	if i, ok := findMark(f.marks, o); ok {
		return f.marks[i].seq
	}
	return 0
}

// flat returns the marks of all origins.
func (p Position) flat() []mark {
	if p.floor == nil {
		return p.marks
	}
	all, above := make([]mark, 0, len(p.floor.marks)+len(p.marks)), p.marks
	for _, m := range p.floor.marks {
		for ; len(above) > 0 && above[0].origin < m.origin; above = above[1:] {
			all = append(all, above[0])
		}
		if len(above) > 0 && above[0].origin == m.origin {
			m, above = above[0], above[1:]
		}
		if m.seq > 0 {
			all = append(all, m)
		}
	}
	return append(all, above...)
}

// on returns the same position relative to another floor; nil for none.
func (p Position) on(f *floor) Position {
	if p.floor == f {
		return p
	}
	moved := Position{floor: f, proof: p.proof}
	if f == nil {
		moved.marks = p.flat()
		return moved
	}
	p.compare(Position{marks: f.marks}, func(o Origin, seq, under uint64) bool {
		if seq != under {
			moved.marks = append(moved.marks, mark{o, seq})
		}
		return true
	})
	return moved
}

// On returns the same position relative to the floor of another one.
func (p Position) On(q Position) Position { return p.on(q.floor) }

// Floor returns the number of the floor that p is relative to; 0 for none.
func (p Position) Floor() uint64 {
	if p.floor == nil {
		return 0
	}
	return p.floor.number
}

// Base returns the floor that p is relative to, as a position.
func (p Position) Base() Position { return Position{floor: p.floor} }

// Cursor returns the text for clients and peers that have the floor. Engine.ParseCursor reads it.
func (p Position) Cursor() string {
	if p.floor == nil {
		return p.String()
	}
	head := binary.BigEndian.AppendUint64([]byte{floorVersion}, p.floor.number)
	return textOf(head, p.proof.within(p.marks))
}

// ParseCursor reads what Cursor or String returned, on any node. The error is ErrNotCaughtUp if
// this node does not have the floor: it may not have met the others yet.
func (e *Engine) ParseCursor(s string) (Position, error) {
	b, err := positionBytes(s, maxCursorText)
	switch {
	case err != nil:
		return Position{}, err
	case b[0] == positionVersion:
		return parseMarks(nil, b[1:])
	case b[0] != floorVersion || len(b) < 9:
		return Position{}, errPosition
	}
	f := e.floors.find(binary.BigEndian.Uint64(b[1:]))
	if f == nil {
		return Position{}, ErrNotCaughtUp
	}
	return parseMarks(f, b[9:])
}

// floors are those that a node knows.
type floors struct {
	mu   sync.Mutex
	list []*floor // the newest is the last: it covers most events
}

func (t *floors) find(number uint64) *floor {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, f := range t.list {
		if f.number == number {
			return f
		}
	}
	return nil
}

func (t *floors) all() []*floor {
	t.mu.Lock()
	defer t.mu.Unlock()
	return slices.Clone(t.list)
}

// add reports whether the floor is new. The oldest one goes if there are too many.
func (t *floors) add(f *floor) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	i, known := slices.BinarySearchFunc(t.list, f, func(a, b *floor) int {
		return cmp.Or(cmp.Compare(a.events, b.events), cmp.Compare(a.number, b.number))
	})
	if known || i == 0 && len(t.list) == maxFloors {
		return false
	}
	t.list = slices.Insert(t.list, i, f)
	t.list = slices.Delete(t.list, 0, max(0, len(t.list)-maxFloors))
	return true
}

// NewFloor returns the same position relative to a new floor, which is that position.
func NewFloor(p Position) Position { return Position{floor: newFloor(p)} }

// AddFloor makes a position known as a floor, and reports whether it is new here.
func (e *Engine) AddFloor(p Position) bool { return e.floors.add(newFloor(p)) }

// Floors returns all floors that this node knows, the newest last.
func (e *Engine) Floors() (all []Position) {
	for _, f := range e.floors.all() {
		all = append(all, Position{floor: f})
	}
	return all
}

// UseFloor makes positions relative to a floor from now on, or to none. The floors are on disk
// then.
func (e *Engine) UseFloor(ctx context.Context, number uint64) error {
	f := e.floors.find(number)
	if f == nil && number != 0 {
		return fmt.Errorf("no floor has the number %x", number)
	}
	_, err := e.await(ctx, write{size: WriteOverhead, internal: true, between: func() error {
		if err := e.saveFloors(); err != nil {
			return err
		}
		e.store.Stand(Position{floor: f})
		e.recent.stand(f)
		e.hub.stand(f)
		return nil
	}})
	return err
}

func (x *logIndex) stand(f *floor) {
	x.mu.Lock()
	defer x.mu.Unlock()
	last := x.segments[len(x.segments)-1]
	last.position = last.position.on(f).own()
}

func (h *hub) stand(f *floor) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.base, h.position, h.checkpoints = h.base.on(f), h.position.on(f), [maxWires][]byte{}
}

// floorsName is the local value with all floors, each as the text of a position.
const floorsName = "floors"

func (e *Engine) saveFloors() error {
	var texts []string
	for _, f := range e.floors.all() {
		texts = append(texts, Position{marks: f.marks}.String())
	}
	return e.store.SetLocal(floorsName, []byte(strings.Join(texts, "\n")))
}

// loadFloors reads the floors and continues with the newest. A node that works alone needs
// nobody's consent to a new one.
func (e *Engine) loadFloors() error {
	b, err := e.store.Local(floorsName)
	if err != nil && !errors.Is(err, ErrNotFound) {
		return err
	}
	for text := range strings.Lines(string(b)) {
		p, err := ParsePosition(strings.TrimSuffix(text, "\n"))
		if err != nil {
			return err
		}
		e.floors.add(newFloor(p))
	}
	newest := func() (f *floor) {
		if all := e.floors.all(); len(all) > 0 {
			f = all[len(all)-1]
		}
		return f
	}
	if here := e.store.Position().on(newest()); e.cfg.Peers == nil && len(here.marks) > FloorAfter {
		e.AddFloor(here)
		if err := e.saveFloors(); err != nil {
			return nil // the disk is full: cursors are long until the next start
		}
	}
	e.store.Stand(Position{floor: newest()})
	return nil
}
