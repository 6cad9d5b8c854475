package files

import (
	"bytes"
	"context"
	"errors"
	"image"
	"image/gif"
	"image/jpeg"
	"image/png"
	"io"
	"strings"
	"testing"

	"github.com/klatch-chat/klatch/engine"
)

// TestUndecodableImages: the error names the cause, and never advises the format that was sent.
func TestUndecodableImages(t *testing.T) {
	m := image.NewRGBA(image.Rect(0, 0, 32, 32))
	var j, p, g bytes.Buffer
	noError(t, errors.Join(jpeg.Encode(&j, m, nil), png.Encode(&p, m), gif.Encode(&g, m, nil)))
	frame := bytes.Index(j.Bytes(), []byte{0xff, 0xc0})
	arithmetic, huge := bytes.Clone(j.Bytes()), bytes.Clone(j.Bytes())
	arithmetic[frame+1] = 0xc9
	copy(huge[frame+5:], "\xf0\x00\xf0\x00") // height and width

	s := open(t, t.TempDir(), Options{})
	for _, c := range []struct {
		name          string
		content       []byte
		cause, remedy string
	}{
		{"arithmetic coding", arithmetic, "cannot decode this JPEG", "save it again in an image editor, or as PNG"},
		{"truncated PNG", p.Bytes()[:50], "cannot decode this PNG", "or as JPEG"},
		{"truncated GIF", g.Bytes()[:20], "cannot decode this GIF", "or as PNG"},
		{"empty WebP", []byte("RIFF\x0c\x00\x00\x00WEBPVP8 \x00\x00\x00\x00"), "cannot decode this WebP", "or as PNG"},
		{"huge", huge, "too many pixels", "a smaller one"},
		{"text", []byte("hello"), "send an image", "JPEG, PNG, GIF or WebP"},
	} {
		for _, store := range []func(context.Context, io.Reader) (engine.StoredFile, error){s.Avatar, s.Logo, s.Emoji} {
			_, err := store(t.Context(), bytes.NewReader(c.content))
			var e *engine.Error
			if !errors.As(err, &e) || e.Code != engine.CodeInvalidField || !strings.Contains(e.Message, c.cause) || !strings.HasSuffix(e.Message, c.remedy) {
				t.Errorf("%s: %v", c.name, err)
			}
		}
	}
}
