package picture

import (
	"encoding/binary"
	"hash/crc32"
)

const (
	pngSignature = 8 // bytes
	pngHeader    = pngSignature + 25
)

// neededChunks are the optional chunks of PNG that change how a picture looks (PNG, third
// edition, 11.3): transparency, colours, size of a pixel, animation. Text, time, EXIF and
// unknown chunks are not among them.
var neededChunks = map[string]bool{
	"tRNS": true, "cHRM": true, "gAMA": true, "iCCP": true, "sBIT": true, "sRGB": true,
	"cICP": true, "mDCV": true, "cLLI": true, "bKGD": true, "hIST": true, "pHYs": true,
	"sPLT": true, "acTL": true, "fcTL": true, "fdAT": true,
}

// cleanPNG keeps the needed chunks up to the image's end.
func cleanPNG(e *editor) error {
	end, exif, complete := int64(pngSignature), false, false
	err := eachPNGChunk(e.in, func(name string, chunk span) {
		end = chunk.end
		switch critical := name[0]&0x20 == 0; {
		case name == "IEND":
			complete = true
		case name == "IHDR", name == "PLTE", name == "IDAT", neededChunks[name]:
		case critical:
			e.kept = true
		case name == "eXIf" && !exif:
			exif = true
			if o := exifOrientation(e.in, span{chunk.from + 8, chunk.end - 4}); o != upright {
				e.replace(chunk, pngChunk(name, o.tiff()))
				break
			}
			fallthrough
		default:
			e.drop(chunk)
		}
	})
	e.kept = e.kept || !complete // a wrong length may have hidden a chunk
	e.drop(span{end, e.in.size})
	return err
}

// eachPNGChunk calls visit for each chunk of a picture: length, name, data and checksum.
func eachPNGChunk(in *source, visit func(name string, chunk span)) error {
	for pos := int64(pngSignature); pos < in.size; {
		head := in.peek(pos, 8)
		if head == nil {
			return in.err // cut off: browsers show what is there
		}
		end := min(in.size, pos+12+int64(binary.BigEndian.Uint32(head)))
		name := string(head[4:])
		visit(name, span{pos, end})
		if name == "IEND" {
			break
		}
		pos = end
	}
	return nil
}

func pngChunk(name string, data []byte) []byte {
	b := binary.BigEndian.AppendUint32(nil, uint32(len(data)))
	b = append(append(b, name...), data...)
	return binary.BigEndian.AppendUint32(b, crc32.ChecksumIEEE(b[4:]))
}
