package backup

import (
	"compress/gzip"
	"os"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/klatch-chat/klatch/storage"
)

// TestReleasedBackup: a backup that the released version has made becomes a new node's store.
func TestReleasedBackup(t *testing.T) {
	f, err := os.Open("../testdata/released/backup.tar.gz")
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	stream, err := gzip.NewReader(f)
	if err != nil {
		t.Fatal(err)
	}
	opts := storage.Options{FS: vfs.NewMem()}
	sum, _, err := Restore(t.Context(), OpenTar(stream), "data", opts, nil, nil)
	if err != nil || sum.Events != 24 {
		t.Fatalf("%+v, %v", sum, err)
	}
	s, err := storage.Open("data", opts)
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	if r, err := s.Check(t.Context(), storage.CheckOptions{}); err != nil || !r.OK() || r.Messages != 13 {
		t.Errorf("%+v, %v", r, err)
	}
}
