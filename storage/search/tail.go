package search

import (
	"slices"
	"strings"
	"sync"

	"github.com/klatch-chat/klatch/engine"
)

// Document is what is indexed of a post, or of an edit.
type Document struct {
	Room   engine.ID
	Stamp  engine.Stamp // of the message
	Author engine.ID
	Body   string
	Files  bool
	Names  string // the names and descriptions of the files, each ended by a zero byte
}

// Tail holds the terms of the newest messages in memory, until they are written to a table. One
// goroutine adds documents while others read.
type Tail struct {
	mu       sync.RWMutex
	newest   map[engine.ID]int32 // the last entry of each room
	entries  []entry
	newestOf []engine.Stamp // the highest stamp of each tailPart entries
	high     []uint64       // all terms; a query compares only these integers
	low      []uint32
	next     []byte // their followers

	// Owned by the goroutine that adds.
	text  Text
	terms termList
}

// entry is a document. Those of a room are a list, for the writer.
type entry struct {
	stamp  engine.Stamp
	room   int32  // the number of its room in the tail
	before int32  // the entry before it in its room; -1: none
	end    uint32 // of its terms, which begin where those of the entry before end
	marks  marks
}

// tailPart is how many entries a search looks at together.
const tailPart = 256

// NewTail returns an empty tail.
func NewTail() *Tail { return &Tail{newest: map[engine.ID]int32{}} }

// Successor returns an empty tail with space for a little more than this one has. Growing to that size
// would allocate five times as much.
func (t *Tail) Successor() *Tail {
	n, terms := NewTail(), len(t.high)*33/32
	n.entries = make([]entry, 0, len(t.entries)*33/32)
	n.high, n.low, n.next = make([]uint64, 0, terms), make([]uint32, 0, terms), make([]byte, 0, terms)
	return n
}

// Size returns roughly how many bytes the tail takes.
func (t *Tail) Size() int { return len(t.high)*(termSize+1) + len(t.entries)*40 + len(t.newest)*48 }

// Add adds a document.
func (t *Tail) Add(d *Document) {
	t.terms.reset()
	t.text.Set(d.Body)
	t.terms.addText(&t.text)
	for name := range strings.SplitSeq(d.Names, "\x00") {
		t.text.Set(name)
		t.terms.addText(&t.text)
	}
	t.terms.add(authorTerm(d.Author), noFollower)
	if hasLink(d.Body) {
		t.terms.add(linkTerm, noFollower)
	}
	if d.Files {
		t.terms.add(fileTerm, noFollower)
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	before, ok := t.newest[d.Room]
	room := int32(len(t.newest))
	if ok {
		room = t.entries[before].room
	} else {
		before = -1
	}
	t.newest[d.Room] = int32(len(t.entries))
	var m marks
	high, low := t.high, t.low
	for _, v := range t.terms.terms {
		high, low = append(high, v.high), append(low, v.low)
		m.add(v)
	}
	t.high, t.low, t.next = high, low, append(t.next, t.terms.followers...)
	if len(t.entries)%tailPart == 0 {
		t.newestOf = append(t.newestOf, 0)
	}
	last := &t.newestOf[len(t.newestOf)-1]
	*last = max(*last, d.Stamp)
	t.entries = append(t.entries, entry{stamp: d.Stamp, room: room, before: before, end: uint32(len(t.high)), marks: m})
}

func (t *Tail) term(i uint32) term { return term{t.high[i], t.low[i]} }

func (t *Tail) termsOf(i int32) (from, to uint32) {
	if i > 0 {
		from = t.entries[i-1].end
	}
	return from, t.entries[i].end
}

// tailSearch goes through a tail part by part, the newest entries first.
type tailSearch struct {
	tail   *Tail
	rooms  []int          // the place of each of the tail's rooms in the list of those searched, or -1
	marks  marks          // that entries must have
	end    int            // of the entries that are left
	newest []engine.Stamp // the highest stamp up to each part
}

func (t *Tail) search(rooms []engine.ID, q *Query) *tailSearch {
	t.mu.RLock()
	defer t.mu.RUnlock()
	s := &tailSearch{tail: t, rooms: make([]int, len(t.newest)), end: len(t.entries), newest: slices.Clone(t.newestOf)}
	for i := 1; i < len(s.newest); i++ {
		s.newest[i] = max(s.newest[i], s.newest[i-1])
	}
	for i := range s.rooms {
		s.rooms[i] = -1
	}
	for i, id := range rooms {
		if e, ok := t.newest[id]; ok {
			s.rooms[t.entries[e].room] = i
		}
	}
	for i := range q.conditions {
		m := q.conditions[i].marks()
		s.marks = marks{s.marks.starts | m.starts, s.marks.terms | m.terms}
	}
	return s
}

// next returns the highest stamp that the entries that are left may have; 0: none.
func (s *tailSearch) next() engine.Stamp {
	if s.end == 0 {
		return 0
	}
	return s.newest[(s.end-1)/tailPart]
}

// look returns the documents of the next part that satisfy all conditions. It looks at the words of
// the rooms that are searched alone.
func (s *tailSearch) look(conditions []condition, stamps stampRange) (found run) {
	t := s.tail
	t.mu.RLock()
	defer t.mu.RUnlock()
	begin := (s.end - 1) / tailPart * tailPart
	part := t.entries[begin:s.end]
	for i := range part {
		e := &part[i]
		if r := s.rooms[e.room]; r >= 0 && e.marks.have(&s.marks) && stamps.has(e.stamp) && t.satisfies(int32(begin+i), conditions) {
			found = append(found, hit{e.stamp, r})
		}
	}
	s.end = begin
	return found
}

func (t *Tail) satisfies(i int32, conditions []condition) bool {
	from, to := t.termsOf(i)
	for k := range conditions {
		if c := &conditions[k]; c.has(t.high[from:to], t.low[from:to], t.next[from:to]) == c.not {
			return false
		}
	}
	return true
}

// stampRange is a range of stamps, both ends included.
type stampRange struct{ first, last engine.Stamp }

func (r stampRange) has(s engine.Stamp) bool { return r.first <= s && s <= r.last }
