package storage

import (
	"crypto/rand"
	"errors"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// slowCompactions makes each write of a compaction take a second.
type slowCompactions struct{ vfs.FS }

type slowOutput struct{ vfs.File }

func (d slowCompactions) Create(name string, c vfs.DiskWriteCategory) (vfs.File, error) {
	f, err := d.FS.Create(name, c)
	if err == nil && c == "pebble-compaction" {
		f = slowOutput{f}
	}
	return f, err
}

func (f slowOutput) Write(p []byte) (int, error) {
	time.Sleep(time.Second)
	return f.File.Write(p)
}

func TestCloseCancelsCompaction(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const keys = 200
		disk, value := vfs.NewMem(), make([]byte, 10<<10)
		s, err := Open("data", Options{FS: slowCompactions{disk}})
		if err != nil {
			t.Fatal(err)
		}
		for round := 0; s.db.Metrics().Compact.NumInProgress == 0; round++ {
			rand.Read(value)
			for i := range keys {
				err = errors.Join(err, s.SetLocal(fmt.Sprint(i), value))
			}
			if err = errors.Join(err, s.db.Flush()); err != nil || round > 50 {
				t.Fatalf("no compaction after %d flushes: %v", round, err)
			}
			synctest.Wait()
		}
		begun := time.Now()
		if err := s.Close(); err != nil || time.Since(begun) > 5*time.Second {
			t.Errorf("Close took %s: %v", time.Since(begun), err)
		}
		if s, err = Open("data", Options{FS: disk}); err != nil {
			t.Fatal(err)
		}
		defer s.Close()
		for i := range keys {
			if got, err := s.Local(fmt.Sprint(i)); string(got) != string(value) {
				t.Fatalf("value %d is lost: %v", i, err)
			}
		}
	})
}
