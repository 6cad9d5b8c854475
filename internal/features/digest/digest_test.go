package digest_test

import (
	"errors"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/features/digest"
	"github.com/klatch-chat/klatch/internal/features/groups"
	"github.com/klatch-chat/klatch/internal/features/notify"
	"github.com/klatch-chat/klatch/internal/testenv/enginetest"
	"github.com/klatch-chat/klatch/internal/text/eventline"
)

func TestDigest(t *testing.T) {
	x := enginetest.NewTeam(t, digest.Feature, notify.Feature)
	box, bob := enginetest.OpenMailbox(t, x.Engine), feature.Call{Who: x.Bob}
	box.Mailer.DigestEvery = time.Hour
	sweep := func() error { return digest.Sweep(t.Context(), x.Engine, box.Mailer, func() bool { return true }) }
	after := func(wait time.Duration, want string) {
		t.Helper()
		x.Ahead.Add(int64(wait))
		// A second node sweeps between this one's reading and its sending.
		calls, got := 0, ""
		x.Must(digest.Sweep(t.Context(), x.Engine, box.Mailer, func() bool { calls++; return calls == 1 || sweep() == nil }))
		for _, m := range box.Take() {
			got += strings.Join(regexp.MustCompile(`(?m)^> .*`).FindAllString(m.Body, -1), "")
		}
		if got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
	x.GiveAddress(x.Bob.User, "bob", true)
	x.GiveAddress(x.Ann.User, "ann", false)
	direct := x.IDIn(x.Do(bob, "openDirectRoom", `{"users":["ann"]}`))
	muted, left := x.AddRoom("muted", x.Ann, x.Bob), x.AddRoom("left", x.Ann, x.Bob)
	x.AddPost(x.Bob, x.Tea, "@ann unverified")
	_, err1 := x.MoveMarker(t.Context(), x.Bob, x.Tea, x.AddPost(x.Ann, x.Tea, "@bob read").ID, false)
	_, err2 := x.Delete(t.Context(), x.Ann, direct, x.AddPost(x.Ann, direct, "deleted").ID)
	_, _, err3 := x.Edit(t.Context(), x.Ann, x.Tea, x.AddPost(x.Ann, x.Tea, "@bob replaced").ID, "@bob edited")
	x.Must(errors.Join(err1, err2, err3))
	x.AddPost(x.Ann, x.Tea, "for nobody")
	x.AddPost(x.Ann, direct, "two\nlines")
	x.AddPost(x.Ann, muted, "@bob muted")
	x.AddPost(x.Ann, left, "@bob left")
	x.AddPost(x.Cyd, x.AddRoom("other", x.Cyd, x.Bob), "@bob blocked")
	x.AddPost(x.Cyd, x.IDIn(x.Do(bob, "openDirectRoom", `{"users":["cyd"]}`)), "blocked")
	x.Do(feature.Call{Who: x.Bob, Path: map[string]string{"blocked": "cyd"}}, "block", "")
	x.Do(feature.Call{Who: x.Bob, Room: muted}, "changeRoomPreferences", `{"muted":true}`)
	x.Do(feature.Call{Who: x.Bob, Room: left}, "leaveRoom", "")
	after(5*time.Minute, "")
	x.Do(bob, "reportActive", "") // in another room
	after(15*time.Minute, "> @bob edited> two lines")

	for range 30 {
		x.AddPost(x.Ann, direct, "x")
	}
	after(30*time.Minute, "")
	x.Ahead.Add(int64(time.Hour))
	if box.Fail(errors.New("down")); sweep() == nil {
		t.Error("the sweep reports no failure")
	}
	box.Fail(nil)
	after(0, strings.Repeat("> x", 5))
	after(2*time.Hour, "")
	x.AddPost(x.Ann, direct, "unsubscribed")
	x.Do(bob, "setDigest", `{"enabled":false}`)
	after(2*time.Hour, "")
}

// digestsOfBob returns a function that lets time pass, and returns the text of Bob's digests.
func digestsOfBob(t *testing.T) (*enginetest.Team, *enginetest.Mailbox, func(time.Duration) string) {
	x := enginetest.NewTeam(t, digest.Feature, notify.Feature, groups.Feature)
	x.GiveAddress(x.Bob.User, "bob", true)
	box := enginetest.OpenMailbox(t, x.Engine)
	box.Mailer.DigestEvery = time.Hour
	return x, box, func(wait time.Duration) (text string) {
		x.Ahead.Add(int64(wait))
		x.Must(digest.Sweep(t.Context(), x.Engine, box.Mailer, func() bool { return true }))
		for _, m := range box.Take() {
			text += m.Body
		}
		return text
	}
}

func TestPausePostponesADigest(t *testing.T) {
	x, _, after := digestsOfBob(t)
	x.AddPost(x.Ann, x.Tea, "@bob before")
	x.Do(enginetest.As(x.Bob), "setPause", `{"duration_s":604800}`)
	x.AddPost(x.Ann, x.Tea, "@bob during")
	if got := after(2 * time.Hour); got != "" {
		t.Errorf("during the pause: %s", got)
	}
	if got := after(7 * 24 * time.Hour); !strings.Contains(got, "@bob before") || !strings.Contains(got, "@bob during") {
		t.Errorf("after the pause: %s", got)
	}
}

func TestQuietWeekendPostponesADigest(t *testing.T) {
	const day = 24 * time.Hour
	x, _, after := digestsOfBob(t)
	after(x.Now().Truncate(7 * day).Add(12*day + 10*time.Hour).Sub(x.Now())) // to a Saturday morning: the zero time is a Monday
	x.Do(enginetest.As(x.Bob), "setNotificationSettings", `{"quiet_hours":{"from":"22:00","to":"07:00","time_zone":"UTC","all_day":["sat","sun"]}}`)
	x.AddPost(x.Ann, x.Tea, "@bob on Saturday")
	if got := after(2*time.Hour) + after(day); got != "" {
		t.Errorf("during the weekend: %s", got)
	}
	if got := after(day); !strings.Contains(got, "@bob on Saturday") {
		t.Errorf("on Monday: %s", got)
	}
}

type silence struct{ error }

func (silence) Unconfirmed() {}

func TestUnconfirmedDigestIsNotRepeated(t *testing.T) {
	x, box, after := digestsOfBob(t)
	x.AddPost(x.Ann, x.Tea, "@bob once")
	box.Fail(silence{errors.New("timeout")})
	after(time.Hour)
	if box.Fail(nil); after(2*time.Hour) != "" || box.Mailer.Stats().Failed != 1 {
		t.Errorf("%+v", box.Mailer.Stats())
	}
}

func TestEmojiAndForwards(t *testing.T) {
	x, _, after := digestsOfBob(t)
	link := func(author *engine.Identity, room engine.ID, text string) string {
		return "https://chat.example.org/#/room/" + room.String() + "/" + x.AddPost(author, room, text).ID.String()
	}
	check := func(body, want string) {
		t.Helper()
		x.AddPost(x.Ann, x.Tea, "@bob\n"+body)
		if got := after(2 * time.Hour); !strings.Contains(got, want) || strings.Contains(got, "secret") {
			t.Errorf("want %q in: %s", want, got)
		}
	}
	check(":tada: `:tada:` :custom:", "🎉 :tada: :custom:")
	check("**[[FIRING:1] DiskFull](https://grafana.test/secret)**", "> @bob [FIRING:1] DiskFull\n")
	check("it was ||a secret||", "it was ▒▒▒")
	public := x.AddRoom("lobby", x.Ann, x.Cyd)
	check(link(x.Ann, public, "lunch :pizza:"), "#lobby\n>> lunch 🍕\n")

	private := x.IDIn(x.Do(enginetest.As(x.Ann), "createRoom", `{"name":"secret","private":true}`))
	x.Do(feature.Call{Who: x.Bob, Path: map[string]string{"blocked": "cyd"}}, "block", "")
	hidden := link(x.Ann, private, "secret")
	for _, line := range []string{hidden, strings.Replace(hidden, private.String(), public.String(), 1), link(x.Cyd, public, "secret")} {
		check(line, "> @bob "+line)
	}
	x.Do(x.Managing(x.Bob.User), "adminChangeUser", `{"role":"guest"}`)
	check(link(x.Ann, public, "secret from guests"), "> @bob https:")
}

func TestCalls(t *testing.T) {
	x, _, after := digestsOfBob(t)
	room, err := x.Store().Room(x.IDIn(x.Do(enginetest.As(x.Bob), "openDirectRoom", `{"users":["ann"]}`)))
	x.Must(err)
	for _, outcome := range []string{`"missed":true`, `"seconds":60`} {
		_, err := x.WriteSized(t.Context(), engine.WriteOverhead, func(b *engine.Batch) error {
			line, err := engine.AppendEventLine(b, room, x.Ann.User, &engine.Posted{Body: eventline.CallBody, Data: eventline.CallData, Mentions: []engine.ID{x.Bob.User}})
			return errors.Join(err, b.SetData(room.ID, line, `{"klatch":{"event":"call","ended":true,`+outcome+`}}`))
		})
		x.Must(err)
	}
	if got := after(2 * time.Hour); strings.Count(got, "> Missed call.") != 1 || strings.Contains(got, eventline.CallBody) {
		t.Errorf("want only the missed call: %s", got)
	}
}
