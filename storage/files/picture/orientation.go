package picture

import (
	"encoding/binary"
	"image"

	"golang.org/x/image/draw"
	"golang.org/x/image/math/f64"
)

// orientation is how a camera was held: the EXIF tag 0x0112 (CIPA DC-008, 4.6.5).
type orientation uint16

const upright orientation = 1

// exifOrientation reads EXIF data, which may begin with the header that it has in JPEG.
func exifOrientation(in *source, exif span) orientation {
	if in.has(exif, string(exifHeader)) {
		exif.from += int64(len(exifHeader))
	}
	if t, d, err := openTIFF(in, exif); err == nil {
		if o := t.value(d.field(tagOrientation), 0); o >= 1 && o <= 8 {
			return orientation(o)
		}
	}
	return upright
}

// swaps reports whether width and height change places.
func (o orientation) swaps() bool { return o >= 5 }

// tiff returns EXIF data that holds the orientation and nothing else.
func (o orientation) tiff() []byte {
	b := []byte("MM\x00*\x00\x00\x00\x08")       // big endian; the directory begins at 8
	b = binary.BigEndian.AppendUint16(b, 1)      // one entry:
	b = binary.BigEndian.AppendUint16(b, 0x0112) // orientation,
	b = binary.BigEndian.AppendUint16(b, 3)      // a short,
	b = binary.BigEndian.AppendUint32(b, 1)      // one of them,
	b = binary.BigEndian.AppendUint16(b, uint16(o))
	return append(b, 0, 0, 0, 0, 0, 0) // padding; no other directory
}

// turn returns a picture as the camera saw it.
func (o orientation) turn(src *image.RGBA) *image.RGBA {
	w, h := float64(src.Rect.Dx()), float64(src.Rect.Dy())
	var m f64.Aff3 // from src to the result
	switch o {
	case 2:
		m = f64.Aff3{-1, 0, w, 0, 1, 0}
	case 3:
		m = f64.Aff3{-1, 0, w, 0, -1, h}
	case 4:
		m = f64.Aff3{1, 0, 0, 0, -1, h}
	case 5:
		m = f64.Aff3{0, 1, 0, 1, 0, 0}
	case 6:
		m = f64.Aff3{0, -1, h, 1, 0, 0}
	case 7:
		m = f64.Aff3{0, -1, h, -1, 0, w}
	case 8:
		m = f64.Aff3{0, 1, 0, -1, 0, w}
	default:
		return src
	}
	size := image.Rect(0, 0, src.Rect.Dx(), src.Rect.Dy())
	if o.swaps() {
		size.Max.X, size.Max.Y = size.Max.Y, size.Max.X
	}
	dst := image.NewRGBA(size)
	draw.NearestNeighbor.Transform(dst, m, src, src.Rect, draw.Src, nil)
	return dst
}
