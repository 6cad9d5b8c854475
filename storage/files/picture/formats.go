package picture

import (
	"bytes"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/bep/imagemeta"
	"github.com/gabriel-vasile/mimetype"
)

const unknownType = "application/octet-stream"

// kind is a type of file whose layout this package knows.
type kind struct {
	format imagemeta.ImageFormat // zero if it is not measured
	clean  func(*editor) error
	tracks func(*source) (audio, video bool) // of a container
}

var (
	movie    = kind{clean: cleanBoxes, tracks: boxTracks}
	matroska = kind{clean: cleanMatroska, tracks: matroskaTracks}
	ogg      = kind{clean: cleanOgg, tracks: oggTracks}
)

var kinds = map[string]kind{
	"image/jpeg":          {format: imagemeta.JPEG, clean: cleanJPEG},
	"image/png":           {format: imagemeta.PNG, clean: cleanPNG},
	"image/apng":          {format: imagemeta.PNG, clean: cleanPNG},
	"image/gif":           {format: imagemeta.GIF, clean: cleanGIF},
	"image/webp":          {format: imagemeta.WebP, clean: cleanWebP},
	"image/tiff":          {format: imagemeta.TIFF, clean: cleanTIFF},
	"image/avif":          {format: imagemeta.AVIF, clean: cleanBoxes},
	"image/heic":          {format: imagemeta.HEIF, clean: cleanBoxes},
	"image/heif":          {format: imagemeta.HEIF, clean: cleanBoxes},
	"image/heic-sequence": {clean: cleanBoxes},
	"image/heif-sequence": {clean: cleanBoxes},
	"image/svg+xml":       {clean: checkSVG},

	"video/mp4": movie, "video/x-m4v": movie, "video/quicktime": movie, "video/3gpp": movie, "video/3gpp2": movie,
	"audio/mp4": movie, "audio/x-m4a": movie,
	"video/webm": matroska, "video/matroska": matroska,
	"application/ogg": ogg, "audio/ogg": ogg, "video/ogg": ogg,

	"audio/mpeg": {clean: cleanMPEGAudio},
	"audio/aac":  {clean: cleanMPEGAudio},
	"audio/flac": {clean: cleanFLAC},
	"audio/wav":  {clean: cleanWAV},
	"audio/aiff": {clean: cleanAIFF},
}

// audioTypes and videoTypes correct the type of a container, whose header does not say what its
// tracks are.
var (
	audioTypes = map[string]string{
		"video/mp4": "audio/mp4", "video/x-m4v": "audio/mp4", "video/quicktime": "audio/mp4",
		"video/3gpp": "audio/3gpp", "video/3gpp2": "audio/3gpp2",
		"video/webm": "audio/webm", "video/matroska": "audio/matroska",
		"video/ogg": "audio/ogg", "application/ogg": "audio/ogg",
	}
	videoTypes = map[string]string{
		"audio/mp4": "video/mp4", "audio/x-m4a": "video/mp4", "audio/ogg": "video/ogg", "application/ogg": "video/ogg",
	}
)

// signatures are formats of cameras that mimetype does not know, or takes for others.
var signatures = []struct {
	at          int64
	magic, name string
}{
	{4, "ftypcrx ", "image/x-canon-cr3"}, // boxes, but decoders need those that cleanBoxes removes
	{6, "HEAPCCDR", "image/x-canon-crw"},
	{0, "FUJIFILMCCD-RAW", "image/x-fuji-raf"},
	{0, "IIRO\x08\x00", "image/x-olympus-orf"},
	{0, "IIRS\x08\x00", "image/x-olympus-orf"},
	{0, "MMOR\x00\x00", "image/x-olympus-orf"},
	{0, "IIU\x00", "image/x-panasonic-rw2"},
	{0, "II+\x00\x08\x00", "image/tiff"}, // BigTIFF
	{0, "MM\x00+\x00\x08", "image/tiff"},
	{0, "v/1\x01", "image/x-exr"},
	{0, "caff\x00\x01", "audio/x-caf"},
}

func (s *source) detect() (name string, k kind, err error) {
	found, err := mimetype.DetectReader(s.reader())
	if err != nil {
		return "", k, fmt.Errorf("read the type of a file: %w", err)
	}
	name = found.String()
	for _, sig := range signatures {
		if s.has(span{sig.at, s.size}, sig.magic) {
			name = sig.name
		}
	}
	k = kinds[name]
	if k.format == imagemeta.PNG {
		name = "image/png" // also if it is animated: not all know the newer name
	}
	return name, k, nil
}

// plainTypes have no place for a camera or a recorder to write a location.
var plainTypes = []string{
	"image/bmp", "image/x-icon", "image/x-icns", "image/x-xpixmap", "image/vnd.radiance", "image/vnd.dxf", "image/vnd.dwg",
	"image/x-gimp-pat", "image/x-gimp-gbr", "image/x-portable-bitmap", "image/x-portable-graymap", "image/x-portable-pixmap",
	"image/x-portable-arbitrarymap", "image/x-tga", "image/x-pcx", "image/qoi", "audio/midi", "audio/amr", "audio/basic", "audio/x-unknown",
}

// mayHaveLocation reports whether files of a type may say where they were recorded.
func mayHaveLocation(mediaType string) bool {
	switch major, _, _ := strings.Cut(mediaType, "/"); major {
	case "image", "video", "audio":
		return !slices.Contains(plainTypes, mediaType)
	}
	return mediaType == "application/vnd.rn-realmedia-vbr" || mediaType == "application/fits"
}

var mediaExtensions = strings.Fields(`.jpg .jpeg .png .gif .webp .heic .heif .avif .jxl .tif .tiff .dng .raw .x3f .mrw .iiq .dpx .j2c .flif .miff
	.mp4 .m4v .mov .mkv .webm .avi .ts .mts .m2ts .m2t .mxf .dv .r3d .wtv .mp3 .m4a .aac .wav .w64 .wv .ogg .opus .ape .dsf`)

// ClaimsMedia reports whether the name or the declared type of a file is that of an image, video or
// audio format that may have location data. It is for files whose content Inspect does not recognize.
func ClaimsMedia(name, declaredType string) bool {
	return mayHaveLocation(declaredType) || slices.Contains(mediaExtensions, strings.ToLower(path.Ext(name)))
}

// checkSVG changes nothing. It looks for embedded photos, which have their own metadata, and for the
// names of location properties in XMP, Dublin Core and the W3C's geo vocabulary.
func checkSVG(e *editor) error {
	const longest = 16
	e.kept = e.in.anyBlock(span{0, e.in.size}, longest, func(b []byte) bool {
		return containsAny(b, ";base64,", "xmpmeta", ":GPS", ":coverage", "geo:")
	})
	return nil
}

func containsAny(b []byte, signs ...string) bool {
	return slices.ContainsFunc(signs, func(sign string) bool { return bytes.Contains(b, []byte(sign)) })
}
