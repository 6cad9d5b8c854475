package recent

import "testing"

func TestKeepsWhatIsUsed(t *testing.T) {
	m := New[int, int](8)
	m.Put(-1, 1)
	m.Put(-2, 2)
	for i := range 100 {
		m.Put(i, i)
		read, _ := m.Get(-1)
		if kept := m.GetOrCreate(-2, func() int { return 0 }); read != 1 || kept != 2 || m.Len() > 16 {
			t.Fatalf("after %d puts: the values %d and %d, and %d entries", i, read, kept, m.Len())
		}
	}
	if _, ok := m.Get(0); ok {
		t.Error("an unused entry has stayed")
	}
	if m.Clear(); m.Len() != 0 {
		t.Error("entries have outlasted Clear")
	}
}
