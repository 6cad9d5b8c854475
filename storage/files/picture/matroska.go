package picture

import (
	"encoding/binary"
	"math/bits"
	"slices"
)

// Elements of Matroska and WebM (RFC 9559, 5.1; RFC 8794, 11). Indexes hold offsets, so nothing may
// move: metadata becomes a Void element.
const (
	idEBML        = 0x1A45DFA3
	idSegment     = 0x18538067
	idSeekHead    = 0x114D9B74
	idInfo        = 0x1549A966
	idTracks      = 0x1654AE6B
	idCues        = 0x1C53BB6B
	idCluster     = 0x1F43B675
	idChapters    = 0x1043A770
	idAttachments = 0x1941A469
	idTags        = 0x1254C367
	idSeekID      = 0x53AB
	idTitle       = 0x7BA9
	idTrackEntry  = 0xAE
	idTrackType   = 0x83
	idTrackName   = 0x536E
	idCodec       = 0x86
	idVoid        = 0xEC
	idCRC         = 0xBF

	trackVideo = 1
	trackAudio = 2
)

// clusterChildren follow a cluster of unknown size, which recorders in browsers write.
var clusterChildren = []int64{0xE7, 0xA3, 0xA0, 0xA7, 0xAB, 0xAF, 0x5854}

// matroskaCodecs are the prefixes of the IDs of ordinary video codecs: see videoCodecs.
var matroskaCodecs = []string{"V_VP8", "V_VP9", "V_AV1", "V_MPEG", "V_THEORA", "V_PRORES", "V_FFV1"}

type element struct {
	id int64
	span
	body int64 // the same as end if the size is unknown
}

// readElement reads an ID and a size. The leading zeros of each say how long it is.
func readElement(in *source, pos int64) (el element, ok bool) {
	length := func(at int64) int { return bits.LeadingZeros8(uint8(in.bigEndian(at, 1))) + 1 }
	idLength := length(pos)
	sizeAt := pos + int64(idLength)
	sizeLength := length(sizeAt)
	el = element{id: in.bigEndian(pos, min(idLength, 4)), body: sizeAt + int64(sizeLength)}
	if idLength > 4 || sizeLength > 8 || el.body > in.size {
		return el, false
	}
	unknown := int64(1)<<(7*sizeLength) - 1
	size := in.bigEndian(sizeAt, sizeLength) & unknown
	if size == unknown {
		size, ok = 0, el.id == idSegment || el.id == idCluster
	} else {
		ok = true
	}
	el.span = span{pos, el.body + size}
	return el, ok
}

// eachChild calls visit for each child of an element, and reports whether they fill it.
func eachChild(in *source, parent element, visit func(element)) bool {
	for pos := parent.body; pos < parent.end; {
		el, ok := readElement(in, pos)
		if !ok || el.end > parent.end {
			return false
		}
		visit(el)
		pos = el.end
	}
	return true
}

// cleanMatroska voids the tags and the titles. It walks through segments and through clusters of unknown
// size as if their children followed them.
func cleanMatroska(e *editor) error {
	in := e.in
	segmentEnd := in.size
	for pos := int64(0); pos < in.size; {
		el, ok := readElement(in, pos)
		if pos >= segmentEnd && el.id != idEBML && el.id != idSegment {
			if el.id == idCluster { // the segment's size is wrong
				segmentEnd = in.size
				continue
			}
			e.drop(span{pos, in.size})
			return nil
		}
		if !ok || el.end > in.size && el.id != idSegment {
			e.kept = true
			return nil
		}
		switch el.id {
		case idSegment:
			if segmentEnd = in.size; el.end > el.body {
				segmentEnd = el.end
			}
			el.end = el.body
		case idTags:
			void(e, el)
		case idVoid:
			e.blank(span{el.body, el.end})
		case idInfo:
			voidChildren(e, el, func(child element) bool { return child.id == idTitle })
		case idSeekHead:
			voidChildren(e, el, func(seek element) (tags bool) {
				eachChild(in, seek, func(c element) { tags = tags || c.id == idSeekID && in.bigEndian(c.body, 4) == idTags })
				return tags
			})
		case idTracks:
			_, _, other := readTracks(in, el)
			e.kept = e.kept || other
			editChildren(e, el, func(entry element) bool {
				return entry.id == idTrackEntry && voidChildren(e, entry, func(child element) bool { return child.id == idTrackName })
			})
		case idAttachments, idChapters: // any files, such as photos, and any text
			e.kept = true
		case idEBML, idCues, idCluster, idCRC:
		default:
			if !slices.Contains(clusterChildren, el.id) {
				e.kept = true
				return nil
			}
		}
		pos = el.end
	}
	return nil
}

func void(e *editor, el element) {
	if n := el.size() - 2; n < 0x7F {
		e.blank(el.span, idVoid, 0x80|byte(n))
		return
	}
	e.blank(el.span, binary.BigEndian.AppendUint64([]byte{idVoid}, 1<<56|uint64(el.size()-9))...)
}

// voidChildren voids some children of an element, and reports whether there were any.
func voidChildren(e *editor, parent element, unwanted func(element) bool) bool {
	return editChildren(e, parent, func(child element) bool {
		if child.id == idVoid {
			return false
		}
		found := unwanted(child)
		if found {
			void(e, child)
		}
		return found
	})
}

// editChildren calls change for each child of an element. If that changes any, it voids the element's
// checksum, which is optional.
func editChildren(e *editor, parent element, change func(element) bool) (changed bool) {
	var checksum element
	complete := eachChild(e.in, parent, func(child element) {
		if child.id == idCRC {
			checksum = child
		} else if change(child) {
			changed = true
		}
	})
	if changed && checksum.id != 0 {
		void(e, checksum)
	}
	e.kept = e.kept || !complete
	return changed
}

// readTracks reports the kinds of tracks. Other tracks may hold locations: subtitles, as drones write
// them, data, and video whose frames may be image files.
func readTracks(in *source, tracks element) (audio, video, other bool) {
	complete := eachChild(in, tracks, func(entry element) {
		if entry.id != idTrackEntry {
			return
		}
		var kind int64
		ordinary := false
		eachChild(in, entry, func(c element) {
			if c.id == idTrackType {
				kind = in.bigEndian(c.body, int(min(c.end-c.body, 8)))
			}
			if c.id == idCodec {
				ordinary = slices.ContainsFunc(matroskaCodecs, func(prefix string) bool { return in.has(span{c.body, c.end}, prefix) })
			}
		})
		audio, video = audio || kind == trackAudio, video || kind == trackVideo
		other = other || kind != trackAudio && (kind != trackVideo || !ordinary)
	})
	return audio, video, other || !complete
}

func matroskaTracks(in *source) (audio, video bool) {
	for el, ok := readElement(in, 0); ok; el, ok = readElement(in, el.end) {
		switch el.id {
		case idSegment:
			el.end = el.body
		case idTracks:
			audio, video, _ = readTracks(in, el)
			return audio, video
		}
	}
	return false, false
}
