package node

import (
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/providers"
	"github.com/klatch-chat/klatch/internal/testenv/fakelivekit"
	"github.com/klatch-chat/klatch/internal/testenv/pushservice"
	"github.com/klatch-chat/klatch/internal/testenv/rig"
	"github.com/klatch-chat/klatch/internal/testenv/smtptest"
)

// endsWithin expects that the cause of a problem expires, although nothing is tried any more.
func (x *examined) endsWithin(name string, d time.Duration) {
	x.t.Helper()
	now := x.now
	x.now = now.Add(d)
	if detail := x.finds(name); detail != "" {
		x.t.Errorf("after %s of silence, %s is still found: %s", d, name, detail)
	}
	x.now = now
}

func TestRemedyOfMail(t *testing.T) {
	rig.Simulate(t, func(t *testing.T) {
		mail := smtptest.Start(t)
		flags := values{"smtp": "smtp://127.0.0.1:25?from=chat@example.org", "public-url": "https://" + chatName, "registration": "open"}
		x := examine(t, t.TempDir(), flags).signUp()
		fail := func(detail string) {
			t.Helper()
			before := len(mail.Recipients())
			x.call("POST", "/admin/invites", object{"email": "bob@example.org"})
			x.begins("mail_failing", detail)
			if len(mail.Recipients()) != before {
				t.Fatal("the invitation has arrived")
			}
		}
		invite := func() {
			t.Helper()
			before := len(mail.Recipients())
			x.command("invite", "add", "--email", "bob@example.org")
			if len(mail.Recipients()) != before+1 {
				t.Fatal("the invitation has not arrived")
			}
		}
		fail("connection refused")
		x.advises("mail_failing", "Check the mail server and `--smtp`")
		flags["smtp"] = mail.URL
		x = x.restart(flags)
		invite()
		x.ends("mail_failing")

		mail.Behave(smtptest.Down)
		fail("in a row: 1")
		x.advises("mail_failing", "or after a day")
		x.endsWithin("mail_failing", 24*time.Hour)
		mail.Behave(nil)
		x.advises("mail_failing", "Then try `klatch admin invite add --email ADDRESS`")
		invite()
		x.ends("mail_failing")

		mail.Behave(smtptest.Down)
		fail("")
		x.restart(nil).ends("mail_failing")
	})
}

func TestRemedyOfInactiveInvitation(t *testing.T) {
	rig.Simulate(t, func(t *testing.T) {
		x := examine(t, t.TempDir(), nil).signUp()
		setRole := func(role string) { x.must("PATCH", "/admin/users/grace", object{"role": role}) }
		wantJoin := func(name, code string, want int) {
			t.Helper()
			if _, status := register(t, x.node, name, code); status != want {
				t.Fatalf("registering returns %d, want %d", status, want)
			}
		}
		account, _ := register(t, x.node, "grace", "")
		setRole("admin")
		grace := &visitor{t: t, node: x.node, address: "192.0.2.1", token: account.Token}
		var readme struct {
			Code       string
			Invitation struct{ ID string }
		}
		grace.must("POST", "/admin/invites", object{"public": true}, &readme)
		grace.must("POST", "/admin/invites", object{}, nil)
		x.lacks("invitation_inactive")

		setRole("moderator")
		x.begins("invitation_inactive", readme.Invitation.ID+" was created by grace")
		wantJoin("lin", readme.Code, http.StatusForbidden)
		x.advises("invitation_inactive", "Make its creator an active administrator again")
		setRole("admin")
		x.ends("invitation_inactive")
		wantJoin("lin", readme.Code, http.StatusCreated)

		x.must("PATCH", "/admin/users/grace", object{"disabled": true})
		x.begins("invitation_inactive", readme.Invitation.ID)
		x.must("DELETE", "/admin/users/grace", nil)
		x.command("erase")
		x.pass(time.Minute)
		wantJoin("kim", readme.Code, http.StatusForbidden)
		x.advises("invitation_inactive", "`klatch admin invite revoke ID`")
		x.command("invite", "revoke", readme.Invitation.ID)
		x.ends("invitation_inactive") // although her personal invitation is inactive too
	})
}

