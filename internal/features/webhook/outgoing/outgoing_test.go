package outgoing

import (
	"bytes"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/features/accounts"
	"github.com/klatch-chat/klatch/internal/features/roomadmin"
	"github.com/klatch-chat/klatch/internal/features/rooms"
	"github.com/klatch-chat/klatch/internal/testenv/enginetest"
	"github.com/klatch-chat/klatch/storage"
	"github.com/klatch-chat/klatch/storage/backup"
)

var (
	none  feature.None
	posts = []string{messagePosted}
)

func TestPayloads(t *testing.T) {
	run(t, func(t *testing.T, s *site) {
		s.post(s.hall, "history")
		bot := s.user(accounts.NewAccount{Username: "helper", Bot: true})
		w := s.add(NewOutgoingWebhook{})
		expect := func(summary string, fields ...string) request {
			t.Helper()
			r := s.expect(0, summary)[0]
			for _, f := range fields {
				if path, want, _ := strings.Cut(f, "="); r.field("data."+path) != want {
					t.Errorf("no %s in %s", f, r.body)
				}
			}
			if !r.signedWith(w.Secret) {
				t.Errorf("%s has a wrong signature", r)
			}
			return r
		}
		m := s.post(s.hall, "<hello>")
		r := expect("message.posted <hello>", "room.key=order-17", "room.name=hall", "author.sub=customer-1", "author.bot=false", "message.id="+m.String())
		if r.header.Get("webhook-id") != m.String() || r.field("timestamp") != r.field("data.message.at") {
			t.Errorf("%v %s", r.header, r.body)
		}
		s.done(s.Edit(bg, s.ann, s.hall, m, "edited"))
		expect("message.edited edited", "author.username=ann")
		s.done(rooms.Join(bg, s.Engine, bot, s.hall))
		expect("member.joined", "user.username=helper", "role=member")
		s.done(s.Post(bg, bot, engine.NewMessage{Room: s.hall, Body: "reply", ReplyTo: m}))
		expect("message.posted reply", "author.bot=true", "message.reply_to="+m.String())
		s.done(s.React(bg, bot, s.hall, m, "👍", false))
		expect("reaction.added edited", "emoji=👍", "user.bot=true", "author.bot=false")
		s.done(s.React(bg, bot, s.hall, m, "👍", true))
		expect("reaction.removed edited", "emoji=👍")
		s.done(s.Delete(bg, s.ann, s.hall, m))
		expect("message.deleted", "message.deleted=true", "author.username=ann", "user.username=ann")
		s.done(rooms.Leave(bg, s.Engine, bot, s.hall))
		expect("member.left", "user.username=helper", "role=")
		yard := s.room(rooms.NewRoom{Name: "yard", Key: "order-18"})
		expect("room.created", "room.key=order-18")
		s.done(rooms.UpdateRoom(bg, s.Engine, s.ann, yard, engine.RoomChange{Topic: new("tea")}))
		expect("room.updated", "room.topic=tea", "user.username=ann")
		s.done(rooms.DeleteRoom(bg, s.Engine, s.ann, yard))
		expect("room.deleted", "room.id="+yard.String(), "room.name=yard")
		if result, err := test(bg, s.call(w.ID), none); err != nil || !result.Delivered {
			t.Errorf("%+v, %v", result, err)
		}
		expect("webhook.test")
	})
}

func TestStreams(t *testing.T) {
	run(t, func(t *testing.T, s *site) {
		w := s.add(NewOutgoingWebhook{Events: []string{messagePosted, messageEdited, messageFinished}})
		start := func() engine.ID {
			m, _, err := s.Post(bg, s.ann, engine.NewMessage{Room: s.hall, Stream: true})
			check(t, err)
			s.done(s.Append(bg, s.ann, s.hall, m.ID, "half", nil))
			return m.ID
		}
		ends := func(after time.Duration, text, state string) {
			t.Helper()
			if r := s.expect(after, "message.finished "+text)[0]; r.field("data.message.stream") != state {
				t.Errorf("%s", r.body)
			}
		}
		m := start()
		s.expect(time.Second)
		s.done(s.Finish(bg, s.ann, s.hall, m, engine.MessageChange{}, nil))
		ends(0, "half", "finished")
		start()
		ends(2*time.Minute, "half…", "interrupted")

		s.done(change(bg, s.call(w.ID), OutgoingWebhookChange{Paused: new(true), Events: []string{"message"}}))
		m = start()
		s.expect(2 * time.Minute)
		s.done(s.Finish(bg, s.ann, s.hall, m, engine.MessageChange{Body: new("late")}, nil))
		s.done(change(bg, s.call(w.ID), OutgoingWebhookChange{Paused: new(false)}))
		s.expect(0, "message.started late", "message.finished late")
	})
}

