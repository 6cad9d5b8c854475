package linkpreview

import (
	"bytes"
	"context"
	"image"
	"image/draw"
	"image/jpeg"
	_ "image/png" // Config.Scale returns it for transparent images
)

const thumbnailSide = 320 // pixels

// thumbnail returns an image as a JPEG that fits the records, or nil.
func (f *fetcher) thumbnail(ctx context.Context, original []byte) []byte {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	scaled, err := f.config.Scale(ctx, original, thumbnailSide)
	if err != nil {
		return nil
	}
	small, _, err := image.Decode(bytes.NewReader(scaled))
	if err != nil {
		return nil
	}
	opaque := image.NewRGBA(small.Bounds())
	draw.Draw(opaque, opaque.Rect, image.White, image.Point{}, draw.Src)
	draw.Draw(opaque, opaque.Rect, small, opaque.Rect.Min, draw.Over)
	for _, quality := range []int{80, 60, 40, 20} {
		var b bytes.Buffer
		if jpeg.Encode(&b, opaque, &jpeg.Options{Quality: quality}) == nil && b.Len() <= maxChunks*chunkSize {
			return b.Bytes()
		}
	}
	return nil
}
