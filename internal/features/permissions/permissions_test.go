package permissions_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/features/moderation"
	"github.com/klatch-chat/klatch/internal/features/permissions"
	"github.com/klatch-chat/klatch/internal/features/roomadmin"
	"github.com/klatch-chat/klatch/internal/features/rooms"
	"github.com/klatch-chat/klatch/internal/features/selfservice"
	"github.com/klatch-chat/klatch/internal/testenv/enginetest"
)

// server is a team in which Cyd is a newcomer, and a member of Tea.
type server struct{ *enginetest.Team }

func newServer(t *testing.T) server {
	x := server{enginetest.NewTeam(t, permissions.Feature, moderation.Feature, moderation.Deleting, selfservice.Feature)}
	x.Succeeds(rooms.SetMember(t.Context(), x.Engine, x.Ann, x.Tea, x.Cyd.User, engine.RoleMember))
	x.write(func(b *engine.Batch) error {
		return engine.Probations.SetIn(b, engine.OfUser(x.Cyd.User), engine.ProbationJoined, x.Cyd.User.Time())
	})
	return x
}

func (x server) write(change func(*engine.Batch) error) {
	x.T.Helper()
	x.Succeeds(x.Write(x.T.Context(), change))
}

func (x server) set(p engine.Permission, least engine.LeastRank) {
	x.T.Helper()
	x.Do(enginetest.As(x.Root), "adminSetPermission", fmt.Sprintf(`{"permission":%q,"least_rank":%q}`, p, least))
}

func (x server) addGuest(name string) *engine.Identity {
	guest := x.AddUser(name)
	x.Do(x.Managing(guest.User), "adminChangeUser", `{"role":"guest"}`)
	return guest
}

// isNewcomerRefusal reports whether an error says for how long a newcomer must wait.
func isNewcomerRefusal(err error) bool {
	if err == nil {
		return false
	}
	refusal := engine.AsError(err)
	return refusal.RetryAfter > 23*time.Hour && slices.Contains(refusal.Fields, engine.FieldError{Field: "user", Code: "newcomer"})
}

func TestEachValueAdmitsItsRanks(t *testing.T) {
	x := newServer(t)
	moderator := x.AddUser("mod")
	x.write(func(b *engine.Batch) error { return b.MakeModerator(moderator.User) })
	callers := []*engine.Identity{x.addGuest("gus"), x.Cyd, x.Bob, moderator, x.Root}
	admitted := func(p engine.Permission) string {
		ranks := []byte("gnmMA")
		for i, who := range callers {
			has, err := x.Has(x.Store(), who, p)
			x.Must(err)
			if !has {
				ranks[i] = '-'
			}
		}
		return string(ranks)
	}

	defaults := map[engine.Permission]string{
		"create_rooms": "--mMA", "invite": "----A", "add_members": "--mMA", "upload": "gnmMA", "start_direct": "g-mMA", "notify_many": "g-mMA", "send_urgent": "--mMA",
		"edit_own": "gnmMA", "delete_own": "gnmMA", "rename": "-nmMA", "choose_name": "gnmMA", "delete_account": "gnmMA", "delete_messages": "gnmMA",
	}
	values := map[engine.LeastRank]string{
		"guest": "gnmMA", "except_newcomers": "g-mMA", "newcomer": "-nmMA", "local": "-nmMA",
		"member": "--mMA", "moderator": "---MA", "admin": "----A", "nobody": "-----",
	}
	for _, p := range engine.Permissions() {
		if got := admitted(p); got != defaults[p] {
			t.Errorf("by default %s admits %s, want %s", p, got, defaults[p])
		}
		rule, err := x.RuleOf(x.Store(), p)
		x.Must(err)
		for _, least := range rule.Choices {
			x.set(p, least)
			if got := admitted(p); got != values[least] {
				t.Errorf("%s for %s admits %s, want %s", p, least, got, values[least])
			}
			// Waiting helps only if members have the permission.
			waits := values[least][1] == '-' && values[least][2] == 'm'
			if err := x.May(x.Store(), x.Cyd, p); isNewcomerRefusal(err) != waits {
				t.Errorf("%s for %s tells a newcomer: %v", p, least, err)
			}
		}
		x.Must(x.May(x.Store(), engine.TheOperator, p))
	}
}

