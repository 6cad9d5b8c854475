package providers_test

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/internal/core"
	"github.com/klatch-chat/klatch/internal/features/accounts"
	"github.com/klatch-chat/klatch/internal/features/providers"
	"github.com/klatch-chat/klatch/internal/lib/claimcheck"
	"github.com/klatch-chat/klatch/internal/testenv"
	"github.com/klatch-chat/klatch/internal/testenv/enginetest"
)

// errInternal is what dex returns for a deleted person, and for everybody while its directory is down.
var errInternal = errors.New("500 invalid_request")

// staff is a team with a provider that is asked every hour.
type staff struct {
	linked
	refresher providers.Refresher
	fails     func(subject string) error
	claim     claimcheck.Result // for groups=eng
	requests  int
}

func newStaff(t *testing.T) *staff {
	x := &staff{linked: linked{Team: enginetest.NewTeam(t)}}
	x.failFor()
	x.refresher = providers.Refresher{Issuer: issuer, Every: time.Hour, Ask: func(_ context.Context, subject, _ string) (providers.ProvidedUser, error) {
		x.requests++
		return x.describe(subject), x.fails(subject)
	}}
	core.Slot[providers.Refresher](x.Engine).Store(&x.refresher)
	return x
}

func (x *staff) describe(name string) providers.ProvidedUser {
	return providers.WithClaims(providers.ProvidedUser{Issuer: issuer, Subject: name, Username: name}, claimcheck.Results{"groups=eng": x.claim})
}

func (x *staff) failFor(leavers ...string) {
	x.fails = func(subject string) error {
		if subject == "" {
			return providers.ErrBadRequest
		}
		if slices.Contains(leavers, subject) {
			return errInternal
		}
		return nil
	}
}

func (x *staff) hire(name, refreshToken string) *core.Identity {
	x.T.Helper()
	token, _, err := providers.SignInProvided(x.T.Context(), x.Engine, providers.WithRefreshToken(x.describe(name), refreshToken), "")
	x.Must(err)
	return x.Identify(token)
}

// after sweeps once after each of some hours, and returns the last error.
func (x *staff) after(hours ...int) (err error) {
	for _, n := range hours {
		x.Ahead.Add(int64(time.Duration(n) * time.Hour))
		err = x.refresher.Sweep(x.T.Context(), x.Engine, func() bool { return true })
	}
	return err
}

func (x *linked) suspended(user core.ID) bool {
	a, err := x.LoadAccount(user)
	x.Must(err)
	return a.Suspended && a.Disabled && x.Refuses(&core.Identity{User: user})
}

func (x *staff) expect(suspended bool, people ...*core.Identity) {
	x.T.Helper()
	for i, who := range people {
		if x.suspended(who.User) != suspended || x.Refuses(who) != suspended {
			x.T.Fatalf("person %d: suspended %t, token refused %t; want %t", i, x.suspended(who.User), x.Refuses(who), suspended)
		}
	}
}

func (x *staff) audited(want ...string) {
	x.T.Helper()
	entries, _, err := x.AuditEntries(core.ID{}, 100)
	var got []string
	for _, e := range slices.Backward(entries) {
		got = append(got, e.Action)
	}
	if err != nil || !slices.Equal(got, want) {
		x.T.Errorf("the audit log has %v (%v), want %v", got, err, want)
	}
}

func TestLeaverIsSuspendedWhateverTheError(t *testing.T) {
	x := newStaff(t)
	eve, fay := x.hire("eve", "t"), x.hire("fay", "t")
	socket := x.AddClient(eve)
	for range 2 { // a success in between starts the period again
		x.failFor()
		x.Must(x.after(1))
		x.failFor("eve")
		x.Must(x.after(1, 0))
		x.expect(false, eve, fay)
	}
	x.Must(x.after(1))
	x.expect(true, eve)
	socket.AwaitClose(core.CloseReplaced)
	x.expect(false, fay, x.hire("eve", "t"))
	if !x.Refuses(eve) {
		t.Error("the old token works again")
	}
	x.audited("provider_suspend_user", "provider_reinstate_user")
}

func TestOutageSuspendsNobody(t *testing.T) {
	x := newStaff(t)
	all := []*core.Identity{x.hire("tokenless", "")}
	for i := range 40 {
		all = append(all, x.hire(fmt.Sprint("user", i), "t"))
	}
	x.fails = func(string) error { return errInternal }
	if err := x.after(1, 1, 240); err != errInternal || x.requests > 3*25 {
		t.Errorf("%v, after %d requests", err, x.requests)
	}
	x.expect(false, all...)
	x.failFor()
	x.Must(x.after(0))
	x.expect(false, all[1:]...)
	x.audited("provider_outage", "provider_recovery", "provider_suspend_user")
}

