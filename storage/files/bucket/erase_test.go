package bucket

import (
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/testenv"
	"github.com/klatch-chat/klatch/storage/files"
)

// TestErase: a node erases the files of deleted messages and accounts, but neither what waits on another
// node, nor what a message names that is not in the stream yet, nor what another installation stored.
func TestErase(t *testing.T) {
	testenv.Long(t, "waits for the bucket's clock")
	b := open(t, emptyBucket(t))
	state := b.Folder("streams/chat")
	ann, bob := engine.ID{1}, engine.ID{2}
	node := func(flush error) *files.Store {
		s, err := files.Open(t.TempDir(), files.Options{
			Shared: b, State: state, Claims: state, Quota: 1 << 20,
			Named:   func(func(engine.StoredFile) error) error { return nil },
			Deleted: func(user engine.ID) (bool, error) { return user == bob, nil },
			Flush:   func(context.Context) error { return flush },
		})
		noError(t, err)
		t.Cleanup(func() { noError(t, s.Close()) })
		return s
	}
	upload := func(user engine.ID, content string) engine.Attachment {
		file, err := node(nil).Save(user, engine.NewUpload{Size: int64(len(content))}, strings.NewReader(content))
		noError(t, err)
		return file
	}
	post := func(s *files.Store, file engine.Attachment) engine.Attachment {
		_, err := s.Uploaded(ann, file.ID)
		noError(t, err)
		s.PostedUploads([]engine.Attachment{file})
		return file
	}
	eraser := node(nil)
	deleted, twin := post(eraser, upload(ann, "deleted")), post(eraser, upload(ann, "uploaded again"))
	waiting, bobs := upload(ann, "uploaded again"), upload(bob, "of a deleted account")
	unshipped := post(node(errors.New("no quorum")), upload(ann, "posted on a node that is cut off"))
	foreign := place(t, b, "of another installation")

	noError(t, eraser.Erase(t.Context()))
	if eraser.Has(deleted.Hash) || eraser.Has(bobs.Hash) || !eraser.Has(twin.Hash) || !eraser.Has(unshipped.Hash) || !eraser.Has(foreign) {
		t.Error("the wrong files were removed")
	}
	if _, err := node(nil).Uploaded(ann, waiting.ID); err != nil {
		t.Errorf("the upload that waits: %v", err)
	}
	left, err := state.List(t.Context(), "")
	noError(t, err)
	for name := range left {
		if strings.Contains(name, bob.String()) || strings.Contains(name, bobs.ID.String()) || strings.Contains(name, deleted.ID.String()) {
			t.Errorf("%s is left", name)
		}
	}
}
