package nemesis

import (
	"slices"
	"testing"
)

// Ann pins ID1 and ID3, and unpins ID3. She has also pinned ID4, which she has deleted.
func TestCheckPins(t *testing.T) {
	for _, c := range []struct {
		name   string
		pinned []string
		want   []string
	}{
		{"all is well", []string{"ID1"}, nil},
		{"a pin is lost", nil, []string{"1 lost"}},
		{"a removed pin returns", []string{"ID1", "ID3"}, []string{"1 lost"}},
		{"a deleted message stays pinned", []string{"ID1", "ID4"}, []string{"1 invented"}},
	} {
		s := newStory()
		for i, w := range [][2]string{{"ID1", on}, {"ID3", on}, {"ID3", off}, {"ID4", on}} {
			s.op(0, Op{Seq: 9 + i, Kind: pin, Room: hall, Message: w[0], Value: w[1], Base: 1})
		}
		s.a.Nodes[0].pins, s.a.Nodes[1].pins = map[string]bool{"ID1": true}, map[string]bool{}
		for _, id := range c.pinned {
			s.a.Nodes[1].pins[id] = true
		}
		if v := Check(&s.h, &s.a); !slices.Equal(v.Guilty(), c.want) {
			t.Errorf("%s: found %v, want %v: %q", c.name, v.Guilty(), c.want, v.Details)
		}
	}
}
