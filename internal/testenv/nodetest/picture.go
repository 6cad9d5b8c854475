package nodetest

import (
	"bytes"
	"image"
	"image/png"
	"math/rand/v2"
	"testing"
)

// Picture returns a PNG of noise, which is large enough to get a preview.
func Picture(t testing.TB, width, height int) []byte {
	t.Helper()
	m := image.NewRGBA(image.Rect(0, 0, width, height))
	noise := rand.New(rand.NewPCG(1, 1))
	for i := range m.Pix {
		m.Pix[i] = byte(noise.Uint32()) | byte(i%4/3*255) // opaque
	}
	var b bytes.Buffer
	if err := png.Encode(&b, m); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}
