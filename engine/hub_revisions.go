package engine

import "slices"

// The ring holds frames as live sessions received them, but a session that resumes must receive the
// present state: no text that has been deleted, replaced or has expired since, no former name, and
// nothing of a room that its user has left. So each entry lists the messages, rooms and users whose
// earlier frames it makes obsolete. If any entry that a session missed is obsolete, the session reads
// the log instead, which reports each event's subject as it is now.
//
// Only the missed entries need to be compared. A revision follows what it revises, and is listed under
// the same room or user; revisions of profiles are listed for everybody.
//
// Rejected: rewriting the ring at each deletion, which makes the committer pay for sessions that may
// never return. Using the log after any edit: in a busy room a session might never catch up.

// revisions returns what an event makes obsolete. Unless a kind is known to be harmless, that is its
// whole room. profile reports that a user is among them, whose name other rooms may have shown.
func revisions(c committed) (ids []ID, profile bool) {
	switch p := c.Payload.(type) {
	case *Posted, *Attached, *Read, *MemberSet:
	case *Edited, *Deleted:
		ids = append(ids, messageIn(c.Event))
	case *Reacted:
		if p.Remove {
			ids = append(ids, p.Message)
		}
	case *UserUpdated, *AccountSet:
		ids, profile = append(ids, c.User), true
	case *AvatarSet:
		profile = c.Room.IsZero()
		ids = append(ids, firstID(c.Room, c.User))
	case *RecordSet:
		ids = append(ids, firstID(p.Message, c.Room, recordAudience(c.Event)))
	default:
		if !c.Room.IsZero() {
			ids = append(ids, c.Room)
		}
	}
	for _, ref := range c.effects.Hidden {
		ids = append(ids, ref.Message)
	}
	return append(ids, c.effects.Renamed...), profile || len(c.effects.Renamed) > 0
}

func firstID(ids ...ID) ID {
	return ids[max(0, slices.IndexFunc(ids, func(id ID) bool { return !id.IsZero() }))]
}

// messageIn returns the message whose content an event's notices show; zero if there is none.
func messageIn(ev *Event) ID {
	switch p := ev.Payload.(type) {
	case *Posted:
		return ev.ID()
	case *Edited:
		return p.Message
	case *Deleted:
		return p.Message
	case *Reacted:
		return p.Message
	case *RecordSet:
		return p.Message
	}
	return ID{}
}

// revised is a set of messages, rooms and users. The zero value is empty.
type revised map[ID]bool

func (r *revised) add(ids ...ID) {
	for _, id := range ids {
		if *r == nil {
			*r = revised{}
		}
		(*r)[id] = true
	}
}

// covers reports whether an entry shows anything of the set.
func (r revised) covers(en *entry) bool {
	return len(r) > 0 && slices.ContainsFunc(en.deliveries, func(d delivery) bool {
		switch n := d.notice.(type) {
		case *MessageNotice:
			if r[n.ID] || r[n.User] {
				return true
			}
		case *MemberNotice:
			if r[n.User] {
				return true
			}
		}
		user := userWithSubject(d.notice)
		if !user.IsZero() && r[user] {
			return true
		}
		return r[en.message] || r[en.room] || r[d.room] || r[d.user]
	})
}

// obsolete reports whether a user must not receive some consecutive entries as they were published.
func obsolete(missed []*entry, user ID) bool {
	var later revised
	for _, en := range slices.Backward(missed) {
		if later.covers(en) || en.blocker == user {
			return true
		}
		later.add(en.revises...)
		if slices.Contains(en.left, user) {
			later.add(en.room)
		}
	}
	return false
}

// entries converts a batch. A post that the same batch revises is reported as it is now: a node that
// catches up may receive a post together with its deletion, long after both.
func (e *Engine) entries(events []committed) []*entry {
	entries := make([]*entry, len(events))
	var later revised
	for i, c := range slices.Backward(events) {
		if c.Kind == KindPosted && len(later) > 0 && (later[c.ID()] || later[c.Room]) {
			c.effects.Amended = true
		}
		en := e.entry(c)
		en.message = messageIn(c.Event)
		en.revises, en.profile = revisions(c)
		later.add(en.revises...)
		entries[i] = en
	}
	return entries
}
