package storage

import (
	"slices"
	"strings"

	"github.com/klatch-chat/klatch/engine"
)

// reaction is the register of one user's reaction with one emoji.
type reaction struct {
	version engine.ID
	on      bool
}

const reactionSize = idSize + 1

func (r reaction) encode() []byte {
	b := append(make([]byte, 0, reactionSize), r.version[:]...)
	if r.on {
		return append(b, 1)
	}
	return append(b, 0)
}

func parseReaction(b []byte) (r reaction, err error) {
	if b == nil {
		return reaction{}, nil
	}
	if len(b) != reactionSize || b[idSize] > 1 {
		return reaction{}, errRecord
	}
	return reaction{engine.ID(b[:idSize]), b[idSize] == 1}, nil
}

func readReaction(g getter, key []byte) (reaction, error) {
	v, err := g.get(key)
	if err != nil {
		return reaction{}, err
	}
	return parseReaction(v)
}

func reactionKey(room, message, user engine.ID, emoji string) []byte {
	return textKey(kindReaction, emoji, room, message, user)
}

// setMine marks the reader's own reactions to a message. Outside a batch it also removes those of users
// whom the reader blocks: a write must see all reactions.
func setMine(g getter, m *engine.Message, reader engine.ID) error {
	if reader.IsZero() || len(m.Reactions) == 0 {
		return nil
	}
	for i := range m.Reactions {
		r, err := readReaction(g, reactionKey(m.Room, m.ID, reader, m.Reactions[i].Emoji))
		if err != nil {
			return err
		}
		m.Reactions[i].Me = r.on
	}
	if s, ok := g.(*Store); ok {
		return s.dropBlockedReactions(m, reader)
	}
	return nil
}

// dropBlockedReactions seeks alternately to the next user who has reacted and the next who is blocked, so
// it costs as much as the shorter of the two lists.
func (s *Store) dropBlockedReactions(m *engine.Message, reader engine.ID) error {
	blocked, err := s.blocks(reader)
	if err != nil || len(blocked) == 0 {
		return err
	}
	it, err := s.iter(appendIDs(nil, kindReaction, m.Room, m.ID))
	if err != nil {
		return err
	}
	for len(blocked) > 0 && it.SeekGE(reactionKey(m.Room, m.ID, blocked[0], "")) {
		k, err := parseKey(it.Key())
		if err != nil {
			return done(it, err)
		}
		at, found := slices.BinarySearchFunc(blocked, k.ids[2], engine.ID.Compare)
		if blocked = blocked[at:]; !found {
			continue
		}
		for i := range m.Reactions {
			r, err := readReaction(s, reactionKey(m.Room, m.ID, blocked[0], m.Reactions[i].Emoji))
			if err != nil {
				return done(it, err)
			}
			if r.on && blocked[0] != reader {
				m.Reactions[i].Count--
			}
		}
		blocked = blocked[1:]
	}
	if m.Reactions = slices.DeleteFunc(m.Reactions, func(r engine.ReactionCount) bool { return r.Count <= 0 }); len(m.Reactions) == 0 {
		m.Reactions = nil
	}
	return done(it, nil)
}

func (t *Tx) react(e *engine.Event, p *engine.Reacted) error {
	k := reactionKey(e.Room, p.Message, e.User, p.Emoji)
	v, err := t.getUnless(t.isNew(e.Room, p.Message), k)
	if err != nil {
		return err
	}
	old, err := parseReaction(v)
	if err != nil || e.ID().Compare(old.version) <= 0 {
		return err
	}
	now := reaction{e.ID(), !p.Remove}
	if err := t.set(k, now.encode()); err != nil {
		return err
	}
	if here, err := t.posted(e.Room, p.Message); err != nil {
		return err
	} else if !here {
		if err := t.markEarly(e.Room, p.Message); err != nil {
			return err
		}
	}
	if now.on == old.on {
		return nil
	}
	t.invalidateMessage(e.Room, p.Message)
	if now.on {
		if err := t.indexReaction(e.Room, p.Message, e.User); err != nil {
			return err
		}
		return t.countReaction(e.Room, p.Message, p.Emoji, 1)
	}
	return t.countReaction(e.Room, p.Message, p.Emoji, -1)
}

