package features_test

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/internal/core"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/features/accounts"
	"github.com/klatch-chat/klatch/internal/features/email"
	"github.com/klatch-chat/klatch/internal/features/providers"
	"github.com/klatch-chat/klatch/internal/testenv/enginetest"
)

func (x *team) noError(err error) {
	if x.t.Helper(); err != nil {
		x.t.Fatal(err)
	}
}

func (x *team) managing(user core.ID) feature.Call {
	return feature.Call{Who: x.root, Admin: true, User: user}
}

// giveAddress gives a user the address NAME@example.org.
func (x *team) giveAddress(user core.ID, name string, verified bool) {
	x.t.Helper()
	x.do(x.managing(user), "adminSetEmail", `{"email":"`+name+`@Example.org"}`)
	if verified {
		_, err := x.Write(x.t.Context(), func(b *core.Batch) error { return email.Verify(b, user) })
		x.noError(err)
	}
}

func (x *team) addUnclaimed(name string) core.ID {
	user := x.idIn(x.do(x.managing(core.ID{}), "adminAddUser", `{"username":"`+name+`"}`))
	x.giveAddress(user, name, false)
	return user
}

func TestPasswordResetByMail(t *testing.T) {
	x := newTeam(t)
	box := enginetest.OpenMailbox(t, x.Engine)
	x.giveAddress(x.ann.User, "ann", true)
	x.giveAddress(x.bob.User, "unverified", false)
	x.giveAddress(x.addUnclaimed("dan"), "passwordless", true)
	x.giveAddress(x.cyd.User, "disabled", true)
	x.do(x.managing(x.cyd.User), "adminChangeUser", `{"disabled":true}`)
	x.refused(x.managing(x.bob.User), "adminSetEmail", `{"email":"ANN@example.org"}`, core.CodeConflict)
	for _, name := range strings.Fields("nobody unverified passwordless disabled ann Ann ann ann ann") {
		x.noError(accounts.RequestReset(x.Engine, name+"@example.org"))
	}
	if mails := box.Take(); len(mails) != 3 || mails[0].To != "ann@example.org" {
		t.Errorf("want three mails to ann: %v", mails)
	}

	for why, end := range map[string]func(link string){
		"an hour":       func(string) { x.ahead.Add(int64(time.Hour)) },
		"a new address": func(string) { x.giveAddress(x.ann.User, "other", true) },
		"its use":       func(link string) { _, _, _, _ = accounts.SetPassword(t.Context(), x.Engine, link, "new password", "") },
	} {
		x.ahead.Add(int64(time.Hour))
		x.giveAddress(x.ann.User, "ann", true)
		x.noError(accounts.RequestReset(x.Engine, "ann@example.org"))
		link := box.Token()
		if u, err := accounts.UserOfLink(t.Context(), x.Engine, link); u.Username != "ann" {
			t.Fatalf("the link is for %+v: %v", u, err)
		}
		end(link)
		if _, _, _, err := accounts.SetPassword(t.Context(), x.Engine, link, "new password", ""); !errors.Is(err, core.ErrForbidden) {
			t.Errorf("the link after %s: %v", why, err)
		}
	}
}

func TestInvitationByMail(t *testing.T) {
	x := newTeam(t)
	admin, input := x.managing(core.ID{}), `{"email":"dan@example.org","language":"de"}`
	x.refused(admin, "adminAddInvite", input, core.CodeConflict)
	x.shows(admin, "adminListInvites", `"id"`, false)
	box := enginetest.OpenMailbox(t, x.Engine)
	x.do(admin, "adminAddInvite", input)
	x.SignUp(accounts.Registering{Username: "dan", Password: "password", Invite: box.Token()})
	x.shows(admin, "adminListInvites", `"used":true`, true)
	box.Fail(errors.New("down"))
	x.refused(admin, "adminAddInvite", input, core.CodeConflict)
	x.shows(admin, "adminListInvites", `"revoked":true`, true)
}

func TestSingleSignOnFindsAccountByAddress(t *testing.T) {
	x := newTeam(t)
	imported, disabled := x.addUnclaimed("imported"), x.addUnclaimed("disabled")
	x.do(x.managing(disabled), "adminChangeUser", `{"disabled":true}`)
	x.giveAddress(x.ann.User, "ann", true)
	x.giveAddress(x.bob.User, "bob", false)
	x.giveAddress(x.root.User, "root", true)
	for _, c := range []struct {
		subject, address, refusal string
		want                      core.ID
	}{
		{"against the rules", "imported", "another group", core.ID{}},
		{"unclaimed", "Imported", "", imported},
		{"unclaimed", "renamed", "", imported},
		{"next holder of the address", "imported", "", core.ID{}},
		{"verified", "ann", "", x.ann.User},
		{"unverified, with a password", "bob", "", core.ID{}},
		{"administrator", "root", "", core.ID{}},
		{"disabled", "disabled", "", core.ID{}},
	} {
		// InviteOnly refuses everybody who would get a new account.
		token, _, err := providers.SignInProvided(t.Context(), x.Engine, providers.ProvidedUser{
			Issuer: "https://id.example", Subject: c.subject, VerifiedEmail: c.address + "@example.org", Refusal: c.refusal, InviteOnly: true,
		}, "")
		if errors.Is(err, core.ErrForbidden) != c.want.IsZero() || !c.want.IsZero() && x.Identify(token).User != c.want {
			t.Errorf("%s: %v, or the wrong account", c.subject, err)
		}
	}
	x.shows(x.managing(imported), "adminGetEmail", `"verified":true`, true)
}
