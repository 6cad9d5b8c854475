package nemesis

import (
	"slices"
	"testing"
)

// ID3 and the deleted ID4 reply to ID1. Ann unfollows that thread, and reads it up to ID3.
func TestCheckThreads(t *testing.T) {
	for _, c := range []struct {
		name  string
		spoil func(*threadSummary, *threadState)
		want  []string
	}{
		{"all is well", func(*threadSummary, *threadState) {}, nil},
		{"a deleted reply counts", func(s *threadSummary, _ *threadState) { s.Replies++ }, []string{"1 bad thread"}},
		{"the last reply is deleted", func(s *threadSummary, _ *threadState) { s.Last.ID = "ID4" }, []string{"1 bad thread"}},
		{"a participant is missing", func(s *threadSummary, _ *threadState) { s.Participants = nil }, []string{"1 bad thread"}},
		{"she follows again", func(_ *threadSummary, s *threadState) { s.Following = true }, []string{"1 lost"}},
		{"her marker is lost", func(_ *threadSummary, s *threadState) { s.LastRead = "" }, []string{"1 lost"}},
		{"her marker has moved on", func(_ *threadSummary, s *threadState) { s.LastRead = "ID4" }, []string{"1 invented"}},
	} {
		s := newStory()
		s.op(0, Op{Seq: 9, Kind: follow, Room: hall, Message: "ID1", Value: off, Base: 1})
		s.op(0, Op{Seq: 10, Kind: readThread, Room: hall, Message: "ID1", Value: "ID3", Base: 1})
		for i := range s.a.Nodes {
			n := &s.a.Nodes[i]
			m, state := byID(n.Rooms[hall]), threadState{LastRead: "ID3"}
			m["ID3"].root, m["ID4"].root = "ID1", "ID1"
			m["ID1"].thread = threadSummary{1, struct{ ID string }{"ID3"}, []string{m["ID3"].User}}
			if i == 1 {
				c.spoil(&m["ID1"].thread, &state)
			}
			n.threads = map[register]threadState{{subject: "ID1"}: state}
		}
		if v := Check(&s.h, &s.a); !slices.Equal(v.Guilty(), c.want) {
			t.Errorf("%s: found %v, want %v: %q", c.name, v.Guilty(), c.want, v.Details)
		}
	}
}
