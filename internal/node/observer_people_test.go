package node

import (
	"slices"
)

const observedGroup = "readers"

func (h *observedHistory) setStatus(u *observedUser) {
	status := h.newMarker(marker{})
	h.write(u, "PATCH", "/me/profile", object{"status": status.text}, func(object) { h.replace(&u.status, status) })
}

// schedule replaces a user's scheduled message, which is not due during the test.
func (h *observedHistory) schedule(u *observedUser, r *observedRoom) {
	text := h.newMarker(marker{owner: u})
	item := object{"kind": "message", "room": r.id, "body": text.text, "in_s": 300 * 86400, "nonce": "1"}
	h.write(u, "POST", "/me/later", item, func(object) { h.replace(&u.scheduled, text) })
}

// personalStep sets a status, schedules or saves a message, writes a note or mentions a group.
func (h *observedHistory) personalStep(u *observedUser, r *observedRoom) {
	switch n := h.rng.IntN(100); {
	case n < 25 || len(h.posts) == 0:
		h.setStatus(u)
		h.schedule(u, r)
	case n < 70:
		m := pick(h, h.posts)
		h.write(h.people[0], pick(h, []string{"PUT", "PUT", "PUT", "DELETE"}), "/rooms/"+m.room.id+"/messages/"+m.id+"/saved", nil, nil)
	case n < 80:
		id := h.must(u, "POST", "/me/notes", nil).text("id")
		at := slices.IndexFunc(h.rooms, func(r *observedRoom) bool { return r.id == id })
		if at < 0 {
			at = len(h.rooms)
			h.rooms = append(h.rooms, &observedRoom{id: id, private: true, lost: map[*observedUser]int{}, fields: map[string]*marker{}})
		}
		h.rooms[at].members = map[*observedUser]bool{u: true}
		h.converge()
		h.post(u, h.rooms[at], h.people[0])
	default:
		id := h.must(h.admin, "POST", "/admin/groups", object{"name": observedGroup, "add": []string{h.people[0].id, h.people[1].id}}).text("id")
		h.converge()
		h.post(u, r, &observedUser{name: observedGroup})
		h.write(h.admin, "DELETE", "/admin/groups/"+id, nil, nil)
	}
}
