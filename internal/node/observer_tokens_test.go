package node

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/klatch-chat/klatch/internal/testenv"
	"github.com/klatch-chat/klatch/internal/testenv/enginetest"
)

// describe puts a user's display name into their data, so that both must go together.
func (h *observedHistory) describe(u *observedUser) {
	operate(h.t, h.nodes[0], "PUT", "/admin/users/"+u.id+"/data", object{"data": u.displayName.text}, 204)
}

func (h *observedHistory) readUserData(u *observedUser) {
	for _, of := range h.people {
		response, _ := h.call(len(h.nodes)-1, u, "GET", "/users/"+of.id+"/data", nil)
		h.judge(sight{reader: u, way: "getUserData"}, response)
	}
}

// readTools calls every tool of MCP that reads. It takes no random numbers.
func (h *observedHistory) readTools(u *observedUser) {
	request := func(method string, params object) object {
		return h.must(u, "POST", "/mcp", object{"jsonrpc": "2.0", "id": 1, "method": method, "params": params}).child("result")
	}
	calls := map[string][]object{"list_rooms": {{}}, "search": {{"q": h.word}}, "get_user": {{"user": h.people[3].id}}, "list_replies": nil, "post_message": nil}
	for _, r := range h.rooms {
		calls["list_messages"] = append(calls["list_messages"], object{"room": r.id})
		if len(r.messages) > 0 {
			calls["list_replies"] = append(calls["list_replies"], object{"room": r.id, "id": r.messages[0].id})
		}
	}
	for _, tool := range request("tools/list", object{}).list("tools") {
		name := tool.text("name")
		if _, known := calls[name]; !known {
			h.t.Fatalf("the observer does not know the tool %s", name)
		}
		for _, arguments := range calls[name] {
			result := request("tools/call", object{"name": name, "arguments": arguments})
			h.judge(sight{reader: u, way: "MCP " + name}, []byte(result.list("content")[0].text("text")))
		}
	}
}

// An administrator's bot is in all rooms, and one of its tokens is limited to one. Its other token fills
// the caches first.
func TestObserverWithLimitedToken(t *testing.T) {
	t.Parallel()
	others, seen := &sightings{markers: map[string]int{}}, &sightings{markers: map[string]int{}}
	s := openObservedSite(t, 1, others)
	for seed := range testenv.Rounds(8, 24) {
		h := &observedHistory{observedSite: s, rng: rand.New(rand.NewPCG(uint64(seed), 54)), word: fmt.Sprintf("history%dx", seed), now: 1}
		h.crowded = seed%3 == 1
		h.begin()
		bot := &observedUser{name: "bot-" + h.word, admin: true, only: h.rooms[seed%2]}
		bot.id = h.must(h.admin, "POST", "/admin/users", object{"username": bot.name, "bot": true, "role": "admin"}).text("id")
		tokens := "/admin/users/" + bot.id + "/tokens"
		bot.token = h.must(h.admin, "POST", tokens, object{"rooms": []string{bot.only.id}}).text("token")
		full := &observedUser{token: h.must(h.admin, "POST", tokens, object{}).text("token")}
		asBot := func(read func()) {
			s.seen = seen
			read()
			s.seen = others
		}
		h.addMember(h.rooms[0], bot)
		bot.socket = h.connect(bot, seed%4 < 2, nil, "")
		h.openWatcher(bot, "")
		h.addMember(h.rooms[1], bot)
		for _, r := range h.rooms {
			h.must(full, "PATCH", "/rooms/"+r.id+"/preferences", object{"muted": true}) // a notice for the user, not the room
		}
		for range 25 {
			h.step()
			asBot(func() {
				bot.socket.call("ping", nil)
				h.readWatcher(bot)
			})
		}
		h.now++
		for _, pattern := range []string{"/rooms", "/rooms?filter=public", "/rooms/{room}/messages"} {
			for _, path := range h.expand(pattern) {
				h.call(0, full, "GET", path, nil)
			}
		}
		asBot(func() {
			h.resume(bot)
			h.readRoutes(bot)
			h.readTools(bot)
		})
		bot.closeWatcher()
		bot.socket.close()
		h.disconnect()
	}
	for way := range strings.SplitSeq("listRooms,listMessages,getPoll,getLinkPreview,search,MCP search,WebSocket,WebSocket resume,Socket.IO,Socket.IO resume,get,watcher poll_changed,watcher resume link_preview_changed", ",") {
		if seen.markers[way] == 0 {
			t.Errorf("%s showed the token nothing", way)
		}
	}
}

// The people of random histories cannot consent, because a backend vouches for them. Here the administrator
// replaces a named MCP client during a history.
func TestObserverWithGrants(t *testing.T) {
	t.Parallel()
	seen := &sightings{markers: map[string]int{}}
	h := &observedHistory{observedSite: openObservedSite(t, 1, seen), rng: rand.New(rand.NewPCG(1, 73)), word: "history1x", now: 1}
	h.begin()
	var name *marker
	var grant string
	for range 3 {
		h.step()
		if grant != "" {
			h.must(h.admin, "DELETE", "/me/grants/"+grant, nil)
		}
		next := h.newMarker(marker{})
		h.write(h.admin, "POST", "/me/grants", object{"request": enginetest.GrantRequest(next.text).Encode()}, func(made object) {
			h.replace(&name, next)
			grant = made.text("id")
		})
		h.now++
		h.readRoutes(h.admin)
	}
	h.disconnect()
	if seen.markers["listGrants"] == 0 {
		t.Error("listGrants showed no name")
	}
}