// Outages begin and end in the middle of sweeps, and any number of people but one leave.
func TestSweepModel(t *testing.T) {
	for seed := range testenv.Seeds(t, 8) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			x, rng := newStaff(t), rand.New(rand.NewPCG(seed, 0))
			var names []string
			var all []*core.Identity
			for i := range 2 + rng.IntN(22) {
				names = append(names, fmt.Sprint("user", i))
				all = append(all, x.hire(names[i], "t"))
			}
			left := rng.IntN(len(all))
			for round := range 6 {
				change := x.requests + rng.IntN(2*len(all))
				x.fails = func(subject string) error {
					if down := (x.requests > change) == (round%2 == 0); down || slices.Contains(names[:left], subject) {
						return errInternal
					}
					return nil
				}
				if err := x.after(1); err != errInternal {
					x.Must(err)
				}
				x.expect(false, all[left:]...)
			}
			x.failFor(names[:left]...)
			x.Must(x.after(1, 1))
			x.expect(true, all[:left]...)
			x.expect(false, all[left:]...)
		})
	}
}

func TestAccountsWithoutRefreshTokens(t *testing.T) {
	x := newStaff(t)
	core.Slot[providers.Refresher](x.Engine).Store(nil)
	early := x.hire("early", "")
	core.Slot[providers.Refresher](x.Engine).Store(&x.refresher)
	eve, fay := x.hire("eve", ""), x.hire("fay", "")
	x.Must(x.after(4))
	x.hire("fay", "")
	x.Must(x.after(2))
	x.expect(true, eve)
	x.expect(false, fay, early)

	wrongSecret := errors.New("401 invalid_client")
	x.fails = func(string) error { return wrongSecret }
	if err := x.after(7 * 24); err != wrongSecret {
		t.Error(err)
	}
	x.expect(false, fay, early)
	x.failFor()
	x.Must(x.after(0))
	x.expect(true, fay, early)
	x.expect(false, x.Ann)
}

func TestSuspensionIsApartFromDisabling(t *testing.T) {
	x := newLinked(t)
	change := func(input string) { x.Do(x.Managing(x.dan.User), "adminChangeUser", input) }
	x.Must(x.sweep(2*time.Hour, person("dan"), providers.ErrRevoked))
	change(`{"disabled":true}`)
	enginetest.Refusal(t, x.signOn("second", ""), core.CodeForbidden)
	change(`{"disabled":false}`)
	change(`{"role":"guest"}`)
	if !x.suspended(x.dan.User) {
		t.Error("an administrator's change has ended the suspension")
	}
	x.Must(x.signOn("second", ""))
	x.Must(x.login())

	// v0.5.0 keeps the record when it unlinks an account.
	x.Must(x.sweep(2*time.Hour, person("dan"), providers.ErrRevoked))
	x.Succeeds(x.Write(t.Context(), func(b *core.Batch) error {
		return accounts.ProviderLinks.SetIn(b, core.OfUser(x.dan.User), "", accounts.ProviderLink{})
	}))
	x.Must(x.login())
}

func TestDigestsNeedACheckOrASession(t *testing.T) {
	x := newStaff(t)
	for token, want := range map[string]bool{"t": false, "": true} {
		who := x.hire("user"+token, token)
		before, err1 := providers.MayHaveLeft(x.Engine, who.User)
		x.Succeeds(accounts.RevokeSession(t.Context(), x.Engine, who, who.Token))
		x.Must(x.after(1))
		after, err2 := providers.MayHaveLeft(x.Engine, who.User)
		if x.Must(errors.Join(err1, err2)); before || after != want {
			t.Errorf("refresh token %q: %t with a session, %t without", token, before, after)
		}
	}
}

func TestMissingClaimMeansNoGroups(t *testing.T) {
	x := newStaff(t)
	group := x.Managing(core.ID{})
	group.Object = x.IDIn(x.Do(group, "adminSetGroup", `{"name":"eng","claim":"groups=eng"}`))
	signOn, refresh := func() { x.hire("eve", "t") }, func() { x.Must(x.after(1)) }
	for _, step := range []struct {
		do     func()
		claim  claimcheck.Result
		member bool
	}{
		{signOn, claimcheck.Has, true},
		{refresh, claimcheck.Missing, true}, // no refresh has carried it
		{signOn, claimcheck.Unknown, true},
		{signOn, claimcheck.Missing, false},
		{refresh, claimcheck.Has, true},
		{refresh, claimcheck.Missing, false},
	} {
		x.claim = step.claim
		step.do()
		x.Shows(group, "adminListGroupMembers", `"eve"`, step.member)
	}
	x.audited("provider_join_group", "provider_leave_group", "provider_join_group", "provider_leave_group")
}

func TestSuspendedLastAdministratorKeepsTheRole(t *testing.T) {
	x := newStaff(t)
	eve, p := x.hire("eve", "t"), x.describe("eve")
	p.Role = providers.ProvidedAdmin
	_, _, err := providers.SignInProvided(t.Context(), x.Engine, p, "")
	x.Must(err)
	x.Do(x.Managing(x.Root.User), "adminChangeUser", `{"role":"user"}`)
	p.Refusal = "a mistake in the rules"
	for range 2 {
		_, _, err = providers.SignInProvided(t.Context(), x.Engine, p, "")
		enginetest.Refusal(t, err, core.CodeForbidden)
		x.expect(true, eve)
	}
	x.Must(x.Administers(x.hire("eve", "t")))
}
