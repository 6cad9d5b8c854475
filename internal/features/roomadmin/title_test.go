package roomadmin_test

import (
	"errors"
	"testing"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/roomadmin"
	"github.com/klatch-chat/klatch/internal/features/rooms"
	"github.com/klatch-chat/klatch/internal/testenv/enginetest"
)

func TestAdministratorsFindRoomsByTitle(t *testing.T) {
	x, ctx := enginetest.NewTeam(t), t.Context()
	create := func(who *engine.Identity, n rooms.NewRoom) engine.ID {
		return result(rooms.CreateRoom(ctx, x.Engine, who, n)).ID
	}
	kitchen := create(x.Ann, rooms.NewRoom{Title: "Team Küche", Private: true})
	create(x.Ann, rooms.NewRoom{Title: "الحديقة"})
	second := create(x.Ann, rooms.NewRoom{Title: "المطبخ"})
	chosen := create(x.Ann, rooms.NewRoom{Name: "c0123", Title: "#1 fans"})
	create(x.Bob, rooms.NewRoom{Name: "impostor", Title: "Tea"})
	for ref, want := range map[string]engine.ID{
		"Team Küche": kitchen, "#TEAM KÜCHE": kitchen, "#team-kuche": kitchen, "المطبخ": second, "#1 fans": chosen, "Tea": x.Tea,
	} {
		got, err := x.FindRoom(ref)
		if err != nil || got != want {
			t.Errorf("%q is %v, %v; want %v", ref, got, err, want)
		}
	}
	create(x.Bob, rooms.NewRoom{Name: "keyless", Title: "key:order-7"})
	for _, ref := range []string{"", "#", "Team", "key:order-7"} {
		if _, err := x.FindRoom(ref); !errors.Is(err, engine.ErrNotFound) {
			t.Errorf("%q: %v", ref, err)
		}
	}

	// Another member's room never takes the place of the private one, also after that is gone.
	create(x.Bob, rooms.NewRoom{Name: "copy", Title: "Team Küche"})
	_, err := x.FindRoom("Team Küche")
	enginetest.Refusal(t, err, engine.CodeConflict)
	stored(rooms.DeleteRoom(ctx, x.Engine, x.Ann, kitchen))
	_, err = x.FindRoom("Team Küche")
	enginetest.Refusal(t, err, engine.CodeConflict)
}

func TestNewNameKeepsARepeatedTitle(t *testing.T) {
	x, ctx := enginetest.NewTeam(t), t.Context()
	room := result(rooms.CreateRoom(ctx, x.Engine, x.Ann, rooms.NewRoom{Title: "Front Hall"})).ID
	stored(roomadmin.AdminUpdateRoom(ctx, x.Engine, x.Root, room, engine.RoomChange{Name: new("hall"), Title: new("Front Hall")}))
	r, err := x.Store().Room(room)
	if err != nil || r.Name != "hall" || r.Title != "Front Hall" {
		t.Errorf("%+v, %v", r, err)
	}
}
