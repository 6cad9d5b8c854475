package picture

import (
	"bytes"
	"fmt"
	"io"
)

// Clean returns a file without its metadata, or nil if there is none to remove. The result
// reads from r. An error says that the file is damaged, or comes from r; it stays a file then.
func Clean(r io.ReaderAt, size int64) (io.Reader, error) {
	in := &source{r: r, size: size}
	name, k, err := in.detect()
	if err != nil || k.clean == nil {
		return nil, err
	}
	turned := upright
	if k.format != 0 {
		m, err := in.measure(k.format)
		if err != nil {
			return nil, fmt.Errorf("measure an image: %w", err)
		}
		turned = m.orientation
	}
	out := &cut{in: in}
	if err := k.clean(out, turned); err != nil {
		return nil, fmt.Errorf("remove the metadata of %s: %w", name, err)
	}
	return out.result(), nil
}

// cut is a file made of spans of another, with other bytes between them.
type cut struct {
	in       *source
	parts    []io.Reader
	from, to int64 // the span that is still growing
	changed  bool
}

// keep appends a span of the source.
func (c *cut) keep(from, to int64) {
	if from != c.to {
		c.flush()
		c.from = from
		c.changed = true
	}
	c.to = to
}

// put appends b in place of a span of the source, and keeps the span if it is the same.
func (c *cut) put(b []byte, from, to int64) {
	if int64(len(b)) == to-from {
		old := make([]byte, len(b))
		if c.in.full(old, from) == nil && bytes.Equal(old, b) {
			c.keep(from, to)
			return
		}
	}
	c.flush()
	c.parts = append(c.parts, bytes.NewReader(b))
	c.from, c.to = to, to
	c.changed = true
}

func (c *cut) flush() {
	if c.to > c.from {
		c.parts = append(c.parts, io.NewSectionReader(c.in.r, c.from, c.to-c.from))
	}
	c.from = c.to
}

func (c *cut) result() io.Reader {
	if !c.changed && c.to == c.in.size {
		return nil
	}
	c.flush()
	return io.MultiReader(c.parts...)
}
