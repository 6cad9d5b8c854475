package picture

import "encoding/binary"

const maxItems = 1 << 16 // in a file; a photo has a few hundred at most

// items cleans the box meta of AVIF or HEIC, which lists images, tiles and metadata (ISO/IEC 23008-12).
func (c *boxCleaner) items(meta box) error {
	in := c.in
	types := map[int64]string{}
	var iloc, idat box
	visit := func(b box) error {
		switch b.name {
		case "iloc":
			iloc = b
		case "idat":
			idat = b
			c.addData(b)
		case "iinf":
			return itemTypes(in, b, types)
		case "iprp":
			return eachBox(in, b.content(), func(ipco box) error {
				if ipco.name != "ipco" {
					return nil
				}
				return eachBox(in, ipco.content(), func(property box) error {
					if property.name == "udes" { // a description
						c.blank(property.content())
					}
					return nil
				})
			})
		case "xml ", "bxml", "uuid", "free", "skip":
			c.free(b)
		}
		return nil
	}
	if err := eachBox(in, span{meta.body + 4, meta.end}, visit); err != nil { // after version and flags
		return err
	}
	return eachExtent(in, iloc, idat.body, func(item int64, extent span, only bool) {
		switch types[item] {
		case "Exif":
			// Some decoders refuse an image with invalid EXIF data. It follows an offset to itself.
			data := span{extent.from + 4 + in.bigEndian(extent.from, 4), extent.end}
			exif := append(binary.BigEndian.AppendUint32(nil, 0), exifOrientation(in, data).tiff()...)
			if !only || extent.size() < int64(len(exif)) {
				exif = nil
			}
			c.blank(extent, exif...)
		case "mime", "uri ": // XMP, or any other data
			c.blank(extent)
		case "hvc1", "av01", "avc1", "vvc1", "lhv1", "hvt1", "unci", "grid", "iden", "iovl", "tmap", "sato", "mski":
			c.hasMedia = true
			c.need(extent)
		default:
			c.hasMedia, c.kept = true, true
			c.need(extent)
		}
	})
}

// itemTypes reads the box iinf.
func itemTypes(in *source, iinf box, types map[int64]string) error {
	entries := span{iinf.body + 4 + 2, iinf.end} // after version, flags and count
	if in.bigEndian(iinf.body, 1) > 0 {
		entries.from += 2
	}
	return eachBox(in, entries, func(infe box) error {
		version := in.bigEndian(infe.body, 1)
		if version < 2 || version > 3 || len(types) == maxItems {
			return errLayout
		}
		idSize := 2 * (version - 1)
		types[in.bigEndian(infe.body+4, int(idSize))] = string(in.peek(infe.body+4+idSize+2, 4))
		return nil
	})
}

// eachExtent reads the box iloc: where the parts of each item are, in the file or in the box idat.
func eachExtent(in *source, iloc box, idat int64, visit func(item int64, extent span, only bool)) error {
	pos := iloc.body
	read := func(size int64) int64 {
		pos += size
		return in.bigEndian(pos-size, int(size))
	}
	version, _, sizes, more := read(1), read(3), read(1), read(1)
	idSize, indexSize := int64(2), int64(0)
	if version == 2 {
		idSize = 4
	}
	if version > 0 {
		indexSize = more & 15
	}
	budget := int64(maxItems)
	for left := read(idSize); left > 0; left-- {
		item, method := read(idSize), int64(0)
		if version > 0 {
			method = read(2) & 15
		}
		otherFile, base, extents := read(2), read(more>>4), read(2)
		if budget -= 1 + extents; budget < 0 || method > 1 || otherFile != 0 { // no camera puts one item into another
			return errLayout
		}
		if method == 1 {
			base += idat
		}
		for range extents {
			_, from, length := read(indexSize), base+read(sizes>>4), read(sizes&15)
			if length == 0 { // up to the end
				length = in.size - from
			}
			visit(item, span{from, from + length}, extents == 1)
		}
	}
	if pos > iloc.end {
		return errLayout
	}
	return nil
}
