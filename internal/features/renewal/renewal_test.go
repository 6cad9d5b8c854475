package renewal_test

import (
	"context"
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/features/accounts"
	"github.com/klatch-chat/klatch/internal/features/bans"
	"github.com/klatch-chat/klatch/internal/features/providers"
	"github.com/klatch-chat/klatch/internal/features/renewal"
	"github.com/klatch-chat/klatch/internal/testenv/enginetest"
	"github.com/klatch-chat/klatch/storage"
)

const (
	day      = 24 * time.Hour
	lifetime = 30 * day
	firefox  = "Mozilla/5.0 (X11; Linux x86_64; rv:140.0) Gecko/20100101 Firefox/140.0"
	issuer   = "https://id.example.org"
)

// site is two nodes with a fake clock. They exchange events only in sync.
type site struct {
	t     *testing.T
	clock *enginetest.Clock
	a, b  *enginetest.Node
}

func newSite(t *testing.T) *site {
	t.Parallel()
	s := &site{t: t, clock: enginetest.NewClock()}
	s.a = enginetest.Open(t, engine.Config{Now: s.clock.Now})
	s.b = enginetest.Open(t, engine.Config{Now: s.clock.Now})
	s.a.AddAdmin("root")
	s.a.AddUser("ann")
	s.sync()
	return s
}

func (s *site) sync() {
	s.a.Learn(s.b)
	s.b.Learn(s.a)
}

func (s *site) login(agent string) string {
	_, token, err := accounts.Login(s.t.Context(), s.a.Engine, "ann", "password-ann", agent)
	s.a.Must(err)
	s.sync()
	return token
}

func (s *site) signOn(refreshToken string) string {
	dan := providers.ProvidedUser{Issuer: issuer, Subject: "dan", Username: "dan", Session: "sid", RefreshToken: refreshToken}
	token, _, err := providers.SignInProvided(s.t.Context(), s.a.Engine, dan, firefox)
	s.a.Must(err)
	s.sync()
	return token
}

// watch lets both nodes check people at a provider that confirms everybody, or returns *failure. The
// function that it returns runs one check.
func (s *site) watch(failure *error) (sweep func() error) {
	r := &providers.Refresher{Issuer: issuer, Every: time.Hour}
	r.Ask = func(_ context.Context, subject, _ string) (providers.ProvidedUser, error) {
		return providers.ProvidedUser{Issuer: issuer, Subject: subject}, *failure
	}
	engine.Slot[providers.Refresher](s.a.Engine).Store(r)
	engine.Slot[providers.Refresher](s.b.Engine).Store(r)
	return func() error { return r.Sweep(s.t.Context(), s.a.Engine, func() bool { return true }) }
}

// call runs the operation, and returns the token that the response puts into the cookie.
func (s *site) call(n *enginetest.Node, c feature.Call) (renewal.SessionRenewal, string) {
	s.t.Helper()
	c.Engine = n.Engine
	out, err := renewal.Feature.Operations[0].Serve(s.t.Context(), &c, func(any) error { return nil })
	n.Must(err)
	return out.(renewal.SessionRenewal), c.Session
}

// use renews as the page does, and replaces the cookie.
func (s *site) use(n *enginetest.Node, cookie *string) renewal.SessionRenewal {
	s.t.Helper()
	out, next := s.call(n, feature.Call{Who: n.Identify(*cookie), Cookie: true})
	if next != "" {
		*cookie = next
	}
	return out
}

func (s *site) wantRefusal(cookie, reason string) renewal.SessionRenewal {
	s.t.Helper()
	who, before := s.a.Identify(cookie), s.a.Position()
	out, next := s.call(s.a, feature.Call{Who: who, Cookie: true})
	if out.Refused != reason || next != "" || out.WarnIn == nil || !before.Covers(s.a.Position()) {
		s.t.Fatalf("got %+v and the token %q, want the refusal %q and no write", out, next, reason)
	}
	return out
}

func (s *site) wantValid(want bool, tokens ...string) {
	s.t.Helper()
	for i, token := range tokens {
		for j, n := range []*enginetest.Node{s.a, s.b} {
			if _, err := n.Authenticate(s.t.Context(), token); (err == nil) != want {
				s.t.Errorf("token %d on node %d: %v, want valid: %t", i, j, err, want)
			}
		}
	}
}

