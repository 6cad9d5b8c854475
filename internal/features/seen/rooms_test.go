package seen_test

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/inbox"
	"github.com/klatch-chat/klatch/internal/features/seen"
)

// The counts of a room equal those of a plain list, whatever is seen, read or marked as unread.
func TestRoomCountsAgainstAList(t *testing.T) {
	s, rng := open(t), rand.New(rand.NewPCG(3, 4))
	var ids []engine.ID
	var weights []engine.Counts
	for i := range 200 {
		who, n, weight := s.bob, engine.NewMessage{Room: s.room, Body: "hello"}, engine.Counts{Unread: 1}
		kind := rng.IntN(10)
		switch {
		case kind < 3:
			n.Body, weight.Mentions = []string{"@ada", "@room", "@ada @room"}[kind], 1
		case kind == 3:
			who, weight = s.ada, engine.Counts{}
		case kind == 4 && i > 0:
			n.Body, n.ReplyTo, n.ThreadOnly, weight = "@ada", ids[0], true, engine.Counts{}
		}
		m, _, err := s.Post(t.Context(), who, n)
		if s.must(m, err); kind == 5 && i > 0 {
			s.must(s.Delete(t.Context(), who, s.room, m.ID))
			weight = engine.Counts{}
		}
		ids, weights = append(ids, m.ID), append(weights, weight)
	}
	setMark := func(id engine.ID) {
		s.must(s.Update(t.Context(), func(u *engine.Update) error {
			return engine.RoomMarks.Set(u, engine.OfUser(s.ada.User), s.room.String(), id)
		}))
	}
	left, marker, mark := slices.Clone(weights), -1, -1
	sum := func(all []engine.Counts) (c engine.Counts) {
		for _, one := range all {
			c = engine.AddCounts(c, one)
		}
		return c
	}
	for step := range 60 {
		switch at := rng.IntN(190); {
		case step >= 30 && step%10 == 0:
			mark, left = rng.IntN(marker), slices.Clone(weights)
			setMark(ids[mark])
			s.must(s.mark(seen.SeenChange{UnreadAfter: ids[mark]}))
		case step%4 == 3:
			marker += 2 + rng.IntN(10)
			s.must(s.MoveMarker(t.Context(), s.ada, s.room, ids[marker], true))
		default:
			through := at + 1 + rng.IntN(8)
			s.must(s.mark(seen.SeenChange{Ranges: span(ids[at], ids[through])}))
			clear(left[at+1 : through+1])
		}
		want, byMarker := sum(left[marker+1:]), sum(weights[marker+1:])
		if mark >= 0 {
			want = sum(left[mark+1:])
		}
		entries, _, err := inbox.List(t.Context(), s.Engine, s.ada, inbox.Filter{}, "", 1)
		s.must(entries, err)
		v := entries[0]
		if v.Unread != want.Unread || v.Mentions != want.Mentions || (v.ByMarker == nil) != (want == byMarker) || v.ByMarker != nil && *v.ByMarker != byMarker {
			t.Fatalf("step %d: got %d, %d and %v by the marker; want %v and %v", step, v.Unread, v.Mentions, v.ByMarker, want, byMarker)
		}
		activity, err := inbox.SelectActivity(t.Context(), s.Engine, s.ada, "", engine.MaxPage, inbox.ActivityOptions{Brief: true})
		s.must(activity, err)
		if listed := slices.DeleteFunc(activity.Items, func(e inbox.ActivityEntry) bool { return !e.Unread || e.Message.ThreadOnly }); len(listed) != want.Mentions {
			t.Fatalf("step %d: the activity has %d unread mentions, want %d", step, len(listed), want.Mentions)
		}
	}
}

func TestReadingMovesTheMark(t *testing.T) {
	s := open(t)
	var ids []engine.ID
	for range 4 {
		ids = append(ids, s.AddPost(s.bob, s.room, "hello").ID)
	}
	s.must(s.MoveMarker(t.Context(), s.ada, s.room, ids[3], false))
	s.must(s.Update(t.Context(), func(u *engine.Update) error {
		return engine.RoomMarks.Set(u, engine.OfUser(s.ada.User), s.room.String(), ids[1])
	}))
	for i, want := range []int{2, 2, 1, 0} {
		s.must(s.MoveMarker(t.Context(), s.ada, s.room, ids[i], false))
		entries, _, err := inbox.List(t.Context(), s.Engine, s.ada, inbox.Filter{}, "", 1)
		if s.must(entries, err); entries[0].Unread != want {
			t.Errorf("after reading message %d, %d are unread, want %d", i, entries[0].Unread, want)
		}
	}
}
