package nemesis

import (
	"maps"
	"testing"
)

func TestCheckErasure(t *testing.T) {
	h := &History{Faults: []Struck{{Fault: Fault{Trouble: Wipe}}}}
	h.erasure = erasureHistory{residue: []string{"000012.sst: " + wordDeleted}, unchecked: []string{"a gap"}, missing: []*Op{{Level: "one"}, {Level: "local"}}}
	v := Check(h, &Answers{})
	if want := map[Crime]int{badErasure: 2, damagedStore: 1}; !maps.Equal(v.Crimes, want) || v.LostLocal[Post] != 1 {
		t.Errorf("found %v, and %v lost with a disk", v.Crimes, v.LostLocal)
	}
}
