package nemesis

import (
	"slices"
	"strings"
	"testing"
	"time"
)

// After her acknowledged marker at ID1, Ann sends ID2 without an ack, which is lost, and ID3 when
// all is quiet. Views 0 and 1 are of both nodes before ID3, views 2 and 3 after it.
func TestCheckMarkers(t *testing.T) {
	const key = hall + "/" + ann
	backUp := func(s *story, id string) {
		s.h.backups = []backup{{before: &NodeAnswers{}, restored: &NodeAnswers{Marks: map[string]string{key: id}}}}
	}
	for _, c := range []struct {
		name  string
		want  []string
		spoil func(s *story, v []markerView)
	}{
		{"a marker without an ack may be lost", nil, func(*story, []markerView) {}},
		{"a peer may still show it", nil, func(_ *story, v []markerView) { v[1].shown[key] = "ID2" }},
		{"a node shows a marker that nobody sent", []string{"1 invented"}, func(_ *story, v []markerView) { v[1].shown[key] = "ID4" }},
		{"a node shows the marker of another user", []string{"1 invented"}, func(s *story, _ []markerView) { s.a.Nodes[0].Marks[hall+"/"+ben] = "ID2" }},
		{"a log has a marker that nobody sent", []string{"1 invented"}, func(_ *story, v []markerView) { v[2].logged[key] = []string{"ID0", "ID3"} }},
		{"a stored marker moves back", []string{"1 lost"}, func(_ *story, v []markerView) { v[0].logged[key] = []string{"ID2", "ID1"} }},
		{"a pending marker hides the loss of an acknowledged one", []string{"1 lost"}, func(_ *story, v []markerView) {
			v[0].logged[key], v[0].shown[key] = nil, "ID2"
		}},
		{"the last marker is shown and never stored", []string{"1 lost"}, func(_ *story, v []markerView) { v[3].logged[key] = []string{"ID1"} }},
		{"the last marker is not shown", []string{"1 lost"}, func(s *story, _ []markerView) { s.a.Nodes[1].Marks[key] = "ID2" }},
		{"a marker that a backup has is lost", []string{"2 lost"}, func(s *story, _ []markerView) { backUp(s, "ID2") }},
		{"it may be lost with a disk", nil, func(s *story, _ []markerView) { backUp(s, "ID2"); s.wipe() }},
		{"a backup has a marker that nobody sent", []string{"1 invented"}, func(s *story, _ []markerView) { backUp(s, "ID0") }},
		{"a read finds a pending marker below an acknowledged one", []string{"1 stale"}, func(s *story, _ []markerView) {
			s.read.Seq, s.read.Saw = 12, "ID2"
			s.read.Of = s.op(0, Op{Seq: 11, Kind: Mark, Room: hall, Value: "ID3", Base: 1})
		}},
		{"a read finds a marker that nobody sent", []string{"1 invented"}, func(s *story, _ []markerView) {
			s.read.Seq, s.read.Of, s.read.Saw = 11, s.mark, "ID4"
		}},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := newStory()
			view := func(node int, start time.Duration, logged ...string) markerView {
				return markerView{node, start, map[string][]string{key: logged}, map[string]string{key: slices.Max(logged)}}
			}
			lost := s.op(0, Op{Seq: 9, Kind: markAsync, Room: hall, Value: "ID2"})
			lost.Outcome = Unknown
			last := s.op(0, Op{Seq: 10, Kind: markAsync, Room: hall, Value: "ID3"})
			s.a.markers = []markerView{view(0, lost.End, "ID1"), view(1, lost.End, "ID1"), view(0, last.End, "ID1", "ID3"), view(1, last.End, "ID1", "ID3")}
			for _, n := range s.a.Nodes {
				n.Marks[key] = "ID3"
			}
			c.spoil(s, s.a.markers)
			v := Check(&s.h, &s.a)
			if got := v.Guilty(); !slices.Equal(got, c.want) {
				t.Errorf("found %v, want %v\n%s", got, c.want, strings.Join(v.Details, "\n"))
			}
		})
	}
}
