package push

import (
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/features/accounts"
	"github.com/klatch-chat/klatch/internal/features/bans"
)

func TestEndOfSubscription(t *testing.T) {
	run(t, func(t *testing.T, s *site) {
		leaving, staying := s.signIn("bob"), s.signIn("bob")
		signedOut, kept, removed, gone, app := s.subscribe(leaving), s.subscribe(staying), s.subscribe(staying), s.subscribe(staying), s.subscribe(s.bob)
		attempts := gone.fail(http.StatusGone, "")
		s.post(s.hall, "@bob one")
		s.done(accounts.Logout(bg, s.Engine, leaving))
		s.done(unsubscribe(bg, s.as(staying), PushEndpoint{removed.Endpoint}))
		s.done(unsubscribe(bg, s.as(s.ann), PushEndpoint{kept.Endpoint})) // not hers
		kept.expect(settled, "@bob one")
		if n := s.subscriptionsOf(s.bob); n != 2 {
			t.Errorf("%d subscriptions are left", n)
		}
		if _, err := subscribe(bg, s.as(staying), gone.sub); err != errGone {
			t.Errorf("renewing after 410: %v", err)
		}
		s.post(s.hall, "@bob two")
		kept.expect(settled, "@bob two")
		s.done(accounts.ChangeAccount(bg, s.Engine, engine.TheOperator, s.bob.User, accounts.AccountChange{Password: new("another long password")}))
		s.post(s.hall, "@bob three")
		app.expect(settled, "@bob one", "@bob two")
		for _, d := range []*browser{signedOut, kept, removed} {
			d.expect(0)
		}
		if len(attempts()) != 1 {
			t.Errorf("%d attempts after 410", len(attempts()))
		}
	})
}

// The device of a JWT's user is listed and ended like a sign-in, also if an earlier version has stored it.
func TestRevokingEndsPush(t *testing.T) {
	admin := engine.TheOperator
	disable := func(s *site, on bool) {
		s.done(accounts.ChangeAccount(bg, s.Engine, admin, s.bob.User, accounts.AccountChange{Disabled: &on}))
	}
	for name, end := range map[string]func(s *site, device engine.ID){
		"revoked by the user":             func(s *site, id engine.ID) { s.done(accounts.RevokeSession(bg, s.Engine, s.bob, id)) },
		"all revoked by the user":         func(s *site, _ engine.ID) { s.done(accounts.RevokeOthers(bg, s.Engine, s.bob)) },
		"revoked by an administrator":     func(s *site, id engine.ID) { s.done(accounts.RevokeSessionOf(bg, s.Engine, admin, s.bob.User, id)) },
		"all revoked by an administrator": func(s *site, _ engine.ID) { s.done(accounts.RevokeSessionsOf(bg, s.Engine, admin, s.bob.User)) },
		"disabled and enabled":            func(s *site, _ engine.ID) { disable(s, true); disable(s, false) },
		"banned and unbanned": func(s *site, _ engine.ID) {
			s.done(bans.Ban(bg, s.Engine, admin, engine.Ban{User: s.bob.User}))
			s.done(bans.Unban(bg, s.Engine, admin, engine.Ban{User: s.bob.User}))
		},
	} {
		for _, earlier := range []bool{false, true} {
			t.Run(fmt.Sprint(name, ", earlier version: ", earlier), func(t *testing.T) {
				run(t, func(t *testing.T, s *site) {
					listed := func(want int) []engine.SignIn {
						t.Helper()
						own, err1 := accounts.Sessions(bg, s.Engine, s.bob)
						all, err2 := accounts.SessionsOf(s.Engine, admin, s.bob.User)
						if s.done(errors.Join(err1, err2)); len(own) != want || !slices.Equal(own, all) || want > 0 && own[0].Agent != "Web Push (10.1.0.1)" {
							t.Fatalf("the user sees %+v, an administrator %+v; want %d", own, all, want)
						}
						return own
					}
					d := s.subscribe(s.bob)
					device := listed(1)[0]
					if s.done(subscribe(bg, s.as(s.bob), d.sub)); listed(1)[0] != device {
						t.Error("a renewal is another device")
					}
					if earlier {
						s.done(s.Update(bg, func(u *engine.Update) error {
							list, _ := subscriptions.List(u, ofUser(s.bob.User))
							return subscriptions.Set(u, list[0].Owner, list[0].Key, subscription{PushSubscription: d.sub, Expires: device.Expires})
						}))
					}
					s.post(s.hall, "@bob before")
					d.expect(settled, "@bob before")
					s.post(s.hall, "@bob waiting")
					end(s, listed(1)[0].ID)
					listed(0)
					s.crash()
					s.post(s.hall, "@bob after")
					d.expect(settled)
					s.done(subscribe(bg, s.as(s.bob), d.sub))
					s.post(s.hall, "@bob again")
					d.expect(settled, "@bob again")
					listed(1)
				})
			})
		}
	}
}

