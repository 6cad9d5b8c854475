package bucket

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/klatch-chat/klatch/storage/files"
)

// noteFile is in the directory of a store. It has the URL of its bucket, for those who have no other
// settings: commands that read the data of a stopped node.
const noteFile = "bucket"

// Note notes that the files of a store are in a bucket.
func Note(dir, url string) error {
	if noted, err := Noted(dir); err == nil && noted == url {
		return nil // a node must start on a full disk, too
	}
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(dir, noteFile), []byte(url+"\n"), 0o600)
}

// Noted returns the URL of the bucket that a store has or had, or an empty string.
func Noted(dir string) (url string, err error) {
	b, err := os.ReadFile(filepath.Join(dir, noteFile))
	if errors.Is(err, fs.ErrNotExist) {
		err = nil
	}
	return strings.TrimSpace(string(b)), err
}

// Of returns the files of a store that no node uses: in its directory and, if it has one, its bucket.
func Of(dir string) (files.Backend, error) {
	url, err := Noted(dir)
	if err != nil || url == "" {
		return files.Directory(dir), err
	}
	b, err := New(url)
	if err != nil {
		return nil, err
	}
	return files.Shared(b, dir), nil
}
