// Package recent has a bounded map that keeps the entries in use.
package recent

import "sync"

// Map keeps two generations of entries, and drops the older one when the newer one is full. Reading an
// entry moves it to the newer one. A Map is safe for concurrent use.
type Map[K comparable, V any] struct {
	size int

	mu        sync.RWMutex
	cur, prev map[K]V
}

// New returns a map with at most size entries in each generation.
func New[K comparable, V any](size int) *Map[K, V] { return &Map[K, V]{size: size, cur: map[K]V{}} }

// Get returns the value of a key, if the map has it.
func (m *Map[K, V]) Get(key K) (V, bool) {
	m.mu.RLock()
	value, ok := m.cur[key]
	old := false
	if !ok {
		value, old = m.prev[key]
	}
	m.mu.RUnlock()
	if old {
		m.Put(key, value)
	}
	return value, ok || old
}

// Put sets the value of a key.
func (m *Map[K, V]) Put(key K, value V) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.putLocked(key, value)
}

// GetOrCreate returns the value of a key, which it creates first if there is none.
func (m *Map[K, V]) GetOrCreate(key K, create func() V) V {
	m.mu.Lock()
	defer m.mu.Unlock()
	value, ok := m.cur[key]
	if ok {
		return value
	}
	if value, ok = m.prev[key]; !ok {
		value = create()
	}
	m.putLocked(key, value)
	return value
}

func (m *Map[K, V]) putLocked(key K, value V) {
	if len(m.cur) >= m.size {
		m.cur, m.prev = map[K]V{}, m.cur
	}
	m.cur[key] = value
}

// Clear removes all entries.
func (m *Map[K, V]) Clear() {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.cur, m.prev = map[K]V{}, nil
}

// Len returns the number of entries in both generations together.
func (m *Map[K, V]) Len() int {
	m.mu.RLock()
	defer m.mu.RUnlock()
	return len(m.cur) + len(m.prev)
}
