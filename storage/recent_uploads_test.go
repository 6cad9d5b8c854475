package storage

import (
	"maps"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/klatch-chat/klatch/engine"
)

func TestUploadsPostedSince(t *testing.T) {
	t.Parallel()
	c := newScribe(t, vfs.NewMem())
	post := func(upload engine.ID) engine.ID {
		return c.post(lobby, &engine.Posted{Files: []engine.Attachment{{ID: upload, Name: "name", Hash: engine.FileHash{1}, Size: 1}}})
	}
	post(engine.ID{1})
	erased := post(engine.ID{2})
	post(engine.ID{3})
	c.add(engine.KindDeleted, lobby, ann, &engine.Deleted{Message: erased})
	if c.erase().Blanked == 0 {
		t.Fatal("nothing was erased")
	}
	got, err := c.s.UploadsPostedSince(t.Context(), erased.Time())
	if err != nil || !maps.Equal(got, map[engine.ID]bool{{2}: true, {3}: true}) {
		t.Errorf("got %v, %v", got, err)
	}
}