func TestBacklogHasThePresentText(t *testing.T) {
	run(t, func(t *testing.T, s *site) {
		yard := s.room(rooms.NewRoom{Name: "yard"})
		w := s.add(NewOutgoingWebhook{Paused: true, Concurrency: new(1)})
		edited, deleted := s.post(s.hall, "typo"), s.post(s.hall, "secret")
		s.post(yard, "secret")
		s.done(s.Edit(bg, s.ann, s.hall, edited, "fixed"))
		s.done(s.Edit(bg, s.ann, s.hall, deleted, "secret too"))
		s.done(s.React(bg, s.ann, s.hall, deleted, "👍", false))
		s.done(s.Delete(bg, s.ann, s.hall, deleted))
		s.done(rooms.DeleteRoom(bg, s.Engine, s.ann, yard))
		if s.expect(time.Hour); s.show(w.ID).Backlog != 8 {
			t.Errorf("while paused: %+v", s.show(w.ID))
		}
		s.done(change(bg, s.call(w.ID), OutgoingWebhookChange{Paused: new(false)}))
		s.expect(0, "message.posted fixed", "message.edited fixed", "message.deleted", "room.deleted")
	})
}

func TestRoomsAndRights(t *testing.T) {
	run(t, func(t *testing.T, s *site) {
		admin, bob := s.user(accounts.NewAccount{Username: "root", Admin: true}), s.user(accounts.NewAccount{Username: "bob"})
		yard, den := s.room(rooms.NewRoom{Name: "yard"}), s.room(rooms.NewRoom{Name: "den", Private: true})
		direct, _, err := rooms.DirectRoom(bg, s.Engine, s.ann, []engine.ID{bob.User})
		check(t, err)
		events := []string{messagePosted, roomDeleted}
		s.add(NewOutgoingWebhook{URL: botURL + "/public", Events: events})
		chosen := s.add(NewOutgoingWebhook{URL: botURL + "/chosen", Events: events, Rooms: []string{"order-17", "yard"}})
		private := s.add(NewOutgoingWebhook{URL: botURL + "/private", Events: events, Private: true})
		s.add(NewOutgoingWebhook{URL: botURL + "/direct", Events: events, Direct: true, Rooms: []string{direct.ID.String()}})
		reaches := func(want string) (requests []request) {
			t.Helper()
			var got []string
			for _, r := range s.take(0) {
				requests, got = append(requests, r), append(got, strings.TrimPrefix(r.path, "/hook/"))
			}
			if slices.Sort(got); strings.Join(got, " ") != want {
				t.Fatalf("reached %q, want %q", got, want)
			}
			return requests
		}
		s.post(s.hall, "a")
		reaches("chosen private public")
		s.post(den, "b")
		reaches("private")
		s.post(direct.ID, "c")
		if r := reaches("direct")[0]; !strings.Contains(r.field("data.room.member_ids"), bob.User.String()) {
			t.Errorf("%s", r.body)
		}
		s.done(rooms.UpdateRoom(bg, s.Engine, s.ann, s.hall, engine.RoomChange{Private: new(true)}))
		s.post(s.hall, "d")
		reaches("private")
		s.done(rooms.DeleteRoom(bg, s.Engine, s.ann, yard))
		reaches("chosen private public")
		s.post(s.room(rooms.NewRoom{Name: "yard"}), "e")
		reaches("private public")
		s.done(rooms.DeleteRoom(bg, s.Engine, s.ann, den))
		reaches("private")
		s.done(roomadmin.AdminDeleteRoom(bg, s.Engine, engine.TheOperator, direct.ID))
		reaches("direct")
		if got := s.show(chosen.ID).roomsText(); got != "hall (private, not sent), "+yard.String()+" (deleted, not sent)" {
			t.Error(got)
		}

		as := func(id engine.ID) *feature.Call { return &feature.Call{Engine: s.Engine, Who: admin, Object: id} }
		refused := func(_ OutgoingWebhook, err error) {
			t.Helper()
			if !errors.Is(err, engine.ErrForbidden) {
				t.Errorf("an administrator gets %v", err)
			}
		}
		refused(create(bg, as(engine.ID{}), NewOutgoingWebhook{URL: botURL, Private: true}))
		refused(create(bg, as(engine.ID{}), NewOutgoingWebhook{URL: botURL, Direct: true}))
		refused(change(bg, as(chosen.ID), OutgoingWebhookChange{Private: new(true)}))
		refused(change(bg, as(private.ID), OutgoingWebhookChange{URL: new(botURL), Paused: new(true)}))
		refused(change(bg, as(private.ID), OutgoingWebhookChange{Private: new(false)}))
		refused(rotate(bg, as(private.ID), none))
		s.done(change(bg, as(private.ID), OutgoingWebhookChange{Paused: new(true)}))
		s.post(s.hall, "f")
		refused(change(bg, as(private.ID), OutgoingWebhookChange{Paused: new(false)}))
		s.done(test(bg, as(private.ID), none))
		s.done(skip(bg, as(private.ID), none))
		if r := reaches("private")[0]; r.field("type") != "webhook.test" {
			t.Errorf("the paused webhook has sent %s", r.body)
		}
		s.done(change(bg, s.call(private.ID), OutgoingWebhookChange{Paused: new(false)}))
		reaches("private")
		s.done(remove(bg, as(private.ID), none))
	})
}

