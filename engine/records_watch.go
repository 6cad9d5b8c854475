package engine

import "sync"

// Watch returns a channel that receives a value after records of this type may have changed, on this
// node or another. Several changes may cause only one value. stop ends the watch.
func (t RecordType[T]) Watch(e *Engine) (changed <-chan struct{}, stop func()) {
	c := make(chan struct{}, 1)
	e.watchers.types.Store(c, t.Name)
	return c, func() { e.watchers.types.Delete(c) }
}

type recordWatchers struct {
	types sync.Map // the name of a type, by channel
}

func (w *recordWatchers) note(ev *Event) {
	if p, ok := ev.Payload.(*RecordSet); ok {
		w.wake(func(typ string) bool { return typ == p.Type })
	}
}

// wake never blocks.
func (w *recordWatchers) wake(changed func(typ string) bool) {
	for c, typ := range w.types.Range {
		if changed(typ.(string)) {
			select {
			case c.(chan struct{}) <- struct{}{}:
			default:
			}
		}
	}
}
