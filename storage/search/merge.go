package search

import (
	"cmp"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"github.com/klatch-chat/klatch/engine"
)

// fanIn is how many segments become one.
const fanIn = 8

// Mergeable returns segments to merge, or nil. Each is merged once, and only if it was a tail of about
// the given size or less. That bounds the memory of a merge, and the work of a search in one segment.
func Mergeable(all []*Segment, tailSize int) []*Segment {
	from := 0
	for i, s := range all {
		if s.level > 0 || s.size > tailSize*3/2 || s.count > maxDocs/fanIn {
			from = i + 1
		} else if i+1-from == fanIn {
			return all[from : i+1]
		}
	}
	return nil
}

// merger makes one segment of several.
type merger struct {
	writer
	in []input

	// Buffers for a bucket.
	list, spare []posting
	numbers     []uint32 // in the dictionary, of the terms of one input
}

// input is a segment that is being merged.
type input struct {
	reader
	segment *Segment
	docs    []uint32 // the new number of each document
	at      int      // the number of the current bucket
	current bucket
}

// Merge writes one segment in the place of several, which it deletes. It opens an iterator over the
// index for each.
func Merge(prefix []byte, in []*Segment, open func() (*pebble.Iterator, error), out Sink) (*Segment, error) {
	last := in[len(in)-1]
	m := merger{writer: writer{prefix: prefix, out: out,
		Segment: &Segment{Position: last.Position, number: last.number, level: last.level + 1}}}
	start, end := append(in[0].appendKey(nil, prefix, sectionInfo), 0), append(last.appendKey(nil, prefix, sectionEnd), 0)
	if err := out.DeleteRange(start, end); err != nil {
		return nil, err
	}
	for _, s := range in {
		it, err := open()
		if err != nil {
			return nil, err
		}
		defer it.Close()
		m.in = append(m.in, input{reader: reader{prefix: prefix, index: it}, segment: s})
		m.count, m.size = m.count+s.count, m.size+s.size
	}
	if err := m.mergeRooms(); err != nil {
		return nil, err
	}
	if err := m.mergeBuckets(); err != nil {
		return nil, err
	}
	return m.Segment, m.end()
}

// mergeRooms numbers the documents of all segments anew, and begins the segment.
func (m *merger) mergeRooms() (err error) {
	var parts, rooms []roomDocs
	all, numbers, order := make([]engine.Stamp, 0, m.count), make([]uint32, m.count), make([]uint32, 0, m.count)
	for i := range m.in {
		in := &m.in[i]
		in.docs = numbers[len(all):][:in.segment.count]
		if parts, all, err = in.documents(in.segment, parts, all); err != nil {
			return err
		}
	}
	slices.SortStableFunc(parts, func(a, b roomDocs) int { return a.id.Compare(b.id) })
	for len(parts) > 0 {
		id, start := parts[0].id, len(order)
		for ; len(parts) > 0 && parts[0].id == id; parts = parts[1:] {
			for doc := parts[0].start; doc < parts[0].end; doc++ {
				order = append(order, uint32(doc))
			}
		}
		slices.SortFunc(order[start:], func(a, b uint32) int { return cmp.Compare(all[a], all[b]) })
		rooms = append(rooms, roomDocs{id, start, len(order)})
	}
	for doc, old := range order {
		numbers[old] = uint32(doc)
	}
	m.stamp = func(doc int) engine.Stamp { return all[order[doc]] }
	return m.begin(rooms)
}

func (m *merger) mergeBuckets() error {
	for i := range m.in {
		m.in[i].at = m.in[i].seekBucket(m.in[i].segment, 0)
	}
	var having []*input
	for n := range bucketCount {
		having = having[:0]
		for i := range m.in {
			if m.in[i].at == n {
				having = append(having, &m.in[i])
			}
		}
		if len(having) == 0 {
			continue
		}
		if err := m.mergeBucket(n, having); err != nil {
			return err
		}
	}
	for i := range m.in {
		if err := m.in[i].index.Error(); err != nil {
			return err
		}
	}
	return nil
}

// mergeBucket writes the current buckets of some inputs as one, and moves these to their next.
func (m *merger) mergeBucket(n int, having []*input) (err error) {
	terms, postings := 0, 0
	for _, in := range having {
		if in.current, err = in.bucket(); err != nil {
			return err
		}
		terms, postings = terms+in.current.terms, postings+in.current.postings
	}
	m.terms.reset(terms)
	m.list = slices.Grow(m.list[:0], postings)
	for _, in := range having {
		m.numbers = resize(m.numbers, in.current.terms)
		for i := range m.numbers {
			m.numbers[i] = m.terms.number(in.current.term(i))
		}
		from := len(m.list)
		if m.list, err = in.current.list(m.list, len(in.docs)); err != nil {
			return err
		}
		for i, p := range m.list[from:] {
			m.list[from+i] = makePosting(in.docs[p.doc()], m.numbers[p.term()], p.follower())
		}
		in.at = in.nextBucket()
	}
	// All postings of a document come from one input, and the new numbers of its terms keep their order.
	sorted := m.terms.sort(m.list)
	m.list, m.spare = sortByDoc(m.list, m.spare, m.count)
	return m.bucket(n, sorted, m.list)
}
