package api

import (
	"fmt"
	"strings"
	"testing"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/inbox"
)

// A block changes the blocker's cached responses and their ETags at once, and nobody else's.
func TestCacheFollowsBlocks(t *testing.T) {
	t.Parallel()
	n := newNode(t, nil)
	ann, bob, eve := n.user(t, "ann"), n.user(t, "bob"), n.user(t, "eve")
	ann.room("garden", false)
	bob.do("POST", "/rooms/garden/join", nil).want(200)
	eve.do("POST", "/rooms/garden/join", nil).want(200)
	one := "/rooms/garden/messages/" + ann.post("garden", "one").ID.String()
	later := eve.post("garden", "@room")
	eve.do("PUT", one+"/reactions/%F0%9F%91%8D", nil).want(204)
	for path, trace := range map[string]string{
		one: `"count":1`, "/rooms/garden/messages": `"count":1`, "/rooms/garden/messages?before=" + later.ID.String(): `"count":1`,
		"/rooms/garden": `"mentions":1`, "/rooms": `"mentions":1`, "/rooms?filter=public": `"mentions":1`, "/inbox": "@room",
	} {
		want := func(c caller, seen bool) *response {
			t.Helper()
			a := c.do("GET", path, nil).want(200)
			if strings.Contains(string(a.body), trace) != seen {
				t.Errorf("%s, for %s: %s", path, c.name, a.body)
			}
			return a
		}
		for range 2 {
			etag := want(bob, true).Header.Get("ETag")
			bob.do("PUT", "/me/blocks/eve", nil).want(204)
			want(bob.with("If-None-Match", etag), false)
			want(ann, true)
			want(bob, false)
			bob.do("DELETE", "/me/blocks/eve", nil).want(204)
		}
	}
	bob.do("PUT", "/me/blocks/eve", nil).want(204)
	bob.do("GET", one, nil).from(miss)
	bob.do("GET", one, nil).from(hit)
}

func TestActivityWithAttachmentsIsBounded(t *testing.T) {
	t.Parallel()
	n := newFileNode(t)
	ann, bob := n.user(t, "ann"), n.user(t, "bob")
	ann.room("garden", false)
	bob.do("POST", "/rooms/garden/join", nil).want(200)
	var files []newAttachment
	for i := range 20 {
		file := ann.uploaded(fmt.Sprint(i, ".txt"), "text/plain", []byte{byte('a' + i)})
		files = append(files, newAttachment{fmt.Sprint(file.ID), strings.Repeat("😀", 1000)})
	}
	for range 50 {
		ann.do("POST", "/rooms/garden/messages", newMessage{Body: "@bob", Attachments: files}).want(201)
	}
	all := 0
	for path := "/activity?limit=50"; path != ""; {
		var page inbox.Activity
		a := bob.do("GET", path, nil).want(200)
		if a.into(&page); len(a.body) > 200<<10 {
			t.Fatalf("a page has %d bytes", len(a.body))
		}
		if all, path = all+len(page.Items), ""; page.Next != nil {
			path = "/activity?limit=50&after=" + *page.Next
		}
	}
	if all != 50 {
		t.Errorf("the pages have %d mentions, want 50", all)
	}
}

func TestAppModeHidesLaterNames(t *testing.T) {
	t.Parallel()
	n := newNode(t, func(e *engine.Config, _ *Config) { e.AppMode = true })
	admin := n.admin(t)
	person := func(name string) caller {
		var account engine.Account
		admin.do("POST", "/admin/users", map[string]any{"username": name, "display_name": "First Name", "password": "correct horse"}).want(201).into(&account)
		return caller{t: t, n: n, name: name, user: account.ID}.signIn()
	}
	former, newcomer := person("former"), person("newcomer")
	member := func(method string, c caller) {
		admin.do(method, "/admin/rooms/order/members/"+c.user.String(), map[string]any{"role": "moderator"}).want(204)
	}
	admin.do("POST", "/admin/rooms", map[string]any{"name": "order"}).want(201)
	member("PUT", former)
	member("PUT", newcomer)
	one := "/rooms/order/messages/" + former.post("order", "@room").ID.String()
	former.do("PUT", one+"/pin", nil).want(204)
	former.do("PUT", one+"/reactions/%F0%9F%91%8D", nil).want(204)
	want := func(name string, seen bool) {
		t.Helper()
		for _, path := range []string{"/rooms/order/messages", "/rooms/order/messages?around=" + one[len(one)-26:], one + "/reactions", "/rooms/order/pins", "/inbox", "/activity"} {
			if a := newcomer.do("GET", path, nil).want(200); strings.Contains(string(a.body), name) != seen {
				t.Errorf("%s has %q: %v, want %v", path, name, !seen, seen)
			}
		}
	}
	member("DELETE", former)
	want("First Name", true)
	admin.do("PATCH", "/admin/users/"+former.user.String(), map[string]any{"display_name": "Later Name"}).want(200)
	want("Later Name", false)
	member("PUT", former)
	want("Later Name", true)
}
