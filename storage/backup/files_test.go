package backup

import (
	"bytes"
	"context"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/testenv/enginetest"
	"github.com/klatch-chat/klatch/storage"
	"github.com/klatch-chat/klatch/storage/files"
)

// filled is a store whose messages name a file of several parts, an empty one, and one that the
// node has lost.
func filled(t *testing.T) (src Source, want map[engine.FileHash][]byte) {
	t.Helper()
	src, want, _ = filledChat(t)
	return src, want
}

// filledRoom is the room of filled, with the messages of the large, the empty and the lost file.
type filledRoom struct {
	engine   *engine.Engine
	who      *engine.Identity
	id       engine.ID
	messages []engine.ID
}

func filledChat(t *testing.T) (src Source, want map[engine.FileHash][]byte, r filledRoom) {
	t.Helper()
	dir := t.TempDir()
	n := enginetest.New(t, dir, storage.Options{Reserve: -1})
	uploads, err := files.Open(filepath.Join(dir, files.Dir), files.Options{})
	noError(t, err)
	n.OnStop(uploads.Close)
	n.Start(engine.Config{Uploads: uploads})
	who := n.AddUser("ann")
	room := n.AddRoom("tea", who)
	large := make([]byte, 2*partSize+1)
	rand.NewChaCha8([32]byte{1}).Read(large)
	want = map[engine.FileHash][]byte{}
	for _, content := range [][]byte{large, {}, []byte("lost")} {
		file, err := uploads.Save(who.User, engine.NewUpload{Name: "f", Size: int64(len(content))}, bytes.NewReader(content))
		noError(t, err)
		m, _, err := n.Post(t.Context(), who, engine.NewMessage{Room: room, Attachments: []engine.NewAttachment{{Upload: file.ID}}})
		noError(t, err)
		r = filledRoom{n.Engine, who, room, append(r.messages, m.ID)}
		want[file.Hash] = content
		if string(content) == "lost" {
			delete(want, file.Hash)
			noError(t, os.Remove(filepath.Join(dir, files.Dir, files.Path(file.Hash))))
		}
	}
	return Source{Store: n.Storage, Version: "v1", Now: time.Now, Files: files.Directory(filepath.Join(dir, files.Dir))}, want, r
}

func noError(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// TestFilesAreRestored: every byte of every file comes back, from a directory and from a stream.
func TestFilesAreRestored(t *testing.T) {
	src, want := filled(t)
	var stream bytes.Buffer
	sum, err := Make(t.Context(), src, NewTar(&stream), nil)
	noError(t, err)
	if sum.Missing != 1 {
		t.Errorf("%d files are missing", sum.Missing)
	}
	kept := filepath.Join(t.TempDir(), "backup")
	to, err := NewDirectory(vfs.Default, kept)
	noError(t, err)
	_, err = Make(t.Context(), src, to, nil)
	noError(t, err)
	directory, err := OpenDirectory(vfs.Default, kept)
	noError(t, err)
	for name, archive := range map[string]Archive{"stream": OpenTar(&stream), "directory": directory} {
		dir := filepath.Join(t.TempDir(), "data")
		_, _, err := Restore(t.Context(), archive, dir, storage.Options{Memory: 8 << 20, Reserve: -1}, nil, nil)
		noError(t, err)
		for h, content := range want {
			got, err := os.ReadFile(filepath.Join(dir, files.Dir, files.Path(h)))
			if err != nil || !bytes.Equal(got, content) {
				t.Errorf("%s: a file of %d bytes came back with %d, %v", name, len(content), len(got), err)
			}
		}
	}
	// One changed byte of a file is found.
	parts, err := filepath.Glob(filepath.Join(kept, filesDir, "*.00000003"))
	noError(t, err)
	noError(t, os.WriteFile(parts[0], []byte{0}, 0o600))
	damaged, err := OpenDirectory(vfs.Default, kept)
	noError(t, err)
	if _, err := Verify(t.Context(), damaged, nil); err == nil || !strings.Contains(err.Error(), "has changed") {
		t.Errorf("a changed file: %v", err)
	}
}

func (r filledRoom) delete(t *testing.T, messages ...engine.ID) {
	for _, id := range messages {
		_, err := r.engine.Delete(t.Context(), r.who, r.id, id)
		noError(t, err)
	}
}

func TestFileDeletedDuringBackupIsNotMissing(t *testing.T) {
	src, _, room := filledChat(t)
	for _, step := range []struct{ message, missing int }{{0, 1}, {2, 0}} {
		src.Fetch = func(context.Context, engine.FileHash) (io.ReadSeekCloser, error) {
			room.delete(t, room.messages[step.message])
			return nil, engine.ErrNotFound
		}
		var stream bytes.Buffer
		made, err := Make(t.Context(), src, NewTar(&stream), nil)
		noError(t, err)
		read, err := verifyTar(stream.Bytes())
		noError(t, err)
		for _, sum := range []Summary{made, read} {
			if sum.Missing != step.missing || len(sum.Lacks()) != step.missing || len(sum.Causes) != step.missing {
				t.Errorf("%+v: %d are missing: %v, %v", step, sum.Missing, sum.Lacks(), sum.Causes)
			}
		}
	}
}

func TestHeldFilesAreRestored(t *testing.T) {
	src, want, room := filledChat(t)
	_, err := room.engine.Update(t.Context(), func(u *engine.Update) error {
		return engine.RecordType[bool]{Name: engine.RecordHold}.Set(u, engine.RecordOwner{}, room.id.String(), true)
	})
	noError(t, err)
	room.delete(t, room.messages...)
	var stream bytes.Buffer
	made, err := Make(t.Context(), src, NewTar(&stream), nil)
	noError(t, err)
	dir := t.TempDir()
	read, _, err := restoreTar(stream.Bytes(), vfs.Default, dir)
	if err != nil || made.Missing+read.Missing+len(made.Causes) > 0 {
		t.Errorf("%d and %d are missing: %v, %v", made.Missing, read.Missing, made.Causes, err)
	}
	for h, content := range want {
		if got, err := os.ReadFile(filepath.Join(dir, files.Dir, files.Path(h))); err != nil || !bytes.Equal(got, content) {
			t.Errorf("a file of %d bytes came back with %d, %v", len(content), len(got), err)
		}
	}
}
