package core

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

// listedReactions bounds what the committer reads for one notice. Beyond it a blocked user's reaction
// may be part of a frame's count, but never of a fold's.
const listedReactions = 64

// addReactors notes in deliveries which users their counts of reactions include.
func (e *Engine) addReactors(ds []delivery) (err error) {
	for i := 0; err == nil && i < len(ds); i++ {
		var users map[string][]ID
		switch n := ds[i].notice.(type) {
		case *ReactionNotice:
			if n.Count <= listedReactions && (n.Count > 1 || n.Count == 1 && n.Remove) {
				users, err = e.store.ReactionUsers(n.Room, n.ID, listedReactions)
				ds[i].counted = map[string][]ID{n.Emoji: users[n.Emoji]}
			}
		case *MessageNotice:
			if len(n.Reactions) > 0 {
				ds[i].counted, err = e.store.ReactionUsers(n.Room, n.ID, listedReactions)
			}
		}
	}
	return err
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
	if d.counted == nil {
		return d
	}
	var changed any
	switch n := d.notice.(type) {
	case *ReactionNotice:
		if less := b.count(d.counted[n.Emoji]); less > 0 {
			own := *n
			own.Count, changed = max(0, n.Count-less), &own
		}
	case *TypingNotice:
		if less := b.count(d.counted[""]); less > 0 {
			changed = &TypingNotice{Type: n.Type, Room: n.Room, Count: n.Count - less}
		}
	case *MessageNotice:
		own := *n
		own.Reactions = nil
		for _, r := range n.Reactions {
			if r.Count -= b.count(d.counted[r.Emoji]); r.Count > 0 {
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
