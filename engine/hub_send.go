package engine

import (
	"net/netip"
	"slices"
)

// delivery is one notice and who gets it: the sessions of a room, or of a user.
type delivery struct {
	room, user ID
	notice     any
	from       ID               // sessions whose user blocks this one do not receive it
	reactors   *Tally           // the users in the notice's counts, until it is published (hub_blocks.go)
	typists    []ID             // the same for typing
	about      ID               // the user whose state a notice is, if it may be delayed
	state      SubjectState     // makes the notice for a user who blocks somebody; may be nil
	of         *entry           // nil: it is of no event
	whole      bool             // all that its entry tells has been sent with it
	optional   bool             // a read marker that sessions of other users may opt out of
	noGuests   bool             // it names a user whom guests may not know
	onlyGuests bool             // it replaces such a one
	bulk       bool             // a crowd receives it
	frames     [maxWires][]byte // encoded on first need, then shared

	chunks map[int]*delivery // its variants, while it is being sent (mentions_crowd.go)
}

// entry is one published event as sessions see it.
type entry struct {
	origin     Origin
	seq        uint64
	proof      proof    // for cursors that cover it; zero: none
	witness    proof    // zero unless the event may vanish (cursor_witness.go)
	since      Position // see reached
	size       int
	room       ID   // the event's
	joined     []ID // users whose sessions enter room before the deliveries
	left       []ID // ... and leave it after them
	ended      bool // all leave it after them
	deliveries []delivery
	watched    *watched         // nil if the deliveries are prompt
	details    []*DetailsNotice // of the first delivery, until it is published
	message    ID               // whose content the deliveries show, if any
	revises    []ID             // see revisions
	profile    bool             // it revises a user, and so concerns everybody
	tallied    bool             // see dropReactors
	blocker    ID               // the user whose blocks have changed
	blocks     BlockSet
	revoke     *revocation
	banned     netip.Prefix // sessions from there end, if the ban holds
	broken     bool         // the store failed, or an import has ended: sessions of the room must resume instead
	number     uint64       // in the order of publishing; set by remember
}

// revocation ends sessions of a user: of one token, of all issued before a version, or all.
type revocation struct {
	user, token, before ID
	sole                SoleSession
	issued              Time   // see RevokedUpTo
	all                 string // why; "": not all
}

// publish is called by the committer alone, in commit order.
func (h *hub) publish(events []committed, pos Position) {
	h.recentPosts.note(events)
	if h.skip(events, pos) {
		return
	}
	entries := h.engine.entries(events) // reads the store: not under the lock
	witness := h.engine.witnessOf(events, entries)
	h.mu.Lock()
	defer h.mu.Unlock()
	pos.proof = h.position.proof
	place(entries, h.position)
	h.beginBatchLocked(witness)
	h.sample.since = h.engine.commits.durable
	for _, en := range entries {
		h.publishLocked(en)
		pos.prove(en.proof)
	}
	h.advanceLocked(pos)
}

// advanceLocked moves to a position and answers who waits for it.
func (h *hub) advanceLocked(pos Position) {
	h.position = pos
	h.checkpoints = [maxWires][]byte{}
	for w := range h.waiters {
		if pos.Covers(w.position) {
			h.forgetLocked(w)
			close(w.reached)
		}
	}
}