func TestBadInput(t *testing.T) {
	run(t, func(t *testing.T, s *site) {
		s.room(rooms.NewRoom{Name: "den", Private: true})
		for want, n := range map[string]NewOutgoingWebhook{
			"URL is not valid":             {URL: "bot.test"},
			"--outbound-allow 10.0.0.1/32": {URL: "http://intranet.test"},
			"use message.posted":           {URL: botURL, Events: []string{"mess"}},
			"at least one type":            {URL: botURL, Events: []string{}},
			"at least one room":            {URL: botURL, Rooms: []string{}},
			`no room "nowhere"`:            {URL: botURL, Rooms: []string{"nowhere"}},
			"add --private":                {URL: botURL, Rooms: []string{"den"}, Direct: true},
			"may name 50 rooms":            {URL: botURL, Rooms: make([]string, maxRooms+1)},
		} {
			if _, err := create(bg, s.call(engine.ID{}), n); engine.AsError(err).Code != engine.CodeInvalidField || !strings.Contains(err.Error(), want) {
				t.Errorf("%v, want %q", err, want)
			}
		}
		largest := NewOutgoingWebhook{URL: botURL + strings.Repeat("a", 2000-len(botURL))}
		for i := range maxRooms {
			largest.Rooms = append(largest.Rooms, s.room(rooms.NewRoom{Name: fmt.Sprint("room", i)}).String())
		}
		w := s.add(largest)
		s.done(rotate(bg, s.call(w.ID), none))
		if _, err := change(bg, s.call(s.hall), OutgoingWebhookChange{}); !errors.Is(err, engine.ErrNotFound) {
			t.Errorf("an unknown webhook: %v", err)
		}
		if got := s.add(NewOutgoingWebhook{URL: "http://ann:pw@bot.test/a?key=1"}).URL; got != "http://ann:xxxxx@bot.test/a?xxxxx" {
			t.Error(got)
		}
	})
}

