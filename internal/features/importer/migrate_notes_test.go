package importer

import (
	"bytes"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/accounts"
	"github.com/klatch-chat/klatch/internal/features/importer/record"
	"github.com/klatch-chat/klatch/internal/features/roomadmin"
)

const ada = "ada.lovelace"

func ownedRoom(name string, members ...string) record.Room {
	return record.Room{Key: name, Name: name, Access: record.Private, Members: members, Moderators: members}
}

// planAsV3 stores a plan as v0.3.0 did, without a manifest.
func (s *site) planAsV3(rooms ...record.Room) map[string]Room {
	p := must(s.decide(s.t.Context(), planRequest{
		People: []record.Person{{Key: ada, Identity: ada, Username: ada}, {Key: "bob", Identity: "bob", Username: "bob"}}, Rooms: rooms,
	}, false))
	must(0, s.Server.write(&p.log, writeEvents))
	return p.Rooms
}

func (s *site) deleteUser(name string) {
	must(accounts.DeleteAccount(s.t.Context(), s.Engine, engine.TheOperator, s.user(name).User))
}

func (s *site) rename(room, name string) {
	must(roomadmin.AdminUpdateRoom(s.t.Context(), s.Engine, engine.TheOperator, must(s.store.RoomNamed(room)), engine.RoomChange{Name: &name}))
}

func (s *site) migrate() { must(0, migrateNotes(s.t.Context(), s.Engine, planCache{})) }

func (s *site) eraseNow() { must(s.store.Erase(s.t.Context(), s.Engine.TokenID(), nil)) }

func (s *site) logHas(text string) bool {
	for origin, last := range s.store.Position().All() {
		for entry, err := range s.store.Events(origin, 0, last) {
			if bytes.Contains(must(must(entry, err).Load()).Data, []byte(text)) {
				return true
			}
		}
	}
	return false
}

func TestChannelsKeepTheirNames(t *testing.T) {
	s := newSite(t)
	c := chat{people: []string{ada, "bob"}, rooms: []record.Room{
		ownedRoom("notes-board", ada), ownedRoom("notes-team", ada, "bob"), ownedRoom("notes-draft", ada),
		{Key: "self", Title: ada, Access: record.Direct, Members: []string{ada}},
	}}
	for _, r := range c.rooms {
		c.messages = append(c.messages, say(r.Key, ada, 1, "milk"))
	}
	s.bring(c)
	s.rename("notes-draft", "final")
	s.deleteUser(ada)
	s.eraseNow()
	s.migrate()
	s.eraseNow()
	for _, name := range []string{"notes-board", "notes-team", "final", "notes"} {
		s.wantBodies(name, "milk")
	}
	if !s.logHas("notes-draft") || s.logHas(ada) {
		t.Error("the log must have the channel's earlier name, and not the person's")
	}
}

func TestNotesLoseTheirOwnersName(t *testing.T) {
	for _, steps := range []string{"migrate delete erase", "delete", "delete erase"} {
		t.Run(steps, func(t *testing.T) {
			s := newSite(t)
			notes := func(key, topic string) record.Room {
				r := ownedRoom("notes-"+ada, ada)
				r.Key, r.Topic = key, topic
				return r
			}
			topical, titled := ownedRoom("notes-topical", ada), ownedRoom("notes-titled", ada)
			topical.Topic, titled.Title = "minutes", "Minutes"
			rooms := s.planAsV3(notes("D1", ""), notes("D2", ""), notes("D3", ""), notes("direct,"+ada, "to do"), topical, titled,
				ownedRoom("notes-bob", "bob"), ownedRoom("notes-board", ada), ownedRoom("notes-team", ada, "bob"))
			s.rename(rooms["D3"].Name, "diary")
			_, _, err := accounts.ChangeAccount(t.Context(), s.Engine, engine.TheOperator, s.user(ada).User, accounts.AccountChange{Username: new("countess")})
			must(0, err)
			for step := range strings.FieldsSeq(steps + " migrate erase") {
				map[string]func(){"migrate": s.migrate, "erase": s.eraseNow, "delete": func() { s.deleteUser("countess") }}[step]()
			}
			if s.logHas(ada) {
				t.Error("the log has the person's name")
			}
			for key, r := range rooms {
				want := r.Name
				if undecidable := key == "notes-board" && steps == "delete erase"; key == "D3" {
					want = "diary"
				} else if strings.Contains(r.Name, ada) || undecidable {
					want = fmt.Sprintf("imported-notes-%x", r.ID[12:])
				}
				if got := must(s.store.Room(r.ID)).Name; got != want {
					t.Errorf("%s is called %s, want %s", key, got, want)
				}
			}
			before := s.store.Position()
			if s.migrate(); !s.store.Position().Equal(before) {
				t.Error("a repeated migration stored an event")
			}
		})
	}
}

func TestMigrationFollowsDeletions(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSite(t)
		id := s.planAsV3(ownedRoom("notes-bob", "bob"))["notes-bob"].ID
		defer must(startMigration(s.Engine, nil))()
		changed, stop := erasedNames.Watch(s.Engine)
		defer stop()
		synctest.Wait()
		began := time.Now() // of the bubble's clock
		s.deleteUser("bob")
		select {
		case <-changed:
		case <-time.After(time.Minute):
		}
		if name := must(s.store.Room(id)).Name; strings.Contains(name, "bob") {
			t.Errorf("after %s the room is called %s", time.Since(began), name)
		}
	})
}