func TestRightsFollowTheTable(t *testing.T) {
	x := newServer(t)
	x.Shows(enginetest.As(x.Bob), "getRights", `["create_room"]`, true)
	x.set(engine.PermitCreateRooms, engine.ForModerators)
	x.set(engine.PermitInvite, engine.ForMembers)
	x.Shows(enginetest.As(x.Bob), "getRights", `["invite"]`, true)
}

func TestInvalidChanges(t *testing.T) {
	x := newServer(t)
	for _, row := range []string{"invite newcomer", "create_rooms guest", "rename guest", "upload local", "upload admins", "fly member"} {
		p, least, _ := strings.Cut(row, " ")
		x.Refused(enginetest.As(x.Root), "adminSetPermission", fmt.Sprintf(`{"permission":%q,"least_rank":%q}`, p, least), engine.CodeInvalidField)
	}
	x.Refused(enginetest.As(x.Ann), "adminSetPermission", `{"permission":"invite","least_rank":"member"}`, engine.CodeForbidden)
}

// v0.7.0 reads these records, and takes every word that it does not know for its strictest value.
func TestRecordsOfReleasedVersions(t *testing.T) {
	x := newServer(t)
	for _, c := range []struct {
		records    engine.RecordType[string]
		key, word  string
		permission engine.Permission
		least      engine.LeastRank
	}{
		{engine.Settings, "create_rooms", "admins", engine.PermitCreateRooms, engine.ForAdmins},
		{engine.Settings, "create_rooms", "moderator", engine.PermitCreateRooms, engine.ForModerators},
		{engine.Settings, "mention_everyone", "moderators", engine.PermitNotifyMany, engine.ForModerators},
		{engine.SelfService, "delete_account", "members", engine.PermitDeleteAccount, engine.ForNewcomers},
		{engine.SelfService, "delete_account", "member", engine.PermitDeleteAccount, engine.ForMembers},
		{engine.SelfService, "rename", "local", engine.PermitRename, engine.ForLocal},
		{engine.SelfService, "choose_name", "nobody", engine.PermitChooseName, engine.ForNobody},
	} {
		x.set(c.permission, c.least)
		word, _, err := c.records.Get(x.Store(), engine.OfServer, c.key)
		x.Must(err)
		least, err := engine.ChosenRank(x.Store(), c.permission)
		x.Must(err)
		if word != c.word || least != c.least {
			t.Errorf("%s for %s is stored as %q, and read as %s", c.permission, c.least, word, least)
		}
	}

	root := enginetest.As(x.Root)
	x.Shows(root, "adminGetCommunity", `"create_rooms":"admins","mention_everyone":"moderators"`, true)
	x.Shows(root, "adminGetSelfService", `"rename":"local","delete_account":"members","delete_messages":"everyone"`, true)
	x.Do(root, "adminChangeSelfService", `{"rename":"everyone","delete_account":"everyone"}`)
	x.Shows(root, "adminListPermissions", `"rename","least_rank":"newcomer"`, true)
	x.Shows(root, "adminListPermissions", `"delete_account","least_rank":"guest"`, true)
	x.write(func(b *engine.Batch) error {
		return engine.Settings.SetIn(b, engine.OfServer, "upload", "of a later release")
	})
	x.Shows(root, "adminListPermissions", `"upload","least_rank":"nobody"`, true)
}

