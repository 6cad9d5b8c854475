package storage

import (
	"bytes"
	"errors"
	"math/rand/v2"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"

	"github.com/klatch-chat/klatch/engine"
)

// aged is a store at one point of its life. Tests change copies of it.
type aged struct {
	name string
	disk *vfs.MemFS
	log  map[string]bool
	at   engine.Position
}

var agedOnce []aged

// agedStores returns a store that has long been in use, one that has just been restored, one just
// imported, and one that was started once. All have the same events.
func agedStores(t *testing.T) []aged {
	t.Helper()
	if agedOnce != nil {
		return agedOnce
	}
	w := newWorld(21, 2, 1500, 200)
	rng := rand.New(rand.NewPCG(21, 21))
	used := vfs.NewMem()
	const sessions = 5
	for i := range uint64(sessions) {
		s := openAs(t, used, w.origins[0], nil)
		at := w.end()
		for _, o := range w.origins {
			at = at.With(o, at.Seq(o)*(i+1)/sessions)
		}
		apply(t, s, w, at, rng)
		if i == 1 {
			if _, err := s.Compact(t.Context(), nil); err != nil {
				t.Fatal(err)
			}
		}
		if err := s.Close(); err != nil {
			t.Fatal(err)
		}
	}
	s := openMem(t, cloneOf(t, used))
	chunks, export := takeChunks(t, s, chunkSize), exportOf(t, s, wholeExport)
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	restored := vfs.NewMem()
	r, err := Restore("data", Options{FS: restored, Memory: minMemory})
	for _, c := range chunks {
		if err == nil {
			err = r.Write(c)
		}
	}
	if err == nil {
		err = r.Finish()
	}
	if err != nil {
		t.Fatal(err)
	}
	imported := vfs.NewMem()
	s = openMem(t, imported)
	if _, err := s.Import(t.Context(), bytes.NewReader(export), nil); err != nil {
		t.Fatal(err)
	}
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	once := vfs.NewMem()
	s = openAs(t, once, w.origins[0], nil)
	apply(t, s, w, w.end(), rng)
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	list := []aged{
		{name: "long in use", disk: used},
		{name: "just restored", disk: restored},
		{name: "just imported", disk: imported},
		{name: "started once", disk: once},
	}
	for i := range list {
		s := openMem(t, cloneOf(t, list[i].disk))
		list[i].log, list[i].at = logOf(t, s), s.Position()
		if err := s.Close(); err != nil {
			t.Fatal(err)
		}
	}
	agedOnce = list
	return list
}

func cloneOf(t *testing.T, disk vfs.FS) *vfs.MemFS {
	t.Helper()
	to := vfs.NewMem()
	if ok, err := vfs.Clone(disk, to, "data", "data", vfs.CloneSync); !ok || err != nil {
		t.Fatal(ok, err)
	}
	return to
}

// TestMistakesAtEveryAge: what people and disks do to the directory of a stopped or running node costs
// nothing but what is damaged, and is reported, however old the store is. TestManifestDamage and
// TestFlippedBytes try damage at every place of it.
func TestMistakesAtEveryAge(t *testing.T) {
	sequential(t)
	later := openMem(t, vfs.NewMem())
	defer later.Close()
	for i, a := range agedStores(t) {
		if i == 0 {
			s := openMem(t, cloneOf(t, a.disk))
			if _, err := later.Import(t.Context(), bytes.NewReader(exportOf(t, s, wholeExport)), nil); err != nil {
				t.Fatal(err)
			}
			s.Close()
			newPoster(later).batch(t, 5)
		}
		t.Run(a.name, func(t *testing.T) {
			t.Run("a block is lost", a.losesBlock)
			t.Run("the directory is removed", a.losesDirectory)
			t.Run("an import is cut", func(t *testing.T) { a.cutImport(t, exportOf(t, later, ExportOptions{After: a.at})) })
			t.Run("the disk is full", a.fullDisk)
		})
	}
}