func TestDeadReceiver(t *testing.T) {
	run(t, func(t *testing.T, s *site) {
		dead := s.add(NewOutgoingWebhook{URL: botURL + "/dead", Events: posts})
		live := s.add(NewOutgoingWebhook{Events: posts})
		s.respondWith(func(w http.ResponseWriter, r request) {
			if r.path == "/hook/dead" {
				w.WriteHeader(http.StatusBadRequest)
				w.Write(r.body)
			}
		})
		first := s.post(s.hall, "confidential")
		s.post(s.hall, "two")
		if got := s.take(0); len(got) != 3 {
			t.Fatalf("%q", got)
		}
		s.take(10 * time.Minute)
		before := s.Position()
		attempts := s.take(time.Hour)
		if len(attempts) < 58 || len(attempts) > 60 || attempts[0].header.Get("webhook-id") != first.String() || !s.Position().Equal(before) {
			t.Errorf("an hour had %d attempts, and wrote %d events", len(attempts), s.Position().Behind(before))
		}
		v := s.show(dead.ID)
		if v.state() != "failing" || v.Backlog != 2 || v.Status.LastError.Event != first || v.Status.LastError.Message != "the receiver returned 400 Bad Request" || s.sender.Stats().Failing != 1 {
			t.Errorf("%+v", v)
		}
		if v := s.show(live.ID); v.state() != "active" || v.Backlog != 0 || v.Status.LastSuccess == 0 || s.logged("confidential") > 0 {
			t.Errorf("%+v", v)
		}
		s.respondWith(nil)
		s.expect(70*time.Second, "message.posted confidential", "message.posted two")
		if v := s.show(dead.ID); v.state() != "active" || v.Backlog != 0 || v.Status.LastError.At == 0 || s.sender.Stats().Failing != 0 {
			t.Errorf("%+v", v)
		}
	})
}

func TestAppModeNeedsPrivate(t *testing.T) {
	run(t, func(t *testing.T, s *site) {
		old := s.add(NewOutgoingWebhook{Events: posts})
		s.Stop()
		s.appMode = true
		s.open()
		refused := func(_ OutgoingWebhook, err error) {
			t.Helper()
			if !errors.Is(err, errNoRooms) || !strings.Contains(err.Error(), `add --private, or "private" in the request`) {
				t.Errorf("got %v", err)
			}
		}
		refused(create(bg, s.call(engine.ID{}), NewOutgoingWebhook{URL: botURL}))
		w := s.add(NewOutgoingWebhook{Events: posts, Private: true})
		refused(change(bg, s.call(w.ID), OutgoingWebhookChange{Private: new(false)}))
		s.add(NewOutgoingWebhook{Events: posts, Direct: true})
		s.add(NewOutgoingWebhook{Events: posts, Rooms: []string{"hall"}}) // public from before
		s.done(change(bg, s.call(old.ID), OutgoingWebhookChange{Paused: new(true)}))
		s.post(s.room(rooms.NewRoom{Key: "order-18"}), "one")
		if r := s.expect(0, "message.posted one")[0]; !r.signedWith(w.Secret) {
			t.Error("another webhook has sent the event")
		}
	})
}

func TestSuccessfulTestEndsBackoff(t *testing.T) {
	run(t, func(t *testing.T, s *site) {
		w := s.add(NewOutgoingWebhook{Events: posts})
		sendTest := func(delivered bool) {
			t.Helper()
			if result, err := test(bg, s.call(w.ID), none); err != nil || result.Delivered != delivered || (result.Err() == nil) != delivered {
				t.Fatalf("%+v, %v", result, err)
			}
		}
		s.refuse("", http.StatusBadGateway)
		s.post(s.hall, "one")
		s.take(30 * time.Second)
		sendTest(false)
		s.expect(0, "webhook.test")
		s.respondWith(nil)
		sendTest(true)
		s.expect(0, "webhook.test", "message.posted one")

		s.expect(time.Minute)
		before := s.Position()
		if sendTest(true); !s.Position().Equal(before) {
			t.Error("the test has changed a webhook that works")
		}
	})
}

