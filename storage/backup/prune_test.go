package backup

import (
	"context"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/testenv"
	"github.com/klatch-chat/klatch/storage"
)

// backUpTo makes a backup after a new event. Each has an earlier time than the one before, as with a
// wrong clock.
func backUpTo(t *testing.T, n *node, disk vfs.FS, dir string) {
	t.Helper()
	n.AddUser("user-" + filepath.Base(dir))
	src := source(n)
	src.Now = func() time.Time {
		return time.Unix(1_800_000_000-int64(n.store.Position().Behind(engine.Position{})), 0)
	}
	d, err := NewDirectory(disk, dir)
	if err == nil {
		_, err = Make(t.Context(), src, d, nil)
	}
	if err != nil {
		t.Fatal(err)
	}
}

func wantLeft(t *testing.T, disk vfs.FS, dir string, want ...string) {
	t.Helper()
	if got := slices.Sorted(slices.Values(left(t, disk, dir))); !slices.Equal(got, want) {
		t.Fatalf("%s has %q, want %q", dir, got, want)
	}
}

func TestPruneRemovesOnlyOldBackupsOfTheNode(t *testing.T) {
	n, other := openNode(t, vfs.NewMem(), "data"), openNode(t, vfs.NewMem(), "data")
	disk, dir, elsewhere := vfs.Default, t.TempDir(), t.TempDir()
	at := func(name string) string { return filepath.Join(dir, name) }
	must := func(err error) {
		if t.Helper(); err != nil {
			t.Fatal(err)
		}
	}
	backUpTo(t, other, disk, at("other"))
	backUpTo(t, n, disk, filepath.Join(elsewhere, "linked"))
	for _, name := range []string{"old", "noted", "moved", "good", "killed", "damaged", "new", "newer"} {
		backUpTo(t, n, disk, at(name))
	}
	must(os.Symlink(filepath.Join(elsewhere, "linked"), at("link")))
	must(os.Rename(at("moved/store"), filepath.Join(elsewhere, "store")))
	must(os.Symlink(filepath.Join(elsewhere, "store"), at("moved/store")))
	must(os.WriteFile(at("noted/store/notes"), nil, 0o600))
	must(os.WriteFile(at("monday.tar"), nil, 0o600))
	must(os.Mkdir(at("empty"), 0o700))
	must(os.Remove(at("killed/" + manifestName)))
	must(os.Truncate(at("damaged/"+chunksName(1)), 10))

	for _, bad := range []string{"damaged", "killed"} {
		if p, err := Prune(t.Context(), disk, at(bad), Keep{Count: 1}); err == nil || len(p.Removed) > 0 {
			t.Fatalf("after the backup %s: %+v, %v", bad, p, err)
		}
	}
	p, err := Prune(t.Context(), disk, at("new")+"/", Keep{Count: 2, AnyNode: true})
	must(err)
	if !slices.Equal(p.Removed, []string{at("moved"), at("noted"), at("old")}) || len(p.Skipped) != 6 {
		t.Errorf("%+v", p)
	}
	wantLeft(t, disk, dir, "damaged", "empty", "good", "killed", "link", "monday.tar", "moved", "new", "newer", "noted", "other")
	wantLeft(t, disk, at("noted/store"), "notes")
	wantLeft(t, disk, filepath.Join(elsewhere, "store"), "00000001.pieces")
	for _, name := range []string{"good", "link", "new", "newer", "other"} {
		_, err := verifyDirectory(t, disk, at(name))
		must(err)
	}
}

func TestPruneAfterTheNodeHasANewID(t *testing.T) {
	disk := vfs.NewMem()
	backUpTo(t, openNode(t, disk, "first"), disk, "all/before")
	a, err := OpenDirectory(disk, "all/before")
	if err == nil {
		_, _, err = Restore(t.Context(), a, "second", storage.Options{FS: disk, Memory: 4 << 20, Reserve: -1}, nil, nil)
	}
	if err != nil {
		t.Fatal(err)
	}
	backUpTo(t, openNode(t, disk, "second"), disk, "all/after")
	for i, keep := range []Keep{{Count: 1}, {Count: 1, AnyNode: true}} {
		if p, err := Prune(t.Context(), disk, "all/after", keep); err != nil || len(p.Removed) != i {
			t.Errorf("%+v: %+v, %v", keep, p, err)
		}
	}
}

