package engine

import (
	"slices"
	"sync"
)

// Outlet writes what sessions have been sent. The committer holds it while it
// publishes a batch and answers its writers, so that an ack shares a write with
// the events before it.
type Outlet interface {
	// Hold lets frames gather. Only one goroutine calls it, and Release after it.
	Hold()
	// Release has the frames written. Where they are few the caller writes them
	// itself, and no other goroutine has to be woken. An idle caller writes more. It must
	// never wait for a reader.
	Release(idle bool)
}

// outlets are those of a committer.
type outlets struct {
	mu  sync.Mutex
	all []Outlet // replaced, never changed
}

func (o *outlets) add(outlet Outlet) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if !slices.Contains(o.all, outlet) {
		o.all = append(slices.Clip(o.all), outlet)
	}
}

func (o *outlets) list() []Outlet {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.all
}

// AddOutlet has the committer hold an outlet while it publishes. An outlet
// belongs to one engine.
func (e *Engine) AddOutlet(o Outlet) { e.committer.outlets.add(o) }
