package search

import (
	"encoding/binary"

	"github.com/cockroachdb/pebble/v2"

	"github.com/klatch-chat/klatch/engine"
)

// Check parses all of a segment, and calls fn for each of its documents. It returns ErrFormat if a
// part is malformed, out of order or missing.
func (s *Segment) Check(prefix []byte, index *pebble.Iterator, fn func(room engine.ID, stamp engine.Stamp)) error {
	r := reader{prefix: prefix, index: index}
	rooms, stamps, err := r.documents(s, nil, nil)
	if err != nil {
		return err
	}
	for i, room := range rooms {
		if i > 0 && rooms[i-1].id.Compare(room.id) >= 0 {
			return ErrFormat
		}
		allowed := s.stamps
		for _, stamp := range stamps[room.start:room.end] {
			if !allowed.has(stamp) {
				return ErrFormat
			}
			allowed.first = stamp
			fn(room.id, stamp)
		}
	}
	return r.checkBuckets(s)
}

func (r *reader) checkBuckets(s *Segment) error {
	var list []posting
	postings := 0
	for n := r.seekBucket(s, 0); n < bucketCount; n = r.nextBucket() {
		b, err := r.bucket()
		if err == nil {
			list, err = b.list(list[:0], s.count)
		}
		if err != nil {
			return err
		}
		for i := range b.terms {
			if b.term(i).bucket() != n || i > 0 && b.term(i-1).compare(b.term(i)) >= 0 {
				return ErrFormat
			}
		}
		postings += len(list)
	}
	written := -1
	err := r.index.Error()
	if err == nil {
		err = r.each(s, sectionTotal, func(v []byte) error {
			n, _ := binary.Uvarint(v)
			written = int(n)
			return nil
		})
	}
	if err == nil && postings != written {
		return ErrFormat
	}
	return err
}
