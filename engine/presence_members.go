package engine

import "maps"

// This file reports joins and leaves in rooms of more than PresenceLimit members. The
// user's own sessions receive member_joined or member_left at once. All others receive
// room_updated with the new number of members, at most once a second. Every client handles
// that notice, and it states the number instead of changing it, so that a missed or
// repeated one does no harm.

// resized records that the number of members of a large room changed.
func (p *presence) resized(room ID) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.sizes[room] = struct{}{}
}

// compareSizes is called when a session has gone live. It missed the notices between the
// reading of its Ready and now, so the rooms whose size has changed since are sent again.
func (p *presence) compareSizes(rooms []roomSize) {
	for _, r := range rooms {
		if now, err := p.engine.store.Room(r.room); err == nil && now.Members != r.members && now.Members > PresenceLimit {
			p.resized(r.room)
		}
	}
}

// tellSizes makes the committer send the rooms between two batches. At any other time a
// commit could happen between reading a room and sending it, and the old name would arrive
// last.
func (p *presence) tellSizes() {
	p.mu.Lock()
	rooms := p.sizes
	p.sizes = map[ID]struct{}{}
	p.mu.Unlock()
	e := p.engine
	e.hub.keepOccupied(rooms)
	for id := range rooms {
		if p.crowds[id] = struct{}{}; p.onlineCounter.counts[id] == nil { // it may have just become large
			p.onlineCounter.add(id)
		}
	}
	if len(rooms) == 0 {
		return
	}
	tell := func() error {
		for id := range rooms {
			if r, err := e.store.Room(id); err == nil {
				e.hub.tellFolded("room_updated", &delivery{room: id, notice: &RoomNotice{"room_updated", r}}, nil)
			}
		}
		return nil
	}
	if err := e.submit(write{size: WriteOverhead, internal: true, between: tell, done: func(Receipt, error) {}}); err != nil {
		p.mu.Lock()
		defer p.mu.Unlock()
		maps.Copy(p.sizes, rooms) // the queue is full: the next tick tries again
	}
}

// keepOccupied removes from a set the rooms that have neither sessions nor folds here.
func (h *hub) keepOccupied(rooms map[ID]struct{}) {
	h.mu.Lock()
	defer h.mu.Unlock()
	maps.DeleteFunc(rooms, func(id ID, _ struct{}) bool { return h.rooms[id] == nil && h.folds.tables[id] == nil })
}
