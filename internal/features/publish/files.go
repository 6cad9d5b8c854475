package publish

import (
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/community"
)

// File is a stored file that anybody may read.
type File struct {
	engine.StoredFile
	// Type and Name are those of an attachment. An image that the server has made has neither, and no Size.
	Type, Name string
}

func fileResponse(f File) *Response { return &Response{Status: http.StatusOK, File: &f} }

// attachmentAt returns the attachment whose place begins a path. The rest is only a name for browsers.
func attachmentAt(m *engine.Message, path string) (engine.Attachment, error) {
	text, _, _ := strings.Cut(path, "/")
	place, err := strconv.Atoi(text)
	if err != nil || place < 0 || place >= len(m.Files) {
		return engine.Attachment{}, engine.ErrNotFound
	}
	return m.Files[place], nil
}

func attachment(m *engine.Message, path string) (*Response, error) {
	a, err := attachmentAt(m, path)
	if err != nil {
		return nil, err
	}
	return fileResponse(File{StoredFile: engine.StoredFile{Hash: a.Hash, Size: a.Size}, Type: a.Type, Name: a.Name}), nil
}

func preview(m *engine.Message, path string) (*Response, error) {
	a, err := attachmentAt(m, path)
	if err != nil {
		return nil, err
	}
	if a.PreviewHash.IsZero() {
		return nil, engine.ErrNotFound
	}
	return fileResponse(File{StoredFile: engine.StoredFile{Hash: a.PreviewHash, Size: a.PreviewSize}, Type: a.PreviewType, Name: a.Name}), nil
}

// emoji responds with a custom emoji that a message has in its text or public reactions.
func (r *responder) emoji(v *view, m *engine.Message, name string) (*Response, error) {
	reactions, err := v.reactions(m)
	if err != nil {
		return nil, err
	}
	typed := ":" + name + ":"
	reacted := slices.ContainsFunc(reactions, func(c engine.ReactionCount) bool { return c.Emoji == typed })
	if !reacted && !strings.Contains(strings.ToLower(m.Body), typed) {
		return nil, engine.ErrNotFound
	}
	image, err := community.EmojiImage(r.e, name)
	if err != nil {
		return nil, err
	}
	return fileResponse(File{StoredFile: engine.StoredFile{Hash: image}}), nil
}

// logo responds with the community's logo. Its route in the API counts against the rate limit of sign-ins.
func (r *responder) logo() (*Response, error) {
	image, err := community.Logo(r.e)
	if err != nil {
		return nil, err
	}
	return fileResponse(File{StoredFile: engine.StoredFile{Hash: image}}), nil
}
