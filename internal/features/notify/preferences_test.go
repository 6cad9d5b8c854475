package notify

import (
	"errors"
	"fmt"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/features/rooms"
)

func TestPreferences(t *testing.T) {
	run(t, 3, func(t *testing.T, s *site) {
		hall, other := s.room("hall", 2), s.room("other", 2)
		expect := func(user int, want ...RoomPreferences) {
			t.Helper()
			got, err := preferences(bg, s.call(user, engine.ID{}), feature.None{})
			if err != nil || !reflect.DeepEqual(got.Rooms, append([]RoomPreferences{}, want...)) {
				t.Fatalf("%+v, %v; want %+v", got.Rooms, err, want)
			}
		}
		s.done(changeRoom(bg, s.call(1, hall), RoomPreferencesChange{Level: new(levelAll), ReadUpTo: new(other.String()), Favorite: new(true)}))
		s.done(changeRoom(bg, s.call(1, other), RoomPreferencesChange{Muted: new(true)}))
		changed, err := changeRoom(bg, s.call(1, hall), RoomPreferencesChange{Muted: new(true)})
		s.done(err)
		expect(1, RoomPreferences{hall, levelAll, true, other, true, false}, RoomPreferences{Room: other, Muted: true})
		expect(0)

		before := s.Position()
		s.done(changeRoom(bg, s.call(1, hall), RoomPreferencesChange{Level: new(levelAll), Muted: new(true)}))
		for _, in := range []RoomPreferencesChange{{Muted: new(false), Level: new("loud")}, {Muted: new(false), ReadUpTo: new("yesterday")}} {
			if _, err := changeRoom(bg, s.call(1, hall), in); err == nil {
				t.Errorf("%+v is accepted", in)
			}
		}
		if _, err := changeRoom(bg, s.call(2, hall), RoomPreferencesChange{Level: new(levelAll)}); !errors.Is(err, engine.ErrForbidden) {
			t.Errorf("a user who is no member: %v", err)
		}
		if !s.Position().Equal(before) {
			t.Error("a request that changes nothing has written")
		}

		s.done(rooms.DeleteRoom(bg, s.Engine, s.who(0), other))
		s.done(rooms.Leave(bg, s.Engine, s.who(1), hall))
		expect(1)
		s.done(rooms.Join(bg, s.Engine, s.who(1), hall))
		expect(1, changed)
		s.done(changeRoom(bg, s.call(1, hall), RoomPreferencesChange{new("default"), new(false), new(""), new(false), nil}))
		expect(1)
	})
}

func TestQuietHours(t *testing.T) {
	night, noon := &QuietHours{"22:00", "07:00", "Europe/Berlin", nil}, &QuietHours{"12:00", "13:30", "Asia/Kolkata", nil}
	weekend := &QuietHours{"12:00", "13:00", "Europe/Berlin", []string{"sat", "sun"}}
	for _, c := range []struct {
		hours *QuietHours
		utc   string
		quiet bool
	}{
		{night, "2026-01-10 20:59", false}, {night, "2026-01-10 21:00", true}, {night, "2026-01-11 05:59", true}, {night, "2026-01-11 06:00", false},
		{night, "2026-07-10 20:00", true}, {night, "2026-07-11 05:00", false}, // summer time
		{weekend, "2026-01-09 22:59", false}, {weekend, "2026-01-09 23:00", true}, {weekend, "2026-01-11 22:59", true}, {weekend, "2026-01-11 23:00", false},
		{weekend, "2026-01-12 11:00", true},
		{noon, "2026-01-10 06:29", false}, {noon, "2026-01-10 06:30", true}, {noon, "2026-01-10 08:00", false},
	} {
		at, err := time.Parse("2006-01-02 15:04", c.utc)
		if err != nil || c.hours.check() != nil || c.hours.covers(at) != c.quiet {
			t.Errorf("%v at %s UTC: quiet should be %v", c.hours, c.utc, c.quiet)
		}
	}
	for _, q := range []QuietHours{
		{"22:00", "07:00", "UTC", []string{"Saturday"}}, {"22:00", "07:00", "UTC", weekdays},
		{"7:00", "08:00", "UTC", nil}, {"22:00", "24:00", "UTC", nil}, {"22:00", "22:00", "UTC", nil},
		{"22:00", "07:00", "", nil}, {"22:00", "07:00", "Local", nil}, {"22:00", "07:00", "Europe", nil}, {"22:00", "07:00", "Europe/./Berlin", nil},
	} {
		if q.check() == nil {
			t.Errorf("%v is accepted", q)
		}
	}
}

func TestPreferencesAmongFormerRooms(t *testing.T) {
	run(t, 2, func(t *testing.T, s *site) {
		var want []RoomPreferences
		for i := range 3 * recordsPage {
			room := s.room(fmt.Sprint("room-", i), 2)
			if s.done(changeRoom(bg, s.call(1, room), RoomPreferencesChange{Muted: new(true)})); i%7 == 0 {
				want = append(want, RoomPreferences{Room: room, Muted: true})
			} else {
				s.done(rooms.Leave(bg, s.Engine, s.who(1), room))
			}
		}
		slices.SortFunc(want, func(a, b RoomPreferences) int { return a.Room.Compare(b.Room) })
		if got, err := preferences(bg, s.call(1, engine.ID{}), feature.None{}); err != nil || !reflect.DeepEqual(got.Rooms, want) {
			t.Errorf("%+v, %v; want %+v", got.Rooms, err, want)
		}
	})
}
