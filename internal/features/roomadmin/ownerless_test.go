package roomadmin_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/features/accounts"
	"github.com/klatch-chat/klatch/internal/features/bans"
	"github.com/klatch-chat/klatch/internal/features/guests"
	"github.com/klatch-chat/klatch/internal/features/roomadmin"
	"github.com/klatch-chat/klatch/internal/features/rooms"
	"github.com/klatch-chat/klatch/internal/testenv/enginetest"
)

func stored(_ engine.Receipt, err error) {
	if err != nil {
		panic(err)
	}
}

func result[T any](v T, r engine.Receipt, err error) T {
	stored(r, err)
	return v
}

func wantOwnerless(t *testing.T, e *engine.Engine, who *engine.Identity, want ...string) {
	t.Helper()
	var got []string
	for after, more := (engine.ID{}), true; more; more = !after.IsZero() {
		page, next, err := roomadmin.FilterRooms(e, who, feature.ListFilter{Kind: "ownerless"}, after, 1)
		if after = next; err != nil {
			t.Fatal(err)
		}
		for _, r := range page {
			got = append(got, r.Name)
		}
	}
	if !slices.Equal(got, want) {
		t.Errorf("the rooms without an owner are %q, want %q", got, want)
	}
}

func TestOwnerlessRoomsAreListedAndRepaired(t *testing.T) {
	n, ctx := enginetest.Open(t, engine.Config{}), t.Context()
	e, root, bob := n.Engine, n.AddAdmin("root"), n.AddUser("bob")
	var owner *engine.Identity
	var room engine.ID
	for name, lose := range map[string]func(){
		"left":    func() { stored(rooms.Leave(ctx, e, owner, room)) },
		"demoted": func() { stored(roomadmin.AdminSetMember(ctx, e, root, room, owner.User, engine.RoleModerator)) },
		"removed": func() { stored(accounts.DeleteAccount(ctx, e, root, owner.User)) },
		"banned":  func() { stored(bans.Ban(ctx, e, root, engine.Ban{User: owner.User})) },
		"self-deleted": func() {
			stored(accounts.DeleteOwnAccount(ctx, e, owner, false, func(*engine.Batch) error { return nil }))
		},
		"disabled": func() {
			result(accounts.ChangeAccount(ctx, e, root, owner.User, accounts.AccountChange{Disabled: new(true)}))
		},
		"guest": func() {
			stored(e.Write(ctx, func(b *engine.Batch) error { return guests.Set(b, owner.User, root.User, true, false) }))
		},
	} {
		owner = n.AddUser(name)
		room = result(rooms.CreateRoom(ctx, e, owner, rooms.NewRoom{Name: name, Private: true})).ID
		stored(rooms.SetMember(ctx, e, owner, room, bob.User, engine.RoleModerator))
		wantOwnerless(t, e, root)
		lose()
		wantOwnerless(t, e, root, name)
		if role, err := e.Store().Role(room, bob.User); role != engine.RoleModerator {
			t.Errorf("%s: the moderator has become %s, %v", name, role, err)
		}
		stored(roomadmin.AdminSetMember(ctx, e, root, room, bob.User, engine.RoleOwner))
		wantOwnerless(t, e, root)
		if _, err := e.Readable(root, room); err == nil {
			t.Errorf("%s: the repair has let the administrator in", name)
		}
	}
}

func TestRoomsThatNeedNoOwner(t *testing.T) {
	n, ctx := enginetest.Open(t, engine.Config{}), t.Context()
	e, root, ann := n.Engine, n.AddAdmin("root"), n.AddUser("ann")
	result(rooms.DirectRoom(ctx, e, ann, []engine.ID{root.User}))
	result(roomadmin.AdminCreateRoom(ctx, e, root, engine.ID{}, rooms.NewRoom{Key: "order-7"}))
	old, hall := n.AddRoom("old", ann), n.AddRoom("hall", ann)
	stored(rooms.Leave(ctx, e, ann, old))
	stored(rooms.Leave(ctx, e, ann, hall))
	var last engine.ID
	for i := range engine.MaxPage + 1 {
		last = result(accounts.AddAccount(ctx, e, root, accounts.NewAccount{Username: fmt.Sprint("user", i)})).ID
		stored(roomadmin.AdminSetMember(ctx, e, root, hall, last, engine.RoleMember))
	}
	wantOwnerless(t, e, root, "old", "hall")
	stored(roomadmin.ArchiveRoom(ctx, e, root, old, true))
	stored(roomadmin.AdminSetMember(ctx, e, root, hall, last, engine.RoleOwner)) // on the second page of members
	wantOwnerless(t, e, root)
}
