package providers_test

import (
	"context"
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/features/accounts"
	"github.com/klatch-chat/klatch/internal/features/providers"
	"github.com/klatch-chat/klatch/internal/lib/oidc"
	"github.com/klatch-chat/klatch/internal/testenv/enginetest"
)

// linked is a team with dan, who has a password, an address and an identity.
type linked struct {
	*enginetest.Team
	dan  *engine.Identity // the session of the password
	used []string         // refresh tokens
}

func newLinked(t *testing.T) *linked {
	x := &linked{Team: enginetest.NewTeam(t)}
	engine.Slot[providers.Refresher](x.Engine).Store(&providers.Refresher{Issuer: issuer, Every: time.Hour})
	_, _, x.dan = x.SignUp(accounts.Registering{Username: "dan", Password: "password"})
	x.GiveAddress(x.dan.User, "dan", true)
	x.Must(x.signOn("first", ""))
	return x
}

func (x *linked) signOn(token, refusal string) error {
	p := providers.ProvidedUser{Issuer: issuer, Subject: "dan", VerifiedEmail: "dan@example.org", RefreshToken: token}
	_, _, err := providers.SignInProvided(x.T.Context(), x.Engine, enginetest.WithRefusal(p, refusal), "")
	return err
}

func (x *linked) login() error {
	_, _, err := accounts.Login(x.T.Context(), x.Engine, "dan", "password", "")
	return err
}

// sweep runs after a time, with a provider that responds alike to every token.
func (x *linked) sweep(after time.Duration, p providers.ProvidedUser, err error, meanwhile ...func()) error {
	x.Ahead.Add(int64(after))
	r := providers.Refresher{Issuer: issuer, Every: time.Hour, Ask: func(_ context.Context, _, token string) (providers.ProvidedUser, error) {
		x.used = append(x.used, token)
		for _, do := range meanwhile {
			do()
		}
		return p, err
	}}
	return r.Sweep(x.T.Context(), x.Engine, func() bool { return true })
}

func TestRefusalSuspendsThePassword(t *testing.T) {
	for name, end := range map[string]func(*linked){
		"sign-on": func(x *linked) { enginetest.Refusal(x.T, x.signOn("", "no group"), engine.CodeForbidden) },
		"refresh": func(x *linked) {
			x.Must(x.sweep(2*time.Hour, enginetest.WithRefusal(providers.ProvidedUser{}, "no group"), nil))
		},
		"revoked": func(x *linked) { x.Must(x.sweep(2*time.Hour, person("dan"), providers.ErrRevoked)) },
	} {
		t.Run(name, func(t *testing.T) {
			x := newLinked(t)
			box := enginetest.OpenMailbox(t, x.Engine)
			_, err := providers.UnlinkMe(t.Context(), x.Engine, x.dan, "password")
			enginetest.Refusal(t, err, engine.CodeConflict)
			end(x)
			box.Take() // the notice of the suspension
			enginetest.Refusal(t, x.login(), engine.CodeForbidden)
			if ways, err := accounts.Feature.WaysIn(x.Engine, x.Store(), x.dan.User); err != nil || len(ways) != 1 || ways[0].Name == "" {
				t.Errorf("an administrator sees %+v, %v", ways, err)
			}
			x.Must(accounts.RequestReset(x.Engine, "dan@example.org"))
			if mails := box.Take(); !x.suspended(x.dan.User) || len(mails) > 0 || !x.Refuses(x.dan) {
				t.Errorf("suspended: %t; mails: %v; the session has ended: %t", x.suspended(x.dan.User), mails, x.Refuses(x.dan))
			}
			x.Must(x.signOn("second", ""))
			x.Must(x.login())

			end(x)
			x.Succeeds(providers.UnlinkAccount(t.Context(), x.Engine, x.Root, x.dan.User))
			x.Must(x.login())
		})
	}
}

func TestLastAdministratorKeepsThePassword(t *testing.T) {
	x := newLinked(t)
	x.Do(x.Managing(x.dan.User), "adminChangeUser", `{"role":"admin"}`)
	x.Do(x.Managing(x.Root.User), "adminChangeUser", `{"role":"user"}`)
	enginetest.Refusal(t, x.signOn("", "no group"), engine.CodeForbidden)
	x.Must(x.sweep(time.Hour, person("dan"), providers.ErrRevoked))
	x.Must(x.login())
	x.Do(feature.Call{Who: engine.TheOperator, Admin: true, User: x.Root.User}, "adminChangeUser", `{"role":"admin"}`)
	x.Must(x.sweep(time.Hour, person("dan"), providers.ErrRevoked))
	enginetest.Refusal(t, x.login(), engine.CodeForbidden)
}

func TestRefreshKeepsTheLatestToken(t *testing.T) {
	x, down := newLinked(t), errors.New("down")
	with := func(token string) providers.ProvidedUser {
		return enginetest.WithAdminClaim(providers.ProvidedUser{RefreshToken: token}, oidc.Has)
	}
	x.Must(x.sweep(time.Minute, with("early"), nil))
	for _, token := range []string{"", "second"} {
		if err := x.sweep(2*time.Hour, with(token), down); err != down || x.Administers(x.dan) == nil {
			t.Errorf("a failure returns %v, or changes the role", err)
		}
	}
	x.Must(x.sweep(2*time.Hour, with("third"), nil))
	x.Must(x.Administers(x.dan))
	x.Must(x.signOn("", ""))
	x.Must(x.sweep(2*time.Hour, with(""), providers.ErrRevoked, func() { x.Must(x.signOn("fourth", "")) }))
	x.Must(x.sweep(2*time.Hour, with(""), nil))
	x.Succeeds(providers.LinkAccount(t.Context(), x.Engine, x.Root, x.dan.User, accounts.ProviderLink{Issuer: issuer, Subject: "another"}))
	x.Must(x.sweep(2*time.Hour, with(""), providers.ErrRevoked))
	if want := []string{"first", "first", "second", "third", "fourth"}; !slices.Equal(x.used, want) || x.Refuses(x.dan) {
		t.Errorf("the provider received %v, want %v; the session has ended: %t", x.used, want, x.Refuses(x.dan))
	}
}
