package engine

import "github.com/klatch-chat/klatch/internal/lib/recent"

// Derived caches a value that a feature computes from the store, for each owner. Only the number of values
// is bounded, so each must be small, or the only one of its kind. Declare it once, as a package variable.
type Derived[T any] struct {
	// Build adds to marks what the value depends on, before it reads that.
	Build func(e *Engine, owner ID, marks *Marks) (T, error)

	kind byte // its address is in the keys: an interface would be slow to hash
}

type derivedKey struct {
	kind  *byte
	owner ID
}

type derivedValue struct {
	marks Marks
	value any
}

type derivedCache = recent.Map[derivedKey, derivedValue]

func newDerivedCache() *derivedCache { return recent.New[derivedKey, derivedValue](1 << 14) }

// Get returns the present value. It is shared, so never change it.
func (d *Derived[T]) Get(e *Engine, owner ID) (T, error) {
	key := derivedKey{&d.kind, owner}
	if v, ok := e.derived.Get(key); ok && e.store.Fresh(v.marks...) {
		return v.value.(T), nil
	}
	var marks Marks
	value, err := d.Build(e, owner, &marks)
	if err == nil {
		e.derived.Put(key, derivedValue{marks, value})
	}
	return value, err
}
