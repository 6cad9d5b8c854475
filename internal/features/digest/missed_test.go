package digest_test

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/testenv/enginetest"
)

var quotedOrMore = regexp.MustCompile(`(?m)^(?:> |More missed messages)(.*)`)

// expect compares the texts of a digest, and then ": N" if it counts more.
func expect(t *testing.T, digest string, want ...string) {
	t.Helper()
	var got []string
	for _, m := range quotedOrMore.FindAllStringSubmatch(digest, -1) {
		got = append(got, m[1])
	}
	if strings.Join(got, "\n") != strings.Join(want, "\n") {
		t.Errorf("got %q, want %q", got, want)
	}
}

// reply posts to a thread of the room tea, and not to its timeline.
func reply(t *testing.T, x *enginetest.Team, author *engine.Identity, root engine.ID, body string) engine.ID {
	m, _, err := x.Post(t.Context(), author, engine.NewMessage{Room: x.Tea, ReplyTo: root, ThreadOnly: true, Body: body})
	x.Must(err)
	return m.ID
}

func TestNothingDisplacesAMentionByName(t *testing.T) {
	x, _, after := digestsOfBob(t)
	x.Do(enginetest.As(x.Root), "adminSetGroup", `{"name":"design","add":["bob"]}`)
	for _, c := range []struct {
		flood string
		posts int
		more  string
	}{{"@room", 5, ": 1"}, {"@design", 6, ": 2"}, {"@room", 120, ": 96+"}} {
		x.AddPost(x.Ann, x.Tea, "@Bob first")
		for range c.posts {
			x.AddPost(x.Ann, x.Tea, c.flood)
		}
		expect(t, after(2*time.Hour), "@Bob first", c.flood, c.flood, c.flood, c.flood, c.more)
	}
	expect(t, after(2*time.Hour))
}

func TestPersonalMessagesComeFirst(t *testing.T) {
	x, _, after := digestsOfBob(t)
	direct := x.IDIn(x.Do(enginetest.As(x.Bob), "openDirectRoom", `{"users":["ann"]}`))
	root := x.AddPost(x.Bob, x.Tea, "question").ID
	x.AddPost(x.Ann, x.Tea, "@room oldest")
	reply(t, x, x.Ann, root, "answer")
	x.AddPost(x.Ann, direct, "hello")
	x.AddPost(x.Ann, x.Tea, "@bob look")
	x.AddPost(x.Ann, direct, "again")
	want := []string{"hello", "@bob look", "again", "answer"}
	for i := range 16 {
		body := fmt.Sprint("@room ", i)
		x.AddPost(x.Ann, x.AddRoom(fmt.Sprint("room", i), x.Ann, x.Bob), body)
		want = append(want, body)
	}
	expect(t, after(2*time.Hour), append(want, ": 1")...)
}

func TestFollowedThreads(t *testing.T) {
	t.Run("small threads", func(t *testing.T) { checkFollowedThreads(t, false) })
	t.Run("threads that are listed under their room", func(t *testing.T) { checkFollowedThreads(t, true) })
}

func checkFollowedThreads(t *testing.T, crowds bool) {
	x, _, after := digestsOfBob(t)
	thread := func(author *engine.Identity) engine.ID { return x.AddPost(author, x.Tea, "root").ID }
	own, joined, followed, unfollowed, other := thread(x.Bob), thread(x.Ann), thread(x.Ann), thread(x.Bob), thread(x.Ann)
	if crowds {
		for _, root := range []engine.ID{own, joined, followed, unfollowed, other} {
			_, err := x.Delete(t.Context(), x.Ann, x.Tea, reply(t, x, x.Ann, root, "@room by mistake"))
			x.Must(err)
		}
	}
	for root, follow := range map[engine.ID]bool{followed: true, unfollowed: false} {
		_, err := x.FollowThread(t.Context(), x.Bob, x.Tea, root, follow)
		x.Must(err)
	}
	reply(t, x, x.Ann, joined, "earlier")
	reply(t, x, x.Bob, joined, "mine")
	_, err := x.ReadThread(t.Context(), x.Bob, x.Tea, reply(t, x, x.Ann, own, "read"))
	x.Must(err)
	reply(t, x, x.Ann, own, "own")
	reply(t, x, x.Ann, joined, "joined")
	reply(t, x, x.Ann, unfollowed, "unfollowed")
	reply(t, x, x.Ann, other, "other")
	_, _, err = x.Post(t.Context(), x.Ann, engine.NewMessage{Room: x.Tea, ReplyTo: followed, Body: "followed, also in the room"})
	x.Must(err)
	expect(t, after(2*time.Hour), "own", "joined", "followed, also in the room")

	reply(t, x, x.Ann, own, "later")
	expect(t, after(2*time.Hour), "later")
}
