package storage

import (
	"fmt"
	"testing"

	"github.com/klatch-chat/klatch/engine"
)

// BenchmarkScan reads 100,000 accounts or rooms, as a filter of the administration area does.
func BenchmarkScan(b *testing.B) {
	const total = 100_000
	must := func(b *testing.B, err error) {
		b.Helper()
		if err != nil {
			b.Fatal(err)
		}
	}
	s, err := Open(b.TempDir(), Options{})
	must(b, err)
	defer s.Close()
	p := newPoster(s)
	tx, err := s.Begin()
	must(b, err)
	for i := range total {
		user, room := p.next(), p.next()
		user.Kind, user.User, user.Room = engine.KindUserCreated, user.ID(), engine.ID{}
		user.Payload = &engine.UserCreated{Username: fmt.Sprint("user", i), DisplayName: fmt.Sprint("Person ", i)}
		room.Kind, room.User, room.Room = engine.KindRoomCreated, user.User, room.ID()
		room.Payload = &engine.RoomCreated{Direct: true, Private: true}
		for _, e := range []*engine.Event{user, room} {
			e.Data, err = s.EncodePayload(e.Payload)
			must(b, err)
			_, _, err = tx.Append(e)
			must(b, err)
		}
		if i%benchBatch == 0 {
			must(b, tx.Commit())
			tx, err = s.Begin()
			must(b, err)
		}
	}
	must(b, tx.Commit())
	must(b, s.db.Flush())

	b.Run("accounts", func(b *testing.B) {
		for b.Loop() {
			must(b, s.ScanAccounts(engine.ID{}, func(engine.Account) bool { return true }))
		}
	})
	b.Run("rooms", func(b *testing.B) {
		for b.Loop() {
			must(b, s.ScanRooms(engine.ID{}, func(engine.Room) bool { return true }))
		}
	})
}