func TestBacklogNeedsNoCheckpoint(t *testing.T) {
	run(t, func(t *testing.T, s *site) {
		w := s.add(NewOutgoingWebhook{Events: posts})
		s.post(s.hall, "one")
		s.post(s.hall, "two")
		if s.expect(0, "message.posted one", "message.posted two"); s.show(w.ID).Backlog != 0 {
			t.Errorf("after delivery: %+v", s.show(w.ID))
		}
		s.refuse("three", http.StatusBadGateway)
		s.post(s.hall, "three")
		if s.expect(0, "message.posted three"); s.show(w.ID).Backlog != 1 {
			t.Errorf("after a failure: %+v", s.show(w.ID))
		}
	})
}

func TestFailureIsLogged(t *testing.T) {
	run(t, func(t *testing.T, s *site) {
		w := s.add(NewOutgoingWebhook{URL: botURL + "?key=hidden", Events: posts})
		s.refuse("", http.StatusBadGateway)
		s.post(s.hall, "one")
		s.expect(0, "message.posted one")
		want := fmt.Sprintf(`level=WARN msg="an outgoing webhook could not deliver an event, and will retry" webhook=%s `+
			`err="the receiver returned 502 Bad Gateway" retry_in=200ms see="klatch admin outgoing-webhook show %[1]s"`, w.ID)
		s.respondWith(func(http.ResponseWriter, request) { panic(http.ErrAbortHandler) })
		s.take(time.Second)
		if s.logged(want) != 1 || s.logged("could not deliver") < 2 || s.logged("a consumer failed")+s.logged("hidden")+s.logged(w.Secret) > 0 {
			t.Errorf("the log is\n%s", &s.log)
		}
	})
}

func TestTimeoutAndRetryAfter(t *testing.T) {
	run(t, func(t *testing.T, s *site) {
		w := s.add(NewOutgoingWebhook{Events: posts})
		s.respondWith(func(http.ResponseWriter, request) { time.Sleep(time.Minute) })
		s.post(s.hall, "one")
		s.expect(14*time.Second, "message.posted one")
		s.respondWith(func(w http.ResponseWriter, _ request) {
			w.Header().Set("Retry-After", "600")
			w.WriteHeader(http.StatusTooManyRequests)
		})
		if s.expect(3*time.Second, "message.posted one"); s.show(w.ID).Status.LastError.Message != "no response within 15s" {
			t.Errorf("%+v", s.show(w.ID))
		}
		s.expect(9 * time.Minute)
		s.respondWith(nil)
		s.done(change(bg, s.call(w.ID), OutgoingWebhookChange{URL: new(botURL + "/new")}))
		if r := s.expect(0, "message.posted one")[0]; r.path != "/hook/new" {
			t.Error(r.path)
		}
	})
}

func TestSkipping(t *testing.T) {
	run(t, func(t *testing.T, s *site) {
		w := s.add(NewOutgoingWebhook{Events: posts})
		s.refuse("poison", http.StatusUnprocessableEntity)
		rejected := s.post(s.hall, "poison")
		s.post(s.hall, "next")
		s.expect(time.Minute, "message.posted poison", "message.posted poison", "message.posted poison", "message.posted next")
		if result, err := skip(bg, s.call(w.ID), none); err != nil || !result.Event.IsZero() {
			t.Errorf("without a failure: %+v, %v", result, err)
		}

		s.refuse("poison", http.StatusInternalServerError)
		crashing := s.post(s.hall, "poison")
		s.post(s.hall, "last")
		if got := s.take(time.Hour); strings.Contains(fmt.Sprint(got), "last") {
			t.Fatal("an event has overtaken one that fails")
		}
		if result, err := skip(bg, s.call(w.ID), none); err != nil || result.Event != crashing {
			t.Errorf("%+v, %v", result, err)
		}
		s.expect(time.Minute, "message.posted last")
		status := s.show(w.ID).Status
		if status.Skipped != 2 || status.LastSkipped[0].Event != rejected || status.LastSkipped[1].Event != crashing || status.FailingSince != 0 ||
			s.logged("has skipped an event") != 2 || s.sender.Stats().Skipped != 2 {
			t.Errorf("%+v", status)
		}

		s.refuse("poison", http.StatusRequestEntityTooLarge)
		for range maxSkipped {
			rejected = s.post(s.hall, "poison")
		}
		s.take(time.Minute)
		if status := s.show(w.ID).Status; status.Skipped != 12 || len(status.LastSkipped) != maxSkipped || status.LastSkipped[maxSkipped-1].Event != rejected {
			t.Errorf("%+v", status)
		}
	})
}

