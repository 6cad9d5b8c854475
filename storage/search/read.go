package search

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"sort"

	"github.com/cockroachdb/pebble/v2"

	"github.com/klatch-chat/klatch/engine"
)

// Load returns the segments that an index has, in order.
func Load(prefix []byte, index *pebble.Iterator) (all []*Segment, err error) {
	for ok := index.First(); ok; {
		v, err := index.ValueAndErr()
		if err != nil {
			return nil, err
		}
		s, err := parseSegment(bytes.TrimPrefix(index.Key(), prefix), v)
		if err != nil {
			return nil, err
		}
		all = append(all, s)
		ok = index.SeekGE(append(s.appendKey(nil, prefix, sectionEnd), 0))
	}
	return all, index.Error()
}

// docRange is the documents of a room in a segment.
type docRange struct {
	room       int // its place in the list of rooms
	start, end int
}

// reader reads segments.
type reader struct {
	prefix []byte
	index  *pebble.Iterator
	key    []byte
}

// ranges appends the documents that rooms have in a segment. The rooms are in order.
func (r *reader) ranges(dst []docRange, s *Segment, rooms []engine.ID) ([]docRange, error) {
	r.key = s.appendKey(r.key[:0], r.prefix, sectionRooms)
	section := len(r.key)
	for i := 0; i < len(rooms); {
		r.key = append(append(r.key[:section], rooms[i][:]...), 0)
		if !r.index.SeekGE(r.key) || !bytes.HasPrefix(r.index.Key(), r.key[:section]) {
			return dst, r.index.Error()
		}
		chunk, err := r.index.ValueAndErr()
		if err != nil {
			return nil, err
		}
		n := len(chunk) / roomSize
		if n == 0 || len(chunk)%roomSize != 4 {
			return nil, ErrFormat
		}
		id := func(k int) []byte { return chunk[k*roomSize+4 : (k+1)*roomSize] }
		if bytes.Compare(id(n-1), rooms[i][:]) < 0 {
			return nil, ErrFormat
		}
		for at := 0; at < n && i < len(rooms); i++ {
			if engine.ID(id(at)) != rooms[i] {
				at += sort.Search(n-at, func(k int) bool { return bytes.Compare(id(at+k), rooms[i][:]) >= 0 })
			}
			if at == n {
				break // a later chunk may have the room
			}
			if engine.ID(id(at)) == rooms[i] {
				start, end := binary.BigEndian.Uint32(chunk[at*roomSize:]), binary.BigEndian.Uint32(chunk[(at+1)*roomSize:])
				if start > end || int(end) > s.count {
					return nil, ErrFormat
				}
				dst = append(dst, docRange{i, int(start), int(end)})
				at++
			}
		}
	}
	return dst, nil
}

// stampList is a chunk of the documents' stamps.
type stampList []byte

func (b stampList) at(doc int) engine.Stamp {
	return engine.Stamp(binary.BigEndian.Uint64(b[doc%stampChunk*stampSize:]))
}

// stamps returns a chunk. It is valid until the iterator moves.
func (r *reader) stamps(s *Segment, chunk int) (stampList, error) {
	r.key = s.appendNumbered(r.key[:0], r.prefix, sectionStamps, chunk)
	if !r.index.SeekGE(r.key) || !bytes.Equal(r.index.Key(), r.key) {
		return nil, cmp.Or(r.index.Error(), ErrFormat)
	}
	v, err := r.index.ValueAndErr()
	if err == nil && len(v) != stampSize*min(stampChunk, s.count-chunk*stampChunk) {
		err = ErrFormat
	}
	return v, err
}

// seekBucket moves to the first bucket of a segment from n on, and returns its number; bucketCount at
// the end, and after an error of the iterator.
func (r *reader) seekBucket(s *Segment, n int) int {
	r.key = s.appendNumbered(r.key[:0], r.prefix, sectionTerms, n)
	return r.bucketNumber(r.index.SeekGE(r.key))
}

// nextBucket continues after seekBucket.
func (r *reader) nextBucket() int { return r.bucketNumber(r.index.Next()) }

func (r *reader) bucketNumber(valid bool) int {
	section := len(r.key) - 3
	if !valid || len(r.index.Key()) != len(r.key) || !bytes.HasPrefix(r.index.Key(), r.key[:section]) {
		return bucketCount
	}
	return int(binary.BigEndian.Uint16(r.index.Key()[section:]))
}

// bucket returns the bucket at the iterator. It is valid until the iterator moves.
func (r *reader) bucket() (bucket, error) {
	v, err := r.index.ValueAndErr()
	if err != nil {
		return bucket{}, err
	}
	return parseBucket(v)
}

// roomDocs is a room with its documents.
type roomDocs struct {
	id         engine.ID
	start, end int
}

// documents appends the rooms and the stamps of a segment. The documents of the rooms are places in all.
func (r *reader) documents(s *Segment, rooms []roomDocs, all []engine.Stamp) ([]roomDocs, []engine.Stamp, error) {
	base, end := len(all), 0
	err := r.each(s, sectionRooms, func(v []byte) error {
		for ; len(v) >= roomSize+4; v = v[roomSize:] {
			start, next := int(binary.BigEndian.Uint32(v)), int(binary.BigEndian.Uint32(v[roomSize:]))
			if start != end || next < start {
				return ErrFormat
			}
			rooms, end = append(rooms, roomDocs{engine.ID(v[4:roomSize]), base + start, base + next}), next
		}
		return nil
	})
	if err == nil {
		err = r.each(s, sectionStamps, func(v []byte) error {
			for doc := range len(v) / stampSize {
				all = append(all, stampList(v).at(doc))
			}
			return nil
		})
	}
	if err == nil && (end != s.count || len(all)-base != s.count) {
		err = ErrFormat
	}
	return rooms, all, err
}

// each calls fn for each entry of a section.
func (r *reader) each(s *Segment, section byte, fn func(value []byte) error) error {
	r.key = s.appendKey(r.key[:0], r.prefix, section)
	for ok := r.index.SeekGE(append(r.key, 0)); ok && bytes.HasPrefix(r.index.Key(), r.key); ok = r.index.Next() {
		v, err := r.index.ValueAndErr()
		if err == nil {
			err = fn(v)
		}
		if err != nil {
			return err
		}
	}
	return r.index.Error()
}
