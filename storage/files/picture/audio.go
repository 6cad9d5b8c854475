package picture

import (
	"bytes"
	"slices"
)

const (
	id3Header = 10 // bytes, also of the optional footer
	id3v1Size = 128
	apeFooter = 32
)

// cleanMPEGAudio empties the ID3v2 tags before the frames of MP3 or AAC, and drops the tags after them.
func cleanMPEGAudio(e *editor) error {
	in := e.in
	pos := int64(0)
	for in.has(span{pos, in.size}, "ID3") {
		var size int64
		for _, b := range in.peek(pos+6, 4) { // seven bits each (ID3v2.4, 3.1)
			size = size<<7 | int64(b&0x7F)
		}
		const hasFooter = 0x10
		if in.bigEndian(pos+5, 1)&hasFooter != 0 {
			size += id3Header
		}
		// No flags, the size, and then only padding.
		e.blank(span{pos + 5, pos + id3Header + size}, 0, byte(size>>21)&0x7F, byte(size>>14)&0x7F, byte(size>>7)&0x7F, byte(size)&0x7F)
		pos += id3Header + size
	}
	for pos < in.size && in.bigEndian(pos, 1) == 0 {
		pos++
	}
	const frameSync = 0xFFE0
	if in.bigEndian(pos, 2)&frameSync != frameSync { // any format may follow an ID3 tag, or contain MP3
		return errLayout
	}
	dropEndTags(e, pos)
	return nil
}

// dropEndTags drops the ID3v1 and APE tags at the end of a file whose audio begins at start.
func dropEndTags(e *editor, start int64) {
	in := e.in
	end := in.size
	endsWith := func(size int64, magic string) bool { return end-size > start && in.has(span{end - size, end}, magic) }
	for {
		var size int64
		switch {
		case endsWith(apeFooter, "APETAGEX"):
			size = in.littleEndian(end-20, 4) + apeFooter*(in.littleEndian(end-12, 4)>>31) // the flag for a header
		case endsWith(id3v1Size, "TAG"):
			size = id3v1Size
		default:
			e.kept = e.kept || endsWith(id3Header, "3DI") || endsWith(9, "LYRICS") || hasInnerTags(in, span{start, end})
			e.drop(span{end, in.size})
			return
		}
		if size < apeFooter || end-size <= start {
			e.kept = true
			return
		}
		end -= size
	}
}

// innerTags are the signatures of metadata, long enough not to occur in compressed audio by chance.
var innerTags = []string{
	"ID3\x02\x00", "ID3\x03\x00", "ID3\x04\x00", "APETAGEX", "LYRICSBEGIN",
	"fLaC\x00\x00\x00\x22", "Exif\x00\x00", "xmpmeta",
}

// hasInnerTags reports whether there is metadata between the frames, as in files that were concatenated.
func hasInnerTags(in *source, frames span) bool {
	return in.anyBlock(frames, id3v1Size, func(b []byte) bool {
		return containsAny(b, innerTags...) || containsID3v1(b)
	})
}

// containsID3v1 looks for "TAG" followed by title, artist, album, year and comment, which are text.
func containsID3v1(b []byte) bool {
	const textSize = 122
	for {
		var found bool
		if _, b, found = bytes.Cut(b, []byte("TAG")); !found || len(b) < textSize {
			return false
		}
		if !slices.ContainsFunc(b[:textSize], func(c byte) bool { return c > 0 && c < ' ' }) {
			return true
		}
	}
}

// cleanFLAC turns comments, pictures and the blocks of applications into padding (RFC 9639, 8.1).
func cleanFLAC(e *editor) error {
	const streamInfo, padding, seekTable, cueSheet, last = 0, 1, 3, 5, 0x80
	pos := int64(len("fLaC"))
	for done := false; !done; {
		head, end := e.in.bigEndian(pos, 1), pos+4+e.in.bigEndian(pos+1, 3)
		if end > e.in.size {
			return errLayout
		}
		if kind := head &^ last; kind != streamInfo && kind != seekTable && kind != cueSheet {
			e.blank(span{pos, end}, append([]byte{byte(head&last | padding)}, e.in.peek(pos+1, 3)...)...)
		}
		pos, done = end, head&last != 0
	}
	const frameSync = 0xFFF8
	if e.in.bigEndian(pos, 2)&^1 != frameSync {
		return errLayout
	}
	dropEndTags(e, pos)
	return nil
}

func cleanWAV(e *editor) error {
	return cleanChunks(e, e.in.littleEndian, "JUNK", "data", "fmt ", "fact", "cue ", "smpl", "inst", "acid", "PEAK", "chna")
}

func cleanAIFF(e *editor) error {
	return cleanChunks(e, e.in.bigEndian, "FLLR", "SSND", "COMM", "FVER", "MARK", "INST", "CHAN", "wave")
}

// cleanChunks turns all chunks of WAV or AIFF into filler, except for the samples and the needed ones.
// Field recorders write their location into bext, iXML, GUANO and chunks of their own.
func cleanChunks(e *editor, number func(int64, int) int64, filler, samples string, needed ...string) error {
	in := e.in
	found := false
	for pos := int64(riffHeader); pos+8 <= in.size; {
		name, size := string(in.peek(pos, 4)), number(pos+4, 4)
		end := pos + 8 + size
		if end > in.size || slices.ContainsFunc([]byte(name), func(b byte) bool { return b < ' ' || b > '~' }) {
			const streamed = 0x7FFF0000 // a writer that cannot seek claims about the largest size
			e.kept = name != samples || size < streamed
			found = found || name == samples
			break
		}
		if name == samples {
			if found = true; size == 0 { // also streamed: the rest are samples
				e.kept = end < in.size
				break
			}
		} else if !slices.Contains(needed, name) {
			e.blank(span{pos, end}, append([]byte(filler), in.peek(pos+4, 4)...)...)
		}
		pos = end + size%2
	}
	if !found {
		return errLayout
	}
	return nil
}
