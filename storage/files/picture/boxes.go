package picture

// AVIF, HEIC, MP4 and QuickTime files are boxes inside boxes (ISO/IEC 14496-12), and some hold
// offsets in the file. So nothing may move: a box of metadata becomes a free box of zeros, and so
// does each byte of the media data that no image or track refers to.

type box struct {
	name string
	span
	body      int64
	truncated bool // it claims to end after its parent
}

func (b box) content() span { return span{b.body, b.end} }

// boxCleaner holds what is known about a file so far.
type boxCleaner struct {
	*editor
	data       []span  // the boxes mdat and idat
	starts     []int64 // of the chunks of all tracks
	inexact    []int64 // the starts of chunks that are needed, but have no known size
	hasMedia   bool
	fragmented bool // more samples are listed in boxes moof
	opaque     bool // not all needed data could be located
	dashcam    bool // it has an index of locations that stand between the chunks
}

func cleanBoxes(e *editor) error {
	c := &boxCleaner{editor: e}
	var end int64 // of the last box that stays
	var edits int // up to there
	var listed, damaged bool
	err := eachBox(e.in, span{0, e.in.size}, func(b box) (err error) {
		switch {
		case b.name == "moov":
			err = c.movie(b)
		case b.name == "meta" && !listed && string(e.in.peek(b.body+20, 4)) == "pict": // its handler
			listed, err = true, c.items(b)
		case b.name == "moof":
			c.fragmented, err = true, c.freeMetadata(b)
		case b.name == "mdat":
			if !c.fragmented {
				c.addData(b)
			}
		case b.name == "ftyp" && b.from == 0, b.name == "styp", b.name == "sidx", b.name == "ssix", b.name == "mfra", b.name == "pdin":
		default: // such as XMP, or the video of a motion photo (mpvd, sefd)
			c.free(b)
			damaged = b.truncated
			return nil
		}
		c.kept = c.kept || b.truncated
		end, edits, damaged = b.end, len(e.edits), err != nil
		if err != nil {
			c.failed = true
		}
		return err
	})
	// What follows the last needed box is a trailer, which need not consist of boxes. In a fragmented file it
	// may instead be the fragments after a damaged one.
	if !c.hasMedia || (err != nil || damaged) && c.fragmented {
		return errLayout
	}
	e.edits = e.edits[:edits]
	e.add(edit{span: span{end, e.in.size}})
	c.needInexact()
	if c.opaque {
		c.kept = true
	} else if !c.fragmented {
		e.blankUnused(c.data)
	}
	return nil
}

func (c *boxCleaner) addData(b box) {
	if len(c.data) == maxEdits {
		c.failed = true
		return
	}
	c.data = append(c.data, b.content())
}

// free turns a box into padding.
func (c *boxCleaner) free(b box) {
	head := append([]byte("free"), c.in.peek(b.from+8, int(b.body-b.from-8))...) // a long size stays
	c.blank(span{b.from + 4, b.end}, head...)
}

// eachBox calls visit for each box in a part of the file.
func eachBox(in *source, within span, visit func(box) error) error {
	for pos := within.from; pos+8 <= within.end; {
		b := box{name: string(in.peek(pos+4, 4)), span: span{pos, within.end}, body: pos + 8}
		switch n := in.bigEndian(pos, 4); n {
		case 0: // up to the end
		case 1: // a long size follows the name
			b.body, b.end = pos+16, pos+in.bigEndian(pos+8, 8)
		default:
			b.end = pos + n
		}
		b.truncated, b.end = b.end > within.end, min(b.end, within.end)
		if b.end < b.body {
			return errLayout
		}
		if err := visit(b); err != nil {
			return err
		}
		pos = b.end
	}
	return nil
}
