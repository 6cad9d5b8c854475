package core

import (
	"maps"
	"slices"
)

// A new name goes to all sessions of the user's small rooms. In a large room it is a passing fold, so a
// client reads the names that it has kept when it begins to watch. A run sends only a few: a directory
// that renames n members must not cause n squared frames.
const maxCrowdNames = 10

// tellName sends a user's new name to their small rooms, and queues it for the large ones.
func (p *presence) tellName(user ID) {
	u, err := p.engine.store.User(user)
	if err != nil {
		return
	}
	rooms, err := p.engine.roomsHere(user)
	if err != nil {
		p.engine.log.Warn("could not send a user's new name", "user", user, "err", err)
		return
	}
	small := slices.DeleteFunc(rooms, p.engine.large)
	p.engine.hub.tellOnce(small, user, &UserNotice{"user_updated", u})
	if (len(small) < len(rooms) || p.showsDeleted(user)) && len(p.crowdNames) < maxCrowdNames {
		p.crowdNames = append(p.crowdNames, user)
	}
}

// showsDeleted reports whether an account is deleted, and anybody but a guest could look that up.
func (p *presence) showsDeleted(user ID) bool {
	st, err := p.engine.store.Standing(user)
	return err == nil && st.Deleted && !p.engine.cfg.AppMode
}

func (p *presence) tellCrowdNames() {
	for _, user := range p.crowdNames {
		if err := p.tellCrowdName(user); err != nil {
			p.engine.log.Warn("could not send a user's new name", "user", user, "err", err)
		}
	}
	p.crowdNames = nil
}

func (p *presence) tellCrowdName(user ID) error {
	e, h, deleted := p.engine, p.engine.hub, p.showsDeleted(user)
	u, err1 := e.store.User(user)
	rooms, err2 := e.roomsHere(user)
	if err := FirstError(err1, err2); err != nil {
		return err
	}
	if deleted { // it has left its rooms, and any may have its messages
		h.mu.Lock()
		rooms = slices.Collect(maps.Keys(h.rooms))
		h.mu.Unlock()
	}
	rooms = slices.DeleteFunc(rooms, func(id ID) bool { return !e.large(id) })
	n := &UserNotice{"user_updated", u}
	h.mu.Lock()
	defer h.mu.Unlock()
	for _, room := range rooms {
		h.foldLocked(&fold{
			subject: foldSubject{kind: n.Type + user.String()}, delivery: delivery{room: room, notice: n, noGuests: deleted},
			only: func(w *Watch) []ID { return w.Rooms },
		})
	}
	return nil
}
