package providers_test

import (
	"errors"
	"testing"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/providers"
	"github.com/klatch-chat/klatch/internal/testenv/enginetest"
)

func TestSingleSignOnFindsAccountByAddress(t *testing.T) {
	x := enginetest.NewTeam(t)
	imported, disabled := x.AddUnclaimed("imported"), x.AddUnclaimed("disabled")
	x.Do(x.Managing(disabled), "adminChangeUser", `{"disabled":true}`)
	x.GiveAddress(x.Ann.User, "ann", true)
	x.GiveAddress(x.Bob.User, "bob", false)
	x.GiveAddress(x.Root.User, "root", true)
	for _, c := range []struct {
		subject, address, refusal string
		want                      engine.ID
	}{
		{"against the rules", "imported", "another group", engine.ID{}},
		{"unclaimed", "Imported", "", imported},
		{"unclaimed", "renamed", "", imported},
		{"next holder of the address", "imported", "", engine.ID{}},
		{"verified", "ann", "", x.Ann.User},
		{"unverified, with a password", "bob", "", engine.ID{}},
		{"administrator", "root", "", engine.ID{}},
		{"disabled", "disabled", "", engine.ID{}},
	} {
		// InviteOnly refuses everybody who would get a new account.
		token, _, err := providers.SignInProvided(t.Context(), x.Engine, providers.ProvidedUser{
			Issuer: "https://id.example", Subject: c.subject, VerifiedEmail: c.address + "@example.org", Refusal: c.refusal, InviteOnly: true,
		}, "")
		if errors.Is(err, engine.ErrForbidden) != c.want.IsZero() || !c.want.IsZero() && x.Identify(token).User != c.want {
			t.Errorf("%s: %v, or the wrong account", c.subject, err)
		}
	}
	x.Shows(x.Managing(imported), "adminGetEmail", `"verified":true`, true)
}

func TestAdministratorGetsNoSecondAccount(t *testing.T) {
	x := enginetest.NewTeam(t)
	x.GiveAddress(x.Root.User, "root", true)
	_, _, err := providers.SignInProvided(t.Context(), x.Engine, providers.ProvidedUser{Issuer: issuer, Subject: "1", VerifiedEmail: "root@example.org"}, "")
	if !errors.Is(err, providers.ErrLinkFirst) {
		t.Errorf("the sign-on returns %v", err)
	}
}

func TestModeratorIsNotFoundByAddress(t *testing.T) {
	x := enginetest.NewTeam(t)
	x.Do(x.Managing(x.Ann.User), "adminChangeUser", `{"role":"moderator"}`)
	x.GiveAddress(x.Ann.User, "ann", true)
	_, _, err := providers.SignInProvided(t.Context(), x.Engine, providers.ProvidedUser{Issuer: issuer, Subject: "1", VerifiedEmail: "ann@example.org"}, "")
	if !errors.Is(err, providers.ErrLinkFirst) {
		t.Errorf("the sign-on returns %v", err)
	}
}

func TestUncheckedAddressMakesNoSecondAccount(t *testing.T) {
	x := enginetest.NewTeam(t)
	x.AddUnclaimed("invited")
	for name, want := range map[string]error{"invited": engine.ErrUnavailable, "stranger": nil} {
		_, _, err := providers.SignInProvided(t.Context(), x.Engine, providers.ProvidedUser{Issuer: issuer, Subject: name, Username: name, UncheckedEmail: name + "@example.org"}, "")
		if !errors.Is(err, want) {
			t.Errorf("%s: the sign-on returns %v, want %v", name, err, want)
		}
	}
}
