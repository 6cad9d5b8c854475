package api

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/details"
	"github.com/klatch-chat/klatch/internal/features/polls"
	"github.com/klatch-chat/klatch/internal/features/rooms"
)

// details returns those of a page, which must be the same without caches.
func (c caller) details(path string) (*details.PageDetails, source) {
	c.t.Helper()
	a := c.do("GET", path+"&details=true", nil).want(200)
	if plain := c.with("Cache-Control", "no-cache").do("GET", path+"&details=true", nil); string(plain.body) != string(a.body) {
		c.t.Fatalf("cached: %s\nplain: %s", a, plain)
	}
	var page messagePage
	a.into(&page)
	return page.Details, source(a.Header.Get("X-Cache"))
}

func TestDetailsOfRepliesAreSharedAndFresh(t *testing.T) {
	n := newNode(t, nil)
	ann, bob, cat := n.user(t, "ann"), n.user(t, "bob"), n.user(t, "cat")
	ann.room("lobby", false)
	const newest = "/rooms/lobby/messages?limit=1"
	if d, _ := ann.details(newest); !reflect.DeepEqual(d, &details.PageDetails{}) {
		t.Errorf("an empty room: %+v", d)
	}
	ann.do("PUT", "/rooms/lobby/members/bob", `{"role":"member"}`)
	root := ann.post("lobby", "why?").ID
	at := "/rooms/lobby/messages/" + root.String()
	ann.do("POST", "/rooms/lobby/messages", map[string]any{"body": "@bob see https://example.org", "reply_to": root}).want(201)
	paths := []string{newest, at + "/replies?limit=5"}
	for _, path := range paths {
		ann.details(path)
		if d, how := cat.details(path); how != hit || len(d.Quotes) != 1 || d.Quotes[0].ID != root || len(d.Users) != 2 || !d.PreviewsOff {
			t.Errorf("%s: %s %+v", path, how, d)
		}
	}
	if d, _ := cat.details("/rooms/lobby/messages?limit=2"); d.Quotes != nil {
		t.Errorf("the parent is on the page: %+v", d)
	}
	for _, change := range []func(){
		func() { bob.do("PUT", at+"/reactions/%F0%9F%91%8D", nil).want(204) },
		func() { ann.do("PUT", "/me/blocks/bob", nil).want(204) },
		func() { bob.do("PATCH", "/me", `{"display_name":"Robert"}`).want(200) },
		func() { ann.do("PATCH", at, `{"body":"how?"}`).want(200) },
		func() { ann.do("DELETE", "/rooms/lobby/members/bob", nil).want(204) },
		func() { ann.do("DELETE", at, nil).want(204) },
	} {
		change()
		for _, reader := range []caller{cat, bob, ann} {
			reader.details(paths[0])
			reader.details(paths[1])
		}
	}
	if d, _ := cat.details(newest); !d.Quotes[0].Deleted || len(d.Users) != 1 {
		t.Errorf("after a deletion and a removal: %+v", d)
	}
}

func TestDetailsFollowTheReader(t *testing.T) {
	n := newNode(t, nil)
	ann, bob := n.user(t, "ann"), n.user(t, "bob")
	ann.room("lobby", false)
	ann.room("board", true)
	secret := ann.post("board", "secret")
	ann.post("lobby", fmt.Sprintf("https://chat.example/#/room/%s/%s", secret.Room, secret.ID))
	const newest = "/rooms/lobby/messages?limit=1"
	quotes := func(c caller, want int) {
		t.Helper()
		if d, _ := c.details(newest); len(d.Quotes) != want {
			t.Errorf("%s: %+v", c.name, d)
		}
	}
	quotes(ann, 1)
	quotes(bob, 0)
	ann.do("PUT", "/rooms/board/members/bob", `{"role":"member"}`)
	quotes(bob, 1)
	ann.do("DELETE", "/rooms/board/members/bob", nil).want(204)
	quotes(bob, 0)

	var m engine.Message
	ann.do("POST", "/rooms/lobby/messages", `{"body":"Tea?\n- yes\n- no","data":{"klatch":{"poll":"single"}}}`).want(201).into(&m)
	at := "/rooms/lobby/messages/" + m.ID.String() + "/poll"
	for option := range 2 {
		ann.do("PUT", at+"/vote", map[string]any{"options": []int{option}}).want(204)
		for _, c := range []caller{ann, bob} {
			var want polls.Poll
			c.do("GET", at, nil).want(200).into(&want)
			if d, _ := c.details(newest); !reflect.DeepEqual(d.Polls[m.ID], want) {
				t.Errorf("%s: %+v, want %+v", c.name, d.Polls, want)
			}
		}
	}
}

func TestDetailsAreBounded(t *testing.T) {
	ann := newNode(t, nil).user(t, "ann")
	ann.room("lobby", false)
	var roots []engine.ID
	for range 12 {
		roots = append(roots, ann.post("lobby", strings.Repeat("x", 16_000)).ID)
	}
	for _, root := range roots {
		ann.do("POST", "/rooms/lobby/messages", map[string]any{"body": "yes", "reply_to": root}).want(201)
	}
	d, _ := ann.details("/rooms/lobby/messages?limit=12")
	if len(d.Omitted) == 0 || len(d.Omitted)+len(d.Quotes) != len(roots) || slices.ContainsFunc(d.Quotes, func(m engine.Message) bool { return m.ID == roots[0] }) {
		t.Errorf("%d quotes, %d omitted", len(d.Quotes), len(d.Omitted))
	}
}

func TestDetailsOfMembers(t *testing.T) {
	n := newNode(t, nil)
	ann, bob := n.admin(t), n.user(t, "bob")
	ann.room("lobby", false)
	ann.do("PUT", "/rooms/lobby/members/bob", `{"role":"member"}`)
	check := func(want string) {
		t.Helper()
		var l rooms.MemberList
		ann.do("GET", "/rooms/lobby/members?details=true", nil).want(200).into(&l)
		got := ""
		for _, p := range l.People {
			got += fmt.Sprintf("%s %q %v", p.User.Username, p.Status, p.Inactive)
		}
		if got != want || l.People == nil {
			t.Errorf("got %+v, want %s", l.People, want)
		}
	}
	check("")
	bob.do("PATCH", "/me/profile", `{"status":"tea","expires_in_s":60}`).want(204)
	check(`bob "tea" false`)
	n.clock.add(2 * time.Minute)
	check("")
	bob.do("PATCH", "/me/profile", `{"status":"cake"}`).want(204)
	check(`bob "cake" false`)
	ann.do("PUT", "/me/blocks/bob", nil).want(204)
	check("")
	ann.do("PATCH", "/admin/users/bob", `{"disabled":true}`).want(200)
	check(`bob "" true`)
}
