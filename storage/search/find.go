package search

import (
	"cmp"
	"container/heap"
	"math"
	"slices"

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
	ranges []docRange // of each room in a segment
	joined []docRange // the same, with neighbours joined
	docs   docSet
	other  docSet
}

// hit is a document that satisfies all patterns.
type hit struct {
	stamp engine.Stamp
	room  int // its place in the list of those searched
}

func (a hit) compare(b hit) int {
	return cmp.Or(cmp.Compare(a.stamp, b.stamp), cmp.Compare(a.room, b.room))
}

// Parts of Candidates.Cost.
const (
	segmentCost = 4096
	roomCost    = 32  // in each segment
	bucketCost  = 256 // whether or not it exists
	rangeCost   = 32  // in each bucket
	docCost     = 16  // that satisfies all patterns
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
			if found := t.look(c.query.patterns, c.stamps); len(found) > 0 {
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

// open adds the documents of a segment that satisfy all patterns. What it does depends on the given
// rooms alone: whether others have a word takes it no further.
func (c *Candidates) open(s *Segment) (err error) {
	c.Cost += segmentCost + roomCost*len(c.rooms)
	if c.ranges, err = c.reader.ranges(c.ranges[:0], s, c.rooms); err != nil || len(c.ranges) == 0 {
		return err
	}
	c.docs, c.joined = c.docs.reset(s.count), c.joined[:0]
	for i := 0; i < len(c.ranges); {
		start, end := c.ranges[i].start, c.ranges[i].end
		for i++; i < len(c.ranges) && c.ranges[i].start == end; i++ {
			end = c.ranges[i].end
		}
		c.docs.addRange(start, end)
		c.joined = append(c.joined, docRange{start: start, end: end})
	}
	for i := range c.query.patterns {
		c.other = c.other.reset(s.count)
		if err := c.postings(s, &c.query.patterns[i]); err != nil || !c.docs.intersect(c.other) {
			return err
		}
	}
	found := make(run, 0, c.docs.len())
	c.Cost += docCost * cap(found)
	var chunk rows
	loaded, doc := -1, 0
	for _, r := range c.ranges {
		start := len(found)
		for doc = c.docs.next(max(doc, r.start)); doc < r.end; doc = c.docs.next(doc + 1) {
			if doc/rowChunk != loaded {
				loaded = doc / rowChunk
				if chunk, err = c.reader.rows(s, loaded); err != nil {
					return err
				}
			}
			if d := chunk.at(doc); c.stamps.has(d.stamp) && d.pairs&c.query.pairs == c.query.pairs {
				found = append(found, hit{d.stamp, r.room})
			}
		}
		if len(found) > start {
			heap.Push(&c.runs, found[start:])
		}
	}
	return nil
}

// postings puts the documents that satisfy a pattern into c.other.
func (c *Candidates) postings(s *Segment, p *pattern) error {
	r, first, last := &c.reader, p.bucket(), p.last().bucket()
	c.Cost += (last - first + 1) * (bucketCost + rangeCost*len(c.joined))
	for n := r.seekBucket(s, first); n <= last; n = r.nextBucket() {
		b, err := r.bucket()
		if err != nil {
			return err
		}
		scanned, err := b.find(p, c.joined, c.other)
		if c.Cost += scanned; err != nil || n == last {
			return err
		}
	}
	return r.index.Error()
}
