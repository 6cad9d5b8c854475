// Package picture says what a file really is, measures pictures as people see them, removes
// the metadata that says where they were taken, and makes smaller ones for pages.
//
//	info, err := picture.Inspect(file, size)  // its type; width and height of a picture
//	clean, err := picture.Clean(file, size)   // the same file without metadata
//	small, err := picture.Scale(ctx, file, size, 1280)
//
// # Formats
//
//   - JPEG, PNG, GIF and WebP are measured, cleaned and scaled. Cameras do not write GIF, so it
//     stays as it is. Animations are not scaled, as they would stop.
//   - AVIF and HEIC are measured and cleaned, but there is no decoder for them in Go. Every
//     current browser shows AVIF; HEIC, which iPhones store, only Safari. Elsewhere it is a
//     file to download. iPhones send JPEG when people choose a photo for a web page.
//   - MP4 and QuickTime are no pictures, but phones write the place into films too, so they
//     are cleaned. The tracks in which action cameras record their way stay.
//   - Everything else is a file: SVG, which can run scripts, and whatever has only the first
//     bytes of a picture.
//
// # Metadata
//
// Cameras write the place, their serial number and a thumbnail of the uncropped picture into
// several blocks (EXIF, XMP, IPTC, notes of the maker), and phones append short films. So Clean
// keeps only what is needed to show a picture: pixels, colours, animation and orientation. It
// does not encode anything again.
//
// # Memory
//
// Decoding a photo of 12 megapixels takes some 50 MB, and a file of a few kilobytes can claim
// gigapixels. Scale computes the need from the header, refuses more than 256 MiB, and lets
// decoders run at the same time only while they need less than that together. If the Go runtime
// has a memory limit, the bound is at most a third of it.
//
// # Libraries
//
// Orientation, frames and the sizes of AVIF and HEIC come from bep/imagemeta. Hugo's authors
// maintain it; it reads all of these formats, is fuzzed, and is tested against exiftool.
// rwcarlsen/goexif has had no release since 2019 and reads only JPEG and TIFF. Neither writes
// files, so this package removes the metadata itself.
package picture

import (
	"errors"
	"fmt"
	"image"
	_ "image/gif" // the formats of image.Decode
	_ "image/jpeg"
	_ "image/png"
	"io"

	"github.com/bep/imagemeta"
	"github.com/gabriel-vasile/mimetype"
	_ "golang.org/x/image/webp"
)

// Info says what a file is.
type Info struct {
	Type          string // the media type, by the content
	Width, Height int    // in pixels, as people see the picture; zero if it is none
	Animated      bool
}

// IsPicture reports whether a browser can show the file as a picture.
func (i Info) IsPicture() bool { return i.Width > 0 }

// errNoPicture is what becomes a file: a picture by its first bytes alone.
var errNoPicture = errors.New("not a readable image")

// kind is a type of file whose insides this package knows.
type kind struct {
	format imagemeta.ImageFormat // zero if it is no picture
	clean  func(*cut, orientation) error
}

var kinds = map[string]kind{
	"image/jpeg":      {imagemeta.JPEG, cleanJPEG},
	"image/png":       {imagemeta.PNG, cleanPNG},
	"image/apng":      {imagemeta.PNG, cleanPNG},
	"image/gif":       {imagemeta.GIF, nil},
	"image/webp":      {imagemeta.WebP, cleanWebP},
	"image/avif":      {imagemeta.AVIF, cleanBoxes},
	"image/heic":      {imagemeta.HEIF, cleanBoxes},
	"image/heif":      {imagemeta.HEIF, cleanBoxes},
	"video/mp4":       {clean: cleanBoxes},
	"video/x-m4v":     {clean: cleanBoxes},
	"video/quicktime": {clean: cleanBoxes},
	"video/3gpp":      {clean: cleanBoxes},
}

// Inspect finds out what a file is. Errors come from r alone: what claims to be a picture and
// is none has the type application/octet-stream and no size.
func Inspect(r io.ReaderAt, size int64) (Info, error) {
	in := &source{r: r, size: size}
	name, k, err := in.detect()
	info := Info{Type: name}
	if err != nil || k.format == 0 {
		return info, err
	}
	m, err := in.measure(k.format)
	if in.err != nil {
		return Info{}, fmt.Errorf("read an image: %w", in.err)
	}
	if err != nil {
		return Info{Type: "application/octet-stream"}, nil
	}
	info.Width, info.Height, info.Animated = m.width, m.height, m.frames > 1
	if m.orientation.swaps() {
		info.Width, info.Height = info.Height, info.Width
	}
	return info, nil
}

func (s *source) detect() (name string, k kind, err error) {
	found, err := mimetype.DetectReader(s.reader())
	if err != nil {
		return "", k, fmt.Errorf("read the type of a file: %w", err)
	}
	name = found.String()
	k = kinds[name]
	if k.format == imagemeta.PNG {
		name = "image/png" // also if it is animated: not all know the newer name
	}
	return name, k, nil
}

// measures are what a picture's header says.
type measures struct {
	width, height int // as stored; of AVIF and HEIC as shown
	frames        int
	orientation   orientation
}

func (s *source) measure(format imagemeta.ImageFormat) (measures, error) {
	m := measures{orientation: upright}
	found, err := imagemeta.Decode(imagemeta.Options{
		R:               s.reader(),
		ImageFormat:     format,
		Sources:         imagemeta.CONFIG | imagemeta.EXIF,
		ShouldHandleTag: func(t imagemeta.TagInfo) bool { return t.Tag == "Orientation" && t.Namespace == "IFD0" },
		HandleTag: func(t imagemeta.TagInfo) error {
			if o, ok := t.Value.(uint16); ok && o >= 1 && o <= 8 {
				m.orientation = orientation(o)
			}
			return nil
		},
	})
	m.width, m.height, m.frames = found.ImageConfig.Width, found.ImageConfig.Height, found.ImageConfig.FrameCount
	if format == imagemeta.AVIF || format == imagemeta.HEIF {
		m.orientation = upright // these turn by a property of their own, which is in the size
		if err == nil && (m.width <= 0 || m.height <= 0) {
			err = errNoPicture
		}
		return m, err
	}
	// A picture with damaged metadata is still accepted if the decoder can read it.
	config, _, err := image.DecodeConfig(s.reader())
	if err != nil || config.Width <= 0 || config.Height <= 0 {
		return m, errors.Join(errNoPicture, err)
	}
	m.width, m.height = config.Width, config.Height
	return m, nil
}

// source is a file being read. It remembers the first error that is not the file's end, as
// decoders report a failing disk and a damaged picture alike.
type source struct {
	r    io.ReaderAt
	size int64
	err  error
}

func (s *source) ReadAt(b []byte, off int64) (int, error) {
	n, err := s.r.ReadAt(b, off)
	if err != nil && err != io.EOF && s.err == nil {
		s.err = err
	}
	return n, err
}

func (s *source) reader() *io.SectionReader { return io.NewSectionReader(s, 0, s.size) }

// full reads exactly len(b) bytes.
func (s *source) full(b []byte, off int64) error {
	if off < 0 || off+int64(len(b)) > s.size {
		return io.ErrUnexpectedEOF
	}
	n, err := s.ReadAt(b, off)
	if n == len(b) {
		return nil
	}
	return err
}
