package storage

import (
	"errors"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/klatch-chat/klatch/internal/testenv"
)

func manifestName(t *testing.T, disk vfs.FS) string {
	t.Helper()
	d, err := pebble.Peek("data", disk)
	if err != nil || !d.Exists {
		t.Fatal(d, err)
	}
	return d.ManifestFilename
}

func tablesIn(t *testing.T, disk vfs.FS) []string {
	t.Helper()
	names, err := disk.List("data")
	if err != nil {
		t.Fatal(err)
	}
	names = slices.DeleteFunc(names, func(n string) bool { return !strings.HasSuffix(n, ".sst") })
	slices.Sort(names)
	return names
}

// TestManifestDamage flips bytes all over the list of tables: no message is lost, and where the
// copy is damaged too, or there is none, the store is refused and its tables stay, unless nothing is missing.
func TestManifestDamage(t *testing.T) {
	sequential(t)
	for _, a := range agedStores(t) {
		t.Run(a.name, func(t *testing.T) {
			name := manifestName(t, a.disk)
			size := len(contents(t, a.disk, name))
			places := []int{size - 300, size - 150, size - 60, size - 40}
			for at := 0; at < size; at += 1 + size/testenv.Rounds(3, 20) {
				places = append(places, at)
			}
			for _, at := range places {
				if at < 0 {
					continue
				}
				disk := cloneOf(t, a.disk)
				flip(t, disk, name, int64(at))
				if r, err := Check(t.Context(), "data", Options{FS: disk, Memory: minMemory}, CheckOptions{}); !errors.Is(err, ErrDamaged) {
					t.Fatalf("byte %d : check: %+v, %v", at, r, err)
				}
				s := openMem(t, disk)
				if got := s.Position(); !got.Equal(a.at) {
					t.Fatalf("byte %d : the store is at %v, not %v", at, got, a.at)
				}
				s.Close()
			}
		})
	}
	restored := agedStores(t)[1].disk
	name := manifestName(t, restored)
	for at, size := 0, len(contents(t, restored, name)); at < size; at += testenv.Rounds(17, 1) {
		for _, copied := range []bool{true, false} {
			disk := cloneOf(t, restored)
			tables := tablesIn(t, disk)
			flip(t, disk, name, int64(at))
			if copied {
				flip(t, disk, name+copySuffix, int64(at))
			} else if err := disk.Remove(name + copySuffix); err != nil {
				t.Fatal(err)
			}
			s, err := Open("data", Options{FS: disk, Memory: minMemory})
			if err == nil {
				// If Restore closed before its compaction, the last records add nothing that the store needs.
				whole := reflect.DeepEqual(logOf(t, s), agedStores(t)[1].log)
				err = s.Close()
				if _, damage := Check(t.Context(), "data", Options{FS: disk, Memory: minMemory}, CheckOptions{}); !whole || err != nil || damage != nil {
					t.Fatalf("byte %d, copy %v: opened with its whole log: %v, and %v", at, copied, whole, errors.Join(err, damage))
				}
				continue
			}
			if !errors.Is(err, ErrDamaged) {
				t.Fatalf("byte %d, copy %v: opened %v with %v", at, copied, s != nil, err)
			}
			if now := tablesIn(t, disk); !slices.Equal(now, tables) {
				t.Fatalf("tables %v, before %v", now, tables)
			}
		}
	}
}

// Write-ahead logs that wait for reuse can be larger than all tables of a small store. They must not
// make lost records look like an interrupted flush.
func TestManifestDamageBesideLargeLogs(t *testing.T) {
	sequential(t)
	disk := cloneOf(t, agedStores(t)[1].disk)
	name := manifestName(t, disk)
	write(t, disk, "data/000099.log", make([]byte, 1<<20))
	flip(t, disk, name, 34)
	flip(t, disk, name+copySuffix, 34)
	s, err := Open("data", Options{FS: disk, Memory: minMemory})
	if err == nil {
		s.Close()
	}
	if !errors.Is(err, ErrDamaged) || !strings.Contains(err.Error(), "no intact copy") {
		t.Fatalf("opened with %v", err)
	}
}
