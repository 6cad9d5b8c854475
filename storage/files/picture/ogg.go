package picture

import (
	"encoding/binary"
	"hash/crc32"
	"math/bits"
	"slices"
)

// An Ogg file (RFC 3533, 6) interleaves the pages of streams. The second packet of a stream has its
// comments, and may fill many pages.
const (
	oggHeader     = 27 // bytes of a page before the sizes of its segments
	oggChecksum   = 22 // where it is in a page
	oggFirstPage  = 0x02
	maxOggStreams = 1024
)

// oggCodec is what the first packet of a stream begins with, and the comment packet without comments:
// an empty vendor string, a count of zero and, for Vorbis, a framing bit.
type oggCodec struct {
	magic, noComments string
	audio, video      bool
	uncleaned         bool
}

const emptyComments = "\x00\x00\x00\x00\x00\x00\x00\x00"

var oggCodecs = []oggCodec{
	{magic: "OpusHead", noComments: "OpusTags" + emptyComments, audio: true},
	{magic: "\x01vorbis", noComments: "\x03vorbis" + emptyComments + "\x01", audio: true},
	{magic: "Speex   ", noComments: emptyComments, audio: true},
	{magic: "\x80theora", noComments: "\x81theora" + emptyComments, video: true},
	{magic: "\x7fFLAC", audio: true, uncleaned: true},
	{magic: "fishead\x00"}, // an index of the other streams
}

type oggPage struct {
	span
	body, stream int64
	first        bool
	segments     []byte // their sizes; one below 255 ends a packet
}

func readOggPage(in *source, pos int64) (p oggPage, ok bool) {
	if !in.has(span{pos, in.size}, "OggS\x00") {
		return p, false
	}
	count := in.bigEndian(pos+oggHeader-1, 1)
	p = oggPage{body: pos + oggHeader + count, stream: in.littleEndian(pos+14, 4), first: in.bigEndian(pos+5, 1)&oggFirstPage != 0}
	p.span, p.segments = span{pos, p.body}, slices.Clone(in.peek(pos+oggHeader, int(count)))
	for _, n := range p.segments {
		p.end += int64(n)
	}
	return p, p.end <= in.size
}

// codec returns the codec of a first page. An unknown one may be video.
func (p oggPage) codec(in *source) oggCodec {
	for _, c := range oggCodecs {
		if in.has(span{p.body, p.end}, c.magic) {
			return c
		}
	}
	return oggCodec{video: true, uncleaned: true}
}

// cleanOgg overwrites each comment packet with an empty one. Decoders ignore the zeros that follow it.
func cleanOgg(e *editor) error {
	pending := map[int64]string{} // for each stream in its comment packet, the bytes still to write
	for pos := int64(0); pos < e.in.size; {
		p, ok := readOggPage(e.in, pos)
		if !ok || len(pending) > maxOggStreams {
			e.kept = true
			return nil
		}
		if rest, ok := pending[p.stream]; p.first {
			c := p.codec(e.in)
			if c.noComments != "" {
				pending[p.stream] = c.noComments
			}
			e.kept = e.kept || c.uncleaned || len(p.segments) != 1
		} else if ok {
			size, ended := 0, false
			for i := 0; i < len(p.segments) && !ended; i++ {
				size, ended = size+int(p.segments[i]), p.segments[i] < 255
			}
			n := min(size, len(rest))
			if pending[p.stream] = rest[n:]; ended {
				delete(pending, p.stream)
			}
			if ended && n < len(rest) {
				return errLayout
			}
			if err := blankOggPacket(e, p, size, []byte(rest[:n])); err != nil {
				return err
			}
		}
		pos = p.end
	}
	return nil
}

// blankOggPacket overwrites the first bytes of a page's body, and corrects the page's checksum.
func blankOggPacket(e *editor, p oggPage, size int, data []byte) error {
	page := make([]byte, p.size())
	if err := e.in.full(page, p.from); err != nil {
		return err
	}
	packet := page[p.body-p.from:][:size]
	clear(packet)
	copy(packet, data)
	clear(page[oggChecksum:][:4])
	e.blank(span{p.from + oggChecksum, p.from + oggChecksum + 4}, binary.LittleEndian.AppendUint32(nil, oggCRC(page))...)
	e.blank(span{p.body, p.body + int64(size)}, data...)
	return nil
}

// oggCRC is CRC-32 with the bits in the other order, and without the inversions. It overwrites page.
func oggCRC(page []byte) uint32 {
	for i, b := range page {
		page[i] = bits.Reverse8(b)
	}
	return bits.Reverse32(^crc32.Update(^uint32(0), crc32.IEEETable, page))
}

func oggTracks(in *source) (audio, video bool) {
	for p, ok := readOggPage(in, 0); ok && p.first; p, ok = readOggPage(in, p.end) {
		c := p.codec(in)
		audio, video = audio || c.audio, video || c.video
	}
	return audio, video
}
