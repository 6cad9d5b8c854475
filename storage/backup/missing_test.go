package backup

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/lib/retry"
	"github.com/klatch-chat/klatch/storage"
	"github.com/klatch-chat/klatch/storage/files"
)

// failingBackend fails after it has returned a number of bytes.
type failingBackend struct {
	files.Backend
	left int
}

type failingReader struct {
	io.ReadSeekCloser
	of *failingBackend
}

func (b *failingBackend) Open(ctx context.Context, h engine.FileHash) (io.ReadSeekCloser, error) {
	f, err := b.Backend.Open(ctx, h)
	return failingReader{f, b}, err
}

func (r failingReader) Read(p []byte) (int, error) {
	n, err := r.ReadSeekCloser.Read(p)
	if r.of.left -= n; n > 0 && r.of.left < 0 {
		return 0, errors.Join(files.ErrUnreachable, io.ErrUnexpectedEOF)
	}
	return n, err
}

// TestSourceFailsWithinAFile: a peer supplies the other parts. Without one the file is missing, even if
// the manifest does not say so, and no part of it is restored.
func TestSourceFailsWithinAFile(t *testing.T) {
	src, _ := filled(t)
	disk := src.Files
	src.KeepIncomplete, src.Files, src.Fetch = true, &failingBackend{disk, 3*partSize + 100}, disk.Open
	var stream bytes.Buffer
	_, err := Make(t.Context(), src, NewTar(&stream), nil)
	noError(t, err)
	if sum, err := Verify(t.Context(), OpenTar(&stream), nil); err != nil || sum.Missing != 1 {
		t.Fatalf("with a peer %d files are missing, %v", sum.Missing, err)
	}

	src.Files, src.Fetch = &failingBackend{disk, 3*partSize + 100}, nil
	dir, data := t.TempDir(), t.TempDir()
	to, err := NewDirectory(vfs.Default, dir)
	noError(t, err)
	made, err := Make(t.Context(), src, to, nil)
	noError(t, err)
	if made.Missing != 2 || made.Bytes() < partSize {
		t.Fatalf("%d files are missing, %d bytes are saved", made.Missing, made.Bytes())
	}
	made.Missing, made.Causes = 0, nil // version 91a9be7 took this error for the end of the file
	manifest, _, err := made.encode()
	noError(t, errors.Join(err, os.WriteFile(filepath.Join(dir, manifestName), manifest, 0o600)))
	archive, err := OpenDirectory(vfs.Default, dir)
	noError(t, err)
	sum, _, err := Restore(t.Context(), archive, data, storage.Options{Memory: 8 << 20, Reserve: -1}, nil, nil)
	if err != nil || len(sum.Lacks()) != 2 {
		t.Fatalf("the restore lacks %v, %v", sum.Lacks(), err)
	}
	for _, f := range sum.Lacks() {
		if _, err := os.Stat(filepath.Join(data, files.Dir, files.Path(f.Hash))); !errors.Is(err, fs.ErrNotExist) {
			t.Errorf("a part of a file is restored: %v", err)
		}
	}
}

// TestOutageIsBounded: a bucket that never responds does not cost a timeout for each file, and files
// on the node's disk are still saved.
func TestOutageIsBounded(t *testing.T) {
	src, _ := filled(t)
	synctest.Test(t, func(t *testing.T) {
		open := func(ctx context.Context, h engine.FileHash) (io.ReadSeekCloser, error) {
			if f, err := src.Files.Open(ctx, h); err == nil {
				return f, nil
			}
			return nil, errors.Join(files.ErrUnreachable, retry.Sleep(ctx, 15*time.Second))
		}
		c := &fileCopier{making: newMaking(t.Context(), src, NewTar(io.Discard), nil), keep: true, sources: []*fileSource{{open: open}}}
		start := time.Now()
		for i := range 100 {
			_, err := c.save(engine.StoredFile{Hash: engine.FileHash{byte(i)}})
			noError(t, err)
		}
		saved, err := c.save(engine.StoredFile{Hash: sha256.Sum256(nil)})
		if !saved || c.manifest.Missing != 100 || time.Since(start) > 2*maxOutage {
			t.Errorf("after %v: %d are missing; the local file is saved: %v, %v", time.Since(start), c.manifest.Missing, saved, err)
		}
	})
}

// TestFailedRestoreKeepsMount: files/ cannot be removed if it is a volume, so it is emptied.
func TestFailedRestoreKeepsMount(t *testing.T) {
	src, _ := filled(t)
	var stream bytes.Buffer
	_, err := Make(t.Context(), src, NewTar(&stream), nil)
	noError(t, err)
	stream.Truncate(stream.Len() - 1)
	data := t.TempDir()
	noError(t, os.MkdirAll(filepath.Join(data, files.Dir, "lost+found"), 0o700))
	_, _, err = Restore(t.Context(), OpenTar(&stream), data, storage.Options{Memory: 8 << 20, Reserve: -1}, nil, nil)
	var damage *DamageError
	if left, _ := filepath.Glob(filepath.Join(data, "*", "*")); !errors.As(err, &damage) || len(left) != 1 || filepath.Base(left[0]) != "lost+found" {
		t.Errorf("%q is left, %v", left, err)
	}
}
