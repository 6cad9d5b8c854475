package importer

import (
	"strings"
	"testing"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/importer/record"
	"github.com/klatch-chat/klatch/internal/testenv"
)

func TestUndoneMessagesFillNoPages(t *testing.T) {
	s, c := newSite(t), chat{people: []string{"ann"}, rooms: []record.Room{room("a", record.Public)}}
	for i := range testenv.Rounds(1000, 10_000) {
		if c.messages = append(c.messages, say("a", "ann", i, "old")); i%10 == 9 {
			c.messages[i].Parent = at(0)
		}
	}
	id, list := s.bring(c).Rooms[0].ID, s.history("a")
	s.write("ann", id, list[0].ID)
	s.takeBack(c)
	wantRows := func(want int) {
		t.Helper()
		for _, span := range []engine.Range{{}, {After: engine.MakeID(1, 0)}, {Around: list[500].ID}} {
			span.Collapsed = true
			if page := must(s.Engine.History(s.user("ann"), id, span)); len(page.Items) != want || page.Prev != nil || page.Next != nil {
				t.Errorf("%+v has %d rows between %v and %v, want only %d", span, len(page.Items), page.Prev, page.Next, want)
			}
		}
		if page := must(s.store.NewestCollapsed(id, 0, engine.ID{})); strings.Count(string(page.JSON), `"room"`) != want || page.Prev != nil {
			t.Errorf("the newest page is %s", page.JSON)
		}
	}
	wantRows(2)
	if thread := must(s.store.Replies(id, list[0].ID, engine.Range{}, engine.ID{})); len(thread.Items) != 1 {
		t.Errorf("the thread has %d rows", len(thread.Items))
	}

	// Another node has taken a reply during the undo. Only its root leads to it.
	late := log{origin: 7}
	late.add(s.now(), engine.KindPosted, id, s.user("ann").User, &engine.Posted{Body: "late", ReplyTo: list[1].ID, ThreadOnly: true})
	s.check(s.Server.write(&late, 1))
	wantRows(3)
}
