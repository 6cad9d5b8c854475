package node

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/klatch-chat/klatch/internal/testenv"
)

// For a guest every room is private (see forbids). They also never learn the ID, name or status of a
// stranger, who is active in a public room of their own throughout the history.

// observedStranger is that user.
type observedStranger struct {
	*observedUser
	room *observedRoom
}

func (h *observedHistory) addStranger() {
	u := &observedUser{name: "stranger-" + h.word, replies: map[string]int{}, displayName: h.newMarker(marker{stranger: true})}
	u.id = h.must(h.admin, "POST", "/admin/users", object{"username": u.name, "display_name": u.displayName.text, "bot": true}).text("id")
	u.token = h.must(h.admin, "POST", "/admin/users/"+u.id+"/tokens", object{}).text("token")
	h.converge()
	h.describe(u)
	h.stranger = &observedStranger{u, h.createRoom(u, false)}
	h.rooms = h.rooms[:len(h.rooms)-1] // no step makes anybody join it
	h.must(h.admin, "POST", "/admin/groups", object{"name": h.newMarker(marker{stranger: true}).text, "add": []string{u.id}})
}

func (h *observedHistory) strangerStep() {
	h.now++
	s := h.stranger
	h.write(s.observedUser, "PATCH", "/me/profile", object{"status": h.newMarker(marker{stranger: true}).text}, nil)
	h.post(s.observedUser, s.room, h.people[0])
	h.signal(s.observedUser, s.room)
}

// judgeGuest looks for what has no marker.
func (h *observedHistory) judgeGuest(v sight, text []byte, markers int) {
	if v.reader == nil || !v.reader.guest {
		return
	}
	h.seen.add("guest "+v.way, markers)
	if bytes.Contains(text, []byte(h.stranger.id)) || bytes.Contains(text, []byte(h.stranger.name)) {
		h.violation(v, text, "a guest learns of a stranger")
	}
}

// setGuest changes a reader's role. Their session must end, and be able to resume.
func (h *observedHistory) setGuest(u *observedUser, guest bool) {
	if u.live {
		u.socket.call("ping", nil)
	}
	h.now++
	role := map[bool]string{true: "guest", false: "user"}[guest]
	if !h.write(h.admin, "PATCH", "/admin/users/"+u.id, object{"role": role}, func(object) { u.guest = guest }) {
		h.t.Fatal("could not change the role")
	}
	h.openWatcher(u, u.socket.cursors[0])
	if old := u.socket; u.live {
		for opcode, _ := old.ReadFrame(); opcode != 8; {
			opcode, _ = old.ReadFrame()
		}
		old.close()
		u.socket = h.connect(u, old.socketIO, old, old.cursors[0])
		u.socket.cursors = old.cursors
	}
}

// observeWithStranger is observe, and also asks for the stranger and their room.
func (h *observedHistory) observeWithStranger() {
	h.now++
	people, rooms, u := h.people, h.rooms, h.people[0]
	h.people, h.rooms = append(people, h.stranger.observedUser), append(rooms, h.stranger.room)
	h.observe()
	h.people, h.rooms = people, rooms
	for _, path := range []string{"/users/" + h.stranger.id, "/users?search=" + h.stranger.name, "/rooms/" + h.stranger.room.id, "/rooms/" + h.stranger.room.id + "/members", "/search?q=in:*+" + h.word} {
		for node := range h.nodes {
			response, ok := h.call(node, u, "GET", path, nil)
			if h.judge(sight{reader: u, way: path}, response); !ok && !u.guest {
				h.t.Fatalf("%s for a member: %s", path, response)
			}
		}
	}
}

// The first reader is a guest in one half of each history, and meets the caches and cursors of the other.
func TestObserverWithGuests(t *testing.T) {
	t.Cleanup((&stale{t: t}).probesEnd)
	seen := &sightings{markers: map[string]int{}}
	for _, nodes := range []int{1, 3} {
		t.Run(fmt.Sprint("nodes ", nodes), func(t *testing.T) {
			s := openObservedSite(t, nodes, seen)
			for seed := range testenv.Rounds(6, 30) {
				h := &observedHistory{observedSite: s, rng: rand.New(rand.NewPCG(uint64(seed), uint64(nodes))), word: fmt.Sprintf("history%dx", seed), now: 1}
				h.crowded = seed%2 == 1
				h.begin()
				h.addStranger()
				for _, guest := range []bool{seed%3 == 0, seed%3 != 0} {
					h.receiver.hold()
					if u := h.people[0]; u.guest != guest {
						h.setGuest(u, guest)
					}
					for i := range 16 {
						if i%8 == 0 {
							h.strangerStep()
						}
						h.step()
					}
					h.observeWithStranger()
				}
				h.disconnect()
			}
		})
	}
	for way := range strings.SplitSeq("listRooms,listMessages,listMembers,listPeople,search,MCP search,getInbox,push,WebSocket,WebSocket resume,Socket.IO,Socket.IO resume,"+watchedWays, ",") {
		if seen.markers["guest "+way] == 0 {
			t.Errorf("%s showed guests nothing", way)
		}
	}
}
