package search

import (
	"encoding/binary"
	"errors"

	"github.com/klatch-chat/klatch/engine"
)

// This file has the format of the index on disk. A segment is a set of documents that never changes.
// They are numbered by room, and within a room by stamp. After the prefix that the store gives, and
// number and level of the segment, in key order:
//
//	key           value
//	0             number of documents, size of its tails, lowest and highest stamp, position of
//	              the store
//	1 | room      up to 1,024 rooms, of which this is the last: the first document of each, and its
//	              id; then the end of the last one's documents
//	2 | bucket    terms that begin alike, and the documents that have them (postings.go)
//	3 | chunk     the stamps of 4,096 documents
//	4             the number of all postings, as a uvarint: it reveals a missing bucket
//
// Numbers are big-endian, and each key ends with a zero.
const (
	sectionInfo = iota
	sectionRooms
	sectionTerms
	sectionStamps
	sectionTotal
	sectionEnd
)

const (
	stampSize  = 8
	infoSize   = 8 + 2*stampSize
	roomSize   = 4 + len(engine.ID{})
	roomChunk  = 1024
	stampChunk = 4096
	maxDocs    = 1 << 20 // in a segment
)

// ErrFormat reports an index that cannot be parsed.
var ErrFormat = errors.New("the search index is malformed")

// Segment describes a segment.
type Segment struct {
	Position string // of the store, up to which this segment and those before it have everything

	number uint32 // later segments have higher numbers
	level  uint8  // how often its documents have been merged
	count  int
	size   int // of the tails that it was made of
	stamps stampRange
}

// appendKey appends the beginning of a key.
func (s *Segment) appendKey(dst, prefix []byte, section byte) []byte {
	return append(binary.BigEndian.AppendUint32(append(dst, prefix...), s.number), s.level, section)
}

// appendNumbered appends the key of a bucket, or of a chunk of stamps.
func (s *Segment) appendNumbered(dst, prefix []byte, section byte, n int) []byte {
	return append(binary.BigEndian.AppendUint16(s.appendKey(dst, prefix, section), uint16(n)), 0)
}

func (s *Segment) appendInfo(dst []byte) []byte {
	dst = binary.BigEndian.AppendUint32(dst, uint32(s.count))
	dst = binary.BigEndian.AppendUint32(dst, uint32(s.size))
	dst = binary.BigEndian.AppendUint64(dst, uint64(s.stamps.first))
	dst = binary.BigEndian.AppendUint64(dst, uint64(s.stamps.last))
	return append(dst, s.Position...)
}

// parseSegment parses the entry of section 0. The key begins after the prefix.
func parseSegment(key, value []byte) (*Segment, error) {
	if len(key) != 7 || key[5] != sectionInfo || len(value) < infoSize {
		return nil, ErrFormat
	}
	if n := binary.BigEndian.Uint32(value); n == 0 || n > maxDocs {
		return nil, ErrFormat
	}
	return &Segment{
		Position: string(value[infoSize:]),
		number:   binary.BigEndian.Uint32(key),
		level:    key[4],
		count:    int(binary.BigEndian.Uint32(value)),
		size:     int(binary.BigEndian.Uint32(value[4:])),
		stamps: stampRange{
			engine.Stamp(binary.BigEndian.Uint64(value[8:])),
			engine.Stamp(binary.BigEndian.Uint64(value[8+stampSize:])),
		},
	}, nil
}
