package api

import (
	"bytes"
	"compress/gzip"
	"context"
	"io"
	"sync"
	"sync/atomic"

	"github.com/andybalholm/brotli"

	"github.com/klatch-chat/klatch/internal/lib/background"
)

const (
	quickQuality = 5  // of Brotli: as fast as gzip, and a tenth larger than the best
	brotliWindow = 18 // bits. It holds the largest script; more only takes memory.
)

// compressor compresses each asset once, when a client first requests it. The start costs
// nothing, and a node keeps only the forms that its clients use.
//
// Brotli's best quality needs 0.4 s and 20 MB for the page's script. So the first clients receive
// a quick draft, while one goroutine of low priority makes the best form. Doing that at the start
// would cost every node seconds of CPU, and a build step would not run in a plain go build.
type compressor struct {
	quick  sync.Mutex     // one request compresses at a time, which bounds memory and CPU
	drafts chan *lazyForm // has room for every asset
	cancel context.CancelFunc
	worker sync.WaitGroup
}

// lazyForm is a form that the compressor makes.
type lazyForm struct {
	plain encoded
	made  atomic.Pointer[encoded]
}

// newLazy returns a form without content. Its ETag is weak, because the draft and the best form share it.
func newLazy(coding string, plain encoded) encoded {
	return encoded{coding: coding, etag: `W/"` + coding + "-" + plain.etag[1:], lazy: &lazyForm{plain: plain}}
}

func startCompressor(assets int) *compressor {
	ctx, cancel := context.WithCancel(context.Background())
	c := &compressor{drafts: make(chan *lazyForm, assets), cancel: cancel}
	c.worker.Go(func() {
		for ctx.Err() == nil {
			select {
			case <-ctx.Done():
			case l := <-c.drafts:
				background.Run(l.improve)
			}
		}
	})
	return c
}

// close waits for at most one file.
func (c *compressor) close() {
	c.cancel()
	c.worker.Wait()
}

// fill returns a form with its content, or the uncompressed file if that is hardly larger.
func (c *compressor) fill(form encoded) encoded {
	l := form.lazy
	if l == nil {
		return form
	}
	if made := l.made.Load(); made != nil {
		return *made
	}
	made, first := c.makeOnce(form)
	if first && made.draft {
		c.drafts <- l
	}
	return made
}

func (c *compressor) makeOnce(form encoded) (made encoded, first bool) {
	c.quick.Lock()
	defer c.quick.Unlock()
	l := form.lazy
	if made := l.made.Load(); made != nil {
		return *made, false
	}
	form.content, form.draft = compressAsset(l.plain.content, form.coding, quickQuality), form.coding == "br"
	if len(form.content) > len(l.plain.content)*95/100 {
		form = l.plain
	}
	l.made.Store(&form)
	return form, true
}

func (l *lazyForm) improve() {
	best := *l.made.Load()
	best.content, best.draft = compressAsset(l.plain.content, best.coding, brotli.BestCompression), false
	l.made.Store(&best)
}

func compressAsset(content []byte, coding string, brotliQuality int) []byte {
	var b bytes.Buffer
	var w io.WriteCloser
	if coding == "br" {
		w = brotli.NewWriterOptions(&b, brotli.WriterOptions{Quality: brotliQuality, LGWin: brotliWindow})
	} else {
		w, _ = gzip.NewWriterLevel(&b, gzip.BestCompression) // the level is valid
	}
	_, _ = w.Write(content) // writing to a Buffer cannot fail
	_ = w.Close()
	return bytes.Clone(b.Bytes()) // without the spare capacity
}
