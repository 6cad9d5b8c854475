package picture

import (
	"context"
	"image"
	"io"
	"slices"

	"golang.org/x/image/tiff"
)

// A TIFF file (TIFF 6.0, section 2) is a list of directories. Their entries hold small values, and
// the offsets of larger values, of pixels and of other directories. So nothing may move. EXIF data
// and the raw files of most cameras have the same layout.
const (
	tagSubfileType  = 254
	tagWidth        = 256
	tagHeight       = 257
	tagCompression  = 259
	tagPhotometric  = 262
	tagDescription  = 270
	tagStripOffsets = 273
	tagOrientation  = 274
	tagRowsPerStrip = 278
	tagStripSizes   = 279
	tagTileWidth    = 322
	tagTileHeight   = 323
	tagTileOffsets  = 324
	tagTileSizes    = 325
	tagSubIFDs      = 330
	tagProfile      = 34675
	tagGPS          = 34853
	tagDNGVersion   = 50706

	tiffHeader = 8 // bytes
	tiffEntry  = 12

	maxTIFFEntries  = 1 << 18 // in a file: more than 10,000 pages
	maxTIFFMetadata = 1 << 20 // bytes that are removed even if the pixels have fewer
)

var (
	// pixelTags describe the pixels, their colours and the order of pages.
	pixelTags = []int64{
		254, 255, 256, 257, 258, 259, 262, 263, 264, 265, 266, 273, 274, 277, 278, 279, 280, 281, 282, 283, 284, 286, 287,
		290, 291, 292, 293, 296, 297, 301, 317, 318, 319, 320, 321, 322, 323, 324, 325, 326, 327, 328, 332, 333, 334, 336,
		338, 339, 340, 341, 342, 347, 529, 530, 531, 532, tagProfile,
	}
	// locationTags are GPS, XMP, IPTC, and Photoshop's resources, which repeat them.
	locationTags = []int64{tagGPS, 700, 33723, 34377}
	// descriptiveTags are names, dates, ratings, the EXIF directory and Windows' texts.
	descriptiveTags = []int64{
		269, tagDescription, 271, 272, 285, 305, 306, 315, 316, 18246, 18249, 33432, 34665, 40091, 40092, 40093, 40094, 40095, 50341, 59932,
	}
	// tiffTypeSizes are the bytes of one value of each type.
	tiffTypeSizes = [...]int64{1: 1, 2: 1, 3: 2, 4: 4, 5: 8, 6: 1, 7: 1, 8: 2, 9: 4, 10: 8, 11: 4, 12: 8, 13: 4}
)

// tiffReader reads TIFF data in a span of a file.
type tiffReader struct {
	in *source
	span
	number func(off int64, size int) int64 // in the data's byte order
	left   int64                           // entries and values that may still be read, as directories can overlap
}

type tiffField struct {
	tag, at, unit int64 // at is where the entry is; unit is the size of one value
	value         span
}

type tiffDirectory struct {
	span
	fields []tiffField
	next   int64
}

// openTIFF returns a reader and the first directory.
func openTIFF(in *source, within span) (*tiffReader, tiffDirectory, error) {
	t := &tiffReader{in: in, span: within, number: in.bigEndian, left: maxTIFFEntries}
	if in.has(within, "II*\x00") {
		t.number = in.littleEndian
	} else if !in.has(within, "MM\x00*") {
		return nil, tiffDirectory{}, errLayout
	}
	d, err := t.directory(t.number(within.from+4, 4))
	return t, d, err
}

func (t *tiffReader) directory(offset int64) (d tiffDirectory, err error) {
	d.from = t.from + offset
	count := t.number(d.from, 2)
	d.end = d.from + 2 + count*tiffEntry + 4
	if t.left -= count + 1; offset < tiffHeader || d.end > t.end || t.left < 0 {
		return d, errLayout
	}
	for at := d.from + 2; at < d.end-4; at += tiffEntry {
		f := tiffField{tag: t.number(at, 2), at: at}
		if kind := t.number(at+2, 2); kind < int64(len(tiffTypeSizes)) {
			f.unit = tiffTypeSizes[kind]
		}
		from, size := at+8, f.unit*t.number(at+4, 4)
		if size > 4 {
			from = t.from + t.number(at+8, 4)
		}
		f.value = span{from, from + size}
		d.fields = append(d.fields, f)
	}
	d.next = t.number(d.end-4, 4)
	return d, nil
}

