package features_test

import (
	"errors"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/features/digest"
	"github.com/klatch-chat/klatch/internal/testenv/enginetest"
)

func TestDigest(t *testing.T) {
	x := newTeam(t)
	box, bob := enginetest.OpenMailbox(t, x.Engine), feature.Call{Who: x.bob}
	box.Mailer.DigestEvery = time.Hour
	sweep := func() error { return digest.Sweep(t.Context(), x.Engine, box.Mailer, func() bool { return true }) }
	after := func(wait time.Duration, want string) {
		t.Helper()
		x.ahead.Add(int64(wait))
		// A second node sweeps between this one's reading and its sending.
		calls, got := 0, ""
		x.noError(digest.Sweep(t.Context(), x.Engine, box.Mailer, func() bool { calls++; return calls == 1 || sweep() == nil }))
		for _, m := range box.Take() {
			got += strings.Join(regexp.MustCompile(`(?m)^> .*`).FindAllString(m.Body, -1), "")
		}
		if got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
	x.giveAddress(x.bob.User, "bob", true)
	x.giveAddress(x.ann.User, "ann", false)
	direct := x.idIn(x.do(bob, "openDirectRoom", `{"users":["ann"]}`))
	muted, left := x.AddRoom("muted", x.ann, x.bob), x.AddRoom("left", x.ann, x.bob)
	x.AddPost(x.bob, x.room, "@ann unverified")
	_, err1 := x.MarkRead(t.Context(), x.bob, x.room, x.AddPost(x.ann, x.room, "@bob read").ID)
	_, err2 := x.Delete(t.Context(), x.ann, direct, x.AddPost(x.ann, direct, "deleted").ID)
	_, _, err3 := x.Edit(t.Context(), x.ann, x.room, x.AddPost(x.ann, x.room, "@bob replaced").ID, "@bob edited")
	x.noError(errors.Join(err1, err2, err3))
	x.AddPost(x.ann, x.room, "for nobody")
	x.AddPost(x.ann, direct, "two\nlines")
	x.AddPost(x.ann, muted, "@bob muted")
	x.AddPost(x.ann, left, "@bob left")
	x.AddPost(x.cyd, x.AddRoom("other", x.cyd, x.bob), "@bob blocked")
	x.AddPost(x.cyd, x.idIn(x.do(bob, "openDirectRoom", `{"users":["cyd"]}`)), "blocked")
	x.do(feature.Call{Who: x.bob, Path: map[string]string{"blocked": "cyd"}}, "block", "")
	x.do(feature.Call{Who: x.bob, Room: muted}, "changeRoomPreferences", `{"muted":true}`)
	x.do(feature.Call{Who: x.bob, Room: left}, "leaveRoom", "")
	after(5*time.Minute, "")
	x.do(bob, "reportActive", "") // in another room
	after(15*time.Minute, "> @bob edited> two lines")

	for range 30 {
		x.AddPost(x.ann, direct, "x")
	}
	after(30*time.Minute, "")
	x.ahead.Add(int64(time.Hour))
	if box.Fail(errors.New("down")); sweep() == nil {
		t.Error("the sweep reports no failure")
	}
	box.Fail(nil)
	after(0, strings.Repeat("> x", 5))
	after(2*time.Hour, "")
	x.AddPost(x.ann, direct, "unsubscribed")
	x.do(bob, "setDigest", `{"enabled":false}`)
	after(2*time.Hour, "")
}
