package node

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/engine/client"
)

// The crowded rooms have 249 silent members, so they are large. Each reader also has a watching session, which
// watches rooms and people whether it may see them or not.

// addCrowd adds silent members to a room.
func addCrowd(t *testing.T, n *node, room string) {
	id, _ := engine.ParseID(room)
	_, err := n.control.engine.Write(t.Context(), func(b *engine.Batch) (err error) {
		for i := 0; err == nil && i < engine.PresenceLimit-1; i++ {
			name := fmt.Sprint("silent-", i)
			user := engine.DerivedID("crowd", name)
			if _, missing := b.Store().User(user); missing != nil {
				err = b.Append(&engine.Event{Kind: engine.KindUserCreated, User: user, Payload: &engine.UserCreated{Username: name, Bot: true}})
			}
			err = engine.FirstError(err, b.SetRole(id, user, engine.RoleMember, user))
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}

type detailedWatch struct {
	client.Watch
	Details bool `json:"details"`
}

// watchOf returns what a user watches. The second reader has no room on screen, so their folds wait.
func (h *history) watchOf(u *historyUser) (w detailedWatch) {
	w.Details = true
	for _, r := range slices.Concat(h.crowdedRooms(), []*historyRoom{h.strangersRoom()}, h.rooms[max(2, len(h.rooms)-5):]) {
		if !slices.Contains(w.Members, r.id) {
			w.Members = append(w.Members, r.id)
		}
	}
	for _, p := range h.accounts {
		w.Users = append(w.Users, p.id)
	}
	if w.Rooms = w.Members; u == h.readers[1] {
		w.Rooms, w.Members = nil, nil
	}
	return w
}

// openWatcher opens a user's watching session, or resumes it.
func (h *history) openWatcher(u *historyUser, cursor string) {
	if u.watcher != nil {
		u.watcher.Close()
	}
	u.watcher = &observedSocket{history: h, user: u, watching: true, resuming: cursor != "", activity: map[string]int{}}
	u.watcher.Socket = h.callerFor(u).Connect(object{"cursor": cursor, "watch": h.watchOf(u)})
	h.readWatcher(u)
	u.watcher.resuming = false
}

// readWatcher judges what has arrived. The frame watch also brings the folds of watched rooms.
func (h *history) readWatcher(u *historyUser) {
	if response := u.watcher.call("watch", object{"watch": h.watchOf(u)}); parseObject(response).text("type") != "ack" && u.only == nil {
		h.fail("watch: %s", response)
	}
}

// judgeWatched checks what markers cannot show of a watching session's frames.
func (h *history) judgeWatched(v sight, text []byte) {
	o := parseObject(text)
	kind, m := o.text("type"), h.messages[o.text("id")]
	h.count(v, v.way+" "+kind, 1)
	if v.reader.only != nil && (o["profile"] != nil || o["preview"] != nil || o["votes"] != nil) {
		h.violation(v, text, "a limited token does not watch")
	}
	switch kind {
	case "profile_changed":
		if len(o.child("profile")) > 0 && h.blocked(v, h.users[o.text("user")]) {
			h.violation(v, text, "the profile of a blocked user")
		}
	case "poll_results":
		most := h.countUnblocked(v, m.votes)
		tooMany := o.number("voters") > most || int(o["votes"].([]any)[0].(float64)) > most
		if tooMany && o["ask"] == nil { // a block hides no answer
			h.violation(v, text, "the totals include a blocked user")
		}
		fallthrough
	case "reaction_count", "message_details":
		if why := h.forbids(v, &marker{room: m.room, message: m}); why != "" {
			h.violation(v, text, "the frame %s", why)
		}
	}
}

// readByGet repeats a request as a frame, which must be refused if the request was.
func (h *history) readByGet(v sight, path string, allowed bool) {
	if v.reader.watcher == nil {
		return
	}
	text := v.reader.watcher.exchange("get", object{"paths": []string{path}})
	response := parseObject(text).list("responses")[0]
	if response.number("status") == http.StatusOK && !allowed {
		h.violation(v, text, "get returns %s, which HTTP refuses", path)
	}
	body, _ := json.Marshal(response["body"])
	h.judge(v, body)
	h.count(v, "get", len(markerPattern.FindAll(body, -1)))
}

// Random histories need users who create rooms, so app mode has a fixed one. A buyer must not learn the
// later name of a member who has left, nor a status from before app mode. Without app mode they learn both.
func TestObserverInAppMode(t *testing.T) {
	t.Parallel()
	for _, mode := range []string{"on", "off"} {
		s := openAppSite(t, values{"app-mode": "off"})
		room, former := s.do(s.buyer, "GET", orderRoom, nil, 200).text("id"), s.jwt("former", time.Now())
		addCrowd(t, s.node, room)
		parent := s.do(former, "POST", orderRoom+"/messages", object{"body": "a question for @former"}, 201)
		user, cursor := parent.text("user"), s.node.control.engine.Position().Cursor()
		s.do(former, "PATCH", "/me/profile", object{"status": "private status"}, 204)
		s.start(values{"app-mode": mode})
		s.operate("DELETE", "/admin/rooms/"+room+"/members/"+user, nil, 204)
		s.operate("PATCH", "/admin/users/"+user, object{"display_name": "later name"}, 200)

		var frames strings.Builder
		c, err := client.Dial(t.Context(), client.Config{
			URL: s.node.public.URL(), Token: s.buyer, Cursor: cursor, OnEvent: func(e client.Event) { frames.Write(e.Data) },
			Watch: &client.Watch{Rooms: []string{room}, Members: []string{room}, Users: []string{user}},
		})
		s.check(err)
		s.check(c.Presence(t.Context(), "online")) // waits for the end of the replay
		s.do(s.seller, "POST", orderRoom+"/messages", object{"body": "ask @former", "reply_to": parent.text("id")}, 201)
		_, err = c.Ping(t.Context())
		s.check(engine.FirstError(err, c.Close()))
		for text, want := range map[string]bool{"a question": true, "private status": mode == "off", "later name": mode == "off"} {
			if strings.Contains(frames.String(), text) != want {
				t.Errorf("app mode %s: the frames have %q: %v\n%s", mode, text, !want, &frames)
			}
		}
	}
}
