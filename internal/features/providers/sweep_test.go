package providers_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/accounts"
	"github.com/klatch-chat/klatch/internal/features/providers"
	"github.com/klatch-chat/klatch/internal/lib/oidc"
	"github.com/klatch-chat/klatch/internal/lifecycle"
	"github.com/klatch-chat/klatch/internal/testenv/enginetest"
)

// errInternal is what dex returns for a deleted person, and for everybody while its directory is down.
var errInternal = errors.New("500 invalid_request")

// staff is a team with a provider that is asked every hour.
type staff struct {
	linked
	refresher providers.Refresher
	fails     func(subject string) error
	claim     oidc.Result // for groups=eng
	requests  int
}

func newStaff(t *testing.T) *staff {
	x := &staff{linked: linked{Team: enginetest.NewTeam(t, providers.Feature)}}
	x.failFor()
	x.refresher = providers.Refresher{Issuer: issuer, Every: time.Hour, Ask: func(_ context.Context, subject, _ string) (providers.ProvidedUser, error) {
		x.requests++
		return x.describe(subject), x.fails(subject)
	}}
	engine.Slot[providers.Refresher](x.Engine).Store(&x.refresher)
	return x
}

func (x *staff) describe(name string) providers.ProvidedUser {
	return providers.ProvidedUser{Issuer: issuer, Subject: name, Username: name, Claims: oidc.Results{"groups=eng": x.claim}}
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

func (x *staff) hire(name, refreshToken string) *engine.Identity {
	x.T.Helper()
	p := x.describe(name)
	p.RefreshToken = refreshToken
	token, _, err := providers.SignInProvided(x.T.Context(), x.Engine, p, "")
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

func (x *linked) suspended(user engine.ID) bool {
	a, err := x.LoadAccount(user)
	x.Must(err)
	return a.Suspended && a.Disabled && x.Refuses(&engine.Identity{User: user})
}

func (x *staff) expect(suspended bool, people ...*engine.Identity) {
	x.T.Helper()
	for i, who := range people {
		if x.suspended(who.User) != suspended || x.Refuses(who) != suspended {
			x.T.Fatalf("person %d: suspended %t, token refused %t; want %t", i, x.suspended(who.User), x.Refuses(who), suspended)
		}
	}
}

func (x *staff) audited(want ...string) {
	x.T.Helper()
	entries, _, err := x.AuditEntries(engine.ID{}, 100)
	var got []string
	for _, e := range slices.Backward(entries) {
		got = append(got, e.Action)
	}
	if err != nil || !slices.Equal(got, want) {
		x.T.Errorf("the audit log has %v (%v), want %v", got, err, want)
	}
}

// Another node's sweep can see a new account before its token, and then gives it a week to sign on.
func TestTokenEndsTheWaitForASignOn(t *testing.T) {
	x := newStaff(t)
	eve := x.hire("eve", "t")
	deadlines := engine.RecordType[map[string]any]{Name: "provider.deadline", Owner: lifecycle.User}
	_, err := x.Engine.Update(t.Context(), func(u *engine.Update) error {
		at := u.Now() + engine.Time((7 * 24 * time.Hour).Milliseconds())
		return deadlines.Set(u, engine.OfUser(eve.User), "", map[string]any{"at": at, "cause": "no_token"})
	})
	x.Must(err)
	x.fails = func(string) error { return providers.ErrRevoked }
	x.Must(x.after(1))
	x.expect(true, eve)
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
	socket.AwaitClose(engine.CloseReplaced)
	x.expect(false, fay, x.hire("eve", "t"))
	if !x.Refuses(eve) {
		t.Error("the old token works again")
	}
	x.audited("provider_suspend_user", "provider_reinstate_user")
}

func TestOutageSuspendsNobody(t *testing.T) {
	x := newStaff(t)
	all := []*engine.Identity{x.hire("tokenless", "")}
	for i := range 40 {
		all = append(all, x.hire(fmt.Sprint("user", i), "t"))
	}
	x.fails = func(string) error { return errInternal }
	if err := x.after(1, 1, 240); err != errInternal || x.requests > 40+2*20 {
		t.Errorf("%v, after %d requests", err, x.requests)
	}
	x.expect(false, all...)
	x.failFor()
	x.Must(x.after(0))
	x.expect(false, all[1:]...)
	x.audited("provider_outage", "provider_recovery", "provider_suspend_user")
}

func (x *staff) hireMany(n int) (names []string, all []*engine.Identity) {
	for i := range n {
		names = append(names, fmt.Sprint("user", i))
		all = append(all, x.hire(names[i], "t"))
	}
	return names, all
}

func (x *staff) rejects(names ...string) {
	x.fails = func(subject string) error {
		if slices.Contains(names, subject) {
			return providers.ErrRevoked
		}
		return nil
	}
}

func (x *staff) problem() string { return providers.Feature.Problems[0].Find(x.Engine, x.Now()) }

func (x *staff) apply() { x.Do(x.Managing(engine.ID{}), "adminApplyProviderChanges", "") }

func TestHowManyAreMany(t *testing.T) {
	for _, tt := range []struct {
		leavers, of int
		held        bool
	}{{1, 1, false}, {1, 3, false}, {2, 3, true}, {2, 5, false}, {4, 8, true}, {4, 12, false}, {5, 12, true}} {
		t.Run(fmt.Sprint(tt.leavers, " of ", tt.of), func(t *testing.T) {
			x := newStaff(t)
			names, all := x.hireMany(tt.of)
			x.rejects(names[:tt.leavers]...)
			if err := x.after(1); (err != nil) != tt.held || (x.problem() != "") != tt.held {
				t.Errorf("%v; the problem is %q", err, x.problem())
			}
			x.expect(!tt.held, all[:tt.leavers]...)
			x.expect(false, all[tt.leavers:]...)
		})
	}
}

func TestApplyingCoversOnlyWhatIsHeld(t *testing.T) {
	x := newStaff(t)
	names, all := x.hireMany(6)
	x.apply() // nothing
	x.rejects(names[:4]...)
	_ = x.after(1)
	x.expect(false, all...)
	x.apply()
	x.rejects(names[1:4]...) // the first was a mistake
	x.Must(x.after(0))
	x.expect(true, all[1:4]...)
	x.rejects(names...)
	_ = x.after(1)
	x.expect(false, all[0], all[4], all[5])
}

func TestIncidentSheltersNoOtherLeaver(t *testing.T) {
	x := newStaff(t)
	x.claim = oidc.Has
	group := x.Managing(engine.ID{})
	group.Object = x.IDIn(x.Do(group, "adminSetGroup", `{"name":"eng","claim":"groups=eng"}`))
	names, all := x.hireMany(6)
	x.claim = oidc.Lacks // the group was renamed
	x.rejects(names[0])
	_ = x.after(1)
	x.expect(true, all[0])
	x.hire(names[1], "t")
	x.Shows(group, "adminListGroups", `"size":5`, true)
	if allowed, err := providers.AllowsRenewal(x.Engine, all[2]); err != nil || !allowed {
		t.Errorf("a held loss of a group ends renewal: %v", err)
	}
	x.apply()
	x.Must(x.after(0))
	x.Shows(group, "adminListGroups", `"size":1`, true) // the person who has signed on since
	x.Must(x.after(1))
	x.Shows(group, "adminListGroups", `"size":0`, true)
}

// An outage that affects one person looks like their departure.
func TestLoneVictimRecovers(t *testing.T) {
	x := newStaff(t)
	eve, fay, gus := x.hire("eve", "t"), x.hire("fay", "t"), x.hire("gus", "t")
	x.rejects("eve")
	x.Must(x.after(1))
	x.expect(true, eve)
	x.rejects()
	x.Must(x.after(1))
	if x.suspended(eve.User) || !x.Refuses(eve) {
		t.Error("a confirmation must end the suspension, and revive no session")
	}
	x.expect(false, fay, gus)
}

func TestRefusalsAtSignOnBecomeAnIncident(t *testing.T) {
	x := newStaff(t)
	names, all := x.hireMany(4)
	for i, name := range names {
		p := x.describe(name)
		p = enginetest.WithRefusal(p, "a mistake in the rules")
		_, _, err := providers.SignInProvided(t.Context(), x.Engine, p, "")
		enginetest.Refusal(t, err, engine.CodeForbidden)
		x.Must(x.after(0))
		x.expect(i < 2, all[i])
	}
}

func TestSuspensionIsMailedOnce(t *testing.T) {
	x := newStaff(t)
	eve := x.hire("eve", "t")
	x.GiveAddress(eve.User, "eve", true)
	box := enginetest.OpenMailbox(t, x.Engine)
	x.rejects("eve")
	x.Must(x.after(1, 1, 1))
	if mails := box.Take(); len(mails) != 1 || !strings.Contains(mails[0].Subject, "is suspended") {
		t.Errorf("%+v", mails)
	}
}

func TestLongSuspensionIsFinal(t *testing.T) {
	for _, swept := range []bool{false, true} {
		t.Run(fmt.Sprint("swept: ", swept), func(t *testing.T) {
			x := newStaff(t)
			agent := x.hire("eve", "t")
			x.Succeeds(x.Update(t.Context(), func(u *engine.Update) error {
				return accounts.Grants.Set(u, engine.OfUser(agent.User), agent.Token.String(), struct{}{})
			}))
			x.rejects("eve")
			x.Must(x.after(1))
			x.Ahead.Add(int64(30 * 24 * time.Hour))
			if x.rejects(); swept {
				x.Must(x.after(0, 1))
				x.expect(true, agent)
			}
			x.expect(false, x.hire("eve", "t"))
			if !x.Refuses(agent) {
				t.Error("the grant works again")
			}
		})
	}
}

// v0.6.0 stores only the flag, and removes the token and the deadline.
func TestSuspensionOfTheLastRelease(t *testing.T) {
	x := newStaff(t)
	eve := x.hire("eve", "t")
	x.Succeeds(x.Write(t.Context(), func(b *engine.Batch) error {
		return errors.Join(engine.Suspensions.SetIn(b, engine.OfUser(eve.User), "", true), accounts.EndTokens(b, eve.User))
	}))
	x.Must(x.after(1, 24*40))
	x.expect(true, eve)
	x.expect(false, x.hire("eve", "t"))
}

func TestAccountsWithoutRefreshTokens(t *testing.T) {
	x := newStaff(t)
	engine.Slot[providers.Refresher](x.Engine).Store(nil)
	early := x.hire("early", "")
	engine.Slot[providers.Refresher](x.Engine).Store(&x.refresher)
	eve, fay := x.hire("eve", ""), x.hire("fay", "")
	x.Must(x.after(4))
	x.hire("fay", "")
	x.Must(x.after(2))
	x.expect(true, eve)
	x.expect(false, fay, early)

	wrongSecret := errors.New("401 invalid_client")
	x.fails = func(string) error { return wrongSecret }
	if err := x.after(4); err != wrongSecret { // fay could not have signed on
		t.Error(err)
	}
	x.expect(false, fay, early)
	x.failFor()
	x.Must(x.after(7 * 24))
	x.expect(false, fay, early) // they are many
	x.apply()
	x.Must(x.after(0))
	x.expect(true, fay, early)
	x.expect(false, x.Ann)
}

func TestSuspensionIsApartFromDisabling(t *testing.T) {
	x := newLinked(t)
	change := func(input string) { x.Do(x.Managing(x.dan.User), "adminChangeUser", input) }
	x.Must(x.sweep(2*time.Hour, person("dan"), providers.ErrRevoked))
	change(`{"disabled":true}`)
	enginetest.Refusal(t, x.signOn("second", ""), engine.CodeForbidden)
	change(`{"disabled":false}`)
	change(`{"role":"guest"}`)
	if !x.suspended(x.dan.User) {
		t.Error("an administrator's change has ended the suspension")
	}
	x.Must(x.signOn("second", ""))
	x.Must(x.login())

	// v0.5.0 keeps the record when it unlinks an account.
	x.Must(x.sweep(2*time.Hour, person("dan"), providers.ErrRevoked))
	x.Succeeds(x.Write(t.Context(), func(b *engine.Batch) error {
		return accounts.ProviderLinks.SetIn(b, engine.OfUser(x.dan.User), "", accounts.ProviderLink{})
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
	group := x.Managing(engine.ID{})
	group.Object = x.IDIn(x.Do(group, "adminSetGroup", `{"name":"eng","claim":"groups=eng"}`))
	signOn, refresh := func() { x.hire("eve", "t") }, func() { x.Must(x.after(1)) }
	for _, step := range []struct {
		do     func()
		claim  oidc.Result
		member bool
	}{
		{signOn, oidc.Has, true},
		{refresh, oidc.Missing, true}, // no refresh has carried it
		{signOn, oidc.Unknown, true},
		{signOn, oidc.Missing, false},
		{refresh, oidc.Has, true},
		{refresh, oidc.Missing, false},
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
	p = enginetest.WithAdminClaim(p, oidc.Has)
	_, _, err := providers.SignInProvided(t.Context(), x.Engine, p, "")
	x.Must(err)
	x.Do(x.Managing(x.Root.User), "adminChangeUser", `{"role":"user"}`)
	p = enginetest.WithRefusal(p, "a mistake in the rules")
	for range 2 {
		_, _, err = providers.SignInProvided(t.Context(), x.Engine, p, "")
		enginetest.Refusal(t, err, engine.CodeForbidden)
		x.expect(true, eve)
	}
	x.Must(x.Administers(x.hire("eve", "t")))
}