// listed returns a session's expiry in a node's list, or zero.
func listed(n *enginetest.Node, who *engine.Identity) engine.Time {
	list, err := n.Store().SignIns(who.User)
	n.Must(err)
	i := slices.IndexFunc(list, func(s engine.SignIn) bool { return s.ID == who.Token })
	if i < 0 {
		return 0
	}
	return list[i].Expires
}

func events(n *enginetest.Node) (count uint64) {
	for _, seq := range n.Position().All() {
		count += seq
	}
	return count
}

func TestMonthsOfUse(t *testing.T) {
	s := newSite(t)
	cookie, unused := s.login(firefox), s.login(firefox)
	first, who, before := cookie, s.a.Identify(cookie), events(s.a)
	const days = 100
	for i := range days * 4 {
		s.clock.Forward(day / 4)
		out := s.use([]*enginetest.Node{s.a, s.a, s.b}[i%3], &cookie)
		s.sync()
		if left := out.Expires.Std().Sub(s.clock.Now()); out.Refused != "" || out.WarnIn != nil || left < lifetime-day-time.Second {
			t.Fatalf("use %d: %+v leaves %v", i, out, left)
		}
		if listed(s.a, who) != out.Expires || listed(s.b, who) != out.Expires || s.b.Identify(cookie).Token != who.Token {
			t.Fatalf("use %d: the lists have %v and %v, and the token %v", i, listed(s.a, who), listed(s.b, who), out.Expires)
		}
	}
	if writes := events(s.a) - before; writes > days {
		t.Errorf("%d events in %d days", writes, days)
	}
	s.wantValid(true, cookie)
	s.wantValid(false, first, unused)

	// An erasure removes the replaced entries, and the views still follow from the log.
	expires := listed(s.a, who)
	s.a.Succeeds(s.a.Storage.Erase(t.Context(), s.a.TokenID(), nil))
	for _, n := range []*enginetest.Node{s.a, s.b} {
		report, err := n.Storage.Check(t.Context(), storage.CheckOptions{})
		if err != nil || len(report.Findings) > 0 || listed(n, who) != expires {
			t.Errorf("the check reports %+v, %v; the session ends at %v, want %v", report, err, listed(n, who), expires)
		}
	}
	s.clock.Forward(lifetime)
	s.wantValid(false, cookie)
}

func TestRenewalOff(t *testing.T) {
	s := newSite(t)
	_, err := renewal.Feature.Start(s.a.Engine, feature.Settings{renewal.Config{Off: true}})
	s.a.Must(err)
	cookie := s.login(firefox)
	s.clock.Forward(20 * day)
	if out := s.wantRefusal(cookie, "off"); *out.WarnIn != (7 * day).Milliseconds() {
		t.Errorf("the warning is due in %d ms, want 7 days", *out.WarnIn)
	}
	s.clock.Forward(8 * day)
	if out := s.wantRefusal(cookie, "off"); *out.WarnIn != 0 {
		t.Errorf("the warning is due in %d ms, want now", *out.WarnIn)
	}
	s.clock.Forward(2 * day)
	s.wantValid(false, cookie)
}

