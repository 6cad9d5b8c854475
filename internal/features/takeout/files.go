package takeout

import (
	"errors"
	"net/http"
	"strings"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/community"
)

type file struct {
	Path        string `json:"path"` // in the archive
	Name        string `json:"name"`
	Type        string `json:"type,omitempty"`
	Size        int64  `json:"size,omitempty"`
	Description string `json:"description,omitempty"`
	Missing     bool   `json:"missing,omitempty"` // the server could not read it: it is absent or damaged
	hash        engine.FileHash
}

// addFile copies a file into the archive, or marks it as missing.
func (e *export) addFile(f *file) error {
	whole, err := e.out.AddFile(f.Path, f.hash)
	if err != nil || whole {
		return err
	}
	f.Missing = true
	e.contents.MissingFiles++
	return nil
}

func (e *export) addAvatar(a *account) error {
	hash, err := community.AvatarOf(e.engine, e.person.User)
	if errors.Is(err, engine.ErrNotFound) || err == nil && hash.IsZero() {
		return nil
	}
	if err != nil {
		return err
	}
	start, err := e.out.FileStart(hash, 512) // addFile reports what cannot be read
	if err != nil {
		return err
	}
	name := "avatar"
	if format, ok := strings.CutPrefix(http.DetectContentType(start), "image/"); ok {
		name += "." + format
	}
	a.AvatarFile = &file{Path: name, Name: name, hash: hash}
	return e.addFile(a.AvatarFile)
}