// skip moves past a batch from other nodes if this node is vacant, such as one that stands by or catches up.
// A client that returns with an earlier cursor then reads the log.
func (h *hub) skip(events []committed, pos Position) bool {
	own := h.engine.Writer()
	if slices.ContainsFunc(events, func(c committed) bool { return c.Origin == own }) {
		return false // they may change the proof of cursors
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	if !h.vacantLocked() {
		return false
	}
	pos.proof = h.position.proof
	h.restartLocked(pos)
	return true
}

// renew begins again at a position to which the store has jumped.
func (h *hub) renew(pos Position) {
	pos.proof = h.engine.lastProof(pos)
	h.mu.Lock()
	defer h.mu.Unlock()
	h.restartLocked(pos)
	for _, us := range h.users {
		for _, s := range us {
			s.conn.Close(CloseLeaving, "the node has installed a snapshot; resume")
		}
	}
}

// restartLocked empties the ring: what came before pos is in the log alone.
func (h *hub) restartLocked(pos Position) {
	h.ring, h.ringSize, h.base = nil, 0, pos
	h.index = ringIndex{next: h.index.next}
	clear(h.folds.tables)
	for _, r := range h.rooms {
		r.count, r.online = nil, nil
	}
	h.advanceLocked(pos)
}

// publishLocked sends an entry. Sessions enter its room before the deliveries, and leave it after them.
func (h *hub) publishLocked(en *entry) {
	h.rooms[en.room].noteMoves(en)
	for _, u := range en.joined {
		for _, s := range h.users[u] {
			h.joinLocked(s, en.room)
		}
	}
	for i := range en.deliveries {
		h.publishDeliveryLocked(en, i)
	}
	for _, u := range en.joined { // now they know the room
		for _, s := range h.users[u] {
			h.sendStatesLocked(s, h.rooms[en.room])
		}
	}
	for _, u := range en.left {
		for _, s := range h.users[u] {
			h.leaveLocked(s, en.room)
		}
	}
	if en.ended || en.broken {
		r := h.rooms[en.room]
		if r != nil {
			h.endLocked(r, en.broken)
		}
	}
	if !en.blocker.IsZero() {
		h.setBlocksLocked(en)
	}
	if en.revoke != nil {
		h.revokeLocked(en.revoke)
	}
	if en.banned.IsValid() {
		h.banLocked(en.banned)
	}
	h.remember(en)
}

// publishDeliveryLocked sends the delivery of an entry at index i to its audience.
func (h *hub) publishDeliveryLocked(en *entry, i int) {
	d := &en.deliveries[i]
	marker, isMarker := d.notice.(*ReadNotice)
	if isMarker {
		h.publishMarkerLocked(d, marker)
		return
	}
	if i == 0 && en.watched != nil {
		h.publishWatchedLocked(en)
		return
	}
	h.flushTypingLocked(h.rooms[d.room])
	h.unfoldLocked(d.room)
	h.introduceLocked(d)
	_, changesMembers := d.notice.(*MemberNotice)
	if changesMembers && h.rooms[d.room] != nil {
		h.rooms[d.room].online = nil // the room is small
	}
	h.deliverLocked(en, h.audienceLocked(d), d)
}

// deliverLocked sends a delivery of an entry, after what must precede it.
func (h *hub) deliverLocked(en *entry, audience []*Session, d *delivery) {
	d.bulk = len(audience) > PresenceLimit
	if en.witness != (proof{}) {
		h.witnessLocked(audience, d.bulk)
	}
	for _, n := range en.details {
		h.sendDetailsLocked(audience, n, d.bulk)
	}
	en.details = nil // the ring would keep the quoted text after its deletion
	if d.crowd() != nil {
		d.chunks = map[int]*delivery{}
	}
	h.tellLocked(audience, d)
	d.chunks = nil // the ring does not count their size
}

func (h *hub) audienceLocked(d *delivery) []*Session {
	if d.user == allUsers {
		return append(slices.Concat(h.folds.slots[:]...), h.plain...)
	}
	if !d.user.IsZero() {
		return h.users[d.user]
	}
	r := h.rooms[d.room]
	if r == nil {
		return nil
	}
	return r.sessions
}

// sendLocked queues a delivery for one session, in the form that its user may see, if there is one.
func (h *hub) sendLocked(s *Session, d *delivery) {
	if s.limited && !s.identity.scope.admits(d) {
		return
	}
	if s.guest && (d.noGuests || s.hiddenFromGuest(d)) {
		return
	}
	if d.onlyGuests && !s.guest {
		return
	}
	if d.crowd() != nil {
		d = d.mentioning(s.identity.User)
	}
	if len(s.blocks) > 0 {
		d = s.blocks.filter(d)
		if d == nil {
			return
		}
	}
	if s.foldsFirst && d.of != nil {
		h.sendFoldsLocked(s, true)
	}
	if !d.bulk && s.delayed != nil {
		h.sendDelayedLocked(s) // they share the write
	}
	s.send(frameLocked(s, d), d.bulk)
	h.deliveries.Add(1)
}

func frameLocked(s *Session, d *delivery) []byte {
	if d.frames[s.wireIndex] == nil {
		d.frames[s.wireIndex] = d.encode(s.wire)
	}
	return d.frames[s.wireIndex]
}

func (h *hub) revokeLocked(r *revocation) {
	for _, s := range h.users[r.user] {
		if r.all == roleChanged {
			s.conn.Close(CloseLeaving, r.all)
		} else if r.all != "" {
			s.conn.Close(CloseReplaced, r.all)
		} else if (!r.token.IsZero() && s.identity.Token == r.token) || (!r.before.IsZero() && s.identity.issuedBefore(r.before)) ||
			(s.identity.issued != 0 && s.identity.issued <= r.issued) || r.sole.Ends(s.identity.Token) {
			s.conn.Close(CloseReplaced, "the token was revoked")
		}
	}
}

// banLocked ends the sessions that come from a network. Who attaches later is
// looked at then (see Connect).
func (h *hub) banLocked(network netip.Prefix) {
	for _, us := range h.users {
		for _, s := range us {
			at := addressOf(s.conn)
			if !at.IsValid() || !network.Contains(at) {
				continue
			}
			if ban, ok := h.engine.AddressBan(at); ok {
				s.conn.Close(CloseReplaced, ban.refusal("this address").Message)
			}
		}
	}
}

// checkpoint sends the cursor of all that the session has been sent.
func (h *hub) checkpoint(s *Session) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if s.attached {
		h.checkpointLocked(s, false)
	}
}

// checkpointLocked sends the frame that all get who ask before the next event:
// while nothing happens every session does, at each heartbeat.
func (h *hub) checkpointLocked(s *Session, bulk bool) {
	h.sendFoldsLocked(s, true)
	frame := &h.checkpoints[s.wireIndex]
	if *frame == nil {
		*frame = s.wire.Encode(&Checkpoint{Type: "checkpoint", Cursor: h.position.Cursor()})
	}
	s.send(*frame, bulk)
}

// broadcast sends a notice that is no event to the sessions of a room.
func (h *hub) broadcast(d *delivery) {
	h.mu.Lock()
	defer h.mu.Unlock()
	audience := h.audienceLocked(d)
	d.bulk = len(audience) > PresenceLimit
	for _, s := range audience {
		h.sendLocked(s, d)
	}
}
