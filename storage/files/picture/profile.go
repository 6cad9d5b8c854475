package picture

import (
	"bytes"
	"compress/zlib"
	"io"
	"slices"
)

// Phones and newer screens store colours of a wider space than sRGB, and say so in an ICC
// profile. Without it, the same numbers look pale.

const (
	mostProfile = 1 << 20 // some kilobytes in practice
	// A segment of JPEG holds the header of profiles, which segment this is and of how many,
	// and a part of the profile (ICC.1:2022, B.4).
	iccPart = 0xFFFF - 2 - 14
)

// profile returns the colour profile of a picture, or nil if it has none for RGB.
func (s *source) profile(format string) []byte {
	var p []byte
	take := func(from, end int64) {
		if end > from && int64(len(p))+end-from <= mostProfile {
			part := make([]byte, end-from)
			_ = s.full(part, from)
			p = append(p, part...)
		}
	}
	switch format {
	case "jpeg":
		_ = eachSegment(s, func(seg segment) error {
			if seg.marker == markerSOS {
				return io.EOF // profiles stand before the pixels
			}
			if seg.marker == markerAPP2 && seg.begins(s, iccHeader) {
				take(seg.body+14, seg.end)
			}
			return nil
		})
	case "webp":
		_ = eachWebPChunk(s, func(name string, chunk span) {
			if name == "ICCP" {
				take(chunk.from+8, chunk.end)
			}
		})
	case "tiff":
		if _, d, err := openTIFF(s, span{0, s.size}); err == nil {
			value := d.field(tagProfile).value
			take(value.from, value.end)
		}
	case "png":
		_ = eachPNGChunk(s, func(name string, chunk span) {
			if name == "iCCP" {
				take(chunk.from+8, chunk.end-4)
			}
		})
		// The profile's name, a zero, the method (0), and the compressed profile.
		_, data, _ := bytes.Cut(p, []byte{0, 0})
		p = nil
		if r, err := zlib.NewReader(bytes.NewReader(data)); err == nil {
			p, _ = io.ReadAll(io.LimitReader(r, mostProfile))
		}
	}
	if len(p) < 20 || string(p[16:20]) != "RGB " {
		return nil
	}
	return p
}

// jpegWithProfile inserts a profile behind the first marker.
func jpegWithProfile(picture, profile []byte) []byte {
	if len(profile) == 0 {
		return picture
	}
	out := slices.Clone(picture[:2])
	parts := slices.Collect(slices.Chunk(profile, iccPart))
	for i, part := range parts {
		body := append(slices.Clone(iccHeader), byte(i+1), byte(len(parts)))
		out = append(out, jpegSegment(markerAPP2, append(body, part...))...)
	}
	return append(out, picture[2:]...)
}

// pngWithProfile inserts a profile behind the first chunk.
func pngWithProfile(picture, profile []byte) []byte {
	if len(profile) == 0 {
		return picture
	}
	b := bytes.NewBufferString("ICC\x00\x00")
	z := zlib.NewWriter(b)
	_, _ = z.Write(profile) // memory does not fail
	_ = z.Close()
	return slices.Insert(picture, pngHeader, pngChunk("iCCP", b.Bytes())...)
}