func TestSharedBrowser(t *testing.T) {
	run(t, func(_ *testing.T, s *site) {
		carl, d := s.user("carl"), s.subscribe(s.bob)
		write := func(want ...string) {
			s.post(s.direct(s.bob), "for bob")
			s.post(s.direct(carl), "for carl")
			d.expect(settled, want...)
		}
		s.done(subscribe(bg, s.as(carl), d.sub))
		s.done(subscribe(bg, s.as(s.bob), d.sub))
		write("for bob")
		s.done(subscribe(bg, s.as(carl), d.sub))
		write("for carl")
		s.done(subscribe(bg, s.as(s.bob), d.sub))
		s.done(unsubscribe(bg, s.as(s.bob), PushEndpoint{d.Endpoint}))
		write()
	})
}

func TestSubscribing(t *testing.T) {
	run(t, func(t *testing.T, s *site) {
		d := s.subscribe(s.bob)
		before := s.Position()
		if s.done(subscribe(bg, s.as(s.bob), d.sub)); !s.Position().Equal(before) {
			t.Error("repeating a subscription writes")
		}
		for field, changes := range map[string][]func(*PushSubscription){
			"endpoint": {
				func(in *PushSubscription) { in.Endpoint = "" },
				func(in *PushSubscription) { in.Endpoint = "http://push.test/device" },
				func(in *PushSubscription) { in.Endpoint = "https://user:secret@push.test/device" },
				func(in *PushSubscription) { in.Endpoint = "https://10.2.0.1/device" },
				func(in *PushSubscription) { in.Endpoint = "https://[::ffff:10.2.0.1]/device" },
			},
			"keys": {
				func(in *PushSubscription) { in.Keys.Auth = "short" },
				func(in *PushSubscription) { in.Keys.P256dh = "B" + strings.Repeat("A", 86) },
			},
			"page_url": {
				func(in *PushSubscription) { in.PageURL = "javascript:alert(1)" },
				func(in *PushSubscription) { in.PageURL = pageURL + "#/room" },
				func(in *PushSubscription) { in.PageURL = pageURL + strings.Repeat("ü", 100) },
			},
			"hidden_text": {func(in *PushSubscription) { in.HiddenText = strings.Repeat("a", maxHiddenText+1) }},
		} {
			for _, change := range changes {
				in := d.sub
				change(&in)
				if _, err := subscribe(bg, s.as(s.bob), in); err == nil || len(engine.AsError(err).Fields) != 1 || engine.AsError(err).Fields[0].Field != field {
					t.Errorf("%+v: %v", in, err)
				}
			}
		}
		in := d.sub
		in.PublicKey = d.Keys.P256dh
		if _, err := subscribe(bg, s.as(s.bob), in); err != errUnknownKey {
			t.Errorf("with another server's key: %v", err)
		}
		for range maxDevices {
			d = s.subscribe(s.bob)
		}
		s.post(s.hall, "@bob")
		if d.expect(settled, "@bob"); s.subscriptionsOf(s.bob) != maxDevices {
			t.Errorf("%d subscriptions", s.subscriptionsOf(s.bob))
		}
	})
}

// The fake resolver gives every name a private address that is not allowed.
func TestNameOfPrivateAddress(t *testing.T) {
	run(t, func(t *testing.T, s *site) {
		in := s.subscribe(s.ann).sub
		in.Endpoint = "https://inside.test/device"
		s.done(subscribe(bg, s.as(s.bob), in))
		s.post(s.hall, "@bob")
		wait(settled)
		if stats := s.sender.Stats(); len(s.dials()) != 0 || stats.Failed != 1 || stats.Dropped != 1 || !strings.Contains(s.logs(), "--push-allow 10.2.0.1/32") {
			t.Errorf("dialed %q; %+v\n%s", s.dials(), stats, s.logs())
		}
	})
}

// Two nodes without contact have each made a key. Both keep working, and the older one is offered.
func TestTwoKeys(t *testing.T) {
	run(t, func(t *testing.T, s *site) {
		first := s.subscribe(s.bob)
		older, _, err := keys.Get(s.Store(), server, first.sub.PublicKey)
		s.done(err)
		s.done(s.Update(bg, func(u *engine.Update) error { return keys.Remove(u, server, first.sub.PublicKey) }))
		wait(time.Second)
		second := s.subscribe(s.bob)
		s.done(s.Update(bg, func(u *engine.Update) error { return keys.Set(u, server, first.sub.PublicKey, older) }))
		s.post(s.hall, "@bob")
		first.expect(settled, "@bob")
		second.expect(0, "@bob")
		key, err := publicKey(bg, s.as(s.ann), feature.None{})
		if offered := slices.Index([]string{first.sub.PublicKey, second.sub.PublicKey}, key.PublicKey); err != nil || offered != 0 || second.sub.PublicKey == key.PublicKey {
			t.Errorf("key %d is offered: %v", offered, err)
		}
	})
}