// countReaction changes the count of an emoji. The counts are stored beside the message, so that a
// page of history needs no other read.
func (t *Tx) countReaction(room, id engine.ID, emoji string, by int) error {
	k := messageKey(room, id, subReactions)
	v, err := t.getUnless(t.isNew(room, id), k)
	if err != nil {
		return err
	}
	list, err := parseReactions(v)
	if err != nil {
		return err
	}
	i, ok := slices.BinarySearchFunc(list, emoji, func(r reactionCount, e string) int { return strings.Compare(r.emoji, e) })
	if !ok {
		list = slices.Insert(list, i, reactionCount{emoji: emoji})
	}
	if list[i].count += by; list[i].count <= 0 {
		list = slices.Delete(list, i, i+1)
	}
	if len(list) == 0 {
		return t.del(k)
	}
	return t.set(k, appendReactions(nil, list))
}

// Limits of the search for users who have reacted.
const (
	maxReactors  = 64   // users in one answer
	reactorSteps = 1024 // registers read in one scan, including those of removed reactions
)

// reactors is a sorted list of users without duplicates.
type reactors []engine.ID

// add adds users. It returns false if there are too many.
func (r *reactors) add(users []engine.ID) bool {
	for _, u := range users {
		i, found := slices.BinarySearchFunc(*r, u, engine.ID.Compare)
		if found {
			continue
		}
		if len(*r) == maxReactors {
			return false
		}
		*r = slices.Insert(*r, i, u)
	}
	return true
}

// reactorScan finds the users who have reacted to messages of a room. It opens its iterator on
// first use.
type reactorScan struct {
	s    *Store
	room engine.ID
	it   *iterator
	left int // the number of registers that it may still read
}

// of returns the users with a reaction to a message, in order. If there are too many to list
// or to read, ok is false, and users are the first of them.
func (r *reactorScan) of(id engine.ID) (users reactors, ok bool, err error) {
	if r.left == 0 {
		return nil, false, nil
	}
	if r.it == nil {
		if r.it, err = r.s.iter(appendIDs(nil, kindReaction, r.room)); err != nil {
			return nil, false, err
		}
	}
	start, _ := bounds(appendIDs(nil, kindReaction, r.room, id))
	for found := r.it.SeekGE(start); found; found = r.it.Next() {
		k, err := parseKey(r.it.Key())
		if err != nil || k.ids[1] != id {
			return users, true, err
		}
		if r.left == 0 {
			return users, false, nil
		}
		r.left--
		on, err := r.on()
		if err != nil {
			return nil, false, err
		}
		if on && !users.add(k.ids[2:]) {
			return users, false, nil
		}
	}
	return users, true, r.it.Error()
}

func (r *reactorScan) on() (bool, error) {
	v, err := r.it.ValueAndErr()
	if err != nil {
		return false, err
	}
	register, err := parseReaction(v)
	return register.on, err
}

func (r *reactorScan) close(err error) error {
	if r.it == nil {
		return err
	}
	return done(r.it, err)
}

// Reactors implements engine.Store.
func (s *Store) Reactors(room engine.ID, messages []engine.Message) (users []engine.ID, ok bool, err error) {
	var all reactors
	scan := reactorScan{s: s, room: room, left: reactorSteps}
	ok = true
	for i := range messages {
		if len(messages[i].Reactions) == 0 {
			continue
		}
		var some reactors
		some, ok, err = scan.of(messages[i].ID)
		if ok = all.add(some) && ok; err != nil || !ok {
			break
		}
	}
	if err = scan.close(err); err != nil {
		return nil, false, err
	}
	return all, ok, nil
}
