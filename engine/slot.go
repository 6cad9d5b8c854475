package engine

import (
	"reflect"
	"sync/atomic"
)

// Slot returns the engine's one place for a *T, which is nil at first. A feature keeps its service there,
// under a type of its own, so that the engines of one process share nothing.
func Slot[T any](e *Engine) *atomic.Pointer[T] {
	key := reflect.TypeFor[T]()
	slot, ok := e.slots.Load(key)
	if !ok {
		slot, _ = e.slots.LoadOrStore(key, new(atomic.Pointer[T]))
	}
	return slot.(*atomic.Pointer[T])
}
