package storage

import (
	"encoding/base64"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"

	"github.com/klatch-chat/klatch/engine"
)

// The chunks of a snapshot, version 1. Each is
//
//	version(1) sort(1) body checksum(4)
//
// The checksum is the CRC-32C of all chunks up to and including this one, without their
// checksums. So it does not match if a chunk is missing, repeated, out of order or from another
// snapshot. Numbers are big-endian. The bodies:
//
//	begin  format(uvarint) kinds(32, a bit each) position: (origin(8) seq(uvarint))*
//	data   (length(uvarint) key length(uvarint) value)+
//	end    number of keys(uvarint)
//
// A snapshot is one begin, then data in the order of keys, then one end. Format is the version
// of the keys' content. Kinds are the event kinds that the sender derives views from.
const (
	chunkVersion = 1

	chunkBegin = 1
	chunkData  = 2
	chunkEnd   = 3

	chunkHeader   = 2
	chunkChecksum = 4

	chunkSize     = 256 << 10 // a chunk ends with the entry that exceeds this
	maxChunkKey   = 64 << 10
	maxChunkValue = 24 << 20 // a little more than the largest message
	maxChunk      = chunkSize + maxChunkKey + maxChunkValue + 64
	maxOrigins    = 1_000_000
)

var (
	errChunk = errors.New("malformed snapshot chunk")
	errOther = errors.New("the snapshot is from another version of klatch")
)

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// chunkWriter builds chunks one after the other, in one buffer.
type chunkWriter struct {
	buf []byte
	sum uint32
}

func (w *chunkWriter) start(sort byte) { w.buf = append(w.buf[:0], chunkVersion, sort) }

func (w *chunkWriter) number(n uint64) { w.buf = binary.AppendUvarint(w.buf, n) }

func (w *chunkWriter) entry(key, value []byte) {
	w.number(uint64(len(key)))
	w.buf = append(w.buf, key...)
	w.number(uint64(len(value)))
	w.buf = append(w.buf, value...)
}

// seal appends the checksum and returns the chunk.
func (w *chunkWriter) seal() []byte {
	w.sum = crc32.Update(w.sum, castagnoli, w.buf)
	return binary.BigEndian.AppendUint32(w.buf, w.sum)
}

// chunkReader checks the version and checksum of the chunks of one snapshot, in order.
type chunkReader struct{ sum uint32 }

func (r *chunkReader) open(b []byte) (sort byte, body []byte, err error) {
	switch n := len(b); {
	case n < chunkHeader+chunkChecksum:
		return 0, nil, fmt.Errorf("%w: %d bytes", errChunk, n)
	case b[0] != chunkVersion:
		return 0, nil, fmt.Errorf("%w: chunks of version %d, this binary supports %d", errOther, b[0], chunkVersion)
	case n > maxChunk:
		return 0, nil, fmt.Errorf("%w: %d bytes", errChunk, n)
	}
	content := b[:len(b)-chunkChecksum]
	sum := crc32.Update(r.sum, castagnoli, content)
	if binary.BigEndian.Uint32(b[len(content):]) != sum {
		return 0, nil, fmt.Errorf("%w: checksum mismatch", errChunk)
	}
	r.sum = sum
	return content[1], content[chunkHeader:], nil
}

// preamble is the body of the first chunk.
type preamble struct {
	format   uint64
	kinds    kindSet
	position engine.Position
}

// kindSet is a set of event kinds.
type kindSet [32]byte

func (s *kindSet) add(k engine.Kind) { s[k/8] |= 1 << (k % 8) }

func (s *kindSet) has(k engine.Kind) bool { return s[k/8]&(1<<(k%8)) != 0 }

func (p *preamble) encode(w *chunkWriter) {
	w.number(p.format)
	w.buf = append(w.buf, p.kinds[:]...)
	for o, seq := range p.position.All() {
		w.buf = binary.BigEndian.AppendUint64(w.buf, uint64(o))
		w.number(seq)
	}
}

func parsePreamble(b []byte) (p preamble, err error) {
	if p.format, b, err = takeNumber(b); err != nil {
		return p, err
	}
	if len(b) < len(p.kinds) {
		return p, fmt.Errorf("%w: it is truncated", errChunk)
	}
	b = b[copy(p.kinds[:], b):]
	text := append([]byte{1}, b...) // the binary form of a position; Position.With would copy it for each origin
	last, n := engine.Origin(0), 0
	for ; len(b) > 0; n++ {
		if len(b) < 8 || n == maxOrigins {
			return p, fmt.Errorf("%w: its position", errChunk)
		}
		o, seq := engine.Origin(binary.BigEndian.Uint64(b)), uint64(0)
		if seq, b, err = takeNumber(b[8:]); err != nil || o <= last || seq == 0 {
			return p, fmt.Errorf("%w: its position", errChunk)
		}
		last = o
	}
	if p.position, err = engine.ParsePosition(base64.RawURLEncoding.EncodeToString(text)); err != nil {
		return p, fmt.Errorf("%w: its position", errChunk)
	}
	return p, nil
}

// takeEntry splits one key and value off a data body. They alias it.
func takeEntry(b []byte) (key, value, rest []byte, err error) {
	if key, b, err = takeBytes(b, maxChunkKey); err != nil {
		return nil, nil, nil, err
	}
	value, rest, err = takeBytes(b, maxChunkValue)
	return key, value, rest, err
}

func takeBytes(b []byte, limit uint64) (field, rest []byte, err error) {
	n, b, err := takeNumber(b)
	if err != nil {
		return nil, nil, err
	}
	if n > limit || n > uint64(len(b)) {
		return nil, nil, fmt.Errorf("%w: a field of %d bytes", errChunk, n)
	}
	return b[:n:n], b[n:], nil
}

func takeNumber(b []byte) (n uint64, rest []byte, err error) {
	n, size := binary.Uvarint(b)
	if size <= 0 || (size > 1 && b[size-1] == 0) {
		return 0, nil, fmt.Errorf("%w: a number is truncated or not minimally encoded", errChunk)
	}
	return n, b[size:], nil
}

// parseEnd parses the body of the last chunk.
func parseEnd(b []byte) (keys uint64, err error) {
	keys, rest, err := takeNumber(b)
	if err == nil && len(rest) > 0 {
		err = fmt.Errorf("%w: unexpected data after its end", errChunk)
	}
	return keys, err
}
