package node

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/accounts"
	"github.com/klatch-chat/klatch/internal/features/newcomers"
	"github.com/klatch-chat/klatch/internal/testenv/rig"
)

const (
	raiders     = 40
	raidTargets = 250
	generalPath = "/rooms/general/messages"
)

// visitor hands a node requests as if they had come from an address.
type visitor struct {
	t       *testing.T
	node    *node
	address string
	token   string
}

// try returns the status, and decodes the response of a success unless into is nil.
func (v *visitor) try(method, path string, body, into any) int {
	v.t.Helper()
	sent, err := json.Marshal(body)
	succeed(v.t, err)
	if body == nil {
		sent = nil
	}
	r := httptest.NewRequest(method, "/api/v1"+path, bytes.NewReader(sent))
	r.RemoteAddr = v.address + ":4711"
	r.Header.Set("Content-Type", "application/json")
	if v.token != "" {
		r.Header.Set("Authorization", "Bearer "+v.token)
	}
	w := httptest.NewRecorder()
	v.node.handler.ServeHTTP(w, r)
	if w.Code < http.StatusMultipleChoices && into != nil {
		succeed(v.t, json.Unmarshal(w.Body.Bytes(), into))
	}
	return w.Code
}

func (v *visitor) must(method, path string, body, into any) {
	v.t.Helper()
	if status := v.try(method, path, body, into); status >= http.StatusMultipleChoices {
		v.t.Fatalf("%s %s returns %d", method, path, status)
	}
}

// arrive registers as the web client does, and returns the status of that.
func (v *visitor) arrive(name, invite string) int {
	v.t.Helper()
	var account struct{ Token string }
	status := v.try("POST", "/register", object{"username": name, "password": "correct horse", "invite": invite}, &account)
	if status == http.StatusCreated {
		v.token = account.Token
		v.must("POST", "/me/arrival", nil, nil)
	}
	return status
}

// postsOfRaiders returns their messages in the default room that are not deleted, arrivals included.
func (v *visitor) postsOfRaiders() (posts []engine.Message) {
	v.t.Helper()
	store := v.node.diagnosis.engine.Store()
	general, err := store.RoomNamed("general")
	succeed(v.t, err)
	for r := (engine.Range{Limit: engine.MaxPage}); ; {
		page, err := store.History(general, r, engine.ID{})
		succeed(v.t, err)
		for _, m := range page.Items {
			author, err := store.User(m.User)
			succeed(v.t, err)
			if !m.Deleted && strings.HasPrefix(author.Username, "raider") {
				posts = append(posts, m)
			}
		}
		if page.Prev == nil {
			return posts
		}
		r.Before = *page.Prev
	}
}

// TestRaid plays a raid on an open community with default settings, and has a moderator end it.
func TestRaid(t *testing.T) {
	for name, addressOf := range map[string]func(raider int) string{
		"one address":  func(int) string { return "203.0.113.7" },
		"40 addresses": func(raider int) string { return fmt.Sprint("203.0.113.", raider) },
	} {
		t.Run(name, func(t *testing.T) {
			rig.Simulate(t, func(t *testing.T) { playRaid(t, addressOf) })
		})
	}
}

func playRaid(t *testing.T, addressOf func(raider int) string) {
	n, _ := startNode(t, t.TempDir(), values{"public-url": "https://chat.example.org", "registration": "open"})
	from := func(address string) *visitor { return &visitor{t: t, node: n, address: address} }
	admin, moderator := from("192.0.2.1"), from("192.0.2.2")
	admin.arrive("ada", n.setup)
	moderator.arrive("grace", "")
	admin.must("PATCH", "/admin/users/grace", object{"role": "moderator"}, nil)
	everybody := "buy now"
	for i := range raidTargets {
		_, _, err := accounts.AddAccount(t.Context(), n.diagnosis.engine, engine.TheOperator, accounts.NewAccount{Username: fmt.Sprint("member", i)})
		succeed(t, err)
		everybody += fmt.Sprint(" @member", i)
	}

	var gang []*visitor
	for i := range raiders {
		raider := from(addressOf(i))
		if status := raider.arrive(fmt.Sprint("raider", i), ""); status != http.StatusCreated {
			t.Fatalf("registration %d returns %d, so a classroom would be locked out", i, status)
		}
		gang = append(gang, raider)
		time.Sleep(5 * time.Second / raiders)
	}
	honest := from(addressOf(0))
	time.Sleep(time.Second)
	honest.arrive("bob", "")

	var ping engine.Message
	gang[0].must("POST", generalPath, object{"body": everybody}, &ping)
	if len(ping.Mentions) > 5 {
		t.Errorf("a post notifies %d people", len(ping.Mentions))
	}
	const direct, posts = 1000, 400
	for i := range direct {
		raider := gang[i%raiders]
		if i < posts {
			raider.try("POST", generalPath, object{"body": "buy at https://example.org"}, nil)
		}
		status := raider.try("POST", "/rooms/direct", object{"users": []string{fmt.Sprint("member", i%raidTargets)}}, nil)
		if status != http.StatusForbidden {
			t.Fatalf("a raider's direct room returns %d", status)
		}
		time.Sleep(2 * time.Second / direct)
	}
	if through := len(admin.postsOfRaiders()); through < raiders || through > 120 {
		t.Errorf("%d posts get through", through)
	}
	var question engine.Message
	honest.must("POST", generalPath, object{"body": "is https://example.org spam?"}, &question)

	moderator.must("PUT", "/admin/newcomers/pause", nil, nil)
	time.Sleep(30 * time.Second)
	if gang[1].try("POST", generalPath, object{"body": "again"}, nil) != http.StatusForbidden || from("198.51.100.1").arrive("raider-next", "") != http.StatusForbidden {
		t.Error("the pause lets a raider through")
	}
	var list newcomers.NewcomerList
	moderator.must("GET", "/admin/newcomers", nil, &list)
	var chosen []engine.ID
	for _, item := range list.Items {
		if item.FirstPost != nil && strings.HasPrefix(item.FirstPost.Body, "buy") {
			chosen = append(chosen, item.User.ID)
		}
	}
	if len(chosen) != raiders || len(list.Items) != raiders+1 {
		t.Fatalf("the list has %d newcomers, and shows the spam of %d", len(list.Items), len(chosen))
	}
	moderator.must("POST", "/admin/newcomers/purge", object{"users": chosen, "ban_networks": true}, nil)
	moderator.must("DELETE", "/admin/newcomers/pause", nil, nil)
	time.Sleep(10 * time.Second)

	if left := admin.postsOfRaiders(); len(left) > 0 {
		t.Errorf("%d posts remain", len(left))
	}
	if gang[1].try("GET", "/me", nil, nil) == http.StatusOK || from(addressOf(1)).arrive("raider-next", "") != http.StatusForbidden {
		t.Error("a raider is back")
	}
	honest.must("GET", generalPath+"/"+question.ID.String(), nil, &question)
	if question.Deleted {
		t.Error("the honest question is deleted")
	}
	honest.must("POST", generalPath, object{"body": "thanks"}, nil)
}
