package files

import (
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/storage/internal/durable"
)

// The files of an export are in one directory, so that people can open them. Each has the SHA-256 of
// its content as its name, and the extension that the first message gives it.

var extension = regexp.MustCompile(`^\.[A-Za-z0-9]{1,10}$`)

// PortableName returns the name of a content in the directory of an export.
func PortableName(h engine.FileHash, name string) string {
	end := filepath.Ext(name)
	if !extension.MatchString(end) {
		end = ""
	}
	return hex.EncodeToString(h[:]) + strings.ToLower(end)
}

// parsePortableName is the inverse of PortableName.
func parsePortableName(name string) (engine.FileHash, bool) {
	return parseHash(strings.TrimSuffix(name, filepath.Ext(name)))
}

// Portable lists the contents in the directory of an export, with the names of their files. The
// directory may be missing.
func Portable(dir string) (map[engine.FileHash]string, error) {
	entries, err := os.ReadDir(dir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("read the files of the export: %w", err)
	}
	list := map[engine.FileHash]string{}
	for _, e := range entries {
		if h, ok := parsePortableName(e.Name()); ok && e.Type().IsRegular() {
			list[h] = e.Name()
		}
	}
	return list, nil
}

// ErrOther is returned for a content that is not what its name says.
var ErrOther = errOther

// Write writes a content to a new file, and creates its directory if it is missing. The file has its
// name only when it is complete, correct and on stable storage.
func Write(disk vfs.FS, path string, h engine.FileHash, from io.Reader) error {
	dir, part := filepath.Dir(path), path+newSuffix
	if err := durable.MakeDir(disk, dir); err != nil {
		return err
	}
	f, err := disk.Create(part, vfs.WriteCategoryUnspecified)
	if err != nil {
		return err
	}
	if f.Fd() != vfs.InvalidFd {
		err = os.Chmod(part, 0o600)
	}
	sum := sha256.New()
	if err == nil {
		_, err = io.CopyBuffer(io.MultiWriter(f, sum), struct{ io.Reader }{from}, make([]byte, copySize))
	}
	if err == nil && engine.FileHash(sum.Sum(nil)) != h {
		err = ErrOther
	}
	if err == nil {
		err = f.Sync()
	}
	if err = errors.Join(err, f.Close()); err == nil {
		err = disk.Rename(part, path)
	}
	if err != nil {
		return errors.Join(err, disk.Remove(part))
	}
	return durable.SyncDir(disk, dir)
}
