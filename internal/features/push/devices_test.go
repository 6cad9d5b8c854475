package push

import (
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/features/accounts"
	"github.com/klatch-chat/klatch/internal/features/renewal"
)

func (s *site) devices(who *engine.Identity) PushDeviceList {
	list, err := listDevices(bg, s.as(who), feature.None{})
	s.done(err)
	return list
}

func TestListOfDevices(t *testing.T) {
	run(t, func(t *testing.T, s *site) {
		who := s.signIn("bob")
		phone := s.subscribe(who)
		if list := s.devices(who); len(list.Items) != 1 || list.Items[0].LastPush != nil || !list.Items[0].Current || list.Items[0].Agent != "test" || len(list.SilencedBy) != 0 {
			t.Fatalf("before the first push: %+v", list)
		}
		expect := func(want PushResult) {
			t.Helper()
			if got := s.devices(who).Items[0].LastPush; got == nil || *got != want {
				t.Errorf("the last push is %+v, not %+v", got, want)
			}
		}
		push := func() engine.Time {
			s.post(s.hall, "@bob")
			wait(settled)
			return engine.Time(time.Now().Add(delay - settled).UnixMilli())
		}
		expect(PushResult{push(), accepted, http.StatusCreated})
		stored, _ := statusRecords.List(s.Store(), ofUser(who.User))
		second := PushResult{push(), accepted, http.StatusCreated}
		expect(second)
		if now, _ := statusRecords.List(s.Store(), ofUser(who.User)); len(stored) != 1 || !slices.Equal(now, stored) {
			t.Errorf("only the first result should be stored: %+v, then %+v", stored, now)
		}
		s.restartAfter(0)
		expect(second)

		phone.fail(http.StatusForbidden, "")
		at := push()
		s.crash()
		expect(PushResult{at, refused, http.StatusForbidden})

		s.call(who, "setPause", engine.ID{}, `{"duration_s":600}`)
		s.call(who, "setNotificationSettings", engine.ID{}, `{"level":"nothing","quiet_hours":{"from":"23:00","to":"07:00","time_zone":"UTC"}}`)
		if got := strings.Join(s.devices(who).SilencedBy, " "); got != "pause quiet_hours level" {
			t.Errorf("silenced by %q", got)
		}
		s.done(unsubscribe(bg, s.as(who), PushEndpoint{phone.Endpoint}))
		if left, _ := statusRecords.List(s.Store(), ofUser(who.User)); len(left) != 0 {
			t.Errorf("the status outlives its subscription: %+v", left)
		}
	})
}

func TestTestPush(t *testing.T) {
	run(t, func(t *testing.T, s *site) {
		phone := s.subscribe(s.bob)
		id := s.devices(s.bob).Items[0].ID
		expect := func(who *engine.Identity, want string) {
			t.Helper()
			if got, err := testDevice(bg, s.as(who), PushTest{id}); err != nil || got.Result != want {
				t.Errorf("got %+v, %v; want %s", got, err, want)
			}
		}
		s.call(s.bob, "setPause", engine.ID{}, `{"duration_s":600}`)
		expect(s.bob, accepted)
		expect(s.ann, gone)
		if p := phone.expect(0, "Notifications work on this device.")[0]; !strings.Contains(string(p.Payload), `"data":{"kind":"test"}`) {
			t.Errorf("%s", p.Payload)
		}
		phone.fail(http.StatusBadGateway, "")
		for range testRate.Burst - 1 {
			expect(s.bob, failed)
		}
		if _, err := testDevice(bg, s.as(s.bob), PushTest{id}); engine.AsError(err).Code != engine.CodeRateLimited {
			t.Errorf("one test too many: %v", err)
		}

		// The result does not tell that a name has a private address.
		in := phone.sub
		in.Endpoint = "https://inside.test/device"
		s.done(subscribe(bg, s.as(s.ann), in))
		id = s.devices(s.ann).Items[0].ID
		expect(s.ann, unreachable)

		s.config.Off = true
		s.restartAfter(0)
		if _, err := testDevice(bg, s.as(s.ann), PushTest{id}); err != errOff || !slices.Equal(s.devices(s.ann).SilencedBy, []string{"server"}) {
			t.Errorf("with --outbound off: %v, %+v", err, s.devices(s.ann))
		}
	})
}

func TestEndOfSignIn(t *testing.T) {
	const warning = "Open the chat to keep getting notifications on this device."
	run(t, func(t *testing.T, s *site) {
		s.tokenLifetime = 100 * time.Minute
		s.restartAfter(0)
		inUse, forgotten, ended := s.signIn("bob"), s.signIn("bob"), s.signIn("bob")
		phone, tablet, signedOut, app := s.subscribe(inUse), s.subscribe(forgotten), s.subscribe(ended), s.subscribe(s.bob)
		s.done(accounts.Logout(bg, s.Engine, ended))
		tablet.expect(70 * time.Minute)
		s.done(renewal.Renew(bg, s.Engine, inUse))
		if p := tablet.expect(15*time.Minute, warning)[0]; p.Notification.Title != "Sign in again" || p.Notification.Navigate != pageURL {
			t.Errorf("%s", p.Payload)
		}
		s.crash()
		wait(20 * time.Minute)
		s.post(s.hall, "@bob")
		phone.expect(settled, "@bob")
		app.expect(0, "@bob")
		tablet.expect(0)
		signedOut.expect(0)
		if n := s.subscriptionsOf(s.bob); n != 2 {
			t.Errorf("%d subscriptions are left", n)
		}

		// During a pause the warning waits for its last chance.
		s.call(s.bob, "setPause", engine.ID{}, `{"duration_s":86400}`)
		phone.expect(53 * time.Minute)
		phone.expect(10*time.Minute, warning)
	})
}