func TestChangesOnTwoNodesMerge(t *testing.T) {
	x := newServer(t)
	other := enginetest.Open(t, engine.Config{})
	other.Learn(x.Node)
	tab := x.AddClient(x.Bob)
	other.Succeeds(other.Write(t.Context(), func(b *engine.Batch) error { return b.SetPermission(engine.PermitRename, engine.ForNobody) }))
	x.Learn(other)
	tab.Await(enginetest.Frame{Type: "community_changed"})

	x.set(engine.PermitUpload, engine.ForAdmins)
	other.Succeeds(other.Write(t.Context(), func(b *engine.Batch) error { return b.SetPermission(engine.PermitStartDirect, engine.ForAdmins) }))
	x.Learn(other)
	other.Learn(x.Node)
	for _, n := range []*enginetest.Node{x.Node, other} {
		for _, p := range []engine.Permission{engine.PermitUpload, engine.PermitStartDirect, engine.PermitRename} {
			enginetest.Refusal(t, n.May(n.Store(), x.Bob, p), engine.CodeForbidden)
		}
	}
}

func TestNewcomerStartsNothing(t *testing.T) {
	x := newServer(t)
	ctx, cyd := t.Context(), enginetest.As(x.Cyd)
	x.Do(enginetest.As(x.Ann), "setRoomRules", `{"members_manage":true}`)
	_, _, creating := rooms.CreateRoom(ctx, x.Engine, x.Cyd, rooms.NewRoom{Name: "mine"})
	_, _, starting := rooms.DirectRoom(ctx, x.Engine, x.Cyd, []engine.ID{x.Bob.User})
	_, adding := rooms.SetMember(ctx, x.Engine, x.Cyd, x.Tea, x.Root.User, engine.RoleMember)
	for _, err := range []error{creating, starting, adding} {
		if !isNewcomerRefusal(err) {
			t.Errorf("got %v, want the newcomer's refusal", err)
		}
	}
	x.Shows(cyd, "getRights", "create_room", false)
	x.Shows(cyd, "getRights", "no_direct_rooms", true)
	x.Shows(cyd, "getRoomRights", "add_members", false)
	x.set(engine.PermitAddMembers, engine.ForNewcomers)
	x.Shows(cyd, "getRoomRights", "add_members", true)
	x.Succeeds(rooms.SetMember(ctx, x.Engine, x.Cyd, x.Tea, x.Root.User, engine.RoleMember))

	direct, _, err := rooms.DirectRoom(ctx, x.Engine, x.Bob, []engine.ID{x.Cyd.User})
	x.Must(err)
	x.Succeeds(rooms.Leave(ctx, x.Engine, x.Cyd, direct.ID))
	_, _, err = rooms.DirectRoom(ctx, x.Engine, x.Cyd, []engine.ID{x.Bob.User})
	x.Must(err)
	x.AddPost(x.Cyd, direct.ID, "a reply")
	notes, _, err := rooms.OpenOwn(ctx, x.Engine, x.Cyd.User, rooms.Notes)
	x.Must(err)
	x.AddPost(x.Cyd, notes, "a note")
}

func TestEditsAndDeletions(t *testing.T) {
	x := newServer(t)
	ctx, bot := t.Context(), x.AddBot("robot", x.Tea)
	own, bots := x.AddPost(x.Cyd, x.Tea, "mine"), x.AddPost(bot, x.Tea, "beep")
	x.set(engine.PermitEditOwn, engine.ForMembers)
	x.set(engine.PermitDeleteOwn, engine.ForMembers)
	_, _, editing := x.Edit(ctx, x.Cyd, x.Tea, own.ID, "changed")
	_, deleting := x.Delete(ctx, x.Cyd, x.Tea, own.ID)
	_, _, streaming := x.Post(ctx, x.Cyd, engine.NewMessage{Room: x.Tea, Stream: true})
	for _, err := range []error{editing, deleting, streaming} {
		if !isNewcomerRefusal(err) {
			t.Errorf("got %v, want the newcomer's refusal", err)
		}
	}
	x.Shows(enginetest.As(x.Cyd), "getRoomRights", "_own", false)

	x.set(engine.PermitEditOwn, engine.ForNobody)
	x.set(engine.PermitDeleteOwn, engine.ForNobody)
	_, _, err := x.Edit(ctx, bot, x.Tea, bots.ID, "boop")
	x.Must(err)
	x.Succeeds(x.Delete(ctx, x.Ann, x.Tea, own.ID)) // as the room's owner
}