func startPushService(t *testing.T) *pushservice.Service {
	var service atomic.Pointer[pushservice.Service]
	server := rig.Serve(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { service.Load().ServeHTTP(w, r) }))
	service.Store(pushservice.New(server.URL, func(err error) { t.Error(err) }))
	return service.Load()
}

// subscribe gives ada a device. notify sends her a direct message from bob.
func (x *examined) subscribe(service *pushservice.Service) (d *pushservice.Device, notify func(*examined)) {
	x.t.Helper()
	key := x.must("POST", "/push/key", nil).text("public_key")
	d = service.Subscribe(key)
	x.must("PUT", "/me/push", object{"endpoint": d.Endpoint, "keys": d.Keys, "public_key": key, "page_url": "https://" + chatName + "/"})
	bob, _ := register(x.t, x.node, "bob", "")
	room := x.must("POST", "/rooms/direct", object{"users": []string{"bob"}}).text("id")
	return d, func(x *examined) {
		x.t.Helper()
		x.caller(x.t).As(bob.Token).Do("POST", "/rooms/"+room+"/messages", object{"body": "hello"}).Want(http.StatusCreated)
	}
}

func (x *examined) wantPushes(d *pushservice.Device, want int) {
	x.t.Helper()
	if got := len(d.Received()); got != want {
		x.t.Fatalf("the device has %d notifications, want %d", got, want)
	}
}

func TestRemedyOfPush(t *testing.T) {
	rig.Simulate(t, func(t *testing.T) {
		flags := values{"push-allow": "loopback"}
		x := examine(t, t.TempDir(), flags).signUp()
		d, notify := x.subscribe(startPushService(t))
		for received, outage := range []struct {
			detail, advice string
			respond        http.HandlerFunc
		}{
			{"EOF", "Let the node reach the internet", func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) }},
			{"502", "After a 5xx status, wait", func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusBadGateway) }},
		} {
			d.RespondWith(outage.respond)
			notify(x)
			x.pass(2 * time.Minute)
			x.begins("push_failing", outage.detail)
			x.wantPushes(d, received)
			x.advises("push_failing", outage.advice)
			d.RespondWith(nil)
			x.pass(5 * time.Minute)
			x.ends("push_failing")
			x.wantPushes(d, received+1)
		}

		d.RespondWith(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusForbidden) })
		for range 3 {
			notify(x)
			x.pass(time.Minute)
		}
		x.begins("push_failing", "403")
		x.advises("push_failing", "the log names the user")
		x.wantText("the log", x.logs.String(), `did not take a notification" user=`)
		x.wantPushes(d, 2)
		x.endsWithin("push_failing", time.Hour)
		x.advises("push_failing", "After 401 or 403, check its clock and `--push-contact`")
		flags["push-contact"] = "mailto:ada@example.org"
		x = x.restart(flags)
		d.RespondWith(nil)
		notify(x)
		x.ends("push_failing")
		x.wantPushes(d, 3)
	})
}

func TestPushFromAPrivateName(t *testing.T) {
	for _, flags := range []values{{"public-url": "https://chat.local"}, {"push-contact": "admin@office.local"}} {
		rig.Simulate(t, func(t *testing.T) {
			flags["push-allow"] = "loopback"
			flags["registration"] = "open"
			x := examine(t, t.TempDir(), flags).signUp()
			d, notify := x.subscribe(startPushService(t))
			notify(x)
			x.pass(time.Minute)
			x.wantPushes(d, 1)
		})
	}
}

func TestRemedyOfAWebhook(t *testing.T) {
	rig.Simulate(t, func(t *testing.T) {
		h := startReceiver(t)
		x := examine(t, t.TempDir(), values{"outbound-allow": "loopback"}).signUp()
		id := x.must("POST", "/admin/outgoing-webhooks", object{"url": h.url}).text("id")
		h.down.Store(true)
		x.postStatus("held up")
		x.begins("webhook_failing", id)
		if h.has("held up") {
			t.Fatal("the event has arrived")
		}
		x.advises("webhook_failing", "`klatch admin outgoing-webhook list` shows its backlog")
		x.wantText("the list", x.command("outgoing-webhook", "list"), "BACKLOG")
		x.advises("webhook_failing", "Repair the receiver")
		h.down.Store(false)
		x.ends("webhook_failing")
		x.wantText("the receiver", h.bodies.String(), "held up")

		h.down.Store(true)
		x.post()
		x.begins("webhook_failing", id)
		x.advises("webhook_failing", "remove the webhook")
		x.command("outgoing-webhook", "remove", id)
		x.ends("webhook_failing")
	})
}

