package importer

import (
	"context"
	"reflect"
	"strings"
	"testing"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/importer/record"
	"github.com/klatch-chat/klatch/internal/features/rooms"
)

// wantReaders compares which of some accounts can read a word. A name after a minus must not.
func (s *site) wantReaders(word string, names ...string) {
	s.t.Helper()
	for _, name := range names {
		name, barred := strings.CutPrefix(name, "-")
		if n := s.readable(s.user(name))[word]; n > 1 || barred != (n == 0) {
			s.t.Errorf("%s reads %q %d times in\n%s", name, word, n, s.describe())
		}
	}
}

func TestUndoRepairsAnOpenedRoom(t *testing.T) {
	for _, meanwhile := range []string{"written", "closed", "default", "merged", "deleted", "deleted after the undo"} {
		t.Run(meanwhile, func(t *testing.T) {
			s := newSite(t)
			if eve := s.addUser("eve"); meanwhile == "merged" {
				_, _, err := rooms.CreateRoom(t.Context(), s.Engine, eve, rooms.NewRoom{Name: "staff"})
				s.check(err)
			}
			c := chat{[]string{"ann"}, []record.Room{room("staff", record.Public, "ann")}, []record.Message{say("staff", "ann", 1, "root"), say("staff", "ann", 2, "typo"), say("staff", "ann", 3, "pay")}}
			id, list := s.bring(c).Rooms[0].ID, s.history("staff")
			s.join("eve", id)
			s.write("eve", id, list[0].ID)
			_, _, err := s.Engine.Edit(t.Context(), s.user("ann"), id, list[1].ID, "fixed")
			s.check(err)
			c.rooms[0].Access = record.Private
			wantProblem(t, s.bring(c), PublicHere, 1) // the operator may only have forgotten --public
			switch meanwhile {
			case "closed":
				s.change(id, engine.KindRoomUpdated, &engine.RoomUpdated{Private: new(true)})
			case "default":
				s.change(id, engine.KindRoomDetails, &engine.RoomDetails{Default: new(true)})
			case "deleted":
				s.change(id, engine.KindRoomDeleted, &engine.RoomDeleted{})
				wantProblem(t, s.bring(c), RoomDeleted, 1)
			}
			if s.takeBack(c); meanwhile == "deleted after the undo" {
				s.change(id, engine.KindRoomDeleted, &engine.RoomDeleted{})
			}
			before := s.describe()
			planned := must(s.try(c, Target{DryRun: true})).Rooms[0]
			s.wantChat(before)
			if r := s.bring(c).Rooms[0]; !reflect.DeepEqual(r, planned) || !r.Private || (r.ID == id) != (meanwhile == "written" || meanwhile == "closed") {
				t.Errorf("the room is %+v, and in the dry run %+v", r, planned)
			}
			s.wantReaders("root", "ann", "-eve")
			if s.wantReaders("pay", "ann", "-eve"); !strings.HasPrefix(meanwhile, "deleted") {
				s.wantReaders("fixed", "ann", "-eve")
			}
			position := s.store.Position()
			if wantCount(t, s.bring(c), record.KindMessage, Count{Present: 3}); !s.store.Position().Equal(position) {
				t.Error("a rerun has stored events")
			}
		})
	}
}

func TestJoiningWhileARoomCloses(t *testing.T) {
	s, c := newSite(t), chat{[]string{"ann"}, []record.Room{room("staff", record.Public, "ann")}, []record.Message{say("staff", "ann", 1, "pay")}}
	s.addUser("eve")
	id, apply := s.bring(c).Rooms[0].ID, s.Apply
	s.write("ann", id, engine.ID{})
	s.takeBack(c)
	s.Apply = func(ctx context.Context, events []*engine.Event) error {
		s.Apply = apply
		s.join("eve", id)
		return apply(ctx, events)
	}
	c.rooms[0].Access = record.Private
	s.bring(c)
	s.wantReaders("pay", "ann", "-eve")
}

func TestLaterExportKeepsAMemberWhoWasAddedAgain(t *testing.T) {
	s, c := newSite(t), chat{[]string{"ann", "eve"}, []record.Room{room("hr", record.Private, "ann", "eve")}, []record.Message{say("hr", "ann", 1, "pay")}}
	c.rooms[0].Moderators = []string{"ann"}
	id := s.bring(c).Rooms[0].ID
	must(rooms.RemoveMember(t.Context(), s.Engine, s.user("ann"), id, s.user("eve").User))
	must(rooms.SetMember(t.Context(), s.Engine, s.user("ann"), id, s.user("eve").User, engine.RoleMember))
	c.rooms[0].Members = []string{"ann"}
	s.bring(c)
	s.wantReaders("pay", "ann", "eve")
}

func TestKeptMessagesFollowARenamedChannel(t *testing.T) {
	s, c := newSite(t), chat{[]string{"ann"}, []record.Room{room("tea", record.Public)}, []record.Message{say("tea", "ann", 1, "root")}}
	_, _, err := rooms.CreateRoom(t.Context(), s.Engine, s.addUser("eve"), rooms.NewRoom{Name: "tea"})
	s.check(err)
	s.write("eve", s.bring(c).Rooms[0].ID, s.history("tea")[0].ID)
	s.takeBack(c)
	c.rooms[0].Name = "coffee"
	s.bring(c)
	s.wantReaders("root", "ann", "eve")
}
