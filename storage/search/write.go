package search

import (
	"cmp"
	"encoding/binary"
	"maps"
	"math"
	"slices"

	"github.com/klatch-chat/klatch/engine"
)

// Sink receives keys in ascending order. A Pebble table is one.
type Sink interface {
	Set(key, value []byte) error
	DeleteRange(start, end []byte) error
}

// writer writes a segment.
type writer struct {
	*Segment
	prefix     []byte
	out        Sink
	stamp      func(doc int) engine.Stamp
	postings   int // written so far
	terms      dictionary
	key, value []byte
}

func (w *writer) set(section byte, rest []byte) error {
	w.key = append(append(w.appendKey(w.key[:0], w.prefix, section), rest...), 0)
	return w.out.Set(w.key, w.value)
}

// begin writes the segment's description and its rooms. Then come the buckets in order, and the end.
func (w *writer) begin(rooms []roomDocs) error {
	w.stamps = stampRange{first: math.MaxUint64}
	for doc := range w.count {
		s := w.stamp(doc)
		w.stamps = stampRange{min(w.stamps.first, s), max(w.stamps.last, s)}
	}
	w.value = w.appendInfo(w.value[:0])
	if err := w.set(sectionInfo, nil); err != nil {
		return err
	}
	for chunk := range slices.Chunk(rooms, roomChunk) {
		w.value = w.value[:0]
		for _, r := range chunk {
			w.value = append(binary.BigEndian.AppendUint32(w.value, uint32(r.start)), r.id[:]...)
		}
		w.value = binary.BigEndian.AppendUint32(w.value, uint32(chunk[len(chunk)-1].end))
		if err := w.set(sectionRooms, chunk[len(chunk)-1].id[:]); err != nil {
			return err
		}
	}
	return nil
}

// bucket writes a bucket. The terms and the postings are in order. It drops repeated postings.
func (w *writer) bucket(n int, terms []term, list []posting) error {
	list = slices.Compact(list)
	w.postings += len(list)
	w.key = w.appendNumbered(w.key[:0], w.prefix, sectionTerms, n)
	w.value = appendBucket(w.value[:0], terms, list)
	return w.out.Set(w.key, w.value)
}

// end writes the stamps and the total.
func (w *writer) end() error {
	for first := 0; first < w.count; first += stampChunk {
		w.key, w.value = w.appendNumbered(w.key[:0], w.prefix, sectionStamps, first/stampChunk), w.value[:0]
		for doc := first; doc < min(first+stampChunk, w.count); doc++ {
			w.value = binary.BigEndian.AppendUint64(w.value, uint64(w.stamp(doc)))
		}
		if err := w.out.Set(w.key, w.value); err != nil {
			return err
		}
	}
	w.value = binary.AppendUvarint(w.value[:0], uint64(w.postings))
	return w.set(sectionTotal, nil)
}

// Write writes the tail as the segment that follows another one, or as the first. Nobody may add to
// the tail any more.
func (t *Tail) Write(prefix []byte, after *Segment, position string, out Sink) (*Segment, error) {
	s := &Segment{Position: position}
	if after != nil {
		s.number = after.number + 1
	}
	return t.write(prefix, s, out)
}

// Replace writes the tail in the place of a segment. If the tail is empty, it only deletes the
// segment, and returns nil.
func (t *Tail) Replace(prefix []byte, old *Segment, out Sink) (*Segment, error) {
	err := out.DeleteRange(append(old.appendKey(nil, prefix, sectionInfo), 0), append(old.appendKey(nil, prefix, sectionEnd), 0))
	if err != nil || len(t.entries) == 0 {
		return nil, err
	}
	return t.write(prefix, &Segment{Position: old.Position, number: old.number, level: old.level}, out)
}

func (t *Tail) write(prefix []byte, s *Segment, out Sink) (*Segment, error) {
	rooms, entries := t.byRoom()
	s.count, s.size = len(entries), t.Size()
	w := writer{Segment: s, prefix: prefix, out: out, stamp: func(doc int) engine.Stamp { return t.entries[entries[doc]].stamp }}
	if err := w.begin(rooms); err != nil {
		return nil, err
	}
	all, ends := t.byBucket(entries)
	start := uint32(0)
	for n, end := range ends {
		if list := all[start:end]; len(list) > 0 {
			t.number(list, &w.terms)
			terms := w.terms.sort(list)
			sortWithinDocs(list)
			if err := w.bucket(n, terms, list); err != nil {
				return nil, err
			}
		}
		start = end
	}
	return w.Segment, w.end()
}

// number gives the postings of a bucket the numbers of their terms in a dictionary, instead of their
// places in the tail.
func (t *Tail) number(list []posting, terms *dictionary) {
	terms.reset(len(list))
	var fetched [64]term
	for part := range slices.Chunk(list, len(fetched)) {
		for i, p := range part { // in a loop of their own, the cache misses overlap
			fetched[i] = t.term(p.term())
		}
		for i, p := range part {
			part[i] = p.withTerm(terms.number(fetched[i]))
		}
	}
}

// byBucket returns all postings by bucket and document, and where each bucket ends. The numbers of
// their terms are places in the tail.
func (t *Tail) byBucket(entries []int32) (all []posting, ends []uint32) {
	starts := make([]uint32, bucketCount+1)
	for k := range uint32(len(t.high)) {
		starts[t.term(k).bucket()+1]++
	}
	for i := range bucketCount {
		starts[i+1] += starts[i]
	}
	all = make([]posting, len(t.high))
	for doc, e := range entries {
		for k, end := t.termsOf(e); k < end; k++ {
			at := &starts[t.term(k).bucket()]
			all[*at] = makePosting(uint32(doc), k, t.next[k])
			*at++
		}
	}
	return all, starts[:bucketCount]
}

// byRoom returns the rooms, and the entries in the order of a segment.
func (t *Tail) byRoom() (rooms []roomDocs, entries []int32) {
	entries = make([]int32, 0, len(t.entries))
	for _, id := range slices.SortedFunc(maps.Keys(t.newest), engine.ID.Compare) {
		start := len(entries)
		for i := t.newest[id]; i >= 0; i = t.entries[i].before {
			entries = append(entries, i)
		}
		slices.Reverse(entries[start:])
		slices.SortStableFunc(entries[start:], func(a, b int32) int { return cmp.Compare(t.entries[a].stamp, t.entries[b].stamp) })
		rooms = append(rooms, roomDocs{id, start, len(entries)})
	}
	return rooms, entries
}
