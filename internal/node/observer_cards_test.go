package node

import (
	"fmt"
	"net/http"
	"net/http/httptest"
)

// enableLinkPreviews starts the only site that histories link to. A page's title is its path.
func (s *observedSite) enableLinkPreviews() {
	site := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { fmt.Fprintf(w, "<title>%s</title>", r.URL.Path) }))
	s.t.Cleanup(site.Close)
	s.linked = site.URL
	s.must(s.admin, "PUT", "/admin/link-previews", object{"enabled": true})
}

// addCards makes a message that is about to be posted a poll with a link. Both have its marker, and an
// edit removes both unless the poll is closed.
func (h *observedHistory) addCards(m *observedMessage) {
	if m.cards = h.now%3 == 0 && !m.open && m.data == nil; m.cards {
		m.request["body"] = fmt.Sprintf("%s %s/%s\n- yes\n- no", m.request["body"], h.linked, m.body[0].text)
		m.request["data"] = object{"klatch": object{"poll": "single"}}
	}
}

// useCards waits for the preview of a new message, and lets everybody try to vote.
func (h *observedHistory) useCards(m *observedMessage) {
	if !m.cards || m.id == "" {
		return
	}
	path := "/rooms/" + m.room.id + "/messages/" + m.id
	await(h.t, "a link preview", func() bool { return h.must(m.author, "GET", path+"/link-preview", nil).child("preview") != nil })
	for i, u := range h.people {
		if _, ok := h.call(i%len(h.nodes), u, "PUT", path+"/poll/vote", object{"options": []int{0}}); ok {
			m.voters = append(m.voters, u)
		}
	}
	if h.now%4 == 0 {
		h.must(m.author, "POST", path+"/poll/close", nil)
		h.converge()
		if _, ok := h.call(len(h.nodes)-1, m.author, "PATCH", path, object{"data": "no poll"}); ok {
			h.violation(sight{reader: m.author, way: "editMessage"}, nil, "a closed poll was edited")
		}
		h.must(m.author, "DELETE", path+"/link-preview", nil)
	}
	h.converge()
	for _, reader := range h.readers() {
		v, want := sight{reader: reader, way: "getPoll"}, 0
		for _, u := range m.voters {
			if !h.blocked(v, u) {
				want++
			}
		}
		if text, ok := h.call(0, reader, "GET", path+"/poll", nil); ok {
			poll := parseObject(text)
			if yes := poll.list("options")[0]; poll.number("voters") != want || yes.number("votes") != want || len(yes.list("users")) != want {
				h.violation(v, text, "%d users who are not blocked have voted", want)
			}
		}
	}
}
