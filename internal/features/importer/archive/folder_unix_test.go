//go:build unix

package archive

import (
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
	"testing"
)

func TestFolderServesOnlyItsOwnRegularFiles(t *testing.T) {
	outside := save(t, "outside.txt", []byte("outside"))
	dir := filepath.Dir(save(t, "users.json", []byte("[]")))
	must(t, os.Symlink(outside, filepath.Join(dir, "link")))
	must(t, os.Symlink(filepath.Dir(outside), filepath.Join(dir, "linked")))
	must(t, syscall.Mkfifo(filepath.Join(dir, "pipe"), 0o600))
	a := open(t, dir)
	for _, name := range []string{"link", "linked/outside.txt", "pipe", "../001/outside.txt", outside} {
		_, openErr := a.Open(name)
		_, statErr := a.Stat(name)
		_, listErr := a.ReadDir(name)
		if openErr == nil || statErr == nil || listErr == nil {
			t.Errorf("%s is served: %v, %v, %v", name, openErr, statErr, listErr)
		}
	}
	_, err := Open(filepath.Join(dir, "pipe"))
	wantError(t, err, "save the export as a file")

	// A link that the user names is followed.
	a = open(t, filepath.Join(dir, "link"))
	if b, err := fs.ReadFile(a, a.File); string(b) != "outside" {
		t.Errorf("read %q, %v", b, err)
	}
}
