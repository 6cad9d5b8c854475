package picture

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"image"
	"image/color"
	"image/jpeg"
	"image/png"
	"io"
	"runtime/debug"

	"github.com/bep/imagemeta"
	"golang.org/x/image/draw"
	"golang.org/x/sync/semaphore"
)

const (
	decoderMemory = 256 << 20 // of all pictures that are decoded at once
	// leastMemory of a picture lets no more than four be decoded at once, however small they
	// are, as each keeps a processor busy.
	leastMemory = decoderMemory / 4

	jpegQuality = 85
)

// ErrTooLarge is returned for a picture that would take too much memory. People still see the
// picture itself.
var ErrTooLarge = errors.New("the image has too many pixels to be scaled")

var decoders = semaphore.NewWeighted(decoderMemory)

// decoderBudget returns the memory for all decoders: at most a third of the runtime's soft limit.
func decoderBudget() int64 { return max(1, min(decoderMemory, debug.SetMemoryLimit(-1)/3)) }

// Scaled is a picture made from another.
type Scaled struct {
	Type          string // image/jpeg, or image/png if parts are transparent
	Width, Height int
	Data          []byte
}

// CanScale reports whether Scale can decode the file. It would stop an animation.
func (i Info) CanScale() bool {
	return i.IsPicture() && !i.Animated && i.Type != "image/avif" && i.Type != "image/heic" && i.Type != "image/heif"
}

// Scale makes a picture whose sides are at most longest, upright, in the colours of the
// original and without its metadata. It waits for memory until ctx ends. A smaller picture
// keeps its size.
func Scale(ctx context.Context, r io.ReaderAt, size int64, longest int) (Scaled, error) {
	in := &source{r: r, size: size}
	_, k, err := in.detect()
	if err != nil {
		return Scaled{}, err
	}
	if k.format == 0 {
		return Scaled{}, errNoPicture
	}
	m, err := in.measure(k.format)
	if err != nil {
		return Scaled{}, fmt.Errorf("measure an image: %w", err)
	}
	small, format, err := in.shrink(ctx, k, longest)
	if err != nil {
		return Scaled{}, err
	}
	return encode(m.orientation.turn(small), in.profile(format))
}

// Square is Scale for a square PNG with a given side. The image fills it as far as it can, and the rest is
// transparent.
func Square(ctx context.Context, r io.ReaderAt, size int64, side int) ([]byte, error) {
	small, err := Scale(ctx, r, size, side)
	if err != nil {
		return nil, err
	}
	src, _, err := image.Decode(bytes.NewReader(small.Data))
	if err != nil {
		return nil, fmt.Errorf("decode a scaled image: %w", err)
	}
	longest := max(small.Width, small.Height)
	w, h := max(1, small.Width*side/longest), max(1, small.Height*side/longest)
	dst := image.NewRGBA(image.Rect(0, 0, side, side))
	draw.CatmullRom.Scale(dst, image.Rect(0, 0, w, h).Add(image.Pt((side-w)/2, (side-h)/2)), src, src.Bounds(), draw.Src, nil)
	var b bytes.Buffer
	err = png.Encode(&b, dst)
	return b.Bytes(), err
}

// decoder decodes one image.
type decoder struct {
	format string
	memory int64 // that it and the first step of shrink take
	decode func() (image.Image, error)
}

func (s *source) decoder(ctx context.Context, k kind) (decoder, error) {
	if k.format == imagemeta.TIFF {
		return s.tiffDecoder(ctx)
	}
	config, format, err := image.DecodeConfig(s.reader())
	if err != nil {
		return decoder{}, errors.Join(errNoPicture, err)
	}
	pixels := int64(config.Width) * int64(config.Height)
	if pixels > decoderMemory {
		return decoder{}, ErrTooLarge
	}
	d := decoder{format, pixels * bytesPerPixel(config.ColorModel), func() (image.Image, error) {
		m, _, err := image.Decode(s.reader())
		return m, err
	}}
	switch format {
	case "jpeg":
		d.memory = jpegMemory(s, pixels)
	case "webp":
		if frame, ok := s.firstFrameDecoder(image.Rect(0, 0, config.Width, config.Height)); ok {
			return frame, nil
		}
	}
	return d, nil
}

// shrink decodes and scales the picture as it is stored.
func (s *source) shrink(ctx context.Context, k kind, longest int) (small *image.RGBA, format string, err error) {
	d, err := s.decoder(ctx, k)
	if err != nil {
		return nil, "", err
	}
	need, budget := d.memory, decoderBudget()
	if need > budget {
		return nil, "", ErrTooLarge
	}
	need = max(need*decoderMemory/budget, leastMemory) // the same share of the semaphore as of the budget
	if err := decoders.Acquire(ctx, need); err != nil {
		return nil, "", fmt.Errorf("wait for memory to scale an image: %w", err)
	}
	defer decoders.Release(need)
	full, err := d.decode()
	if err != nil {
		return nil, "", fmt.Errorf("decode an image: %w", err)
	}
	return shrink(full, longest), d.format, nil
}

// shrink halves a picture until one more step is enough. So each pixel counts, whereas the
// kernels of x/image/draw would take 32 bytes of memory for each pixel of a column.
func shrink(src image.Image, longest int) *image.RGBA {
	w, h := src.Bounds().Dx(), src.Bounds().Dy()
	goalW, goalH := w, h
	if l := max(w, h); l > longest {
		goalW, goalH = max(1, (w*longest+l/2)/l), max(1, (h*longest+l/2)/l)
	}
	for {
		last := w < 2*goalW || h < 2*goalH
		if w, h = (w+1)/2, (h+1)/2; last {
			w, h = goalW, goalH
		}
		dst := image.NewRGBA(image.Rect(0, 0, w, h))
		draw.ApproxBiLinear.Scale(dst, dst.Rect, src, src.Bounds(), draw.Src, nil)
		if last {
			return dst
		}
		src = dst
	}
}

// bytesPerPixel is what a decoder and the first step of shrink take.
func bytesPerPixel(m color.Model) int64 {
	switch m {
	case color.GrayModel:
		return 1 + 1
	case color.YCbCrModel, color.NYCbCrAModel, color.Gray16Model:
		return 3 + 1
	case color.RGBA64Model, color.NRGBA64Model:
		return 8 + 1
	}
	if _, ok := m.(color.Palette); ok {
		return 1 + 1
	}
	return 4 + 1
}

func encode(m *image.RGBA, profile []byte) (Scaled, error) {
	out := Scaled{Type: "image/jpeg", Width: m.Rect.Dx(), Height: m.Rect.Dy()}
	var b bytes.Buffer
	var err error
	if m.Opaque() {
		err = jpeg.Encode(&b, m, &jpeg.Options{Quality: jpegQuality})
		out.Data = jpegWithProfile(b.Bytes(), profile)
	} else {
		out.Type = "image/png"
		err = png.Encode(&b, m)
		out.Data = pngWithProfile(b.Bytes(), profile)
	}
	if err != nil {
		return Scaled{}, fmt.Errorf("encode a scaled image: %w", err)
	}
	return out, nil
}
