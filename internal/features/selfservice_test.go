package features_test

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/internal/core"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/features/accounts"
	"github.com/klatch-chat/klatch/internal/features/providers"
	"github.com/klatch-chat/klatch/internal/testenv/enginetest"
	"github.com/klatch-chat/klatch/internal/testenv/residue"
)

func TestAddressConfirmation(t *testing.T) {
	x := newTeam(t)
	box, ann, bob := enginetest.OpenMailbox(t, x.Engine), feature.Call{Who: x.ann}, feature.Call{Who: x.bob}
	request := func(c feature.Call, name string) (code string) {
		x.do(c, "changeEmail", `{"email":"`+name+`@example.org"}`)
		return `{"code":"` + box.Token() + `"}`
	}
	replaced, code := request(ann, "typo"), request(ann, "ann")
	x.shows(ann, "getAccount", `"email":"","verified":false,"pending":"ann@example.org"`, true)
	x.refused(bob, "confirmEmail", code, core.CodeForbidden)
	x.refused(ann, "confirmEmail", replaced, core.CodeForbidden)
	x.do(ann, "confirmEmail", code)
	x.refused(ann, "confirmEmail", code, core.CodeForbidden)
	x.refused(bob, "confirmEmail", request(bob, "ann"), core.CodeConflict) // the request itself reveals nothing
	x.do(ann, "confirmEmail", request(ann, "new"))
	if mails := box.Take(); len(mails) != 1 || mails[0].To != "ann@example.org" {
		t.Errorf("want a notice to the former address: %v", mails)
	}
	x.do(bob, "confirmEmail", request(bob, "ann"))

	code = request(ann, "late")
	x.ahead.Add(int64(25 * time.Hour))
	x.refused(ann, "confirmEmail", code, core.CodeForbidden)
	for _, id := range []string{"changeEmail", "removeOwnEmail", "changeUsername", "deleteMe"} { // without fresh proof
		x.refused(ann, id, `{"email":"thief@example.org","username":"ann"}`, core.CodeForbidden)
	}
}

func TestMembersCannotFloodAMailbox(t *testing.T) {
	x := newTeam(t)
	box := enginetest.OpenMailbox(t, x.Engine)
	for i, who := range []*core.Identity{x.ann, x.bob, x.cyd} {
		for j := range 20 {
			_, _ = x.try(feature.Call{Who: who}, "changeEmail", fmt.Sprintf(`{"email":"stranger+%d.%d@example.org"}`, i, j))
		}
		if got, want := len(box.Take()), []int{5, 5, 0}[i]; got != want {
			t.Errorf("member %d caused %d mails, want %d", i, got, want)
		}
	}
}

func TestFormerUsernameStaysReserved(t *testing.T) {
	x := newTeam(t)
	ann := feature.Call{Who: x.ann}
	namesake := func(subject string) {
		_, _, err := providers.SignInProvided(t.Context(), x.Engine, providers.ProvidedUser{Issuer: "https://id.example", Subject: subject, Username: "Ann"}, "")
		x.noError(err)
	}
	namesake("earlier")
	x.do(ann, "changeUsername", `{"username":"Anna"}`)
	x.do(feature.Call{Who: x.cyd}, "deleteMe", `{"username":"cyd"}`)
	for _, name := range []string{"ann", "anna", "cyd"} {
		x.refused(feature.Call{Who: x.bob}, "changeUsername", `{"username":"`+name+`"}`, core.CodeConflict)
		if _, _, _, err := accounts.Register(t.Context(), x.Engine, accounts.Registering{Username: name, Password: "password"}); core.AsError(err).Code != core.CodeConflict {
			t.Errorf("registering %s: %v", name, err)
		}
	}
	namesake("later")
	x.do(ann, "changeUsername", `{"username":"ann"}`)
	x.do(ann, "changeUsername", `{"username":"annie"}`)
	x.refused(ann, "changeUsername", `{"username":"anne"}`, core.CodeRateLimited)
	x.ahead.Add(int64(91 * 24 * time.Hour))
	x.AddUser("cyd")
}

func TestDeletingOwnAccount(t *testing.T) {
	x := newTeam(t)
	box, who := enginetest.OpenMailbox(t, x.Engine), x.AddUser("qwxzjvk")
	leaver, hold := feature.Call{Who: who}, x.managing(core.ID{})
	hold.Room = x.AddRoom("case", x.ann, who)
	x.do(hold, "adminHoldRoom", `{}`)
	x.do(leaver, "changeEmail", `{"email":"zqjxkvw@example.org"}`)
	x.do(leaver, "confirmEmail", `{"code":"`+box.Token()+`"}`)
	stored := func(word string, want bool) {
		t.Helper()
		_, err1 := x.Storage.Erase(t.Context(), x.TokenID(), nil)
		found, err2 := residue.Find(x.Options.FS, x.Dir, word)
		if x.noError(errors.Join(err1, err2)); len(found) > 0 != want {
			t.Errorf("after an erasure, %s is in %v", word, found)
		}
	}
	stored("zqjxkvw", true)
	x.refused(feature.Call{Who: x.root}, "deleteMe", `{"username":"root"}`, core.CodeConflict)
	x.refused(leaver, "deleteMe", `{"username":"ann"}`, core.CodeInvalidField)
	x.do(leaver, "deleteMe", `{"username":"qwxzjvk"}`)
	if !x.Refuses(who) {
		t.Error("the session continues")
	}
	x.shows(hold, "adminListAudit", "delete_user", true)
	stored("zqjxkvw", false)
	stored("qwxzjvk", true)
	x.do(hold, "adminReleaseRoom", "")
	stored("qwxzjvk", false)
	x.giveAddress(x.ann.User, "zqjxkvw", false)
}

func TestAppManagesAccounts(t *testing.T) {
	x := &team{t: t, Node: enginetest.Open(t, core.Config{AppMode: true})}
	ann := feature.Call{Who: x.AddAdmin("ann")}
	x.do(feature.Call{Who: core.TheOperator, User: ann.Who.User}, "adminChangeUser", `{"role":"user"}`)
	x.shows(ann, "getAccount", `"managed":true`, true)
	x.refused(ann, "deleteMe", `{"username":"ann"}`, core.CodeForbidden)
}