func (d tiffDirectory) field(tag int64) tiffField {
	for _, f := range d.fields {
		if f.tag == tag {
			return f
		}
	}
	return tiffField{}
}

// value returns an integer of a field, or 0 if it has none at that index.
func (t *tiffReader) value(f tiffField, index int64) int64 {
	at := f.value.from + index*f.unit
	if f.unit > 4 || at+f.unit > min(f.value.end, t.end) {
		return 0
	}
	return t.number(at, int(f.unit))
}

// isRaw reports whether a first directory is that of a camera's raw file, in which it describes a thumbnail.
func (t *tiffReader) isRaw(d tiffDirectory) bool {
	const colorFilterArray = 32803
	maker := span{tiffHeader, t.end} // Canon and Phase One mark their files there
	return d.field(tagDNGVersion).tag != 0 || t.in.has(maker, "CR\x02") || t.in.has(maker, "IIIICwaR") || t.in.has(maker, "MMMMRaw") ||
		d.field(tagSubIFDs).tag != 0 && t.value(d.field(tagSubfileType), 0) == 1 ||
		t.value(d.field(tagPhotometric), 0) == colorFilterArray
}

// isOrdinary reports whether a directory needs nothing but pixelTags. Raw files, maps (GeoTIFF), layered
// images and the stacks of microscopes need more.
func (t *tiffReader) isOrdinary(d tiffDirectory) bool {
	const oldJPEG = 6 // its strips are whole JPEG files
	text := d.field(tagDescription).value
	return t.value(d.field(tagCompression), 0) != oldJPEG && !t.in.has(text, "ImageJ=") && !t.in.has(text, "<?xml") &&
		!slices.ContainsFunc(d.fields, func(f tiffField) bool {
			return !slices.Contains(pixelTags, f.tag) && !slices.Contains(locationTags, f.tag) && !slices.Contains(descriptiveTags, f.tag)
		})
}

// cleanTIFF keeps only the pixels of an ordinary file, and the fields that describe them. From any
// other file it removes only locationTags: maker notes and embedded previews may repeat the location.
func cleanTIFF(e *editor) error {
	whole := span{0, e.in.size}
	t, first, err := openTIFF(e.in, whole)
	if err != nil {
		return err
	}
	pages := []tiffDirectory{first}
	for next := first.next; next != 0; next = pages[len(pages)-1].next {
		d, err := t.directory(next)
		if err != nil {
			return err
		}
		pages = append(pages, d)
	}
	e.need(span{0, tiffHeader})
	t.left = maxNeeded
	ordinary := !t.isRaw(first)
	for _, d := range pages {
		strips := t.needPixels(e, d.field(tagStripOffsets), d.field(tagStripSizes))
		tiles := t.needPixels(e, d.field(tagTileOffsets), d.field(tagTileSizes))
		ordinary = ordinary && (strips || tiles) && t.isOrdinary(d)
	}
	// Some raw files list only a thumbnail, and have the photo in their maker notes.
	var pixels int64
	for _, s := range e.needed {
		pixels += s.size()
	}
	ordinary = ordinary && e.in.size-pixels <= max(pixels, maxTIFFMetadata)
	e.kept = e.kept || !ordinary
	for _, d := range pages {
		entries, count := []byte{0, 0}, 0
		for _, f := range d.fields {
			if slices.Contains(locationTags, f.tag) || ordinary && !slices.Contains(pixelTags, f.tag) {
				if !ordinary {
					t.blankValue(e, f)
				}
				continue
			}
			entries, count = append(entries, e.in.peek(f.at, tiffEntry)...), count+1
			if f.value.size() > 4 {
				e.need(f.value)
			}
		}
		if entries[0], entries[1] = byte(count>>8), byte(count); e.in.has(whole, "II") {
			slices.Reverse(entries[:2])
		}
		e.blank(d.span, append(entries, e.in.peek(d.end-4, 4)...)...)
	}
	if ordinary {
		e.blankUnused([]span{whole})
	}
	return nil
}

