package engine

import "slices"

// A session receives no reactions, typing, signals or activity of users whom its user blocks, and they
// are not in the counts of its frames. Their messages do arrive, because history has them too; clients
// hide those. Sessions that block nobody share their frames, and pay one comparison.

// BlockNotice tells a user's own sessions that they have blocked or unblocked a user or a room.
// Unread counts, activity and inbox may have changed: fetch them again.
type BlockNotice struct {
	Type    string `json:"type"` // block_changed
	ID      ID     `json:"id"`   // of the user or the room
	Blocked bool   `json:"blocked"`
}

// notice tells the user with these blocks whether they include a target.
func (b BlockSet) notice(user, target ID) []delivery {
	return []delivery{{user: user, notice: &BlockNotice{"block_changed", target, b.Has(target)}}}
}

// addReactors gives deliveries the tallies of their reactions. A blocker's count comes from the tally alone:
// the notice was read at another moment, and no frame follows a blocked user's reaction to correct it.
func (e *Engine) addReactors(ds []delivery) (err error) {
	for i := 0; err == nil && i < len(ds); i++ {
		switch n := ds[i].notice.(type) {
		case *ReactionNotice:
			if n.Count > 1 || n.Count == 1 && n.Remove {
				ds[i].reactors, err = e.reactionTally(n.Room, n.ID)
			}
		case *MessageNotice:
			if len(n.Reactions) > 0 {
				ds[i].reactors, err = e.reactionTally(n.Room, n.ID)
			}
		}
		err = IgnoreNotFound(err) // the message has just expired
	}
	return err
}

// dropReactors keeps tallies out of the ring. A blocker who has missed such an entry reads the log.
func (en *entry) dropReactors() {
	for i := range en.deliveries {
		if d := &en.deliveries[i]; d.reactors != nil {
			d.reactors, en.tallied = nil, true
		}
	}
}

// count returns how many of some users are blocked.
func (b BlockSet) count(users []ID) (n int) {
	for _, id := range users {
		if b.Has(id) {
			n++
		}
	}
	return n
}

// filter returns a delivery as a user with these blocks receives it: unchanged, a changed copy, or nil.
func (b BlockSet) filter(d *delivery) *delivery {
	if b.Has(d.from) {
		return nil
	}
	if d.state != nil {
		if own := d.state(b); own != nil {
			return &delivery{room: d.room, user: d.user, notice: own, bulk: d.bulk}
		}
		return nil
	}
	if d.reactors == nil && d.typists == nil {
		return d
	}
	var changed any
	switch n := d.notice.(type) {
	case *ReactionNotice:
		if count := d.reactors.Count(n.Emoji, b); count != n.Count {
			own := *n
			own.Count, changed = count, &own
		}
	case *TypingNotice:
		if less := b.count(d.typists); less > 0 {
			changed = &TypingNotice{Type: n.Type, Room: n.Room, Count: n.Count - less}
		}
	case *MessageNotice:
		own := *n
		own.Reactions = nil
		for _, r := range n.Reactions {
			if r.Count = d.reactors.Count(r.Emoji, b); r.Count > 0 {
				own.Reactions = append(own.Reactions, r)
			}
		}
		changed = &own
	}
	if changed == nil {
		return d
	}
	return &delivery{room: d.room, user: d.user, notice: changed, of: d.of, whole: d.whole, bulk: d.bulk}
}

// setBlocksLocked gives the sessions of a user their new blocks. The ring does not keep the list: a
// session that missed the entry reads it from the store.
func (h *hub) setBlocksLocked(en *entry) {
	for _, s := range h.users[en.blocker] {
		s.blocks = en.blocks
		h.sendFoldsLocked(s, true) // sets s.complete
	}
	en.blocks = nil
}

// shareBlocksLocked has a session that becomes live use the list of its user's other sessions.
func (h *hub) shareBlocksLocked(s *Session) {
	if others := h.users[s.identity.User]; len(others) > 0 && slices.Equal(others[0].blocks, s.blocks) {
		s.blocks = others[0].blocks
	}
}
