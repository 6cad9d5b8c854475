package search

import (
	"cmp"
	"container/heap"
	"math"
	"slices"
	"sync"

	"github.com/cockroachdb/pebble/v2"

	"github.com/klatch-chat/klatch/engine"
)

// Index is what a search reads. The segments and tails have each document once, and the iterator has
// these segments.
type Index struct {
	Tails    []*Tail
	Segments []*Segment
	Prefix   []byte // of the keys
	Keys     *pebble.Iterator
}

// Candidates lists the messages that may match a query, newest first, without reading them. It
// looks into a part of the index only when one of its documents could come next.
type Candidates struct {
	// Cost is the work so far, in postings that take as long to scan. It decides where a page ends, so
	// nothing that other rooms write may count.
	Cost int

	query    *Query
	stamps   stampRange
	rooms    []engine.ID
	tails    []*tailSearch
	segments []*Segment // that have not been read, in order of their highest stamp
	runs     runs

	reader reader
	*buffers
}

// buffers are the memory for looking into one segment.
type buffers struct {
	ranges []docRange // of each room
	joined []docRange // the same, with neighbours joined
	single []docRange // of one document each
	docs   docSet     // that satisfy the conditions so far
	other  docSet
}

var bufferPool = sync.Pool{New: func() any { return new(buffers) }}

// hit is a document that satisfies all conditions.
type hit struct {
	stamp engine.Stamp
	room  int // its place in the list of those searched
}

func (a hit) compare(b hit) int {
	if a.stamp != b.stamp {
		return cmp.Compare(a.stamp, b.stamp)
	}
	return a.room - b.room
}

// Parts of Candidates.Cost.
const (
	segmentCost = 4096
	roomCost    = 32  // in each segment
	bucketCost  = 256 // whether or not it exists
	rangeCost   = 32  // in each bucket
	docCost     = 16  // that satisfies all conditions
)

// run is candidates in ascending order.
type run []hit

func (r run) last() hit { return r[len(r)-1] }

// runs is a heap with the newest candidate on top.
type runs []run

func (h runs) Len() int           { return len(h) }
func (h runs) Less(i, j int) bool { return h[i].last().compare(h[j].last()) > 0 }
func (h runs) Swap(i, j int)      { h[i], h[j] = h[j], h[i] }
func (h *runs) Push(r any)        { *h = append(*h, r.(run)) }
func (h *runs) Pop() any          { *h = (*h)[:len(*h)-1]; return nil }

// Find starts a search in the rooms of s, which are in order.
func (q *Query) Find(s *engine.SearchQuery, x *Index) *Candidates {
	c := &Candidates{
		query: q, rooms: s.Rooms, reader: reader{prefix: x.Prefix, index: x.Keys},
		stamps: stampRange{max(1, s.After.Stamp()), math.MaxUint64},
	}
	if !s.Before.IsZero() {
		c.stamps.last = s.Before.Stamp()
		if s.Before == engine.MakeID(c.stamps.last, 0) { // no message of that stamp is before it
			c.stamps.last--
		}
	}
	for _, t := range x.Tails {
		c.tails = append(c.tails, t.search(c.rooms, q))
	}
	for _, s := range x.Segments {
		if s.stamps.first <= c.stamps.last && c.stamps.first <= s.stamps.last {
			c.segments = append(c.segments, s)
		}
	}
	slices.SortStableFunc(c.segments, func(a, b *Segment) int { return cmp.Compare(a.stamps.last, b.stamps.last) })
	return c
}

// Newest returns the highest stamp that the next candidate may have; 0 at the end.
func (c *Candidates) Newest() (s engine.Stamp) {
	if len(c.runs) > 0 {
		s = c.runs[0].last().stamp
	}
	for _, t := range c.tails {
		s = max(s, t.next())
	}
	if n := len(c.segments); n > 0 {
		s = max(s, c.segments[n-1].stamps.last)
	}
	return min(s, c.stamps.last)
}

// Next returns the next candidate. If it only had to look into a part of the index, ok is false;
// continue.
func (c *Candidates) Next() (id engine.ID, stamp engine.Stamp, ok bool, err error) {
	newest := c.Newest()
	for _, t := range c.tails {
		if t.next() >= newest {
			if found := t.look(c.query.conditions, c.stamps); len(found) > 0 {
				slices.SortFunc(found, hit.compare)
				heap.Push(&c.runs, found)
			}
			return id, 0, false, nil
		}
	}
	if n := len(c.segments); n > 0 && c.segments[n-1].stamps.last >= newest {
		s := c.segments[n-1]
		c.segments = c.segments[:n-1]
		return id, 0, false, c.open(s)
	}
	top := c.runs[0].last()
	for len(c.runs) > 0 && c.runs[0].last() == top { // edits make a document each
		if c.runs[0] = c.runs[0][:len(c.runs[0])-1]; len(c.runs[0]) == 0 {
			heap.Remove(&c.runs, 0)
		} else {
			heap.Fix(&c.runs, 0)
		}
	}
	return c.rooms[top.room], top.stamp, true, nil
}