func TestRemedyOfTheBeforePostWebhook(t *testing.T) {
	rig.Simulate(t, func(t *testing.T) {
		h := startReceiver(t)
		flags := values{"outbound-allow": "loopback", "before-post-url": h.url, "before-post-secret": beforePostSecret, "before-post-timeout": "4s"}
		x := examine(t, t.TempDir(), flags).signUp()
		h.delay.Store(int64(2 * time.Second))
		for range 3 {
			x.wantPosts(http.StatusCreated)
		}
		x.begins("posts_slow", "the mean is 2000 ms")
		x.advises("posts_slow", "Otherwise check the other nodes and the before-post webhook")
		h.delay.Store(0)
		x.wantFastPosts()
		x.ends("posts_slow")

		fail := func(status int) {
			t.Helper()
			h.down.Store(true)
			x.wantPosts(status)
			x.wantPosts(status)
			x.begins("before_post_failing", "502")
		}
		fail(http.StatusForbidden)
		x.advises("before_post_failing", "or after a day")
		x.endsWithin("before_post_failing", 24*time.Hour)
		x.advises("before_post_failing", "Repair the receiver at `--before-post-url`. Then post a message")
		h.down.Store(false)
		x.wantPosts(http.StatusCreated)
		x.ends("before_post_failing")

		flags["before-post-failure"] = "allow"
		x = x.restart(flags)
		fail(http.StatusCreated)
		x = x.restart(nil)
		x.ends("before_post_failing")
		x.wantPosts(http.StatusCreated)
	})
}

// wantCalls expects the status with which a browser learns whether it can join a call.
func (x *examined) wantCalls(want int) {
	x.t.Helper()
	if status, text := x.call("GET", "/rooms/tea/call/rtc/v1/validate?access_token="+x.token, nil); status != want {
		x.t.Fatalf("joining a call returns %d, want %d: %s", status, want, text)
	}
}

func TestRemedyOfLiveKit(t *testing.T) {
	rig.Simulate(t, func(t *testing.T) {
		server, down := serveUnlessDown(t, http.StatusBadGateway, new(fakelivekit.Server).ServeHTTP)
		flags := values{"livekit-url": server, "livekit-secret": fakelivekit.Secret}
		x := examine(t, t.TempDir(), flags).signUp()
		down.Store(true)
		x.begins("livekit_failing", "502")
		x.wantCalls(http.StatusBadGateway)
		x.advises("livekit_failing", "Start LiveKit")
		down.Store(false)
		x.ends("livekit_failing")
		x.wantCalls(http.StatusOK)

		x = x.restart(values{"livekit-url": server, "livekit-secret": strings.Repeat("x", 40)})
		x.begins("livekit_failing", "--livekit-secret")
		x.wantCalls(http.StatusBadGateway)
		x.advises("livekit_failing", "`klatch admin calls check` names the cause")
		output, _ := runAdmin(t, "calls", "check", "--data", x.diagnosis.config.Data)
		x.wantText("the check", output, "LiveKit refuses the secret")
		x = x.restart(flags)
		x.ends("livekit_failing")
		x.wantCalls(http.StatusOK)
	})
}

// signOn does what the routes do for a browser that visits the provider, and returns the person's token.
func (x *examined) signOn(name string) (token string, err error) {
	address, secret, err := x.provider.Start(x.t.Context(), "")
	if err != nil {
		return "", err
	}
	person, err := x.provider.Finish(x.t.Context(), "", secret, callbackFor(x.t, address, name))
	if err != nil {
		return "", err
	}
	token, _, err = providers.SignInProvided(engine.WithLocalClient(x.t.Context()), x.diagnosis.engine, person, "")
	return token, err
}

func (x *examined) wantSignOn(works bool) {
	x.t.Helper()
	if _, err := x.signOn("eve"); (err == nil) != works {
		x.t.Fatalf("a sign-on returns %v; it should work: %t", err, works)
	}
}

