package storage

import (
	"archive/tar"
	"compress/gzip"
	"errors"
	"io"
	"os"
	"path/filepath"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// unpackReleased unpacks the data directory of a cluster's member of v0.1.0. The data of single nodes
// of all releases is tested in cli/e2e/releases.
func unpackReleased(t testing.TB) (dir string) {
	t.Helper()
	f, err := os.Open(filepath.Join("testdata", "released", "cluster.tar.gz"))
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	z, err := gzip.NewReader(f)
	if err != nil {
		t.Fatal(err)
	}
	dir = t.TempDir()
	for in := tar.NewReader(z); ; {
		h, err := in.Next()
		if errors.Is(err, io.EOF) {
			return dir
		}
		if err != nil {
			t.Fatal(err)
		}
		content, err := io.ReadAll(in)
		if err == nil {
			err = os.WriteFile(filepath.Join(dir, h.Name), content, 0o600)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
}

// derivedAnew returns what this version derives from the log of a store.
func derivedAnew(t testing.TB, s *Store) string {
	t.Helper()
	fresh := openMem(t, vfs.NewMem())
	defer fresh.Close()
	tx, err := fresh.Begin()
	if err != nil {
		t.Fatal(err)
	}
	for o, last := range s.Position().All() {
		for entry, err := range s.Events(o, 0, last) {
			if err != nil {
				t.Fatal(err)
			}
			e, err := entry.Load()
			if err == nil {
				_, _, err = tx.Append(e)
			}
			if err != nil {
				t.Fatal(err)
			}
		}
	}
	if err := tx.Commit(); err != nil {
		t.Fatal(err)
	}
	return dumpOf(t, fresh)
}

// TestReleasedStore (I3) opens a store of the released version, in which nodes of a cluster have
// used nonces in several rooms. Afterwards the store equals, byte for byte, one that this version
// rebuilds from the log. If the program ends while it opens the store, the next start continues.
func TestReleasedStore(t *testing.T) {
	t.Parallel()
	opts := Options{Memory: minMemory}
	dir := unpackReleased(t)
	reading := opts
	reading.ReadOnly = true
	s, err := Open(dir, reading)
	if err != nil {
		t.Fatal(err)
	}
	want := derivedAnew(t, s)
	if dumpOf(t, s) == want {
		t.Error("no nonce hides a message of another room: the test tries nothing")
	}
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}

	interrupted := opts
	interrupted.access = toRebuild // opens without comparing
	if s, err = Open(dir, interrupted); err != nil {
		t.Fatal(err)
	}
	if err := s.load(); err != nil {
		t.Fatal(err)
	}
	from, _ := bounds([]byte{kindNonce})
	if changed, next, err := s.compareSome(&s.heads, from, 1); err != nil || changed == 0 || next[0] != kindNonce {
		t.Fatalf("%d messages changed, up to %x: %v", changed, next, err)
	}
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}

	for range 2 {
		if s, err = Open(dir, opts); err != nil {
			t.Fatal(err)
		}
		if got := dumpOf(t, s); got != want {
			t.Errorf("a released store holds other views than its log makes:\n%s", firstDifference(want, got))
		}
		if r := runCheck(t, s); !r.OK() {
			t.Errorf("%+v", r)
		}
		if err := s.Close(); err != nil {
			t.Fatal(err)
		}
	}
}

// TestReleasedSnapshot: a snapshot from a node of the released version, or its backup, ends the
// same way.
func TestReleasedSnapshot(t *testing.T) {
	t.Parallel()
	s, err := Open(unpackReleased(t), Options{Memory: minMemory, ReadOnly: true})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	to := openMem(t, vfs.NewMem())
	defer to.Close()
	install(t, to, takeChunks(t, s, chunkSize), chunkSize)
	if got, want := dumpOf(t, to), derivedAnew(t, s); got != want {
		t.Errorf("it shows other messages than its log makes:\n%s", firstDifference(want, got))
	}
}
