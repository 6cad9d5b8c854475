package later_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/features/digest"
	"github.com/klatch-chat/klatch/internal/features/later"
	"github.com/klatch-chat/klatch/internal/features/notify"
	"github.com/klatch-chat/klatch/internal/features/seen"
	"github.com/klatch-chat/klatch/internal/testenv/enginetest"
)

func (x team) notifies(m engine.Message, want bool) {
	x.T.Helper()
	x.Shows(feature.Call{Who: x.Bob, Room: m.Room, Message: m.ID}, "getMessageNotification", `"reason"`, want)
}

func TestScheduledReplyReadsNothing(t *testing.T) {
	x := team{enginetest.NewTeam(t, later.Feature, notify.Feature, digest.Feature)}
	box := enginetest.OpenMailbox(t, x.Engine)
	box.Mailer.DigestEvery = time.Hour
	x.GiveAddress(x.Bob.User, "bob", true)
	root := x.AddPost(x.Ann, x.Tea, "a thread").ID
	reply := func(who *engine.Identity, body string) engine.Message {
		m, _, err := x.Post(t.Context(), who, engine.NewMessage{Room: x.Tea, Body: body, ReplyTo: root, ThreadOnly: true})
		x.Must(err)
		return m
	}
	unread := func(want int) {
		t.Helper()
		if state, err := seen.ThreadState(x.Engine, x.Bob, x.Tea, root); err != nil || state.Mentions != want || state.Unread != want {
			t.Errorf("the thread is %+v, %v; want %d unread", state, err, want)
		}
	}
	answered := reply(x.Ann, "@bob answered")
	reply(x.Bob, "in person")
	x.add(fmt.Sprintf(`{"kind":"message","room":"%s","message":"%s","thread_only":true,"in_s":3600,"body":"later"}`, x.Tea, root))
	mention := reply(x.Ann, "@bob meanwhile")
	x.pass(time.Hour + time.Minute)
	x.has(x.Tea, "a thread", "@bob answered", "in person", "@bob meanwhile", "later")
	unread(1)
	x.notifies(mention, true)
	x.notifies(answered, false)
	x.Must(digest.Sweep(t.Context(), x.Engine, box.Mailer, leads))
	if mails := box.Take(); len(mails) != 1 {
		t.Errorf("%d digests", len(mails))
	}

	x.Succeeds(seen.ReadThread(t.Context(), x.Engine, x.Bob, x.Tea, mention.ID))
	unread(0)
	x.notifies(mention, false)
}

// A person's own first post in a direct room moves their marker.
func TestScheduledFirstPostReadsNothing(t *testing.T) {
	x := team{enginetest.NewTeam(t, later.Feature, notify.Feature)}
	room := x.IDIn(x.Do(enginetest.As(x.Bob), "openDirectRoom", `{"users":["ann"]}`))
	x.add(fmt.Sprintf(`{"kind":"message","room":"%s","in_s":3600,"body":"later"}`, room))
	m := x.AddPost(x.Ann, room, "meanwhile")
	x.pass(time.Hour + time.Minute)
	x.has(room, "meanwhile", "later")
	x.notifies(m, true)
}
