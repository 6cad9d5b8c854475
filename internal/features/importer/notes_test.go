package importer

import (
	"bytes"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/klatch-chat/klatch/internal/core"
	"github.com/klatch-chat/klatch/internal/features/accounts"
	"github.com/klatch-chat/klatch/internal/features/importer/record"
	"github.com/klatch-chat/klatch/internal/features/moderation"
)

// No room keeps the name of an erased person, whether this version or an earlier one has imported their notes.
func TestNotesLoseTheirOwnersName(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSite(t)
		const ada = "ada.lovelace"
		earlier := func(name string, members ...string) record.Room {
			return record.Room{Key: name, Name: name, Access: record.Private, Members: members, Moderators: members}
		}
		by := func(author, room string) record.Message {
			return record.Message{Ref: record.Ref{Time: time.Now().Add(-time.Hour)}, Room: room, Author: author, Text: "milk"}
		}
		titled := earlier("notes-"+ada+"-1f", ada, "bob")
		titled.Title = "notes-" + ada
		s.bring(chat{
			people: []string{ada, "bob"},
			rooms: []record.Room{
				{Key: "self", Title: ada, Access: record.Direct, Members: []string{ada}},
				earlier("notes-"+ada, ada), titled, earlier("notes-bob", "bob"), earlier("notes-board", ada, "bob"),
			},
			messages: []record.Message{by(ada, "self"), by(ada, "notes-"+ada), by(ada, titled.Key), by("bob", "notes-bob"), by("bob", "notes-board")},
		})
		notes := must(s.store.RoomNamed("notes-" + ada))
		must(accounts.DeleteAccount(t.Context(), s.Engine, core.TheOperator, s.user(ada).User))
		must(s.store.Erase(t.Context(), s.Engine.TokenID(), nil)) // before the upgrade

		stop := moderation.StartPurger(s.Engine, slog.Default())
		time.Sleep(time.Minute) // of the bubble's clock
		if err := stop(); err != nil {
			t.Fatal(err)
		}
		must(s.store.Erase(t.Context(), s.Engine.TokenID(), nil))
		for origin, last := range s.store.Position().All() {
			for entry, err := range s.store.Events(origin, 0, last) {
				if ev := must(must(entry, err).Load()); bytes.Contains(ev.Data, []byte(ada)) {
					t.Errorf("the log has %q", ev.Data)
				}
			}
		}
		renamed := must(s.store.Room(notes)).Name
		if !strings.HasPrefix(renamed, "imported-notes-") {
			t.Errorf("the notes are called %s", renamed)
		}
		for _, room := range []string{renamed, "notes-bob", "notes-board"} {
			if len(s.history(room)) != 1 {
				t.Errorf("%s has lost its message", room)
			}
		}
	})
}