// blankValue overwrites what a field refers to.
func (t *tiffReader) blankValue(e *editor, f tiffField) {
	fields := []tiffField{f}
	if f.tag == tagGPS {
		if gps, err := t.directory(t.value(f, 0)); err == nil {
			e.blank(gps.span)
			fields = gps.fields
		}
	}
	for _, f := range fields {
		if f.value.size() > 4 && f.value.end <= t.end {
			e.blank(f.value)
		}
	}
}

// needPixels protects strips or tiles, and reports whether there are any and all have a size.
func (t *tiffReader) needPixels(e *editor, offsets, sizes tiffField) bool {
	count := offsets.value.size() / max(1, offsets.unit)
	if t.left -= count; count == 0 || t.left < 0 {
		return false
	}
	starts := make([]int64, count) // one table after the other, for the source's window
	for i := range starts {
		starts[i] = t.value(offsets, int64(i))
	}
	complete := true
	for i, from := range starts {
		end := from + t.value(sizes, int64(i))
		e.need(span{from, end})
		complete = complete && from > 0 && end > from
		e.kept = e.kept || end > t.end
	}
	return complete
}

// measureTIFF measures the first page.
func (s *source) measureTIFF() (measures, error) {
	t, d, err := openTIFF(s, span{0, s.size})
	if err != nil || t.isRaw(d) {
		return measures{}, errNoPicture
	}
	w, h := t.value(d.field(tagWidth), 0), t.value(d.field(tagHeight), 0)
	if min(w, h) == 0 || max(w, h) >= 1<<31 {
		return measures{}, errNoPicture
	}
	return measures{width: int(w), height: int(h), orientation: exifOrientation(s, t.span)}, nil
}

// tiffDecoder returns a decoder for the first page. It avoids image.Decode, which would copy the file
// into memory.
func (s *source) tiffDecoder(ctx context.Context) (decoder, error) {
	t, d, err := openTIFF(s, span{0, s.size})
	if err != nil {
		return decoder{}, err
	}
	reader := func() io.Reader { return io.NewSectionReader(&meteredReader{ctx, s, 2*s.size + 64<<20}, 0, s.size) }
	config, err := tiff.DecodeConfig(reader())
	if err != nil {
		return decoder{}, err
	}
	// The library decodes one strip or tile at a time, into a growing buffer of up to 8 bytes a pixel.
	w, h := int64(config.Width), int64(config.Height)
	blockW, blockH := w, h
	if tile := t.value(d.field(tagTileWidth), 0); tile > 0 {
		blockW, blockH = tile, max(1, t.value(d.field(tagTileHeight), 0))
	} else if rows := t.value(d.field(tagRowsPerStrip), 0); rows > 0 {
		blockH = min(rows, h)
	}
	if max(w, h, blockW, blockH) > 1<<24 {
		return decoder{}, ErrTooLarge
	}
	blocks := ((w + blockW - 1) / blockW) * ((h + blockH - 1) / blockH)
	buffer := 8 * blockW * blockH
	if t.value(d.field(tagCompression), 0) <= 1 { // none
		buffer = min(buffer, s.size)
	}
	return decoder{
		format: "tiff",
		memory: blocks*(blockW*blockH*bytesPerPixel(config.ColorModel)+32) + 2*buffer,
		decode: func() (image.Image, error) { return tiff.Decode(reader()) },
	}, nil
}

// meteredReader fails after a number of bytes, as all strips of a file can refer to the same data.
type meteredReader struct {
	ctx  context.Context
	r    io.ReaderAt
	left int64
}

func (m *meteredReader) ReadAt(b []byte, off int64) (int, error) {
	if err := m.ctx.Err(); err != nil {
		return 0, err
	}
	if m.left < 0 {
		return 0, ErrTooLarge
	}
	n, err := m.r.ReadAt(b, off)
	m.left -= int64(n)
	return n, err
}
