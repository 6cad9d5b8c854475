package backup

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/storage"
	"github.com/klatch-chat/klatch/storage/files"
)

// The files that messages name are in parts, so that neither side holds a whole one in memory.
const (
	filesDir = "files"
	partSize = fileSize
)

func partName(h engine.FileHash, n int) string { return fmt.Sprintf("%s/%x.%08d", filesDir, h[:], n) }

// splitPartName is the inverse of partName.
func splitPartName(name string) (h engine.FileHash, n int) {
	sum, part, _ := strings.Cut(strings.TrimPrefix(name, filesDir+"/"), ".")
	_, _ = hex.Decode(h[:], []byte(sum)) // properName has checked it
	n, _ = strconv.Atoi(part)
	return h, n
}

// files writes each content that the snapshot needs, once, except those that the target has. It
// returns the uses of those that it cannot read. Then it adds what exists of rooms on hold.
func (m *making) files(src Source) (lacks []storage.NeededFile, err error) {
	c := &fileCopier{making: m, keep: src.KeepIncomplete, have: map[string]File{}}
	for _, f := range src.Have {
		c.have[f.Name] = f
	}
	if src.Files != nil {
		c.sources = append(c.sources, &fileSource{open: src.Files.Open})
	}
	if src.Fetch != nil {
		c.sources = append(c.sources, &fileSource{open: src.Fetch})
	}
	saved := map[engine.FileHash]bool{}
	for _, f := range m.reads.Files() {
		if _, tried := saved[f.Hash]; !tried {
			if saved[f.Hash], err = c.save(f.StoredFile); err != nil {
				return nil, err
			}
		}
		if !saved[f.Hash] {
			lacks = append(lacks, f)
		}
	}
	if err := c.saveHeld(src.Store, saved); err != nil || len(lacks) == 0 || src.Store.Position().Equal(m.manifest.Position) {
		return lacks, err
	}
	return m.withoutDeleted(src.Store, lacks)
}

// saveHeld copies the contents of rooms on hold that have not been tried. Those of deleted messages
// may have been removed before the hold began, so none counts as missing.
func (c *fileCopier) saveHeld(store Store, tried map[engine.FileHash]bool) error {
	var held []engine.StoredFile
	// A malformed message must not prevent a backup: a check reports it.
	_ = store.HeldFiles(func(f engine.StoredFile) error { held = append(held, f); return c.ctx.Err() })
	missing, causes := c.manifest.Missing, c.manifest.Causes
	for _, f := range held {
		if _, ok := tried[f.Hash]; ok {
			continue
		}
		tried[f.Hash] = true
		if _, err := c.save(f); err != nil {
			return err
		}
	}
	c.manifest.Missing, c.manifest.Causes = missing, causes
	return c.ctx.Err()
}

// fileCopier copies contents into a backup.
type fileCopier struct {
	*making
	sources []*fileSource
	keep    bool
	have    map[string]File
	buf     []byte

	written int   // parts of the current content
	failed  error // of the target
}

// fileSource is one place to look for a content.
type fileSource struct {
	open   func(context.Context, engine.FileHash) (io.ReadSeekCloser, error)
	outage time.Duration // spent on errors since it last worked
}

const (
	// After maxOutage a source gets no more time, because each of thousands of files would wait for
	// its own timeout. It still returns the contents that are on this node's disk.
	maxOutage = time.Minute
	maxCauses = 5
)

var errContent = errors.New("the node's copy is damaged")

// save copies a content from the first source that has it, and reports whether one has.
func (c *fileCopier) save(f engine.StoredFile) (bool, error) {
	if parts := sharedParts(c.have, f); parts != nil {
		c.manifest.Files = append(c.manifest.Files, parts...)
		return true, nil
	}
	c.written = 0
	var causes []error
	for _, from := range c.sources {
		err := c.try(from, f.Hash)
		if fatal := cmp.Or(c.failed, c.ctx.Err()); fatal != nil || err == nil {
			return fatal == nil, fatal
		}
		if errors.Is(err, files.ErrUnreachable) && !c.keep {
			return false, err
		}
		causes = append(causes, err)
	}
	c.manifest.Missing++
	for _, err := range causes {
		c.noteCause(err)
	}
	return false, nil
}

func (c *fileCopier) noteCause(err error) {
	text := err.Error()
	var e *engine.Error
	switch {
	case errors.Is(err, context.Canceled): // the cause of the outage has been noted
		return
	case errors.Is(err, engine.ErrNotFound):
		text = "the node does not have the file"
	case errors.As(err, &e) && e.Err != nil:
		text = e.Err.Error()
	case e != nil:
		text = e.Message
	}
	if len(c.manifest.Causes) < maxCauses && !slices.Contains(c.manifest.Causes, text) {
		c.manifest.Causes = append(c.manifest.Causes, text)
	}
}

func (c *fileCopier) try(from *fileSource, h engine.FileHash) error {
	ctx, cancel := context.WithCancel(c.ctx)
	defer cancel()
	if from.outage >= maxOutage {
		cancel()
		return c.copy(ctx, from, h)
	}
	start := time.Now()
	err := c.copy(ctx, from, h)
	if from.outage += time.Since(start); err == nil || errors.Is(err, engine.ErrNotFound) || errors.Is(err, errContent) {
		from.outage = 0
	}
	return err
}

// copy writes the parts of a content that have not been written yet. A stream cannot take a part
// back, so copy verifies the whole content first, and reads one of several parts twice.
func (c *fileCopier) copy(ctx context.Context, from *fileSource, h engine.FileHash) error {
	var sums []uint32
	var last []byte
	whole := sha256.New()
	err := c.eachPart(ctx, from, h, func(_ int, part []byte) error {
		whole.Write(part)
		sums, last = append(sums, crc32.ChecksumIEEE(part)), part
		return nil
	})
	if err != nil || engine.FileHash(whole.Sum(nil)) != h {
		return cmp.Or(err, errContent)
	}
	write := func(n int, part []byte) error {
		if n > len(sums) || crc32.ChecksumIEEE(part) != sums[n-1] {
			return errContent
		}
		if n > c.written {
			c.written, c.failed = n, c.file(partName(h, n), part)
		}
		return c.failed
	}
	if len(sums) == 1 {
		return write(1, last)
	}
	if err = c.eachPart(ctx, from, h, write); c.written < len(sums) {
		return cmp.Or(err, errContent)
	}
	return nil
}

// eachPart calls fn for each part of a content, from number 1 on. An empty content has one part.
func (c *fileCopier) eachPart(ctx context.Context, from *fileSource, h engine.FileHash, fn func(n int, part []byte) error) error {
	f, err := from.open(ctx, h)
	if err != nil {
		return err
	}
	defer func() { _ = f.Close() }() // it was only read
	if c.buf == nil {
		c.buf = make([]byte, partSize+bytes.MinRead)
	}
	for n := 1; ; n++ {
		part := bytes.NewBuffer(c.buf[:0])
		size, err := part.ReadFrom(io.LimitReader(f, partSize))
		if err == nil && (size > 0 || n == 1) {
			err = fn(n, part.Bytes())
		}
		if err != nil || size < partSize {
			return err
		}
	}
}

// restoreFile adds a part of a file to the new node's files.
func restoreFile(to *storage.Restoration, name string, content []byte) error {
	h, part := splitPartName(name)
	return to.Part(filepath.Join(files.Dir, files.Path(h)), int64(part-1)*partSize, content)
}
