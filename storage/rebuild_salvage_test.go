package storage

import (
	"bytes"
	"fmt"
	"testing"

	"github.com/cockroachdb/pebble/v2/objstorage/objstorageprovider"
	"github.com/cockroachdb/pebble/v2/sstable"
	"github.com/cockroachdb/pebble/v2/sstable/block"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/testenv"
)

// TestSalvageTable damages what says where the blocks of a table are, such as the index. No message
// of the table is lost, even if index and filter are long.
func TestSalvageTable(t *testing.T) {
	t.Parallel()
	testenv.Long(t, "reads a table of 100,000 messages six times")
	sequential(t)
	s := openMem(t, vfs.NewMem())
	defer s.Close()
	options := s.tables
	options.DisableValueBlocks = false // as in the tables that Pebble writes
	const messages = 100_000
	keyOf := func(i int) []byte {
		return messageKey(engine.MakeID(1, 1), engine.MakeID(engine.Stamp(i+1), 7), subPost)
	}
	valueOf := func(i int) []byte { return fmt.Appendf(nil, "message %d, which has some words of its own", i) }
	f, err := s.guard.FS.Create("data/999999.sst", vfs.WriteCategoryUnspecified)
	if err != nil {
		t.Fatal(err)
	}
	w := sstable.NewWriter(objstorageprovider.NewFileWritable(f), options)
	for i := range messages {
		if err := w.Set(keyOf(i), valueOf(i)); err != nil {
			t.Fatal(err)
		}
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	_, r, err := s.openTable("999999.sst")
	if err != nil {
		t.Fatal(err)
	}
	l, err := r.Layout()
	if err != nil {
		t.Fatal(err)
	}
	if err := r.Close(); err != nil {
		t.Fatal(err)
	}
	whole := contents(t, s.guard.FS, "data/999999.sst")
	for name, h := range map[string]block.Handle{
		"index": l.Index[0], "filter": l.Filter[0].Handle, "value index": l.ValueIndex, "properties": l.Properties, "contents": l.MetaIndex, "footer": l.Footer,
	} {
		if h.Length == 0 {
			t.Errorf("the table has no %s", name)
		}
		b := bytes.Clone(whole)
		b[h.Offset+h.Length/2] ^= 1
		write(t, s.guard.FS, "data/999999.sst", b)
		r, err := s.salvageTable("999999.sst")
		if err != nil {
			t.Errorf("%s: %v", name, err)
			continue
		}
		it, err := r.NewIter(sstable.NoTransforms, nil, nil, sstable.AssertNoBlobHandles)
		if err != nil {
			t.Fatal(err)
		}
		n := 0
		for kv := it.First(); kv != nil; kv = it.Next() {
			if v, _, err := kv.Value(nil); err != nil || !bytes.Equal(v, valueOf(n)) || !bytes.Equal(kv.K.UserKey, keyOf(n)) {
				t.Fatalf("%s: message %d is %q, %v", name, n, v, err)
			}
			n++
		}
		if n != messages {
			t.Errorf("%s: %d messages of %d are left", name, n, messages)
		}
		if err := it.Close(); err != nil {
			t.Error(err)
		}
		if err := r.Close(); err != nil {
			t.Error(err)
		}
	}
}
