package push

import (
	"fmt"
	"net/http"
	"slices"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/engine"
)

func TestNotification(t *testing.T) {
	run(t, func(t *testing.T, s *site) {
		if wait(settled); len(s.Stats().Consumers) != 0 {
			t.Error("the consumer runs before anybody has subscribed")
		}
		phone, tablet, author := s.subscribe(s.bob), s.subscribe(s.bob), s.subscribe(s.ann)
		tablet.sub.HiddenText = "New message"
		s.done(subscribe(bg, s.as(s.bob), tablet.sub))
		s.post(s.hall, "for nobody")
		id := s.post(s.hall, "@bob, see **this**")
		phone.expect(delay - time.Millisecond)
		first := phone.expect(time.Millisecond, "@bob, see this")[0]
		tablet.expect(0, "New message")
		author.expect(settled)
		if n := first.Notification; n.Title != "ann · #hall" || n.Tag != s.hall.String() || n.Navigate != fmt.Sprint(pageURL, "#/room/", s.hall, "/", id) {
			t.Errorf("%s", first.Payload)
		}

		root := s.postAs(s.bob, engine.NewMessage{Room: s.hall, Body: "a question"})
		s.postAs(s.ann, engine.NewMessage{Room: s.hall, Body: "an answer", ReplyTo: root, ThreadOnly: true})
		reply := phone.expect(settled, "an answer")[0]
		if n := reply.Notification; n.Tag != root.String() || n.Data.Thread != root.String() {
			t.Errorf("%s", reply.Payload)
		}
		if reply.Header.Get("Authorization") != first.Header.Get("Authorization") {
			t.Error("the token was renewed within an hour")
		}
		wait(2 * tokenLifetime)
		s.post(s.direct(s.bob), "with a new token")
		if title := phone.expect(settled, "with a new token")[0].Notification.Title; title != "ann" {
			t.Errorf("in a direct room the title is %q", title)
		}
	})
}

// What happens during the delay, or while the service is down, decides what is sent.
func TestStateWhenSending(t *testing.T) {
	for name, c := range map[string]struct {
		change func(s *site, id engine.ID)
		want   []string
	}{
		"edited":          {func(s *site, id engine.ID) { s.done(s.Edit(bg, s.ann, s.hall, id, "@bob new")) }, []string{"@bob new"}},
		"mention removed": {func(s *site, id engine.ID) { s.done(s.Edit(bg, s.ann, s.hall, id, "nobody")) }, nil},
		"deleted":         {func(s *site, id engine.ID) { s.done(s.Delete(bg, s.ann, s.hall, id)) }, nil},
		"read":            {func(s *site, id engine.ID) { s.done(s.MarkRead(bg, s.bob, s.hall, id)) }, nil},
		"active":          {func(s *site, _ engine.ID) { s.call(s.bob, "reportActive", engine.ID{}, "") }, nil},
		"muted":           {func(s *site, _ engine.ID) { s.call(s.bob, "changeRoomPreferences", s.hall, `{"muted":true}`) }, nil},
		"removed":         {func(s *site, _ engine.ID) { s.done(s.RemoveMember(bg, s.ann, s.hall, s.bob.User)) }, nil},
		"room deleted":    {func(s *site, _ engine.ID) { s.done(s.DeleteRoom(bg, s.ann, s.hall)) }, nil},
		"account deleted": {func(s *site, _ engine.ID) { s.done(s.DeleteAccount(bg, engine.TheOperator, s.bob.User)) }, nil},
		"disabled": {func(s *site, _ engine.ID) {
			s.done(s.ChangeAccount(bg, engine.TheOperator, s.bob.User, engine.AccountChange{Disabled: new(true)}))
		}, nil},
	} {
		for _, after := range []time.Duration{time.Second, time.Minute} {
			t.Run(fmt.Sprint(name, " after ", after), func(t *testing.T) {
				run(t, func(_ *testing.T, s *site) {
					d := s.subscribe(s.bob)
					d.fail(http.StatusServiceUnavailable, "")
					id := s.post(s.hall, "@bob old")
					wait(after)
					c.change(s, id)
					d.RespondWith(nil)
					d.expect(maxBackoff+settled, c.want...)
				})
			})
		}
	}
}

