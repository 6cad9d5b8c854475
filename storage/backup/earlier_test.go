package backup

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/klatch-chat/klatch/storage"
	"github.com/klatch-chat/klatch/storage/files"
)

// TestShared: a backup beside another copies only what that lacks, or has damaged, and is complete
// without it. The files come from a store, or from a node that is told what it need not send.
func TestShared(t *testing.T) {
	src, want := filled(t)
	home := t.TempDir()
	create := func(name string) *Directory {
		t.Helper()
		d, err := NewDirectory(vfs.Default, filepath.Join(home, name))
		noError(t, err)
		noError(t, d.Share(t.Context()))
		return d
	}
	parts := func(name string) []string {
		t.Helper()
		list, err := filepath.Glob(filepath.Join(home, name, filesDir, "*"))
		if err != nil || len(list) != 4 { // three of a large file, and an empty one
			t.Fatalf("%s has %q, %v", name, list, err)
		}
		return list
	}
	first := create("first")
	_, err := Make(t.Context(), src, first, nil)
	noError(t, err)
	if len(first.Have()) > 0 {
		t.Errorf("the first one shares %v", first.Have())
	}
	damaged := ""
	for _, path := range parts("first") {
		if strings.HasSuffix(path, ".00000003") {
			damaged = filepath.Base(path)
			noError(t, os.WriteFile(path, []byte("x"), 0o600))
		}
	}

	stopped := create("stopped")
	src.Have = stopped.Have()
	_, err = Make(t.Context(), src, stopped, nil)
	noError(t, err)
	shared := 0
	for _, path := range parts("stopped") {
		a, err := os.Stat(path)
		noError(t, err)
		b, err := os.Stat(filepath.Join(home, "first", filesDir, filepath.Base(path)))
		noError(t, err)
		if os.SameFile(a, b) {
			shared++
		}
	}
	if shared != 1 {
		t.Errorf("%d parts are shared; a damaged one is %s", shared, damaged)
	}

	noError(t, os.RemoveAll(filepath.Join(home, "first")))
	running := create("running")
	src.Have = running.Have()
	var stream bytes.Buffer
	_, err = Make(t.Context(), src, NewTar(&stream), nil)
	noError(t, err)
	if stream.Len() > partSize {
		t.Errorf("the node sends %d bytes", stream.Len())
	}
	_, err = Copy(t.Context(), OpenTar(&stream), running, nil)
	noError(t, err)
	parts("running")
	noError(t, os.RemoveAll(filepath.Join(home, "stopped")))
	archive, err := OpenDirectory(vfs.Default, filepath.Join(home, "running"))
	noError(t, err)
	dir := filepath.Join(t.TempDir(), "data")
	_, _, err = Restore(t.Context(), archive, dir, storage.Options{Memory: 8 << 20, Reserve: -1}, nil, nil)
	noError(t, err)
	for h, content := range want {
		if got, err := os.ReadFile(filepath.Join(dir, files.Dir, files.Path(h))); err != nil || !bytes.Equal(got, content) {
			t.Errorf("a file of %d bytes came back with %d, %v", len(content), len(got), err)
		}
	}
}
