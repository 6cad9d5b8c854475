package storage

import (
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/storage/portable"
)

// ExportOptions say what an export contains. The zero value is the whole log as views show it,
// without secrets.
type ExportOptions struct {
	After      engine.Position // leave out the events up to this position
	Through    engine.Position // the last position to export; zero: the present one
	Everything bool            // include bodies that no view shows
	Secrets    bool            // include what authenticates people, such as password hashes
	Program    string          // the version of klatch, for the header
}

// Export writes the events of the log to w in the format of package portable. It exports the
// store as it is at the call, without later writes. If the store is closed meanwhile, Export
// fails.
func (s *Store) Export(ctx context.Context, w io.Writer, o ExportOptions) (portable.Trailer, error) {
	h, err := s.exportHeader(o)
	if err != nil {
		return portable.Trailer{}, err
	}
	c, err := s.eventReader(h.After, h.Position, h.Bodies == portable.BodiesShown)
	if err != nil {
		return portable.Trailer{}, err
	}
	t, err := c.export(ctx, w, h)
	s.damage.met(err)
	return t, errors.Join(err, c.close())
}

func (s *Store) exportHeader(o ExportOptions) (portable.Header, error) {
	h := portable.Header{
		Version: portable.Version, Program: o.Program, Node: s.origin.String(),
		At: engine.Time(s.space.now().UnixMilli()), After: o.After, Position: s.Position(),
		Bodies: portable.BodiesShown, Secrets: o.Secrets,
	}
	if o.Everything {
		h.Bodies = portable.BodiesAll
	}
	if !h.Position.Covers(o.Through) {
		return h, refusedField("through", "this node lacks some events that the export must contain")
	}
	if !o.Through.Equal(engine.Position{}) {
		h.Position = o.Through
	}
	if !h.Position.Covers(o.After) {
		return h, refusedField("after", "this node has not reached the position at which the export starts")
	}
	return h, nil
}

func refusedField(field, message string) error {
	return &engine.Error{Code: engine.CodeInvalidField, Message: message, Fields: []engine.FieldError{{Field: field, Code: "malformed"}}}
}

func (c *eventReader) export(ctx context.Context, w io.Writer, h portable.Header) (portable.Trailer, error) {
	out, err := portable.NewWriter(w, h)
	if err != nil {
		return portable.Trailer{}, err
	}
	out.Doubt(doubtPost)
	a := c.prefetcher()
	defer a.close()
	for {
		events, err := a.next()
		if errors.Is(err, io.EOF) {
			return out.Close()
		}
		if err != nil {
			return portable.Trailer{}, fmt.Errorf("read the log: %w", err)
		}
		for i := range events {
			if err := out.Event(&events[i].Event, events[i].redactions); err != nil {
				return portable.Trailer{}, err
			}
		}
		if err := ctx.Err(); err != nil {
			return portable.Trailer{}, err
		}
	}
}

// doubtPost refuses a post that cannot be read, because no node can have accepted it. Other
// events that this version cannot read may come from a later version.
func doubtPost(e *engine.Event) error {
	if e.Kind != engine.KindPosted {
		return nil
	}
	post := *e
	if err := decodePayload(&post); err != nil {
		return fmt.Errorf("read the log: event %s/%d: its message cannot be read: %w", e.Origin, e.Seq, err)
	}
	return nil
}

// prefetcher reads the next window while the caller writes the one before it: reading takes
// about as long as writing.
type prefetcher struct {
	read chan prefetched // what has been read
	free chan *window    // windows to read into
	stop chan struct{}   // closed by close
	last *window         // the window that the writer has
}

type prefetched struct {
	w   *window
	err error
}

func (c *eventReader) prefetcher() *prefetcher {
	a := &prefetcher{read: make(chan prefetched), free: make(chan *window, 2), stop: make(chan struct{})}
	a.free <- new(window)
	a.free <- new(window)
	go func() {
		defer close(a.read)
		for {
			select {
			case w := <-a.free:
				if !a.put(prefetched{w, c.next(w)}) {
					return
				}
			case <-a.stop:
				return
			}
		}
	}()
	return a
}

// put hands a window over. It returns false if nothing follows.
func (a *prefetcher) put(r prefetched) bool {
	select {
	case a.read <- r:
		return r.err == nil
	case <-a.stop:
		return false
	}
}

// next returns the next events. They are valid until the next call.
func (a *prefetcher) next() ([]exportedEvent, error) {
	if a.last != nil {
		a.free <- a.last
	}
	r := <-a.read
	a.last = r.w
	return r.w.events, r.err
}

// close stops the reading goroutine and waits for it.
func (a *prefetcher) close() {
	close(a.stop)
	for range a.read {
		continue
	}
}
