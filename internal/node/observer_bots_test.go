package node

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/klatch-chat/klatch/internal/testenv"
)

// A bot posts buttons, has commands, and answers each reader privately, in the middle of a history.
func TestObserverWithBot(t *testing.T) {
	t.Parallel()
	seen := &sightings{markers: map[string]int{}}
	s := openObservedSite(t, 1, seen)
	for seed := range testenv.Rounds(4, 24) {
		h := &observedHistory{observedSite: s, rng: rand.New(rand.NewPCG(uint64(seed), 73)), word: fmt.Sprintf("history%dx", seed), now: 1}
		h.begin()
		r, bot := h.rooms[seed%2], &observedUser{name: "bot-" + h.word}
		bot.id = h.must(h.admin, "POST", "/admin/users", object{"username": bot.name, "bot": true}).text("id")
		bot.token = h.must(h.admin, "POST", "/admin/users/"+bot.id+"/tokens", object{}).text("token")
		h.addMember(r, bot)
		// One connection serves both rounds. After a reconnect, a press could still go to the
		// old one, until the node has noticed its end.
		listener := h.connect(bot, false, nil, "")
		listener.call("listen", nil)
		var description *marker
		for range 2 {
			h.replace(&description, h.newMarker(marker{room: r, secret: true}))
			h.must(bot, "PUT", "/me/commands", object{"commands": []object{{"name": "status", "description": description.text}}})
			h.pressButton(listener, h.postButton(bot, r))
		}
		listener.close()
		h.receiver.hold()
		for range 15 {
			h.step()
		}
		h.now++
		h.observe()
		h.disconnect()
	}
	for _, way := range []string{"listCommands", "pressButton", "interaction"} {
		if seen.markers[way] == 0 {
			t.Errorf("%s showed nothing", way)
		}
	}
}

func (h *observedHistory) postButton(bot *observedUser, r *observedRoom) *observedMessage {
	m := &observedMessage{room: r, author: bot, reactors: map[string]map[*observedUser]bool{}}
	m.body, m.data = []*marker{h.newMarker(marker{message: m})}, h.newMarker(marker{message: m})
	m.request = object{"body": h.bodyOf(m, m.body[0]), "nonce": fmt.Sprint(len(h.posts)), "data": object{"klatch": object{"buttons": []object{{"label": m.data.text, "value": "yes"}}}}}
	m.id = h.must(bot, "POST", "/rooms/"+r.id+"/messages", m.request).text("id")
	h.messages[m.id], h.posts, r.messages = m, append(h.posts, m), append(r.messages, m)
	return m
}

// pressButton lets each member press. Their answer must appear in its response, and never again.
func (h *observedHistory) pressButton(socket *observedSocket, m *observedMessage) {
	for _, u := range h.people {
		if !m.room.members[u] {
			continue
		}
		answer, response := h.newMarker(marker{owner: u}), make(chan []byte, 1)
		go func() {
			defer close(response)
			text, ok := h.call(0, u, "POST", "/rooms/"+m.room.id+"/messages/"+m.id+"/press", object{"value": "yes"})
			if !ok {
				h.t.Errorf("the press failed: %s", text)
				socket.close() // ends the wait for the interaction
			}
			response <- text
		}()
		frame, _ := socket.next()
		for parseObject(frame).text("type") != "interaction" {
			frame, _ = socket.next()
		}
		socket.send("", object{"type": "answer", "id": parseObject(frame).text("id"), "body": answer.text})
		h.judge(sight{reader: u, way: "pressButton"}, <-response)
		h.judge(sight{reader: m.author, way: "interaction"}, frame)
		answer.replaced = h.now
	}
}
