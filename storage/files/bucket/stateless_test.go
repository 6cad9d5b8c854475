package bucket

import (
	"context"
	"errors"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/storage/files"
)

// TestStatelessSweep: nodes that each live for one sweep remove unused files together, and nothing else.
func TestStatelessSweep(t *testing.T) {
	b := open(t, emptyBucket(t))
	state := b.Folder("streams/chat")
	var named []engine.FileHash
	var unsettled error
	node := func(later time.Duration) *files.Store {
		s, err := files.Open(t.TempDir(), files.Options{
			Shared: b, State: state, Now: func() time.Time { return time.Now().Add(later) },
			Settled: func(context.Context) error { return unsettled },
			Named: func(fn func(engine.StoredFile) error) (err error) {
				for _, h := range named {
					err = errors.Join(err, fn(engine.StoredFile{Hash: h}))
				}
				return err
			},
		})
		noError(t, err)
		t.Cleanup(func() { noError(t, s.Close()) })
		return s
	}
	upload := func(content string) engine.Attachment {
		file, err := node(0).Save(engine.ID{1}, engine.NewUpload{Size: int64(len(content))}, strings.NewReader(content))
		noError(t, err)
		return file
	}
	posted, abandoned := upload("posted"), upload("never posted")
	deleted, foreign := place(t, b, "from before the migration"), place(t, b, "of another installation")
	expect := func(after time.Duration, want ...engine.FileHash) {
		t.Helper()
		noError(t, node(after).Sweep())
		for _, h := range []engine.FileHash{posted.Hash, abandoned.Hash, deleted, foreign} {
			if _, err := b.Stat(t.Context(), h); (err == nil) != slices.Contains(want, h) {
				t.Fatalf("after %s, %x: %v", after, h[:4], err)
			}
		}
	}
	named = []engine.FileHash{posted.Hash, deleted}
	expect(0, posted.Hash, abandoned.Hash, deleted, foreign)
	named = named[:1]
	expect(23*time.Hour, posted.Hash, abandoned.Hash, deleted, foreign)
	if _, err := node(23*time.Hour).Uploaded(engine.ID{1}, abandoned.ID); err != nil {
		t.Errorf("an upload within its day: %v", err)
	}
	unsettled = errors.New("behind the stream")
	expect(26*time.Hour, posted.Hash, abandoned.Hash, deleted, foreign)
	unsettled = nil
	expect(26*time.Hour, posted.Hash, foreign)
	if left, err := state.List(t.Context(), ""); err != nil || len(left) != 1 {
		t.Errorf("left are %v, %v; want the marker of one owned file", left, err)
	}
}

// TestStatelessVolume: a new node for every upload does not lift a user's daily volume.
func TestStatelessVolume(t *testing.T) {
	b := open(t, emptyBucket(t))
	upload := func(later time.Duration, content string) error {
		s, err := files.Open(t.TempDir(), files.Options{
			Shared: b, State: b.Folder("streams/chat"), UserQuota: 5, Now: func() time.Time { return time.Now().Add(later) },
			Used: func(engine.ID) (int64, error) { return 0, nil },
		})
		noError(t, err)
		file, err := s.Save(engine.ID{1}, engine.NewUpload{Size: 5}, strings.NewReader(content))
		if err == nil {
			err = s.Discard(engine.ID{1}, file.ID)
		}
		return errors.Join(err, s.Close())
	}
	for _, content := range []string{"first", "first", "other", "third", "again"} { // a repeated content counts once
		noError(t, upload(0, content))
	}
	wantError(t, upload(0, "fifth"), "within a day", false)
	noError(t, upload(25*time.Hour, "fifth"))
}

// refusing is a bucket that takes no content.
type refusing struct{ files.Backend }

func (refusing) Place(context.Context, engine.FileHash, string) error {
	return errors.New("access denied")
}

// TestStatelessMove: a stateless node must not become ready while a sound file is only on its disk.
func TestStatelessMove(t *testing.T) {
	b, dir := open(t, emptyBucket(t)), t.TempDir()
	sound, damaged := place(t, files.Directory(dir), "sound"), place(t, files.Directory(dir), "damaged")
	noError(t, os.WriteFile(files.Directory(dir).Where(damaged), []byte("dam"), 0o600))
	move := func(to files.Backend) error {
		s, err := files.Open(dir, files.Options{Shared: to, State: b.Folder("streams/chat")})
		noError(t, err)
		return errors.Join(s.Move(t.Context()), s.Close())
	}
	if move(refusing{b}) == nil {
		t.Error("the files count as moved, though the bucket refused one")
	}
	noError(t, move(b))
	_, err := b.Stat(t.Context(), sound)
	noError(t, err)
}
