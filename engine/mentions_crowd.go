package engine

import "slices"

// Groups may mention thousands of members: a crowd. The event lists them all, so that every release derives
// the same counts from it: first those whom the body names, then all of them in order of ID.
//
// Sending that list to each member would cost the square of their number. So a message shows only its first
// few, and a mentioned user's frame adds the chunk of the list that has them. Clients thus find themselves in
// the mentions as usual, and the users of a chunk share a frame.
//
// Rejected: storing the group's ID. Counts would change with the group, and older nodes would notify nobody.

const (
	// MaxCrowd is the most members that a message may mention through groups. Each takes 17 bytes of its event.
	MaxCrowd   = 20_000
	crowdChunk = 32
)

// storedMentions returns an event's list for some different users, of whom the body names the first.
func storedMentions(users []ID, named int) []ID {
	if len(users) <= maxMentions {
		return users
	}
	return slices.Concat(users[:named], slices.SortedFunc(slices.Values(users), ID.Compare))
}

// SetMentions gives a message the mentions of its event.
func SetMentions(m *Message, stored []ID) {
	m.Mentions, m.MentionCount, m.AllMentions = stored, 0, nil
	if len(stored) <= maxMentions {
		return
	}
	named := len(stored) - 1 // the order breaks after the last named user, because the rest has them too
	for named > 0 && stored[named-1].Compare(stored[named]) < 0 {
		named--
	}
	all := stored[named:]
	if slices.ContainsFunc(stored[:named], func(id ID) bool { return !HasID(all, id) }) {
		return // another program has written the event
	}
	m.Mentions = appendMissing(stored[:named], all[:min(len(all), detailedMentions)])
	m.MentionCount, m.AllMentions = len(all), all
}

// HasID reports whether a sorted list has an ID.
func HasID(sorted []ID, id ID) bool {
	_, found := slices.BinarySearchFunc(sorted, id, ID.Compare)
	return found
}

// MentionsUser reports whether a message mentions a user by name or through a group.
func MentionsUser(m *Message, user ID) bool {
	return slices.Contains(m.Mentions, user) || HasID(m.AllMentions, user)
}

// appendMissing returns a copy of a list, with those of some more IDs that it lacks.
func appendMissing(list, more []ID) []ID {
	out := slices.Clone(list)
	for _, id := range more {
		if !slices.Contains(list, id) {
			out = append(out, id)
		}
	}
	return out
}

// crowd returns the AllMentions of a delivery's message.
func (d *delivery) crowd() []ID {
	switch n := d.notice.(type) {
	case *MessageNotice:
		return n.AllMentions
	case *MessageEdited:
		return n.AllMentions
	}
	return nil
}

// mentioning returns a delivery as a user receives it.
func (d *delivery) mentioning(user ID) *delivery {
	all := d.crowd()
	at, found := slices.BinarySearchFunc(all, user, ID.Compare)
	if !found {
		return d
	}
	if at -= at % crowdChunk; d.chunks[at] != nil {
		return d.chunks[at]
	}
	own, chunk := *d, all[at:min(at+crowdChunk, len(all))]
	clear(own.frames[:])
	switch n := d.notice.(type) {
	case *MessageNotice:
		changed := *n
		changed.Mentions, own.notice = appendMissing(n.Mentions, chunk), &changed
	case *MessageEdited:
		changed := *n
		changed.Mentions, own.notice = appendMissing(n.Mentions, chunk), &changed
	}
	if d.chunks != nil {
		d.chunks[at] = &own
	}
	return &own
}
