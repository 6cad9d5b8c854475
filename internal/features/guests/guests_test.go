package guests_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/url"
	"testing"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/features/accounts"
	"github.com/klatch-chat/klatch/internal/features/invites"
	"github.com/klatch-chat/klatch/internal/features/moderation"
	"github.com/klatch-chat/klatch/internal/features/providers"
	"github.com/klatch-chat/klatch/internal/features/references"
	"github.com/klatch-chat/klatch/internal/features/roomrestore"
	"github.com/klatch-chat/klatch/internal/features/saved"
	"github.com/klatch-chat/klatch/internal/lib/oidc"
	"github.com/klatch-chat/klatch/internal/testenv/enginetest"
)

func changeAccount(x *enginetest.Team, who *engine.Identity, change string) {
	x.T.Helper()
	x.Do(feature.Call{Who: x.Root, User: who.User}, "adminChangeUser", change)
}

func invitation(x *enginetest.Team, input string) (made struct{ Invite, Code string }) {
	x.T.Helper()
	if err := json.Unmarshal([]byte(x.Do(feature.Call{Who: x.Root}, "adminAddInvite", input)), &made); err != nil {
		x.T.Fatal(err)
	}
	return made
}

func wantGuest(x *enginetest.Team, user engine.ID, count int) {
	x.T.Helper()
	joined, _, err := x.Engine.RoomsInScope(&engine.Identity{User: user}, engine.ID{}, 10)
	if err = errors.Join(err, x.CheckAccount(user)); err != nil || !x.IsGuest(user) || len(joined) != count || count > 0 && joined[0].ID != x.Tea {
		x.T.Errorf("guest: %v, in %+v, %v", x.IsGuest(user), joined, err)
	}
}

func TestGuestRoleAndDisablingAreIndependent(t *testing.T) {
	x := enginetest.NewTeam(t)
	for _, step := range [][2]string{
		{`{"role":"guest"}`, "guest false"}, {`{"display_name":"B"}`, "guest false"}, {`{"disabled":true}`, "guest true"},
		{`{"role":"guest"}`, "guest true"}, {`{"disabled":false}`, "guest false"}, {`{"role":"admin"}`, "admin false"},
		{`{"role":"guest","disabled":true}`, "guest true"}, {`{"role":"user"}`, "user true"}, {`{"role":"guest"}`, "guest true"},
		{`{"role":"user","disabled":false}`, "user false"},
	} {
		changeAccount(x, x.Bob, step[0])
		a, err := x.LoadAccount(x.Bob.User)
		if err != nil || fmt.Sprint(a.Role, " ", a.Disabled) != step[1] || (x.CheckAccount(a.ID) != nil) != a.Disabled {
			t.Fatalf("after %s: %+v, %v", step[0], a, err)
		}
		for kind, listed := range map[string]bool{"guest": a.Role == "guest", "disabled": a.Disabled} {
			x.Shows(feature.Call{Who: x.Root, Query: url.Values{"kind": {kind}}}, "adminListUsers", "bob", listed)
		}
	}
	x.Refused(feature.Call{Who: x.Root, User: x.Root.User}, "adminChangeUser", `{"role":"guest"}`, engine.CodeConflict)
}

func TestGuestsJoinOnlyTheirRooms(t *testing.T) {
	x := enginetest.NewTeam(t)
	root := feature.Call{Who: x.Root}
	made := invitation(x, `{"guest_rooms":["tea"],"uses":2}`)
	x.Shows(root, "adminListInvites", `"guest":true`, true)
	rooms := map[engine.ID]int{}
	for name, invite := range map[string]string{"gil": made.Invite, "gus": made.Code} {
		u, _, _ := x.SignUp(accounts.Registering{Username: name, Password: "long enough", Invite: invite})
		rooms[u.ID] = 1
	}
	for _, account := range []string{`{"username":"gwen","role":"guest"}`, `{"sub":"7","role":"guest"}`} {
		rooms[x.IDIn(x.Do(root, "adminAddUser", account))] = 0
	}
	x.Do(feature.Call{Who: x.Root, Room: x.AddRoom("news", x.Ann)}, "adminAddEveryone", `{}`)
	for user, n := range rooms {
		wantGuest(x, user, n)
	}
	for _, input := range []string{`{"guest_rooms":[]}`, `{"guest_rooms":["nowhere"]}`, `{"guest_rooms":["tea"],"admin":true}`} {
		x.Refused(root, "adminAddInvite", input, engine.CodeInvalidField)
	}
}

