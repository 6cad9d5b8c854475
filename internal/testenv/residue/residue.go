// Package residue looks for words in a data directory as somebody with the disk would. Compression
// hides text from grep, so it decodes tables, including overwritten and deleted keys. It shares no code
// with the store that it examines.
package residue

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"slices"
	"strings"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/sstable"
	"github.com/cockroachdb/pebble/v2/vfs"
)

// Find returns "file: word" for each of the words in each file below a directory, or in its name. The
// search index keeps 12 bytes of a word in lower case, so words should be no more than that.
//
// A running node may move data from a listed file to a new one before Find reads it. So Find reads the
// directory again until no file has vanished meanwhile.
func Find(disk vfs.FS, dir string, words ...string) (found []string, err error) {
	const maxPasses = 100
	for range maxPasses {
		names, err := disk.List(dir)
		if err != nil {
			return nil, err
		}
		vanished := false
		for _, name := range names {
			more, err := findIn(disk, disk.PathJoin(dir, name), words)
			if errors.Is(err, fs.ErrNotExist) {
				vanished = true
			} else if err != nil {
				return nil, fmt.Errorf("%s: %w", name, err)
			}
			found = append(found, more...)
		}
		if !vanished {
			slices.Sort(found)
			return slices.Compact(found), nil
		}
	}
	return nil, fmt.Errorf("files in %s keep vanishing", dir)
}

func findIn(disk vfs.FS, path string, words []string) (found []string, err error) {
	info, err := disk.Stat(path)
	switch {
	case err != nil:
		return nil, err
	case info.IsDir():
		return Find(disk, path, words...)
	case !info.Mode().IsRegular():
		return nil, nil
	}
	f, err := disk.Open(path)
	if err != nil {
		return nil, err
	}
	content, err := io.ReadAll(f)
	if err = errors.Join(err, f.Close()); err != nil {
		return nil, err
	}
	look := func(b []byte) {
		for _, word := range words {
			if bytes.Contains(b, []byte(word)) && !slices.Contains(found, path+": "+word) {
				found = append(found, path+": "+word)
			}
		}
	}
	look([]byte(disk.PathBase(path)))
	look(content)
	switch {
	case strings.HasSuffix(path, ".sst") && bytes.HasSuffix(content, []byte(tableMagic)):
		err = eachInTable(content, look)
	case strings.HasSuffix(path, ".log") || strings.Contains(path, "MANIFEST"):
		for _, header := range []int{7, 11, 19} { // a record continues behind the header of the next block
			var joined []byte
			for block := range slices.Chunk(content, 32<<10) {
				joined = append(joined, block[min(header, len(block)):]...)
			}
			look(joined)
		}
	}
	return found, err
}

// tableMagic ends a table that is complete.
const tableMagic = "\xf0\x9f\xaa\xb3\xf0\x9f\xaa\xb3"

// eachInTable calls fn for all keys and values. A scan needs only the name of the store's comparer.
func eachInTable(content []byte, fn func([]byte)) (err error) {
	comparer := *pebble.DefaultComparer
	comparer.Name = "klatch.v1"
	options := &pebble.Options{Comparer: &comparer}
	options.EnsureDefaults()
	r, err := sstable.NewMemReader(content, options.MakeReaderOptions())
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, r.Close()) }()
	ranges, err := r.NewRawRangeDelIter(context.Background(), sstable.NoFragmentTransforms, sstable.NoReadEnv)
	if err != nil {
		return err
	}
	if ranges != nil {
		for span, _ := ranges.First(); span != nil; span, _ = ranges.Next() {
			fn(span.Start)
			fn(span.End)
		}
		ranges.Close()
	}
	it, err := r.NewIter(sstable.NoTransforms, nil, nil, sstable.AssertNoBlobHandles)
	if err != nil {
		return err
	}
	for kv := it.First(); kv != nil && err == nil; kv = it.Next() {
		var value []byte
		value, _, err = kv.Value(nil)
		fn(kv.K.UserKey)
		fn(value)
	}
	return errors.Join(err, it.Close())
}
