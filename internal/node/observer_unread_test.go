package node

// markSeen sees a message out of order, and marks its thread as unread, so that the counts of threads
// are those of package seen.
func (h *observedHistory) markSeen(u *observedUser, m *observedMessage) {
	path, first := "/rooms/"+m.room.id+"/seen", m.room.messages[0].id
	h.write(u, "PUT", path, object{"ranges": []object{{"after": first, "through": m.id, "count": 1}}}, nil)
	h.write(u, "PUT", path, object{"thread": first, "unread_after": first}, nil)
}

// categorize puts a room alone into a category. Readers outside a private room must not learn its name.
func (h *observedHistory) categorize(r *observedRoom) {
	name := h.newMarker(marker{category: r})
	h.write(h.admin, "PUT", "/admin/categories", object{"items": []object{{"id": name.text, "name": name.text}}}, nil)
	h.write(h.admin, "PUT", "/admin/rooms/"+r.id+"/category", object{"category": name.text}, nil)
}
