package storage

import (
	"errors"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/klatch-chat/klatch/engine"
)

// TestI3AvatarOrders: pictures of a user and a room, the room's deletion and their creation come in
// every order. The last picture is the user's, and a deleted room keeps no file.
func TestI3AvatarOrders(t *testing.T) {
	t.Parallel()
	sequential(t)
	user, room := engine.ID{1}, engine.ID{2}
	picture := func(n byte) engine.StoredFile {
		return engine.StoredFile{Hash: engine.FileHash{n}, Size: int64(n)}
	}
	at := func(i int, kind engine.Kind, room engine.ID, payload any) *engine.Event {
		return &engine.Event{Origin: engine.Origin(i + 1), Seq: 1, Stamp: engine.Stamp(i+1) << 16, Kind: kind, Room: room, User: user, Payload: payload}
	}
	set := func(n byte) *engine.AvatarSet { return &engine.AvatarSet{Hash: picture(n).Hash, Size: picture(n).Size} }
	events := []*engine.Event{
		at(0, engine.KindUserCreated, engine.ID{}, &engine.UserCreated{Username: "ann"}),
		at(1, engine.KindAvatarSet, engine.ID{}, set(1)),
		at(2, engine.KindAvatarSet, engine.ID{}, set(2)),
		at(3, engine.KindAvatarSet, room, set(3)),
		at(4, engine.KindRoomDeleted, room, &engine.RoomDeleted{}),
	}
	first := ""
	permute(len(events), func(order []int) {
		s := openMem(t, vfs.NewMem())
		defer s.Close()
		tx, err := s.Begin()
		for _, i := range order {
			if err == nil {
				e := *events[i]
				_, _, err = tx.Append(&e)
			}
		}
		if err == nil {
			err = tx.Commit()
		}
		if err != nil {
			t.Fatal(err)
		}
		var kept []engine.StoredFile
		err = s.NamedFiles(func(f engine.StoredFile) error { kept = append(kept, f); return nil })
		if err != nil || len(kept) != 1 || kept[0] != picture(2) {
			t.Fatalf("I3: in the order %v the store needs %v, %v", order, kept, err)
		}
		u, err := s.User(user)
		if err != nil || u.Avatar != engine.AvatarURL("users", user, picture(2).Hash) {
			t.Fatalf("I3: in the order %v the user is %+v, %v", order, u, err)
		}
		if h, err := s.AvatarOf(user); err != nil || h != picture(2).Hash {
			t.Fatalf("I3: in the order %v the picture is %x, %v", order, h, err)
		}
		if _, err := s.AvatarOf(room); !errors.Is(err, engine.ErrNotFound) {
			t.Fatalf("I3: in the order %v the deleted room has a picture: %v", order, err)
		}
		dump := dumpOf(t, s)
		if first == "" {
			first = dump
		}
		if dump != first {
			t.Fatalf("I3: the order %v gives another store:\n%s\nnot\n%s", order, dump, first)
		}
	})
}