func TestRotateAndRemove(t *testing.T) {
	run(t, func(t *testing.T, s *site) {
		old := s.add(NewOutgoingWebhook{Events: posts})
		w, err := rotate(bg, s.call(old.ID), none)
		check(t, err)
		for _, overlaps := range []bool{true, false} {
			s.post(s.hall, "one")
			if r := s.expect(0, "message.posted one")[0]; !r.signedWith(w.Secret) || r.signedWith(old.Secret) != overlaps || s.show(w.ID).Secret != "" {
				t.Errorf("%v", r.header)
			}
			s.done(s.Update(bg, func(u *engine.Update) error { // a day passes
				hook, err := find(u, w.ID)
				hook.OldUntil -= engine.Time(secretOverlap.Milliseconds())
				return errors.Join(err, hook.store(u))
			}))
		}
		s.done(remove(bg, s.call(w.ID), none))
		s.post(s.hall, "two")
		s.expect(time.Minute)
		left, err := s.Storage.RecordsOf(engine.ID{})
		check(t, err)
		for _, r := range left {
			if strings.Contains(r.Key, w.ID.String()) {
				t.Errorf("a record is left: %+v", r)
			}
		}
		if len(s.Stats().Consumers) > 0 {
			t.Error("the consumer still runs")
		}
	})
}

func TestCrashBackupAndExport(t *testing.T) {
	export := func(secrets bool) func(*testing.T, *site, *vfs.MemFS) vfs.FS {
		return func(t *testing.T, s *site, _ *vfs.MemFS) vfs.FS {
			var file bytes.Buffer
			s.done(s.Storage.Export(bg, &file, storage.ExportOptions{Secrets: secrets}))
			if bytes.Contains(file.Bytes(), []byte("bot.test")) {
				t.Error("the export shows the URL")
			}
			to := enginetest.New(t, "", storage.Options{})
			defer to.Stop()
			s.done(to.Storage.Import(bg, &file, nil))
			return to.Options.FS
		}
	}
	for name, c := range map[string]struct {
		copy func(*testing.T, *site, *vfs.MemFS) vfs.FS
		want []string
	}{
		"crash": {func(_ *testing.T, _ *site, disk *vfs.MemFS) vfs.FS { return disk.CrashClone(vfs.CrashCloneCfg{}) },
			[]string{"message.posted backlog", "message.posted new"}},
		"backup": {func(t *testing.T, s *site, _ *vfs.MemFS) vfs.FS {
			var file bytes.Buffer
			disk := vfs.NewMem()
			s.done(backup.Make(bg, backup.Source{Store: s.Storage, Version: "v1", Now: time.Now}, backup.NewTar(&file), nil))
			s.done(backup.Restore(bg, backup.OpenTar(&file), "data", storage.Options{FS: disk, Memory: 8 << 20}, nil, nil))
			return disk
		}, []string{"message.posted new"}},
		"export with secrets": {export(true), []string{"message.posted new"}},
		"export":              {export(false), nil},
	} {
		t.Run(name, func(t *testing.T) {
			run(t, func(t *testing.T, s *site) {
				w := s.add(NewOutgoingWebhook{Events: posts})
				s.post(s.hall, "delivered")
				s.expect(time.Minute, "message.posted delivered")
				s.refuse("backlog", http.StatusServiceUnavailable)
				s.post(s.hall, "backlog")
				s.take(time.Minute)
				s.Options.FS = c.copy(t, s, s.Options.FS.(*vfs.MemFS))
				s.Stop()
				s.respondWith(nil)
				s.take(0)
				s.open()
				s.post(s.hall, "new")
				for _, r := range s.expect(time.Minute, c.want...) {
					if v := s.show(w.ID); !r.signedWith(w.Secret) || v.state() != "active" {
						t.Errorf("%s has a wrong signature, or %+v", r, v)
					}
				}
			})
		})
	}
}
