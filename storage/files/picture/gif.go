package picture

// Blocks of GIF (GIF89a, sections 20 to 27).
const (
	gifExtension = 0x21
	gifImage     = 0x2C
	gifTrailer   = 0x3B

	gifPlainText   = 0x01
	gifControl     = 0xF9
	gifApplication = 0xFF

	gifHeader = 13 // bytes of the signature and the screen descriptor
)

// cleanGIF drops comments, whatever follows the trailer, and all application extensions, such as
// XMP, but those for looping and colours.
func cleanGIF(e *editor) error {
	in := e.in
	palette := func(flagsAt int64) int64 {
		if flags := in.bigEndian(flagsAt, 1); flags&0x80 != 0 {
			return 3 << (flags&7 + 1)
		}
		return 0
	}
	skipData := func(pos int64) int64 { // blocks with a length each, up to an empty one
		for {
			n := in.bigEndian(pos, 1)
			if pos += 1 + n; n == 0 {
				return pos
			}
		}
	}
	pos, images := gifHeader+palette(10), 0
	for done := false; !done && pos < in.size; {
		from := pos
		switch in.bigEndian(pos, 1) {
		case 0: // some encoders end a block twice
			pos++
		case gifImage:
			pos, images = skipData(pos+10+palette(pos+9)+1), images+1
		case gifExtension:
			label, body := in.bigEndian(pos+1, 1), span{pos + 2, in.size}
			needed := label == gifControl || label == gifPlainText || label == gifApplication &&
				(in.has(body, "\x0bNETSCAPE2.0") || in.has(body, "\x0bANIMEXTS1.0") || in.has(body, "\x0bICCRGBG1012"))
			if pos = skipData(body.from); !needed {
				e.drop(span{from, min(pos, in.size)})
			}
		case gifTrailer:
			e.drop(span{pos + 1, in.size})
			done = true
		default:
			e.kept, done = true, true
		}
	}
	if images == 0 {
		return errLayout
	}
	e.kept = e.kept || pos > in.size // truncated, or a wrong length has hidden a block
	return nil
}