// open adds the documents of a segment that satisfy all conditions. What it does depends on the given
// rooms alone: whether others have a word takes it no further.
func (c *Candidates) open(s *Segment) (err error) {
	c.buffers = bufferPool.Get().(*buffers)
	defer bufferPool.Put(c.buffers)
	c.Cost += segmentCost + roomCost*len(c.rooms)
	if c.ranges, err = c.reader.ranges(c.ranges[:0], s, c.rooms); err != nil || len(c.ranges) == 0 {
		return err
	}
	if some, err := c.satisfy(s); !some {
		return err
	}
	found := make(run, 0, c.docs.len())
	c.Cost += docCost * cap(found)
	var chunk stampList
	loaded, doc := -1, 0
	for _, r := range c.ranges {
		start := len(found)
		for doc = c.docs.next(max(doc, r.start)); doc < r.end; doc = c.docs.next(doc + 1) {
			if doc/stampChunk != loaded {
				loaded = doc / stampChunk
				if chunk, err = c.reader.stamps(s, loaded); err != nil {
					return err
				}
			}
			if stamp := chunk.at(doc); c.stamps.has(stamp) {
				found = append(found, hit{stamp, r.room})
			}
		}
		if len(found) > start {
			c.runs = append(c.runs, found[start:])
		}
	}
	heap.Init(&c.runs)
	return nil
}

// fewDocs is how many documents can be scanned in the time that seeking one takes.
const fewDocs = 128

// satisfy puts the documents of the rooms that satisfy all conditions into c.docs, and reports whether
// there are any.
func (c *Candidates) satisfy(s *Segment) (bool, error) {
	c.joined = c.joined[:0]
	own := 0
	for _, r := range c.ranges {
		own += r.end - r.start
		if n := len(c.joined); n > 0 && c.joined[n-1].end == r.start {
			c.joined[n-1].end = r.end
		} else {
			c.joined = append(c.joined, r)
		}
	}
	c.docs = c.docs.reset(s.count)
	for _, r := range c.joined {
		c.docs.addRange(r.start, r.end)
	}
	for i := range c.query.conditions {
		wanted, few := &c.query.conditions[i], c.docs.len() < own/fewDocs
		c.single = c.single[:0]
		for doc := c.docs.next(0); few && doc < s.count; doc = c.docs.next(doc + 1) {
			c.single = append(c.single, docRange{start: doc, end: doc + 1})
		}
		c.other = c.other.reset(s.count)
		if err := c.collect(s, wanted.patterns, few); err != nil {
			return false, err
		}
		if wanted.not {
			c.docs.subtract(c.other)
		} else {
			c.docs.intersect(c.other)
		}
		if c.docs.next(0) >= s.count {
			return false, nil
		}
	}
	return true, nil
}

// collect adds the documents that satisfy one of some patterns to c.other. Patterns of the same buckets
// share a scan. If few documents are left, it seeks each of them.
func (c *Candidates) collect(s *Segment, patterns []pattern, few bool) error {
	for len(patterns) > 0 {
		first, last, n := patterns[0].bucket(), patterns[0].last().bucket(), 1
		for n < len(patterns) && patterns[n].last().bucket() <= last {
			n++
		}
		in := c.joined
		if few && first == last {
			in = c.single
		}
		if err := c.postings(s, patterns[:n], first, last, in); err != nil {
			return err
		}
		patterns = patterns[n:]
	}
	return nil
}

// postings adds the documents of the ranges that satisfy one of some patterns in some buckets to c.other.
func (c *Candidates) postings(s *Segment, patterns []pattern, first, last int, in []docRange) error {
	r := &c.reader
	c.Cost += (last - first + 1) * (bucketCost + rangeCost*len(in))
	for n := r.seekBucket(s, first); n <= last; n = r.nextBucket() {
		b, err := r.bucket()
		if err != nil {
			return err
		}
		scanned, err := b.find(patterns, in, c.other)
		if c.Cost += scanned; err != nil || n == last {
			return err
		}
	}
	return r.index.Error()
}