func TestInvitationFollowsRestoredRoom(t *testing.T) {
	x := enginetest.NewTeam(t)
	references.Declare(x.Engine, invites.Feature.Records)
	made, restored := invitation(x, `{"guest_rooms":["tea"],"uses":2}`), x.AddRoom("restored", x.Ann)
	x.Do(enginetest.As(x.Ann), "deleteRoom", "")
	x.Must(roomrestore.Replace(t.Context(), x.Engine, roomrestore.Replacement{Original: x.Tea, Copy: restored}))
	x.Tea = restored
	for name, invite := range map[string]string{"gil": made.Invite, "gus": made.Code} {
		u, _, _ := x.SignUp(accounts.Registering{Username: name, Password: "long enough", Invite: invite})
		wantGuest(x, u.ID, 1)
	}
}

func TestGuestRights(t *testing.T) {
	x := enginetest.NewTeam(t, moderation.Feature, saved.Feature)
	ann := feature.Call{Who: x.Ann}
	x.Do(ann, "setRoomRules", `{"members_manage":true}`)
	x.Do(feature.Call{Who: x.Root}, "adminSetGroup", `{"name":"design","add":["bob"]}`)
	changeAccount(x, x.Ann, `{"role":"guest"}`) // the owner
	x.Shows(ann, "getRoomRights", `["read","leave","post","react","edit_own","delete_own","mention_everyone","skip_slow_mode","report"]`, true)
	x.Refused(ann, "createRoom", `{"name":"mine"}`, engine.CodeForbidden)
	x.Refused(ann, "openDirectRoom", `{"users":["bob","cyd"]}`, engine.CodeForbidden)
	x.Do(ann, "openNotes", "")
	x.Shows(ann, "listGroups", "design", false)
	if m := x.AddPost(x.Ann, x.Tea, "@design"); len(m.Mentions) > 0 {
		t.Errorf("the guest learns the group's members: %v", m.Mentions)
	}

	x.Do(feature.Call{Who: x.Ann, Room: engine.DerivedID("room", "general")}, "leaveRoom", "")
	x.Do(ann, "openDirectRoom", `{"users":["bob"]}`)
	x.Refused(ann, "openDirectRoom", `{"users":["cyd"]}`, engine.CodeInvalidField)
	x.AddPost(x.Ann, x.IDIn(x.Do(feature.Call{Who: x.Cyd}, "openDirectRoom", `{"users":["ann"]}`)), "an answer")
	x.Do(ann, "leaveRoom", "")
	x.Refused(ann, "joinRoom", "", engine.CodeNotFound)
}

func TestSingleSignOnPromotesNoGuest(t *testing.T) {
	x := enginetest.NewTeam(t)
	signIn := func(p providers.ProvidedUser) (engine.ID, error) {
		p.Issuer, p.Username = "https://id.example", p.Subject
		token, _, err := providers.SignInProvided(t.Context(), x.Engine, p, "")
		if err != nil {
			return engine.ID{}, err
		}
		return x.Identify(token).User, nil
	}
	forGuests := invitation(x, `{"guest_rooms":["tea"],"uses":5}`).Code
	refused := enginetest.WithRefusal(providers.ProvidedUser{}, "wrong domain")
	invited := enginetest.WithAdminClaim(refused, oidc.Has)
	invited.Invite = forGuests
	for _, p := range []providers.ProvidedUser{
		invited, refused,
		enginetest.WithAdminClaim(providers.ProvidedUser{}, oidc.Lacks), enginetest.WithAdminClaim(providers.ProvidedUser{}, oidc.Has),
		{Invite: invitation(x, `{}`).Code}, {Invite: invitation(x, `{"admin":true}`).Code},
	} {
		p.Subject = "gus"
		user, err := signIn(p)
		if err != nil {
			t.Fatalf("%+v: %v", p, err)
		}
		wantGuest(x, user, 1)
	}
	_, err1 := signIn(providers.ProvidedUser{Subject: "eve"})
	_, err2 := signIn(enginetest.WithRefusal(providers.ProvidedUser{Subject: "eve", Invite: forGuests}, "has left the company"))
	if err1 != nil || !errors.Is(err2, engine.ErrForbidden) {
		t.Errorf("a former member with an invitation for guests: %v, %v", err1, err2)
	}
}