// TestPruneInterrupted stops the disk at each operation in turn, as a kill does, and also cuts the power.
func TestPruneInterrupted(t *testing.T) {
	n, start := openNode(t, vfs.NewMem(), "data"), vfs.NewCrashableMem()
	for _, name := range []string{"a", "b", "c", "d"} {
		backUpTo(t, n, start, "all/"+name)
	}
	for limit, finished := 0, false; !finished; limit++ {
		disk, ops := start.CrashClone(vfs.CrashCloneCfg{}), 0
		failing := errorfs.Wrap(disk, errorfs.InjectorFunc(func(errorfs.Op) error {
			if ops++; ops > limit {
				return errorfs.ErrInjected
			}
			return nil
		}))
		_, _ = Prune(t.Context(), failing, "all/d", Keep{Count: 2})
		finished = ops <= limit
		for _, after := range []vfs.FS{disk.CrashClone(vfs.CrashCloneCfg{UnsyncedDataPercent: 50, RNG: rand.New(rand.NewPCG(1, uint64(limit)))}), disk} {
			for _, name := range []string{"a", "b", "c", "d"} {
				names, _ := after.List("all/" + name)
				if name < "c" && (!slices.Contains(names, manifestName) || slices.Contains(names, removingName)) {
					continue
				}
				if _, err := verifyDirectory(t, after, "all/"+name); err != nil {
					t.Fatalf("stopped after %d operations: %s: %v", limit, name, err)
				}
			}
			if _, err := Prune(t.Context(), after, "all/d", Keep{Count: 2}); err != nil {
				t.Fatal(err)
			}
			for _, name := range []string{"a", "b"} {
				if names, _ := after.List("all/" + name); len(names) > 0 {
					t.Fatalf("stopped after %d operations and repeated: %s still has %q", limit, name, names)
				}
			}
		}
	}
}

func TestPruneThroughALink(t *testing.T) {
	home := t.TempDir()
	backUpTo(t, openNode(t, vfs.NewMem(), "data"), vfs.Default, filepath.Join(home, "a"))
	noError(t, os.Symlink("a", filepath.Join(home, "latest")))
	if p, err := Prune(t.Context(), vfs.Default, filepath.Join(home, "latest"), Keep{Count: 1}); err != nil || len(p.Removed) > 0 {
		t.Errorf("%+v, %v", p, err)
	}
}

func TestPruneChecksAttachments(t *testing.T) {
	testenv.Long(t, "it writes several backups with large files")
	src, _ := filled(t)
	home := t.TempDir()
	at := func(name string) string { return filepath.Join(home, name) }
	create := func(name string, share bool) {
		d, err := NewDirectory(vfs.Default, at(name))
		if noError(t, err); share {
			noError(t, d.Share(t.Context()))
		}
		src.Have = d.Have()
		_, err = Make(t.Context(), src, d, nil)
		noError(t, err)
	}
	create("a", false)
	create("incomplete", false)
	if p, err := Prune(t.Context(), vfs.Default, at("incomplete"), Keep{Count: 1}); err == nil || len(p.Removed) > 0 {
		t.Fatalf("after an incomplete backup: %+v, %v", p, err)
	}
	src.Fetch = func(context.Context, engine.FileHash) (io.ReadSeekCloser, error) {
		noError(t, os.WriteFile(at("lost"), []byte("lost"), 0o600))
		return os.Open(at("lost"))
	}
	create("changed", false)
	create("new", false)
	parts, err := filepath.Glob(at("changed/files/*.00000003"))
	noError(t, err)
	noError(t, os.WriteFile(parts[0], []byte("x"), 0o600))
	if p, err := Prune(t.Context(), vfs.Default, at("new"), Keep{Count: 2}); err != nil || len(p.Removed) > 0 || len(p.Skipped) != 2 {
		t.Fatalf("after a damaged and an incomplete backup: %+v, %v", p, err)
	}
	create("sharing", true)
	_, err = Prune(t.Context(), vfs.Default, at("sharing"), Keep{Count: 2})
	noError(t, err)
	wantLeft(t, vfs.Default, home, "lost", "new", "sharing")
}
