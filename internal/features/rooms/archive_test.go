package rooms_test

import (
	"slices"
	"testing"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/features/rooms"
	"github.com/klatch-chat/klatch/internal/testenv/enginetest"
)

const archive, bringBack = `{"archived":true}`, `{"archived":false}`

// wantArchive checks the state of the team's room, and whether its owner is offered to change that.
func wantArchive(x *enginetest.Team, archived, offered bool) {
	x.T.Helper()
	r, err := x.Store().Room(x.Tea)
	if err != nil {
		x.T.Fatal(err)
	}
	rights, _, err := rooms.RoomRights(x.Engine, x.Ann, x.Tea)
	if err != nil {
		x.T.Fatal(err)
	}
	if r.Archived != archived || slices.Contains(rights, "archive_room") != offered {
		x.T.Errorf("archived is %v and the rights are %v; want %v, and archive_room: %v", r.Archived, rights, archived, offered)
	}
}

func TestOwnerArchivesAndBringsBack(t *testing.T) {
	x := enginetest.NewTeam(t)
	ann, bob := enginetest.As(x.Ann), enginetest.As(x.Bob)
	x.Succeeds(rooms.SetMember(t.Context(), x.Engine, x.Ann, x.Tea, x.Bob.User, engine.RoleModerator))
	x.Refused(bob, "updateRoom", archive, engine.CodeForbidden)
	x.Refused(ann, "updateRoom", `{"archived":true,"topic":"closed"}`, engine.CodeInvalidField)
	wantArchive(x, false, true)

	x.Do(ann, "updateRoom", archive)
	x.Do(ann, "updateRoom", archive) // a repeated request
	wantArchive(x, true, true)
	x.Refused(bob, "updateRoom", bringBack, engine.CodeForbidden)

	x.Do(ann, "updateRoom", bringBack)
	wantArchive(x, false, true)
	x.AddPost(x.Bob, x.Tea, "open again")
}

func TestOwnerCannotUndoAnAdministrator(t *testing.T) {
	x := enginetest.NewTeam(t)
	ann, admin := enginetest.As(x.Ann), feature.Call{Who: x.Root, Admin: true}
	x.Do(admin, "adminChangeRoom", `{"default":true}`)
	x.Refused(ann, "updateRoom", archive, engine.CodeConflict)
	wantArchive(x, false, false)
	x.Do(admin, "adminChangeRoom", `{"default":false}`)

	for name, steps := range map[string]func(){
		"below /admin": func() { x.Do(admin, "adminChangeRoom", archive) },
		"in the chat":  func() { x.Do(enginetest.As(x.Root), "updateRoom", archive) },
		"after the owner": func() {
			x.Do(ann, "updateRoom", archive)
			x.Do(admin, "adminChangeRoom", archive)
		},
	} {
		t.Log(name)
		steps()
		x.Do(ann, "updateRoom", archive) // must not make it the owner's decision
		x.Refused(ann, "updateRoom", bringBack, engine.CodeForbidden)
		wantArchive(x, true, false)
		x.Do(admin, "adminChangeRoom", bringBack)
	}
}

func TestRoomsThatOwnersCannotArchive(t *testing.T) {
	x := enginetest.NewTeam(t)
	direct := x.IDIn(x.Do(enginetest.As(x.Ann), "openDirectRoom", `{"users":["bob"]}`))
	x.Refused(feature.Call{Who: x.Ann, Room: direct}, "updateRoom", archive, engine.CodeForbidden)

	app := enginetest.OpenAPI(t, enginetest.PlainTokens, func(c *engine.Config) { c.AppMode = true })
	owner := app.Identify("ann")
	room, _, err := rooms.CreateFor(t.Context(), app.Engine, engine.TheOperator, owner.User, rooms.NewRoom{Name: "order"})
	if err != nil {
		t.Fatal(err)
	}
	_, err = rooms.Archive(t.Context(), app.Engine, owner, room, true)
	enginetest.Refusal(t, err, engine.CodeForbidden)
}
