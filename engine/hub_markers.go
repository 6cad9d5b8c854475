package engine

import "slices"

// This file decides which sessions receive a read marker. A marker's id changes under hub.mu
// together with its notice, so live sessions never see it move backwards.

// knownMessages is how many messages of a room the hub remembers to exist, so that markers need
// no read of the store.
const knownMessages = 16

// markerDelivery returns the delivery of a marker in a room.
func markerDelivery(n ReadNotice, direct, large bool) delivery {
	if large {
		return delivery{user: n.User, notice: &n}
	}
	return delivery{room: n.Room, notice: &n, optional: !direct}
}

// wants reports whether a session that a delivery is addressed to has not opted out of it.
func (s *Session) wants(d *delivery) bool {
	return !d.optional || s.allMarkers || d.notice.(*ReadNotice).User == s.identity.User
}

// advanceMarker moves a marker that is pending already, if that needs no check in the store. from
// is nil for a peer's marker. known reports that the message exists.
func (h *hub) advanceMarker(from *Session, n ReadNotice) (known, done bool) {
	h.mu.Lock()
	if from != nil && (!from.attached || !h.inLocked(from, n.Room) || !slices.Contains(h.rooms[n.Room].known, n.ID)) {
		h.mu.Unlock()
		return false, false
	}
	done, moved := h.moveMarkerLocked(from, n, nil)
	h.mu.Unlock()
	h.relayMarker(from, n, moved)
	return true, done
}

// addMarker is advanceMarker for a marker that has been checked, and that was newer than the stored
// one at a version. stale reports that the stored one may have moved since.
func (h *hub) addMarker(from *Session, n ReadNotice, in Room, version Mark) (done, stale bool) {
	h.mu.Lock()
	if !h.engine.store.Fresh(version) {
		h.mu.Unlock()
		return false, true
	}
	if r := h.rooms[n.Room]; r != nil && from != nil && !slices.Contains(r.known, n.ID) {
		r.known = slices.Insert(r.known[:min(len(r.known), knownMessages-1)], 0, n.ID)
	}
	done, moved := h.moveMarkerLocked(from, n, &in)
	h.mu.Unlock()
	h.relayMarker(from, n, moved)
	return done, false
}

// addUnchecked adds a peer's marker without reading the stored one, if the node is vacant. Only sessions need
// that comparison beforehand: queries make it themselves.
func (h *hub) addUnchecked(n ReadNotice, in Room) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	if !h.vacantLocked() {
		return false
	}
	h.moveMarkerLocked(nil, n, &in)
	m := h.engine.markers
	m.mu.Lock()
	defer m.mu.Unlock()
	if p := m.findLocked(n.Room, n.User); p != nil && !p.own {
		p.unchecked = true
	}
	return true
}

func (h *hub) relayMarker(from *Session, n ReadNotice, moved bool) {
	if moved && from != nil && h.engine.cfg.Peers != nil {
		h.engine.relay(new(n)) // a copy, so that n stays on the stack
	}
}

// moveMarkerLocked updates the table and announces the marker. It adds a marker to the table only
// if it is given the room.
func (h *hub) moveMarkerLocked(from *Session, n ReadNotice, in *Room) (done, moved bool) {
	m, own := h.engine.markers, from != nil
	m.mu.Lock()
	defer m.mu.Unlock()
	p := m.findLocked(n.Room, n.User)
	switch {
	case m.limit == 0, p != nil && p.unchecked && in == nil:
		return false, false
	case p != nil:
		p.unchecked = false // the caller has checked n, and the newer of the two stays
	case in == nil || m.count >= m.limit || (!own && m.count >= m.limit/2):
		return false, false
	default:
		m.pending[n.User] = append(m.pending[n.User], pendingMarker{room: n.Room, direct: IsPersonal(*in), large: in.Members > PresenceLimit})
		m.count++
		p = m.findLocked(n.Room, n.User)
	}
	if p.id.Compare(n.ID) >= 0 {
		if own && !p.own { // the client repeats it, perhaps because the peer has died
			p.own, p.due = true, m.tick+markerDelay
		}
		return true, false
	}
	switch {
	case own && p.direct: // the first marker there shows the user's presence
		p.due = 0
	case own && !p.own:
		p.due = m.tick + markerDelay
	case !p.own: // the peer's event should arrive long before
		p.due = m.tick + 2*markerDelay
	}
	p.id, p.own, p.announced = n.ID, p.own || own, h.attaches
	m.engine.store.InvalidateMarker(n.Room, n.User)
	h.announceLocked(from, n, p)
	return true, true
}

// announceLocked sends a pending marker. A session that has opted out gets no echo of its own.
func (h *hub) announceLocked(from *Session, n ReadNotice, p *pendingMarker) {
	var d *delivery
	for _, s := range h.markerAudienceLocked(n.Room, n.User, p.direct, p.large) {
		if s == from && !s.allMarkers {
			continue
		}
		if d == nil {
			d = h.pendingDeliveryLocked(n)
		}
		h.sendLocked(s, d)
	}
}

// pendingDeliveryLocked returns the delivery of a pending marker. Like that of a stored one it has
// a cursor for stamped wires: the position that every live session has reached.
func (h *hub) pendingDeliveryLocked(n ReadNotice) *delivery {
	return &delivery{notice: &n, of: &entry{since: h.position}, whole: true}
}

// markerAudienceLocked returns the sessions that want a user's marker in a room. The result is
// valid until the next call.
func (h *hub) markerAudienceLocked(room, user ID, direct, large bool) []*Session {
	r := h.rooms[room]
	switch {
	case large:
		return h.users[user]
	case r == nil:
		return nil
	case direct || r.allMarkers == len(r.sessions):
		return r.sessions
	}
	candidates := r.sessions
	if r.allMarkers == 0 {
		candidates = h.users[user]
	}
	clear(h.audience)
	h.audience = h.audience[:0]
	for _, s := range candidates {
		if s.allMarkers && r.allMarkers > 0 || s.identity.User == user && h.inLocked(s, room) {
			h.audience = append(h.audience, s)
		}
	}
	return h.audience
}

// publishMarkerLocked sends the event of a marker to the sessions that have not had it, or a newer
// one, while it was pending.
func (h *hub) publishMarkerLocked(d *delivery, n *ReadNotice) {
	m, announced := h.engine.markers, uint64(0)
	m.mu.Lock()
	if p := m.findLocked(n.Room, n.User); p != nil {
		stored := n.ID
		if p.id.Compare(stored) >= 0 {
			n.ID, announced = p.id, p.announced
		}
		m.removeLocked(n.Room, n.User, stored)
	}
	m.mu.Unlock()
	for _, s := range h.markerAudienceLocked(n.Room, n.User, !d.optional, !d.user.IsZero()) {
		if s.number > announced {
			h.sendLocked(s, d)
		}
	}
}

// sendPendingLocked sends a session that has become live the pending markers of its user. They may
// be newer than its Ready, and than what it was sent to catch up.
func (h *hub) sendPendingLocked(s *Session) {
	m, user := h.engine.markers, s.identity.User
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, p := range m.pending[user] {
		if !p.unchecked && h.inLocked(s, p.room) {
			h.sendLocked(s, &delivery{notice: &ReadNotice{"read", p.room, user, p.id, s.subject}})
		}
	}
}
