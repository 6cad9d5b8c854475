package takeout

import (
	"archive/zip"
	"crypto/sha256"
	"errors"
	"io"
	"net/http"
	"strings"
	"unicode"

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

const maxName = 80 // bytes; Windows limits a whole path to 260

// safeName returns a name that every file system accepts after a prefix, and that needs no escaping in
// a link. A long name loses its start, to keep its extension.
func safeName(name string) string {
	name = strings.Map(func(r rune) rune {
		if unicode.IsLetter(r) || unicode.IsDigit(r) || unicode.IsMark(r) || r == '.' || r == '-' {
			return r
		}
		return '_'
	}, name)
	for strings.Contains(name, "..") { // some programs refuse it anywhere in a name
		name = strings.ReplaceAll(name, "..", ".")
	}
	return strings.TrimRight(strings.ToValidUTF8(name[max(0, len(name)-maxName):], ""), ".")
}

// addFile copies a file into the archive. One that cannot be read is marked as missing: the rest is
// still worth having.
func (e *export) addFile(f *file) error {
	content, err := e.openFile(f.hash)
	if err != nil {
		f.Missing = true
		e.contents.MissingFiles++
		return e.keepAlive()
	}
	defer content.Close()
	w, err := e.create(f.Path, zip.Store)
	if err != nil {
		return err
	}
	sum := sha256.New()
	// A failed read shows in the sum. A failed write fails all later ones, including Flush.
	_, _ = io.Copy(io.MultiWriter(w, sum), content)
	if engine.FileHash(sum.Sum(nil)) != f.hash {
		f.Missing = true
		e.contents.MissingFiles++
	}
	return errors.Join(e.zip.Flush(), e.ctx.Err())
}

func (e *export) openFile(hash engine.FileHash) (io.ReadCloser, error) {
	if e.open == nil {
		return nil, engine.ErrNotFound
	}
	return e.open(e.ctx, hash)
}

func (e *export) addAvatar(a *account) error {
	hash, err := community.AvatarOf(e.engine, e.person.User)
	if errors.Is(err, engine.ErrNotFound) || err == nil && hash.IsZero() {
		return nil
	}
	if err != nil {
		return err
	}
	name := "avatar"
	if content, err := e.openFile(hash); err == nil { // addFile reports what cannot be read
		start, _ := io.ReadAll(io.LimitReader(content, 512))
		_ = content.Close() // it was only read
		if format, ok := strings.CutPrefix(http.DetectContentType(start), "image/"); ok {
			name += "." + format
		}
	}
	a.AvatarFile = &file{Path: name, Name: name, hash: hash}
	return e.addFile(a.AvatarFile)
}
