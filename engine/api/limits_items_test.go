package api

import (
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/lib/ratelimit"
)

// A request that does the work of many counts as many, in a bucket that leaves the user's other requests alone.
func TestRateOfItems(t *testing.T) {
	t.Parallel()
	n := newNode(t, func(ec *engine.Config, _ *Config) { ec.UserRate = ratelimit.Rate{PerSecond: 20, Burst: 60} })
	admin, ann, bob := n.admin(t), n.user(t, "ann"), n.user(t, "bob")
	var room, message struct{ ID engine.ID }
	ann.do("POST", "/rooms", map[string]any{"name": "garden"}).want(201).into(&room)
	ann.do("POST", "/rooms/garden/messages", map[string]any{"body": "hello"}).want(201).into(&message)
	markers := map[string]any{"items": slices.Repeat([]any{map[string]any{"room": room.ID, "id": message.ID}}, 500)}
	for range 20 { // "Mark all as read" sends its batches at once
		ann.do("POST", "/me/read", markers).want(204)
		admin.do("POST", "/me/read", markers).want(204)
	}
	refused := ann.do("POST", "/me/read", markers)
	refused.refused(429, engine.CodeRateLimited)
	if wait := refused.Header.Get("Retry-After"); wait != "6" {
		t.Errorf("Retry-After is %q, want 6", wait)
	}
	admin.do("POST", "/me/read", markers).want(204)
	bob.do("POST", "/me/read", markers).want(204)
	ann.do("POST", "/rooms/garden/messages", map[string]any{"body": "still here"}).want(201)

	words := url.QueryEscape(strings.Repeat("a ", 48))
	for _, path := range []string{"/rooms/garden/members?sorted=true&search=", "/users?search=", "/users?member_of=garden&search="} {
		ann.do("GET", path+words, nil).refused(429, engine.CodeRateLimited)
		ann.do("GET", path+"ann+marie+van+dyk", nil).want(200)
		bob.do("GET", path+words, nil).want(200)
	}
	for _, q := range []string{words, "%22" + words + "%22"} {
		ann.do("GET", "/search?q="+q, nil).refused(429, engine.CodeRateLimited)
	}
	sign := func(count int) *response {
		file := "api/v1/messages/" + message.ID.String() + "/previews/0"
		return ann.do("POST", "/signed-urls", map[string]any{"urls": slices.Repeat([]string{file}, count)})
	}
	sign(200).refused(429, engine.CodeRateLimited)
	sign(1).want(200)

	n.clock.add(6 * time.Second)
	ann.do("POST", "/me/read", markers).want(204)
	sign(200).want(200)
}
