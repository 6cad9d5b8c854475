package nemesis

import (
	"slices"
	"testing"
)

func TestCheckStatus(t *testing.T) {
	for shown, want := range map[string][]string{"new": nil, "old": {"1 lost"}, "": {"1 lost"}} {
		s := newStory()
		for i, value := range []string{"old", "new"} {
			s.op(0, Op{Seq: 9 + i, Kind: statusText, Message: "ann", Value: value, Base: 1})
		}
		s.a.Nodes[0].statuses, s.a.Nodes[1].statuses = map[string]string{"ann": "new"}, map[string]string{"ann": shown}
		if v := Check(&s.h, &s.a); !slices.Equal(v.Guilty(), want) {
			t.Errorf("%q: found %v, want %v: %q", shown, v.Guilty(), want, v.Details)
		}
	}
}
