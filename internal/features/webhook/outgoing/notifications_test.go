package outgoing

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/features/accounts"
	"github.com/klatch-chat/klatch/internal/features/notify"
	"github.com/klatch-chat/klatch/internal/features/roomadmin"
	"github.com/klatch-chat/klatch/internal/features/rooms"
)

// recipients returns the sub and the reason of each.
func (r request) recipients() (list []string) {
	var p struct {
		Data struct {
			Recipients []struct{ Sub, Reason string }
		}
	}
	_ = json.Unmarshal(r.body, &p)
	for _, to := range p.Data.Recipients {
		list = append(list, to.Sub+" "+to.Reason)
	}
	return list
}

func (s *site) member(n accounts.NewAccount, room engine.ID) *engine.Identity {
	who := s.user(n)
	s.done(roomadmin.AdminSetMember(bg, s.Engine, engine.TheOperator, room, who.User, engine.RoleMember))
	return who
}

func TestNotificationEvent(t *testing.T) {
	run(t, func(t *testing.T, s *site) {
		bob := s.member(accounts.NewAccount{Username: "bob", Subject: "b"}, s.hall)
		s.member(accounts.NewAccount{Username: "carl", Subject: "c"}, s.hall)
		s.member(accounts.NewAccount{Username: "helper", Bot: true}, s.hall)
		secret := s.room(rooms.NewRoom{Name: "secret", Private: true})
		s.done(roomadmin.AdminSetMember(bg, s.Engine, engine.TheOperator, secret, bob.User, engine.RoleMember))
		hook := s.add(NewOutgoingWebhook{Events: []string{"notification"}})

		s.post(s.hall, "for nobody")
		s.post(secret, "@bob in private")
		s.done(s.Delete(bg, s.ann, s.hall, s.post(s.hall, "@bob withdrawn")))
		id := s.post(s.hall, "@bob @carl @helper")
		s.expect(notifyDelay - time.Second)
		s.done(s.MoveMarker(bg, bob, s.hall, id, false))
		got := s.expect(time.Second, "notification.due @bob @carl @helper")[0]
		if fmt.Sprint(got.recipients()) != "[c mention]" || got.field("data.author.sub") != "customer-1" || got.field("data.room.key") != "order-17" || !got.signedWith(hook.Secret) {
			t.Errorf("%s", got.body)
		}
	})
}

// A failure repeats only its own request: neither the post nor earlier recipients.
func TestNotificationOfMany(t *testing.T) {
	run(t, func(t *testing.T, s *site) {
		for i := range maxRecipients + 1 {
			s.member(accounts.NewAccount{Username: fmt.Sprint("user", i), Subject: fmt.Sprint(i)}, s.hall)
		}
		s.add(NewOutgoingWebhook{Events: []string{messagePosted, notificationDue}})
		failed := false
		s.respondWith(func(w http.ResponseWriter, r request) {
			if len(r.recipients()) == 1 && !failed {
				failed = true
				w.WriteHeader(http.StatusBadGateway)
			}
		})
		s.post(s.hall, "@room")
		const due = "notification.due @room"
		got := s.expect(time.Minute, "message.posted @room", due, due, due)
		ids, all := map[string]bool{}, map[string]bool{}
		for _, r := range got {
			ids[r.header.Get("webhook-id")] = true
			for _, to := range r.recipients() {
				all[to] = true
			}
		}
		if len(ids) != 3 || len(all) != maxRecipients+1 {
			t.Errorf("%d ids and %d recipients", len(ids), len(all))
		}
	})
}

func (s *site) postpone(who *engine.Identity) {
	op := notify.Feature.Operations[slices.IndexFunc(notify.Feature.Operations, func(op feature.Operation) bool { return op.ID == "postponeNotifications" })]
	s.done(op.Run(bg, &feature.Call{Engine: s.Engine, Who: who}, nil))
}

// A postponed recipient comes later, unless they have read the message. Nothing waits for them.
func TestPostponedNotification(t *testing.T) {
	for _, concurrency := range []int{1, defaultConcurrency} {
		run(t, func(t *testing.T, s *site) {
			bob := s.member(accounts.NewAccount{Username: "bob", Subject: "b"}, s.hall)
			carl := s.member(accounts.NewAccount{Username: "carl", Subject: "c"}, s.hall)
			s.member(accounts.NewAccount{Username: "dora", Subject: "d"}, s.hall)
			s.add(NewOutgoingWebhook{Events: []string{"notification"}, Concurrency: &concurrency})
			expect := func(after time.Duration, body, want string) {
				t.Helper()
				if got := s.expect(after, "notification.due "+body)[0].recipients(); fmt.Sprint(got) != want {
					t.Errorf("concurrency %d: %q notifies %v, not %s", concurrency, body, got, want)
				}
			}
			id := s.post(s.hall, "@room")
			s.postpone(bob)
			s.postpone(carl)
			expect(notifyDelay, "@room", "[d mention]")
			s.done(s.MoveMarker(bg, carl, s.hall, id, false))
			s.post(s.hall, "@dora")
			expect(notifyDelay, "@dora", "[d mention]")
			s.expect(139 * time.Second)
			expect(time.Second, "@room", "[b mention]")
			s.expect(time.Hour)
		})
	}
}