func TestRemedyOfTheProvider(t *testing.T) {
	rig.Simulate(t, func(t *testing.T) {
		provider := startHabitProvider(t)
		issuer, down := serveUnlessDown(t, http.StatusBadGateway, func(w http.ResponseWriter, r *http.Request) {
			if _, secret, _ := r.BasicAuth(); secret == "expired" || r.FormValue("client_secret") == "expired" {
				w.Header().Set("Content-Type", "application/json")
				w.WriteHeader(http.StatusUnauthorized)
				reply(w, object{"error": "invalid_client"})
				return
			}
			provider.ServeHTTP(w, r)
		})
		flags := values{"oidc-issuer": issuer, "oidc-client-id": "klatch", "oidc-client-secret": "secret"}
		x := examine(t, t.TempDir(), flags).signUp()
		x.lacks("provider_failing")
		down.Store(true)
		x.begins("provider_failing", "502")
		x.wantSignOn(false)
		x.advises("provider_failing", "Check the provider")
		down.Store(false)
		x.ends("provider_failing")
		x.wantSignOn(true)

		for _, wrong := range []struct{ flag, value, detail string }{
			{"oidc-issuer", issuer + "/other", "--oidc-issuer is"},
			{"oidc-client-secret", "expired", "ID and secret"},
		} {
			right := flags[wrong.flag]
			flags[wrong.flag] = wrong.value
			x = x.restart(flags)
			x.wantSignOn(false)
			x.wantSignOn(false)
			x.begins("provider_failing", wrong.detail)
			x.advises("provider_failing", "`--"+wrong.flag+"`")
			x.advises("provider_failing", "Restart the node after changing them")
			flags[wrong.flag] = right
			x = x.restart(flags)
			x.ends("provider_failing")
			x.wantSignOn(true)
		}
	})
}

func TestRemedyOfHeldChanges(t *testing.T) {
	rig.Simulate(t, func(t *testing.T) {
		provider := startHabitProvider(t)
		x := examine(t, t.TempDir(), values{"oidc-issuer": provider.URL, "oidc-client-id": "klatch", "oidc-client-secret": "secret", "oidc-refresh-every": "30s"}).signUp()
		var tokens []string
		for _, name := range []string{"eve", "fay"} {
			token, err := x.signOn(name)
			succeed(t, err)
			tokens = append(tokens, token)
		}
		wantAccess := func(want bool) {
			t.Helper()
			for _, token := range tokens {
				if status := x.caller(t).As(token).Do("GET", "/me", nil).StatusCode; (status == http.StatusOK) != want {
					t.Fatalf("a person gets %d; they should have access: %t", status, want)
				}
			}
		}
		refuseAll := func() {
			t.Helper()
			provider.adopt(habits{refusal: func(string) (int, string) { return http.StatusBadRequest, "invalid_grant" }})
			x.pass(time.Minute)
			x.begins("provider_changes_held", "2 would be suspended")
			wantAccess(true)
		}
		refuseAll()
		x.advises("provider_changes_held", "fix it and wait: people recover by themselves")
		provider.adopt(habits{})
		x.ends("provider_changes_held")
		wantAccess(true)

		refuseAll()
		x.advises("provider_changes_held", "run `klatch admin provider apply`")
		x.command("provider", "apply", "--yes")
		x.ends("provider_changes_held")
		wantAccess(false)

		r := x.caller(t).Get("/signin/callback?code=1&state=" + providers.TrialPrefix + "1").Want(http.StatusOK)
		if !strings.Contains(r.Text(), "--try-sign-on") {
			t.Errorf("the callback of a trial: %s", r)
		}
	})
}

// An administrator who gives up a provider removes its settings.
func TestRemovedProviderHoldsNothing(t *testing.T) {
	rig.Simulate(t, func(t *testing.T) {
		provider := startHabitProvider(t)
		x := examine(t, t.TempDir(), values{"oidc-issuer": provider.URL, "oidc-client-id": "klatch", "oidc-client-secret": "secret", "oidc-refresh-every": "30s"}).signUp()
		for _, name := range []string{"eve", "fay"} {
			_, err := x.signOn(name)
			succeed(t, err)
		}
		provider.adopt(habits{refusal: func(string) (int, string) { return http.StatusBadRequest, "invalid_grant" }})
		x.pass(time.Minute)
		x.begins("provider_changes_held", "")
		x.restart(nil).lacks("provider_changes_held", "provider_failing")
	})
}
