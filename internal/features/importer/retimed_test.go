package importer

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/importer/record"
)

func directMessages(rows string) appTables {
	return appTables{"users": threeUsers, "messages": "id,from,to,text,created_at,reply_to,reply_to_created_at\n" + rows}
}

// bringByTime imports as earlier releases did, which found a message only by its id and time together.
func (s appSite) bringByTime(a appTables) {
	x := s.read(a)
	old := must(NewExport(Options{Format: "SQL"}))
	defer old.Close()
	for _, p := range x.request(false).People {
		must(0, old.Person(p))
	}
	for _, r := range x.request(false).Rooms {
		must(0, old.Room(r))
	}
	must(0, x.spool.each(func(m *record.Message) error {
		m.UniqueKey, m.Aliases = false, nil
		return old.Message(*m)
	}))
	must(old.Run(s.t.Context(), Target{Node: s.node}))
}

func TestTablesMessageWithAnotherTime(t *testing.T) {
	for name, again := range map[string]string{
		"as UTC":               "hi,2024-05-17T09:30:00Z",
		"in Nepal, and edited": "hello,2024-05-17T09:30:00+05:45",
		"in Hawaii":            "hi,2024-05-17T09:30:00-10:00",
		"with milliseconds":    "hi,2024-05-17T09:30:00.123+09:00",
		"a year earlier":       "hi,2023-05-02T01:02:03Z",
	} {
		t.Run(name, func(t *testing.T) {
			s := newAppSite(t)
			s.bringByTime(directMessages("1,1,2,hi,2024-05-17T09:30:00+09:00,,\n"))
			_, sent, _ := strings.Cut(again, ",")
			later := directMessages("1,1,2," + again + ",,\n2,2,1,new,2024-06-01T00:00:00Z,1," + sent + "\n")
			x := s.read(later)
			must(x.Run(t.Context(), Target{Node: s.node, DryRun: true}))
			wantCount(t, &x.Report, record.KindMessage, Count{Imported: 1, Present: 1})
			r := s.bring(later)
			wantCount(t, r, record.KindMessage, Count{Imported: 1, Present: 1})
			s.wantReported(r, KeepsTime)

			room := s.direct("1", "2")
			s.wantPosts(room, "hi", "new")
			posts := must(s.store.History(room, engine.Range{Limit: 2}, engine.ID{})).Items
			if posts[1].ReplyTo != posts[0].ID || posts[1].At.Std().Month() != time.June {
				t.Errorf("the reply is %+v", posts[1])
			}

			s.undo(later)
			s.wantPosts(room)
			wantCount(t, s.bring(later), record.KindMessage, Count{Imported: 2})
		})
	}
}

// Equal texts at the same minute of other hours are other messages, and so is an id in another room.
func TestTablesSimilarMessagesAreImported(t *testing.T) {
	s := newAppSite(t)
	var rows string
	for hour := range 5 {
		rows += fmt.Sprintf("%d,1,2,ok,2024-05-17T0%d:30:00Z,,\n", hour, hour)
		wantCount(t, s.bring(directMessages(rows)), record.KindMessage, Count{Imported: 1, Present: hour})
	}
	wantCount(t, s.bring(directMessages("1,1,3,ok,2024-05-17T07:30:00Z,,\n")), record.KindMessage, Count{Imported: 1})
}

func TestTablesDeletedMessageStaysDeletedInAnotherZone(t *testing.T) {
	s := newAppSite(t)
	s.bring(directMessages("1,1,2,oops,2024-05-17T09:30:00+02:00,,\n"))
	room := s.direct("1", "2")
	s.happen(engine.KindDeleted, room, s.signIn("1").User, &engine.Deleted{Message: must(s.store.Last(room))})
	wantCount(t, s.bring(directMessages("1,1,2,oops,2024-05-17T09:30:00Z,,\n")), record.KindMessage, Count{Present: 1})
	s.wantPosts(room)
}

func TestTablesUndoRemovesCopiesInAllZones(t *testing.T) {
	s := newAppSite(t)
	asUTC := directMessages("1,1,2,hi,2024-05-17T09:30:00Z,,\n")
	s.bringByTime(directMessages("1,1,2,hi,2024-05-17T09:30:00+02:00,,\n"))
	s.bringByTime(asUTC)
	room := s.direct("1", "2")
	s.wantPosts(room, "hi", "hi")
	s.undo(asUTC)
	s.wantPosts(room)
}
