package files

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"io"
	"os"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/storage/files/picture"
)

// avatarSide is the longest side of an avatar: enough for the largest on a page, on any screen.
const avatarSide = 256 // pixels

var errNoAvatar = &engine.Error{Code: engine.CodeInvalidField, Message: "send an image that the server can scale down: JPEG, PNG, GIF or WebP"}

// Avatar stores a small copy of a picture. If nothing names it, it is removed after a day.
func (s *Store) Avatar(ctx context.Context, from io.Reader) (stored engine.StoredFile, err error) {
	path := s.part(engine.MakeID(s.clock.Next(), s.options.Origin))
	defer os.Remove(path) //nolint:errcheck // a later start removes what is left
	_, size, err := replace(path, io.LimitReader(from, s.options.MaxUpload+1))
	if err != nil {
		return stored, diskError(err)
	}
	if err := s.admit(engine.ID{}, size); err != nil {
		return stored, err
	}
	f, err := os.Open(path)
	if err != nil {
		return stored, diskError(err)
	}
	defer func() { err = errors.Join(err, f.Close()) }()
	small, err := picture.Scale(ctx, f, size, avatarSide)
	if err != nil {
		refused := *errNoAvatar
		refused.Err = err
		return stored, &refused
	}
	stored = engine.StoredFile{Hash: sha256.Sum256(small.Data), Size: int64(len(small.Data))}
	return stored, s.Receive(stored.Hash, stored.Size, bytes.NewReader(small.Data))
}
