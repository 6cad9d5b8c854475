package nemesis

import (
	"slices"
	"testing"
)

// Ann bans two accounts, and lifts the ban of the second.
func TestCheckRoomBans(t *testing.T) {
	for _, c := range []struct {
		name         string
		banned, want []string
	}{
		{"all is well", []string{"eve"}, nil},
		{"a ban is lost", nil, []string{"1 lost"}},
		{"a lifted ban returns", []string{"eve", "sam"}, []string{"1 lost"}},
	} {
		s := newStory()
		for i, w := range [][2]string{{"eve", on}, {"sam", on}, {"sam", off}} {
			s.op(0, Op{Seq: 9 + i, Kind: roomBan, Room: hall, Message: w[0], Value: w[1], Base: 1})
		}
		s.a.Nodes[0].bans, s.a.Nodes[1].bans = map[string]bool{hall + "/eve": true}, map[string]bool{}
		for _, name := range c.banned {
			s.a.Nodes[1].bans[hall+"/"+name] = true
		}
		if v := Check(&s.h, &s.a); !slices.Equal(v.Guilty(), c.want) {
			t.Errorf("%s: found %v, want %v: %q", c.name, v.Guilty(), c.want, v.Details)
		}
	}
}