func TestModeratingDoesNotReplaceDeleteOwn(t *testing.T) {
	x := newServer(t)
	ctx, moderator := t.Context(), x.AddUser("mod")
	x.write(func(b *engine.Batch) error { return b.MakeModerator(moderator.User) })
	lobby := x.AddRoom("lobby", x.Ann, x.Bob, moderator)
	x.Succeeds(x.Delete(ctx, x.Ann, lobby, x.AddPost(x.Ann, lobby, "by default").ID))

	x.set(engine.PermitEditOwn, engine.ForNobody)
	x.set(engine.PermitDeleteOwn, engine.ForNobody)
	for name, who := range map[string]*engine.Identity{"owner": x.Ann, "moderator of the server": moderator} {
		own := x.AddPost(who, lobby, "mine")
		_, _, editing := x.Edit(ctx, who, lobby, own.ID, "changed")
		_, deleting := x.Delete(ctx, who, lobby, own.ID)
		if !errors.Is(editing, engine.ErrForbidden) || !errors.Is(deleting, engine.ErrForbidden) {
			t.Errorf("the %s edits: %v, and deletes: %v", name, editing, deleting)
		}
		x.Succeeds(x.Delete(ctx, who, lobby, x.AddPost(x.Bob, lobby, "spam").ID))
	}
	own := x.AddPost(moderator, lobby, "mine")
	x.Refused(feature.Call{Who: moderator, Admin: true, Message: own.ID}, "adminDeleteMessage", "", engine.CodeForbidden)
	x.Do(feature.Call{Who: x.Root, Admin: true, Message: own.ID}, "adminDeleteMessage", "")
}

func TestDeleteOwnIsAnnouncedIfItSucceeds(t *testing.T) {
	x := newServer(t)
	ctx := t.Context()
	for _, least := range []engine.LeastRank{engine.ForGuests, engine.ForNobody} {
		x.set(engine.PermitDeleteOwn, least)
		for name, c := range map[string]struct {
			who            *engine.Identity
			role           engine.Role
			leaves, admits bool
		}{
			"owner":                 {x.Ann, engine.RoleOwner, false, true},
			"member":                {x.Bob, engine.RoleMember, false, true},
			"former member":         {x.Bob, engine.RoleMember, true, false},
			"administrator outside": {x.Root, engine.RoleMember, true, true},
		} {
			x.Succeeds(roomadmin.AdminSetMember(ctx, x.Engine, engine.TheOperator, x.Tea, c.who.User, c.role))
			own := x.AddPost(c.who, x.Tea, "mine")
			if c.leaves {
				x.Do(enginetest.As(c.who), "leaveRoom", "")
			}
			want := c.admits && least != engine.ForNobody
			x.Shows(enginetest.As(c.who), "getRoomRights", "delete_own", want)
			if _, err := x.Delete(ctx, c.who, x.Tea, own.ID); (err == nil) != want {
				t.Errorf("with delete_own %s, the %s deletes: %v", least, name, err)
			}
		}
	}
}

func TestAppModeRaisesRows(t *testing.T) {
	t.Parallel()
	n := enginetest.Open(t, engine.Config{AppMode: true, AppDisable: []string{"edits"}})
	n.Succeeds(n.Write(t.Context(), func(b *engine.Batch) error { return b.SetPermission(engine.PermitInvite, engine.ForMembers) }))
	out, err := permissions.Feature.Operations[0].Run(t.Context(), &feature.Call{Engine: n.Engine}, nil)
	n.Must(err)
	table := out.(permissions.PermissionList)
	got := map[string]string{}
	for _, row := range table.Rows() {
		got[row[0]] = row[1]
	}
	for p, want := range map[string]string{"invite": "admin (--app-mode)", "edit_own": "admin (--app-disable)", "delete_own": "guest"} {
		if got[p] != want {
			t.Errorf("%s is %q, want %q", p, got[p], want)
		}
	}
}