func TestBurst(t *testing.T) {
	run(t, func(t *testing.T, s *site) {
		d, room := s.subscribe(s.bob), s.direct(s.bob)
		for i := range 50 {
			s.post(room, fmt.Sprint(i))
			wait(200 * time.Millisecond)
		}
		s.done(s.Delete(bg, s.ann, room, s.post(room, "withdrawn")))
		s.post(s.hall, "@bob elsewhere")
		d.expect(settled, "0", "@bob elsewhere", "49")

		for _, body := range []string{"first", "@bob urgent", "chatter"} {
			s.post(room, body)
			wait(time.Second)
		}
		d.expect(settled, "first", "@bob urgent")
		if waiting := s.sender.Stats().Waiting; waiting != 0 {
			t.Errorf("%d jobs are left", waiting)
		}
	})
}

// The position waits for a notification, however much has been sent after it. Then it moves on.
func TestRestart(t *testing.T) {
	for name, restart := range map[string]func(*site){"crash": (*site).crash, "stop": func(s *site) { s.shut(); s.open(s.disk) }} {
		t.Run(name, func(t *testing.T) {
			run(t, func(_ *testing.T, s *site) {
				down, up := s.subscribe(s.bob), s.subscribe(s.ann)
				down.fail(http.StatusBadGateway, "")
				s.post(s.hall, "@bob waits")
				s.postAs(s.bob, engine.NewMessage{Room: s.direct(s.bob), Body: "passes"})
				up.expect(settled, "passes")
				s.post(s.direct(s.bob), "in the delay")
				wait(time.Second)
				down.RespondWith(nil)
				restart(s)
				down.expect(settled, "@bob waits", "in the delay")
				restart(s)
				down.expect(settled)
			})
		})
	}
}

func TestFailingService(t *testing.T) {
	run(t, func(t *testing.T, s *site) {
		busy, broken, refusing := s.subscribe(s.bob), s.subscribe(s.bob), s.subscribe(s.bob)
		busyAttempts, brokenAttempts, refusals := busy.fail(http.StatusTooManyRequests, "90"), broken.fail(http.StatusInternalServerError, ""), refusing.fail(http.StatusForbidden, "")
		s.post(s.hall, "@bob")
		wait(2 * time.Minute)
		if at := busyAttempts(); len(at) != 2 || at[1].Sub(at[0]) != 90*time.Second {
			t.Errorf("attempts despite Retry-After: %v", at)
		}
		busy.RespondWith(nil)
		busy.expect(time.Hour, "@bob")
		at := brokenAttempts()
		if span := at[len(at)-1].Sub(at[0]); len(at) > 20 || span > retryFor || span < retryFor-maxBackoff {
			t.Errorf("%d attempts in %s", len(at), span)
		}
		if stats := s.sender.Stats(); len(refusals()) != 1 || stats.Dropped != 2 || stats.Waiting != 0 || s.subscriptionsOf(s.bob) != 3 {
			t.Errorf("%d attempts after 403; %+v", len(refusals()), stats)
		}
		if !s.logged("10.1.0.1 returned 403 Forbidden") || s.logged(refusing.Endpoint) {
			t.Errorf("the log must name the service, and not the device:\n%s", &s.log)
		}
	})
}

// crowd adds members with a device each to the hall.
func (s *site) crowd(size int) (devices []*device) {
	for i := range size {
		who := s.user(fmt.Sprint("member", i))
		s.done(s.Join(bg, who, s.hall))
		devices = append(devices, s.subscribe(who))
	}
	return devices
}

// Neither a service that hangs nor @room delays a direct message.
func TestOthersDoNotWait(t *testing.T) {
	run(t, func(t *testing.T, s *site) {
		crowd := s.crowd(2 * bulkSize)
		for _, d := range crowd {
			d.RespondWith(func(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() })
		}
		carl := s.user("carl")
		same, other := s.subscribe(carl), s.subscribeAt("10.1.0.2", s.bob)
		s.post(s.hall, "@room")
		wait(time.Second)
		s.post(s.direct(carl), "direct")
		other.expect(delay, "@room")
		same.expect(0, "direct")
		if len(s.dialed) > maxBulk+2 {
			t.Errorf("%d connections", len(s.dialed))
		}
		for _, d := range crowd {
			d.RespondWith(nil)
		}
		wait(settled)
		if slices.ContainsFunc(crowd, func(d *device) bool { return len(d.Received()) != 1 }) {
			t.Error("not everybody has one notification")
		}
	})
}
