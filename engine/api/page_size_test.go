package api

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/lib/pagesize"
)

// fullBody is a message of the largest size.
var fullBody = "tea " + strings.Repeat("x", 16<<10-4)

// shortPage is a page of any list.
type shortPage struct {
	Items []struct {
		ID      string
		Message struct{ ID string }
	}
	Prev, Next string
}

func (p shortPage) ids() (ids []string) {
	for _, item := range p.Items {
		ids = append(ids, item.ID+item.Message.ID)
	}
	return ids
}

// bounded requests a page, and checks its size and that the cache has the same one.
func (c caller) bounded(path string) (p shortPage) {
	c.t.Helper()
	a := c.do("GET", path, nil).want(200)
	if len(a.body) > pagesize.Max+4<<10 {
		c.t.Fatalf("%s: %d bytes", path, len(a.body))
	}
	if fresh := c.with("Cache-Control", "no-cache").do("GET", path, nil).want(200); !bytes.Equal(a.body, fresh.body) {
		c.t.Fatalf("%s: %d bytes from the cache, %d without it", path, len(a.body), len(fresh.body))
	}
	a.into(&p)
	return p
}

// wantAll follows the cursors in both directions from a page, and checks that each item arrives once.
func (c caller) wantAll(list, start string, want []string) {
	c.t.Helper()
	first := c.bounded(list + start)
	got := first.ids()
	if len(got) == 0 || len(got) == len(want) {
		c.t.Fatalf("%s%s: the first page has %d of %d items", list, start, len(got), len(want))
	}
	for p := first; p.Prev != "" && len(got) <= len(want); got = append(got, p.ids()...) {
		p = c.bounded(list + "&before=" + p.Prev)
	}
	for p := first; p.Next != "" && len(got) <= len(want); got = append(got, p.ids()...) {
		p = c.bounded(list + "&after=" + p.Next)
	}
	if slices.Sort(got); !slices.Equal(got, slices.Sorted(slices.Values(want))) {
		c.t.Errorf("%s%s: got %d items, want %d", list, start, len(got), len(want))
	}
}

func TestPagesOfMessagesAreBoundedInBytes(t *testing.T) {
	t.Parallel()
	n := newNode(t, nil)
	ann := n.admin(t)
	ann.room("tea", false)
	root := ann.post("tea", "tea").ID.String()
	var replies []string
	for i := range 40 {
		body := fullBody
		if i%10 == 0 {
			body = "tea " + strings.Repeat("\x01", 16<<10-4) // six times as long in JSON
		}
		var m engine.Message
		ann.do("POST", "/rooms/tea/messages", map[string]any{"body": body, "reply_to": root}).want(201).into(&m)
		replies = append(replies, m.ID.String())
		ann.do("PUT", "/rooms/tea/messages/"+m.ID.String()+"/pin", nil).want(204)
		if i%8 == 0 {
			ann.bounded("/rooms/tea/messages?limit=200") // the cache extends its page
		}
	}
	ann.do("PUT", "/rooms/tea/messages/"+replies[38]+"/reactions/👍", nil).want(204)
	all := append([]string{root}, replies...)
	for _, start := range []string{"", "&after=" + strings.Repeat("0", 26), "&around=" + replies[20], "&before=" + replies[30]} {
		ann.wantAll("/rooms/tea/messages?limit=200", start, all)
		ann.wantAll("/rooms/tea/messages/"+root+"/replies?limit=200", start, replies)
	}
	if around := ann.bounded("/rooms/tea/messages?limit=200&around=" + replies[21]).ids(); !slices.Contains(around[1:len(around)-1], replies[21]) {
		t.Errorf("the page around a message does not have it in the middle: %v", around)
	}
	ann.wantAll("/admin/messages?room=tea&limit=200", "", all)
	ann.wantAll("/rooms/tea/pins?limit=200", "", replies)
	ann.wantAll("/search?q=tea&limit=200", "", all)

	var pins shortPage // without limit and after, the list is whole
	if ann.do("GET", "/rooms/tea/pins", nil).want(200).into(&pins); len(pins.Items) != len(replies) || pins.Next != "" {
		t.Errorf("%d pins without limit, and next %q", len(pins.Items), pins.Next)
	}
	ann.do("GET", "/rooms/tea/pins?after=x", nil).refused(422, engine.CodeInvalidField)
}

// The text of an open stream is not in the store, and counts all the same.
func TestPagesOfOpenStreamsAreBoundedInBytes(t *testing.T) {
	t.Parallel()
	ann := newNode(t, nil).admin(t)
	ann.room("tea", false)
	var ids []string
	for range 20 {
		var m engine.Message
		ann.do("POST", "/rooms/tea/messages", map[string]any{"body": "", "stream": true}).want(201).into(&m)
		ann.do("POST", "/rooms/tea/messages/"+m.ID.String()+"/append", map[string]any{"text": fullBody}).want(200)
		ids = append(ids, m.ID.String())
	}
	ann.wantAll("/rooms/tea/messages?limit=200", "", ids)
}

func TestListsOfRoomsAreBoundedInBytes(t *testing.T) {
	t.Parallel()
	ann := newNode(t, nil).admin(t)
	ids := ann.bounded("/rooms").ids() // the default room
	for i := range 70 {
		var v engine.RoomView
		ann.do("POST", "/rooms", map[string]any{
			"name": fmt.Sprint("room", i), "topic": strings.Repeat("🍵", 1000), "data": json.RawMessage(`"` + strings.Repeat("x", 4000) + `"`),
		}).want(201).into(&v)
		ids = append(ids, v.ID.String())
	}
	for _, list := range []string{"/rooms?limit=200", "/rooms?filter=public&limit=200", "/admin/rooms?limit=200"} {
		ann.wantAll(list, "", ids)
	}
}
