package linkpreview

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"image/gif"
	"io"
	"net/http"
	"net/url"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/messageadmin"
)

const (
	maxAnimation     = 8 << 20 // bytes
	maxAnimationSide = 2048    // pixels
	maxSource        = 300     // bytes of a page's image address, which shares the preview's record
)

// LinkAnimation is the size of a linked GIF, in pixels.
type LinkAnimation struct {
	Width  int `json:"width"`
	Height int `json:"height"`
}

// source identifies the GIF that a link had when it was posted.
type source struct {
	URL  string            `json:"url,omitempty"` // empty: the link itself
	Size int64             `json:"size"`
	Sum  [sha256.Size]byte `json:"sum"`
}

// measureGIF returns nil unless head and rest are a GIF that moves and is within the limits. It decodes no frame.
func measureGIF(head []byte, rest io.Reader) (*LinkAnimation, source) {
	const frameControl = "\x21\xf9\x04" // GIF89a, section 23
	c, err := gif.DecodeConfig(bytes.NewReader(head))
	if err != nil || min(c.Width, c.Height) == 0 || max(c.Width, c.Height) > maxAnimationSide || bytes.Count(head, []byte(frameControl)) < 2 {
		return nil, source{}
	}
	sum := sha256.New()
	size, err := io.Copy(sum, io.LimitReader(io.MultiReader(bytes.NewReader(head), rest), maxAnimation+1))
	if err != nil || size > maxAnimation {
		return nil, source{}
	}
	return &LinkAnimation{c.Width, c.Height}, source{Size: size, Sum: [sha256.Size]byte(sum.Sum(nil))}
}

// SendAnimation passes the GIF of a message's preview to send, which must neither change nor keep it.
func SendAnimation(ctx context.Context, e *engine.Engine, who *engine.Identity, message engine.ID, send func(gif, hash []byte)) error {
	m, err := messageadmin.FindMessage(e, who, message)
	if err != nil {
		return err
	}
	f := engine.Slot[fetcher](e).Load()
	settings, err1 := settingsOf(e)
	s, found, err2 := current(e.Store(), engine.RecordOwner{Room: m.Room, Message: message})
	if err := engine.FirstError(err1, err2); err != nil {
		return err
	}
	if f == nil || !settings.active() || !found || s.Animation == nil {
		return engine.ErrNotFound
	}
	s.Source.URL = cmp.Or(s.Source.URL, s.URL)
	return f.gifs.use(who.User, gifKey{message, s.Source}, func() []byte {
		return f.getGIF(context.WithoutCancel(ctx), s.Source) // other readers wait for it too
	}, func(gif []byte) { send(gif, s.Source.Sum[:]) })
}

// getGIF returns nil unless the site still has the same file.
func (f *fetcher) getGIF(ctx context.Context, s source) []byte {
	response, err := f.client.Get(ctx, s.URL, func(*url.URL) http.Header { return http.Header{"Accept": {"image/gif"}} }, f.config.timeout)
	if err != nil {
		return nil
	}
	defer response.Close()
	body, err := decompressed(response)
	if err != nil {
		return nil
	}
	content := make([]byte, s.Size)
	if _, err := io.ReadFull(body, content); err != nil || sha256.Sum256(content) != s.Sum {
		return nil
	}
	return content
}
