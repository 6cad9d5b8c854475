package providers_test

import (
	"encoding/json"
	"testing"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/accounts"
	"github.com/klatch-chat/klatch/internal/features/moderation"
	"github.com/klatch-chat/klatch/internal/features/providers"
	"github.com/klatch-chat/klatch/internal/testenv/enginetest"
)

func signOnWith(x *enginetest.Team, subject, address, invite string) engine.ID {
	x.T.Helper()
	token, _, err := providers.SignInProvided(x.T.Context(), x.Engine, providers.ProvidedUser{
		Issuer: "https://id.example", Subject: subject, Username: subject, VerifiedEmail: address, Invite: invite,
	}, "")
	x.Must(err)
	return x.Identify(token).User
}

func inviteCode(x *enginetest.Team, input string) string {
	var made struct{ Code string }
	x.Must(json.Unmarshal([]byte(x.Do(x.Managing(engine.ID{}), "adminAddInvite", input)), &made))
	return made.Code
}

func TestProvedAddressIsKept(t *testing.T) {
	x := enginetest.NewTeam(t)
	box := enginetest.OpenMailbox(t, x.Engine)
	has := func(user engine.ID, address string) {
		t.Helper()
		x.Shows(x.Managing(user), "adminGetEmail", `"email":"`+address+`"`, true)
		x.Shows(x.Managing(user), "adminGetEmail", `"verified":true`, address != "")
	}
	register := func(name, invite string) engine.ID {
		u, _, _ := x.SignUp(accounts.Registering{Username: name, Password: "password", Invite: invite})
		return u.ID
	}
	mailed := func(input string) string { inviteCode(x, input); return box.Token() }

	guest := register("gus", mailed(`{"email":"Gus@example.org","guest_rooms":["tea"]}`))
	has(guest, "Gus@example.org")
	if signOnWith(x, "gus", "gus@example.org", "") != guest || !x.IsGuest(guest) {
		t.Error("the guest has become a member")
	}
	has(signOnWith(x, "gus", "work@example.org", ""), "Gus@example.org")
	has(register("copy", inviteCode(x, `{"email":"copy@example.org"}`)), "")
	has(register("list", mailed(`{"email":"list@example.org","uses":2}`)), "")
	has(register("taken", mailed(`{"email":"gus@example.org"}`)), "")
	has(signOnWith(x, "ida", "", mailed(`{"email":"ida@example.org"}`)), "ida@example.org")
	has(signOnWith(x, "eva", "eva@example.org", mailed(`{"email":"home@example.com"}`)), "eva@example.org")
	has(signOnWith(x, "eva", "eva.king@example.org", ""), "eva.king@example.org")
	has(signOnWith(x, "eva", "", ""), "eva.king@example.org")
	has(signOnWith(x, "next", "eva.king@example.org", ""), "")

	x.Do(x.Managing(x.Ann.User), "adminChangeUser", `{"password":""}`)
	x.GiveAddress(x.Ann.User, "mistyped", false)
	if signOnWith(x, "other", "mistyped@example.org", "") == x.Ann.User {
		t.Error("an unverified address opens an account that has been used")
	}
}

func TestGuestAcceptsAnotherInvitation(t *testing.T) {
	x := enginetest.NewTeam(t, moderation.Feature)
	to := func(room string) string { return inviteCode(x, `{"guest_rooms":["`+room+`"]}`) }
	input := func(code string) string { return `{"invite":"` + code + `"}` }
	one, two := x.AddRoom("one", x.Ann), x.AddRoom("two", x.Ann)
	gus := enginetest.As(&engine.Identity{User: signOnWith(x, "gus", "", to("tea"))})
	x.Do(enginetest.As(x.Ann), "banFromRoom", `{"user":"gus"}`)
	first, second, banned := to("one"), to("two"), to("tea")
	x.Refused(enginetest.As(x.Bob), "acceptInvite", input(first), engine.CodeConflict)
	x.Refused(gus, "acceptInvite", input(inviteCode(x, `{}`)), engine.CodeConflict)
	x.Do(gus, "acceptInvite", input(first))
	signOnWith(x, "gus", "", second)
	for _, spent := range []string{first, second, "wrong"} {
		x.Refused(gus, "acceptInvite", input(spent), engine.CodeForbidden)
		x.Do(gus, "acceptInvite", input(banned))
	}
	for room, want := range map[engine.ID]engine.Role{one: engine.RoleMember, two: engine.RoleMember, x.Tea: engine.RoleNone} {
		if role, err := x.Store().Role(room, gus.Who.User); role != want {
			t.Errorf("the role is %v, want %v: %v", role, want, err)
		}
	}
}