// losesBlock has a disk that cannot read a block of the largest table: what is left can be exported
// and backed up, and what is missing is counted.
func (a aged) losesBlock(t *testing.T) {
	mem, path, size := cloneOf(t, a.disk), "", 0
	for _, name := range tablesIn(t, mem) {
		if b := contents(t, mem, "data/"+name); len(b) > size {
			path, size = "data/"+name, len(b)
		}
	}
	var bad int64
	disk := errorfs.Wrap(mem, errorfs.InjectorFunc(func(op errorfs.Op) error {
		if op.Path == path && op.Kind == errorfs.OpFileReadAt && op.Offset <= bad && bad < op.Offset+4096 {
			return syscall.EIO
		}
		return nil
	}))
	var s *Recovered
	for part := 1; part < 8 && (s == nil || s.Report.Missing == 0); part++ { // until the block has events, not only views
		if s != nil {
			noError(t, s.Close())
		}
		bad = int64(size * part / 8)
		s = must(OpenRecovered(t.Context(), "data", Options{FS: disk, Memory: minMemory}, nil))
	}
	defer s.Close()
	got := logOf(t, s.Store)
	a.compare(t, got, s.Report)
	if s.Report.Missing == 0 {
		t.Error("nothing is missing: the test damages nothing")
	}
	if again := logOf(t, imported(t, exportOf(t, s.Store, wholeExport))); len(again) != len(got) {
		t.Errorf("the export has %d events, and the store %d", len(again), len(got))
	}
	copied := openMem(t, vfs.NewMem())
	defer copied.Close()
	install(t, copied, takeChunks(t, s.Store, chunkSize), chunkSize)
	if again := logOf(t, copied); len(again) != len(got) {
		t.Errorf("the backup has %d events, and the store %d", len(again), len(got))
	}
}

// losesDirectory moves the directory away while the store is open: it takes no more writes.
func (a aged) losesDirectory(t *testing.T) {
	now, dir := time.Now(), filepath.Join(t.TempDir(), "data")
	if _, err := vfs.Clone(a.disk, vfs.Default, "data", dir); err != nil {
		t.Fatal(err)
	}
	s, err := Open(dir, Options{Memory: minMemory, Now: func() time.Time { return now }})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	if err := vfs.Default.Rename(dir, dir+".old"); err != nil {
		t.Fatal(err)
	}
	now = now.Add(time.Second)
	if _, err := s.Begin(); !errors.Is(err, engine.ErrUnavailable) || !strings.Contains(err.Error(), "removed or replaced") {
		t.Error(err)
	}
}

// cutImport interrupts the import of what came later. The store says so until the rest is there.
func (a aged) cutImport(t *testing.T, file []byte) {
	disk := cloneOf(t, a.disk)
	s := openMem(t, disk)
	defer func() { s.Close() }()
	cut := file[:bytes.LastIndexByte(file[:len(file)*2/3], '\n')+1]
	if r, err := s.Import(t.Context(), bytes.NewReader(cut), nil); err == nil || r.Events == 0 {
		t.Fatalf("%+v, %v", r, err)
	}
	s.Close()
	s = openMem(t, disk)
	if err := s.ImportComplete(); !errors.Is(err, ErrCutImport) {
		t.Errorf("a part of the import: %v", err)
	}
	_, err := s.Import(t.Context(), bytes.NewReader(file), nil)
	if err = errors.Join(err, s.ImportComplete()); err != nil {
		t.Error(err)
	}
}

// fullDisk opens the store on a full disk: to serve it is refused at once, to read it works.
func (a aged) fullDisk(t *testing.T) {
	disk := &spaceFS{FS: cloneOf(t, a.disk), free: 4096}
	if s, err := Open("data", Options{FS: disk, Memory: minMemory}); !errors.Is(err, ErrFull) {
		t.Errorf("opened %v with %v", s != nil, err)
	}
	s, err := Open("data", Options{FS: disk, Memory: minMemory, ReadOnly: true})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	if !s.Position().Equal(a.at) {
		t.Errorf("the store is at %v, not %v", s.Position(), a.at)
	}
}