// Node a ends the session while node b renews it. Neither knows of the other's write.
func TestEndsRaceWithARenewal(t *testing.T) {
	ctx, operator := t.Context(), engine.TheOperator
	other := func(s *site) *engine.Identity { return s.a.Identify(s.signOn("refresh")) }
	for name, end := range map[string]func(s *site, who, other *engine.Identity){
		"sign-out": func(s *site, who, _ *engine.Identity) { s.a.Succeeds(accounts.Logout(ctx, s.a.Engine, who)) },
		"revocation": func(s *site, who, other *engine.Identity) {
			s.a.Succeeds(accounts.RevokeSession(ctx, s.a.Engine, other, who.Token))
		},
		"sign out everywhere": func(s *site, _, other *engine.Identity) { s.a.Succeeds(accounts.RevokeOthers(ctx, s.a.Engine, other)) },
		"an administrator": func(s *site, who, _ *engine.Identity) {
			s.a.Succeeds(accounts.RevokeSessionsOf(ctx, s.a.Engine, operator, who.User))
		},
		"a new password": func(s *site, who, _ *engine.Identity) {
			_, _, err := accounts.ChangeAccount(ctx, s.a.Engine, operator, who.User, accounts.AccountChange{Password: new("another password")})
			s.a.Must(err)
		},
		"a ban": func(s *site, who, _ *engine.Identity) {
			s.a.Succeeds(bans.Ban(ctx, s.a.Engine, operator, engine.Ban{User: who.User, Until: engine.Time(s.clock.Now().Add(time.Hour).UnixMilli())}))
		},
		"a suspension": func(s *site, _, _ *engine.Identity) {
			leaver := enginetest.WithRefusal(providers.ProvidedUser{Issuer: issuer, Subject: "dan"}, "has left")
			_, _, err := providers.SignInProvided(ctx, s.a.Engine, leaver, "")
			enginetest.Refusal(s.t, err, engine.CodeForbidden)
		},
		"the provider's logout of a session": func(s *site, _, _ *engine.Identity) {
			s.a.Succeeds(providers.LogoutProvided(ctx, s.a.Engine, providers.ProvidedLogout{Issuer: issuer, Session: "sid"}))
		},
		"the provider's logout of a person": func(s *site, _, _ *engine.Identity) {
			s.a.Succeeds(providers.LogoutProvided(ctx, s.a.Engine, providers.ProvidedLogout{Issuer: issuer, Subject: "dan", ID: "1", IssuedAt: s.clock.Now()}))
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := newSite(t)
			s.watch(new(error))
			cookie := s.signOn("refresh")
			s.clock.Forward(20 * day)
			other(s)
			s.use(s.a, &cookie)
			s.clock.Forward(20 * day) // past the first expiry
			second := other(s)
			old, who := cookie, s.a.Identify(cookie)

			end(s, who, second)
			if result, err := renewal.Renew(ctx, s.a.Engine, who); err == nil {
				t.Errorf("a request that was admitted before the end got %+v", result)
			}
			s.clock.Forward(time.Minute)
			if s.use(s.b, &cookie); cookie == old {
				t.Fatal("the other node has not renewed the session")
			}
			s.sync()
			s.wantValid(false, old, cookie)
			if listed(s.a, who) != 0 || listed(s.b, who) != 0 {
				t.Error("the session is still listed")
			}
			s.clock.Forward(lifetime - day)
			other(s)
			s.wantValid(false, cookie)
		})
	}
}

// A store may forget a revocation after the expiry that it states.
func TestRevocationOutlastsAnyRenewal(t *testing.T) {
	s := newSite(t)
	s.a.Succeeds(accounts.Logout(t.Context(), s.a.Engine, s.a.Identify(s.login(firefox))))
	origin := s.a.Store().Origin()
	last := s.a.Position().Seq(origin)
	var revoked *engine.TokenRevoked
	for entry, err := range s.a.Storage.Events(origin, last-1, last) {
		s.a.Must(err)
		event, err := entry.Load()
		s.a.Must(err)
		revoked, _ = event.Payload.(*engine.TokenRevoked)
	}
	if revoked == nil || revoked.Expires.Std().Before(s.clock.Now().AddDate(50, 0, 0)) {
		t.Errorf("the revocation is %+v", revoked)
	}
}

func TestProgramsKeepTheirExpiry(t *testing.T) {
	s := newSite(t)
	browser, script := s.login(firefox), s.login("curl/8.14")
	bot, _, _, err := accounts.IssueBotToken(t.Context(), s.a.Engine, engine.TheOperator, s.a.AddBot("bot").User, accounts.BotToken{Label: firefox, Lifetime: lifetime})
	s.a.Must(err)
	s.clock.Forward(10 * day)
	s.wantRefusal(script, "program")
	s.wantRefusal(bot, "program")

	who := s.a.Identify(browser)
	limited := engine.SessionOf(who)
	limited.Scope = &engine.TokenScope{ReadOnly: true}
	for name, c := range map[string]feature.Call{
		"a bearer token":  {Who: who},
		"a limited token": {Who: limited.Identity(), Cookie: true},
		"another backend": {Who: &engine.Identity{User: who.User, Expires: who.Expires}, Cookie: true},
	} {
		out, next := s.call(s.a, c)
		if out.Refused != "program" || next != "" || listed(s.a, who) != out.Expires {
			t.Errorf("%s: %+v, %q", name, out, next)
		}
	}
}

