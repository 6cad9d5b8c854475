package bucket

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"
	"sync"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/storage/files"
)

const (
	pointersDir = "latest/"
	maxPointer  = 128     // bytes
	maxCached   = 1 << 14 // pointers; about 2 MB

	// Open requests a content up to this size at once. Of a larger one, players want only ranges.
	smallContent = 1 << 20
)

// pointer names an object in the folder of a content. It is stored as "NAME SIZE".
type pointer struct {
	name string
	size int64
}

func (p pointer) encode() []byte { return fmt.Appendf(nil, "%s %d", p.name, p.size) }

// parsePointer accepts only names that stay inside the folder.
func parsePointer(b []byte) (p pointer, ok bool) {
	name, text, _ := strings.Cut(string(b), " ")
	size, err := strconv.ParseUint(text, 10, 63)
	return pointer{name, int64(size)}, err == nil && name != "" && strings.Trim(name, "0123456789abcdef") == ""
}

// pointers caches the pointers that were used last.
type pointers struct {
	mu    sync.Mutex
	known map[engine.FileHash]pointer
}

func (c *pointers) get(h engine.FileHash) (p pointer, ok bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	p, ok = c.known[h]
	return p, ok
}

func (c *pointers) set(h engine.FileHash, p pointer) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.known == nil {
		c.known = map[engine.FileHash]pointer{}
	}
	for other := range c.known { // evicts at random
		if len(c.known) < maxCached {
			break
		}
		delete(c.known, other)
	}
	c.known[h] = p
}

func (b *Bucket) pointerKey(h engine.FileHash) string {
	return b.prefix + pointersDir + hex.EncodeToString(h[:])
}

func (b *Bucket) readPointer(ctx context.Context, h engine.FileHash) (pointer, error) {
	text, err := b.get(ctx, b.pointerKey(h), maxPointer)
	if err != nil {
		return pointer{}, err
	}
	p, ok := parsePointer(text)
	if !ok {
		return p, engine.ErrNotFound
	}
	return p, nil
}

// writePointer reports no failure: the next reader lists the folder, and tries again.
func (b *Bucket) writePointer(ctx context.Context, h engine.FileHash, p pointer) {
	b.pointers.set(h, p)
	_ = b.put(ctx, b.pointerKey(h), p.encode())
}

// Open implements files.Backend. The content is read while ctx lasts.
func (b *Bucket) Open(ctx context.Context, h engine.FileHash) (io.ReadSeekCloser, error) {
	r := &reader{download: download{b: b, ctx: ctx}, hash: h}
	if err := r.find(); err != nil {
		_ = r.Close()
		return nil, err
	}
	return r, nil
}

// find selects an object: by the cached pointer, by the stored one, or by a listing, which alone can
// say that there is none.
func (r *reader) find() error {
	settled := func(err error) bool { return err == nil || errors.Is(err, files.ErrUnreachable) || r.ctx.Err() != nil }
	cached, ok := r.b.pointers.get(r.hash)
	if ok {
		if err := r.follow(cached); settled(err) {
			return err
		}
	}
	stored, err := r.b.readPointer(r.ctx, r.hash)
	if err == nil {
		if err = engine.ErrNotFound; stored != cached {
			err = r.follow(stored)
		}
	}
	if settled(err) {
		return err
	}
	o, err := r.b.newest(r.ctx, r.hash)
	if err != nil {
		return err
	}
	r.use(o.Key, o.Size)
	if p := (pointer{strings.TrimPrefix(o.Key, r.b.folder(r.hash)), o.Size}); p != stored {
		r.b.writePointer(r.ctx, r.hash, p)
	}
	return nil
}

// follow selects the object of a pointer, if it exists and has that size.
func (r *reader) follow(p pointer) error {
	r.use(r.b.folder(r.hash)+p.name, p.size)
	var size int64
	if p.size <= smallContent {
		if err := r.b.do(r.ctx, r.request); err != nil {
			return err
		}
		size = r.first.Size
	} else {
		info, err := r.b.head(r.ctx, r.key)
		if err != nil {
			return err
		}
		size = info.Size
	}
	if size != p.size {
		return engine.ErrNotFound
	}
	r.b.pointers.set(r.hash, p)
	return nil
}
