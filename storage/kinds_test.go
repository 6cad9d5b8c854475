package storage_test

import (
	"bytes"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/storage"
	"github.com/klatch-chat/klatch/storage/backup"
)

// notInRoomCopy lists the kinds that have no effect on a restored room, each with the reason.
var notInRoomCopy = map[engine.Kind]string{
	engine.KindNodeKey:      "belongs to a node",
	engine.KindUserCreated:  "accounts stay as the running node has them",
	engine.KindUserUpdated:  "accounts stay as the running node has them",
	engine.KindAccountSet:   "the running node decides which accounts still exist",
	engine.KindTokenIssued:  "belongs to an account",
	engine.KindTokenRevoked: "belongs to an account",
	engine.KindBlocked:      "belongs to an account",
	engine.KindUserBanned:   "applies to all rooms",
	engine.KindNetBanned:    "applies to all rooms",
	engine.KindInvited:      "invites to the server, not to a room",
	engine.KindGroupInvited: "invites to the server, not to a room",
	engine.KindInviteTaken:  "invites to the server, not to a room",
}

// TestEveryEventKind tries all 256 numbers, so it finds a new kind as soon as that has a payload. It
// takes each kind out of a history, and expects every part of the store to notice.
func TestEveryEventKind(t *testing.T) {
	history := storage.ModelHistory(1, 1000)
	whole := storeWith(t, history, 0)
	views, rooms := viewsOf(t, whole), roomCopies(t, whole)
	if r, err := whole.Check(t.Context(), storage.CheckOptions{}); err != nil || !r.OK() {
		t.Fatalf("check: %+v, %v", r.Findings, err)
	}
	var file bytes.Buffer
	_, err := whole.Export(t.Context(), &file, storage.ExportOptions{Everything: true, Secrets: true})
	succeed(t, err)
	export, imported := file.String(), storeWith(t, nil, 0)
	_, err = imported.Import(t.Context(), &file, nil)
	succeed(t, err)
	if viewsOf(t, imported) != views {
		t.Error("export: an import has other views")
	}

	for n := range 256 {
		kind := engine.Kind(n)
		if engine.NewPayload(kind) == nil {
			continue
		}
		t.Run(fmt.Sprintf("%T", engine.NewPayload(kind)), func(t *testing.T) {
			without, found := slices.Clone(history), false
			for i, e := range history {
				if e.Kind != kind {
					continue
				}
				without[i], found = &engine.Event{Origin: e.Origin, Seq: e.Seq, Stamp: e.Stamp, Kind: engine.KindLost}, true
				_, rest, ok := strings.Cut(export, fmt.Sprintf(`"seq":%d,"id":"%s"`, e.Seq, e.ID()))
				if line, _, _ := strings.Cut(rest, "\n"); !ok || strings.Contains(line, `"data":`) || strings.Contains(line, `"extra":`) {
					t.Fatalf("export: the fields have no names (portable/table.go): %s", line)
				}
			}
			if !found {
				t.Fatal("model: the generator never emits it (generate_test.go)")
			}
			other := storeWith(t, without, 0)
			if viewsOf(t, other) == views {
				t.Error("views: it changes none (Tx.derive)")
			}
			if r, err := storeWith(t, history, kind).Check(t.Context(), storage.CheckOptions{}); err != nil || r.OK() {
				t.Errorf("check: it accepts a store without the views of this kind (%v)", err)
			}
			switch ignored, reason := roomCopies(t, other) == rooms, notInRoomCopy[kind]; {
			case ignored && reason == "":
				t.Error("room restore: it is ignored. Copy it (backup/room.go), or add it to notInRoomCopy")
			case !ignored && reason != "":
				t.Errorf("room restore: it has an effect, but is exempt: %s", reason)
			}
		})
	}
}

func succeed(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func storeWith(t *testing.T, events []*engine.Event, skip engine.Kind) *storage.Store {
	t.Helper()
	s, err := storage.Open("data", storage.Options{FS: vfs.NewMem(), Memory: 16 << 20})
	succeed(t, err)
	t.Cleanup(func() { succeed(t, s.Close()) })
	storage.AppendAll(t, s, events, skip)
	return s
}

// viewsOf returns a dump without the log and the notes of unknown events.
func viewsOf(t *testing.T, s *storage.Store) string {
	t.Helper()
	var dump strings.Builder
	succeed(t, s.Dump(&dump))
	lines := strings.Split(dump.String(), "\n")
	return strings.Join(slices.DeleteFunc(lines, regexp.MustCompile(`^[LZ] `).MatchString), "\n")
}

// roomCopies returns the events that restore every room, as text.
func roomCopies(t *testing.T, s *storage.Store) string {
	t.Helper()
	rooms, err := s.Rooms(engine.ID{}, 1000)
	succeed(t, err)
	var text strings.Builder
	for _, id := range rooms {
		room, err := s.Room(id)
		succeed(t, err)
		if room.Direct {
			continue
		}
		c := backup.RoomCopy{Room: id, Name: room.Name, Origin: 2, Now: func() time.Time { return time.Unix(1_800_000_000, 0) }}
		succeed(t, c.Events(t.Context(), s, func(e *engine.Event) error {
			_, err := fmt.Fprintf(&text, "%d %s %x\n", e.Kind, e.User, e.Data)
			return err
		}))
	}
	return text.String()
}