func TestGrantKeepsItsExpiry(t *testing.T) {
	s := newSite(t)
	who := s.a.Identify(s.login(firefox))
	s.a.Succeeds(s.a.Update(t.Context(), func(u *engine.Update) error {
		return accounts.Grants.Set(u, engine.OfUser(who.User), who.Token.String(), struct{}{})
	}))
	s.clock.Forward(2 * day)
	if out, next := s.call(s.a, feature.Call{Who: who, Cookie: true}); out.Refused != "program" || next != "" {
		t.Errorf("got %+v, %q", out, next)
	}
}

func TestRenewalIsNoProof(t *testing.T) {
	s := newSite(t)
	cookie := s.login(firefox)
	s.clock.Forward(2 * day)
	s.use(s.a, &cookie)
	enginetest.Refusal(t, accounts.RequireFreshProof(s.a.Engine, s.a.Identify(cookie)), engine.CodeForbidden)

	s.a.Succeeds(s.a.Update(t.Context(), func(u *engine.Update) error {
		return accounts.FactorRequirement.Set(u, engine.OfServer, "", accounts.RequiredOfEveryone)
	}))
	s.clock.Forward(2 * day)
	s.wantRefusal(cookie, "second_factor")
}

func TestOnlyOnProviderConfirmation(t *testing.T) {
	s := newSite(t)
	cookie := s.signOn("refresh")
	s.clock.Forward(2 * day)
	s.wantRefusal(cookie, "provider") // nobody checks

	var failure error
	sweep := s.watch(&failure)
	s.wantRefusal(cookie, "provider") // there is no refresh token
	s.signOn("refresh")
	for range 20 {
		s.clock.Forward(3 * day)
		s.a.Must(sweep())
		s.use(s.a, &cookie)
	}

	failure = errors.New("the provider is down")
	s.clock.Forward(2 * day)
	if err := sweep(); !errors.Is(err, failure) {
		t.Fatal(err)
	}
	s.wantRefusal(cookie, "provider")
	failure = nil
	s.a.Must(sweep())
	if out := s.use(s.a, &cookie); out.Refused != "" {
		t.Errorf("after the outage: %+v", out)
	}
}

func TestPasswordSessionEndsOnceProviderIsRequired(t *testing.T) {
	s := newSite(t)
	cookie := s.login(firefox)
	accounts.RequireProvider(s.a.Engine)
	s.clock.Forward(2 * day)
	s.wantRefusal(cookie, "provider")
}

func TestLostResponse(t *testing.T) {
	s := newSite(t)
	cookie := s.login(firefox)
	s.clock.Forward(29 * day)
	lost := cookie
	granted := s.use(s.a, &lost)
	s.sync()
	before := events(s.b)
	s.clock.Forward(time.Minute)
	if out := s.use(s.b, &cookie); out.Expires != granted.Expires || events(s.b) != before {
		t.Errorf("the repetition got %+v with %d events, want %+v with none", out, events(s.b)-before, granted)
	}
	s.clock.Forward(2 * day)
	s.wantValid(true, cookie)
}

func TestSignInLimitSparesTheSessionInUse(t *testing.T) {
	s := newSite(t)
	cookie := s.login(firefox)
	var last string
	for range accounts.SignInLimit - 2 { // the registration was a sign-in too
		last = s.login("curl/8.14")
	}
	s.clock.Forward(2 * day)
	s.use(s.a, &cookie)
	if list, err := s.a.Store().SignIns(s.a.Identify(cookie).User); err != nil || len(list) != accounts.SignInLimit {
		t.Fatalf("%d sign-ins after the renewal, %v", len(list), err)
	}
	s.login("curl/8.14")
	s.login("curl/8.14")
	s.wantValid(true, cookie, last)
}
