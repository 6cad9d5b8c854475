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

// What TestEveryEventKind reports.
const (
	notInModel = "model: the generator never emits it (generate_test.go)"
	notInViews = "views: it changes none (Tx.derive)"
	notInCheck = "check: it accepts a store without the views of this kind"
	notInRoom  = "room restore: it is ignored. Copy it (internal/restore/roomcopy), or add it to notInRoomCopy"
)

// TestEveryEventKind tries all 256 numbers, so it finds a new kind as soon as that has a payload. It
// takes each kind out of a history, and expects every part of the store to notice. Later events can
// overwrite all of a kind, so it tries several histories.
func TestEveryEventKind(t *testing.T) {
	t.Parallel()
	storage.Sequential(t)
	unproven := map[engine.Kind]map[string]bool{}
	for n := range 256 {
		if kind := engine.Kind(n); engine.NewPayload(kind) != nil && kind != engine.KindSkipped { // only the store writes that: TestErasureModel
			unproven[kind] = map[string]bool{notInModel: true, notInViews: true, notInCheck: true, notInRoom: true}
		}
	}
	for seed := uint64(0); seed < 30 && len(unproven) > 0; seed++ {
		h := newHistory(t, seed)
		for kind, faults := range unproven {
			t.Run(fmt.Sprintf("%d/%T", seed, engine.NewPayload(kind)), func(t *testing.T) { h.ruleOut(t, kind, faults) })
			if len(faults) == 0 {
				delete(unproven, kind)
			}
		}
	}
	for kind, faults := range unproven {
		for fault := range faults {
			t.Errorf("%T: %s", engine.NewPayload(kind), fault)
		}
	}
}

// history is a list of events, and what each part of the store makes of it.
type history struct {
	events               []*engine.Event
	views, rooms, export string
}

func newHistory(t *testing.T, seed uint64) *history {
	t.Helper()
	events := storage.ModelHistory(seed, 300)
	s, imported := storeWith(t, events, 0), storeWith(t, nil, 0)
	if !passesCheck(t, s) {
		t.Fatal("check: it reports damage in a healthy store")
	}
	var file bytes.Buffer
	_, err := s.Export(t.Context(), &file, storage.ExportOptions{Everything: true, Secrets: true})
	succeed(t, err)
	h := &history{events, viewsOf(t, s), roomCopies(t, s), file.String()}
	_, err = imported.Import(t.Context(), &file, nil)
	succeed(t, err)
	if viewsOf(t, imported) != h.views {
		t.Error("export: an import has other views")
	}
	return h
}

// ruleOut deletes the faults that this history disproves for a kind.
func (h *history) ruleOut(t *testing.T, kind engine.Kind, faults map[string]bool) {
	without := slices.Clone(h.events)
	for i, e := range h.events {
		if e.Kind != kind {
			continue
		}
		delete(faults, notInModel)
		without[i] = &engine.Event{Origin: e.Origin, Seq: e.Seq, Stamp: e.Stamp, Kind: engine.KindLost}
		_, rest, ok := strings.Cut(h.export, fmt.Sprintf(`"seq":%d,"id":"%s"`, e.Seq, e.ID()))
		if line, _, _ := strings.Cut(rest, "\n"); !ok || strings.Contains(line, `"data":`) || strings.Contains(line, `"extra":`) {
			t.Fatalf("export: the fields have no names (portable/table.go): %s", line)
		}
	}
	other := storeWith(t, without, 0)
	if viewsOf(t, other) != h.views {
		delete(faults, notInViews)
	}
	if !passesCheck(t, storeWith(t, h.events, kind)) {
		delete(faults, notInCheck)
	}
	copied, reason := roomCopies(t, other) != h.rooms, notInRoomCopy[kind]
	if copied && reason != "" {
		t.Errorf("room restore: it has an effect, but is exempt: %s", reason)
	}
	if copied || reason != "" {
		delete(faults, notInRoom)
	}
}

func passesCheck(t *testing.T, s *storage.Store) bool {
	t.Helper()
	r, err := s.Check(t.Context(), storage.CheckOptions{})
	succeed(t, err)
	return r.OK()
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
