package engine

import "slices"

// remember puts an entry on the ring and forgets the oldest past the bounds.
func (h *hub) remember(en *entry) {
	en.dropReactors()
	h.index.add(en)
	h.ring = append(h.ring, en)
	h.ringSize += en.size
	drop := 0
	for len(h.ring)-drop > h.ringMax || h.ringSize > ringBytes {
		old := h.ring[drop]
		h.base = h.base.With(old.origin, old.seq)
		h.ringSize -= old.size
		h.index.drop(old)
		drop++
	}
	if drop > 0 {
		clear(h.ring[:drop])
		h.ring = h.ring[drop:]
	}
}

// attach makes a session live if the ring reaches back to from: it sends what
// the session has not had, then a checkpoint, and from then on the session gets
// everything. Otherwise it returns where the caller must read the log up to.
func (h *hub) attach(s *Session, from Position, checkpoint bool) (behind Position, attached bool, err error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.closed {
		return Position{}, false, ErrUnavailable
	}
	h.witnessCatchUpLocked(s, from, checkpoint)
	if !from.Covers(h.base) {
		return h.position, false, nil
	}
	missed, ok := h.missedLocked(s, from)
	if !ok {
		return h.position, false, nil
	}
	h.shareBlocksLocked(s)
	h.users[s.identity.User] = append(h.users[s.identity.User], s)
	h.noteStatusLocked(s.identity.User)
	h.count++
	h.attaches++
	s.number = h.attaches
	s.attached = true
	h.enterLocked(s)
	named := map[ID]bool{}
	for _, en := range missed {
		h.catchUpLocked(s, en, named)
	}
	h.listLocked(s)
	h.sendFoldsLocked(s, false) // it has had its witness
	h.restoreCursorsLocked(s)
	h.sendPendingLocked(s)
	h.sendStatesLocked(s, s.rooms...)
	if checkpoint {
		h.checkpointLocked(s, false)
	}
	return Position{}, true, nil
}

// near reports whether attach would make a session live now.
func (h *hub) near(s *Session, from Position) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	if !from.Covers(h.base) {
		return false
	}
	_, ok := h.missedLocked(s, from)
	return ok
}

// attachBytes bounds what attach may put on a connection's queue at once, in
// bytes of frames: some bodies grow sixfold when they are encoded.
const attachBytes = 256 << 10

// missedLocked returns the entries of the ring that a session has missed. ok is false if they exceed
// attachBytes, if any is obsolete (hub_revisions.go), or if another node has already sent the session
// an event that arrived here after them. The ring has the state at the time of each event, so it would
// undo that event for the client. The session then reads the log, which yields the present state.
//
// The ring lacks nothing between base and position. So as many of its entries
// are missed as position is ahead of from, and all is well if they are its last.
func (h *hub) missedLocked(s *Session, from Position) (missed []*entry, ok bool) {
	s.folded = h.folds.last
	if from.Covers(h.position) {
		return nil, true
	}
	behind := h.position.Behind(from)
	if behind > uint64(len(h.ring)) {
		return nil, false
	}
	last := h.ring[len(h.ring)-int(behind):]
	if !h.index.unseen(last, from) {
		return nil, false
	}
	missed = h.index.concerning(s.identity.User, s.start, last[0].number)
	if s.watch != nil {
		if missed, ok = h.foldMissedLocked(s, missed); !ok {
			return nil, false
		}
	}
	if obsolete(missed, s.identity.User) {
		return nil, false
	}
	size := 0
	for _, en := range missed {
		if size += h.sizeLocked(s, en); size > attachBytes || en.tallied && len(s.blocks) > 0 {
			return nil, false
		}
	}
	return missed, true
}

// sizeLocked returns how many bytes of frames an entry is to a session in its room.
func (h *hub) sizeLocked(s *Session, en *entry) (size int) {
	for i := range en.deliveries {
		if d := &en.deliveries[i]; (d.user.IsZero() || d.isFor(s.identity.User)) && s.wants(d) {
			size += len(frameLocked(s, d))
		}
	}
	return size
}

// catchUpLocked gives one session what publishLocked gave the others.
func (h *hub) catchUpLocked(s *Session, en *entry, named map[ID]bool) {
	user := s.identity.User
	if slices.Contains(en.joined, user) {
		h.joinLocked(s, en.room)
	}
	for i := range en.deliveries {
		if d := &en.deliveries[i]; s.wants(d) && (d.isFor(user) || (d.user.IsZero() && h.inLocked(s, d.room))) {
			h.sendLocked(s, h.reintroduceLocked(d, named))
		}
	}
	if slices.Contains(en.left, user) || en.ended {
		h.leaveLocked(s, en.room)
	}
	if en.broken && h.inLocked(s, en.room) {
		s.conn.Close(CloseLeaving, "some events of a room were not sent; resume")
	}
	if r := en.revoke; r != nil && r.user == user && r.all == "" { // what ended all may itself have ended: Connect looks
		h.revokeLocked(r)
	}
}

// detach forgets a session. It may be called more than once.
func (h *hub) detach(s *Session) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if !s.attached {
		return
	}
	s.attached = false
	h.count--
	h.unlistLocked(s)
	for _, r := range s.rooms {
		h.dropLocked(r, s)
	}
	user := s.identity.User
	if us := remove(h.users[user], slices.Index(h.users[user], s)); len(us) > 0 {
		h.users[user] = us
	} else {
		delete(h.users, user)
	}
	h.noteStatusLocked(user)
}
