package storage

import (
	"errors"
	"fmt"
	"slices"

	"github.com/klatch-chat/klatch/engine"
)

func (c *check) nonces(r engine.Reader) {
	type key struct {
		user  engine.ID
		nonce string
	}
	hidden := c.o.hidden()
	visible, gone := map[key][]engine.MessageRef{}, map[key][]engine.MessageRef{}
	for _, e := range c.o.events {
		if p, ok := e.Payload.(*engine.Posted); ok && p.Nonce != "" {
			k, ref := key{e.User, p.Nonce}, engine.MessageRef{Room: e.Room, Message: e.ID()}
			if hidden[e.ID()] {
				gone[k] = append(gone[k], ref)
			} else {
				visible[k] = append(visible[k], ref)
			}
		}
	}
	for k, want := range visible {
		got, hid, err := r.Nonce(k.user, k.nonce)
		c.same("I7: nonce", got, want, err)
		c.same("I7: hidden by nonce", hid, gone[k], err)
	}
}

// eachMessage looks up every message that was ever posted to a room, seen or not.
func (c *check) eachMessage(r engine.Reader, room engine.ID) {
	reader := pick(c.w, c.w.users)
	want := map[engine.ID]engine.Message{}
	o := *c.o
	if _, inBatch := r.(*Tx); inBatch { // it sees the reactions of blocked users
		o.events = slices.DeleteFunc(slices.Clone(o.events), func(e *engine.Event) bool { return e.Kind == engine.KindBlocked })
	}
	for _, m := range o.messages(room, reader) {
		want[m.ID] = m
	}
	for _, ref := range c.w.messages {
		if ref.Room != room {
			continue
		}
		got, err := r.Message(room, ref.Message, reader)
		m, ok := want[ref.Message]
		if _, inBatch := r.(*Tx); inBatch {
			m.Thread = nil
		}
		if c.found("message", ok, err) {
			c.same("message", got, m, nil)
		}
	}
}

// history asks for pages of all sorts.
func (c *check) history(room engine.ID) {
	reader := pick(c.w, c.w.users)
	all := c.o.messages(room, reader)
	c.pages("history", all, func(r engine.Range) (engine.Page, error) { return c.s.History(room, r, reader) })
	collapsed := slices.DeleteFunc(slices.Clone(all), func(m engine.Message) bool { return m.ThreadOnly })
	c.pages("collapsed history", append(c.expiredRoots(room, all), collapsed...), func(r engine.Range) (engine.Page, error) {
		r.Collapsed = true
		return c.s.History(room, r, reader)
	})
	c.threadUsers(room, all)
	last, err := c.s.Last(room)
	want := engine.ID{}
	if n := len(all); n > 0 {
		want = all[n-1].ID
	}
	c.same("last", last, want, err)
	threads := map[engine.ID][]engine.Message{}
	for _, m := range all {
		if !m.ReplyTo.IsZero() {
			threads[m.ReplyTo] = append(threads[m.ReplyTo], m)
		}
	}
	for parent, replies := range threads {
		c.pages("replies", replies, func(r engine.Range) (engine.Page, error) { return c.s.Replies(room, parent, r, reader) })
	}
}

// expiredRoots returns a placeholder for each expired message that has live replies.
func (c *check) expiredRoots(room engine.ID, all []engine.Message) (list []engine.Message) {
	before := c.w.expiredBefore()[room]
	for _, m := range all {
		if root := m.ReplyTo; !m.Deleted && !root.IsZero() && root.Compare(before) < 0 {
			list = append(list, engine.Message{ID: root, Room: room, At: root.Time(), Deleted: true, Thread: threadOf(all, root)})
		}
	}
	slices.SortFunc(list, func(a, b engine.Message) int { return a.ID.Compare(b.ID) })
	return slices.CompactFunc(list, func(a, b engine.Message) bool { return a.ID == b.ID })
}

// threadUsers checks who is involved in each thread, and that the lists have them and the root's author.
func (c *check) threadUsers(room engine.ID, all []engine.Message) {
	for _, root := range all {
		if root.Thread == nil {
			continue
		}
		users, err := c.s.ThreadUsers(room, root.ID)
		c.same("the root's author is listed", slices.Contains(users, root.User), true, err)
		user := pick(c.w, c.w.users)
		want := slices.ContainsFunc(liveReplies(all, root.ID), func(m engine.Message) bool { return m.User == user || slices.Contains(m.Mentions, user) })
		got, err := c.s.Involved(user, room, root.ID)
		if c.same("involved", got, want, err); want {
			roots, err := c.s.ThreadsOf(user, room)
			c.same("thread and user are listed", slices.Contains(roots, root.ID) && slices.Contains(users, user), true, err)
		}
	}
}

func (c *check) pages(what string, all []engine.Message, get func(engine.Range) (engine.Page, error)) {
	ranges := []engine.Range{{Limit: 200}, {Limit: 1 + c.rng.IntN(4)}}
	for range 3 {
		if len(c.w.messages) == 0 {
			break
		}
		id, limit := pick(c.w, c.w.messages).Message, 1+c.rng.IntN(5)
		ranges = append(ranges, engine.Range{Before: id, Limit: limit}, engine.Range{After: id, Limit: limit}, engine.Range{Around: id, Limit: limit})
	}
	for _, r := range ranges {
		got, err := get(r)
		c.same(fmt.Sprintf("%s %+v", what, r), got, pageOf(all, r), err)
	}
}

// pageOf cuts a page from the whole list.
func pageOf(all []engine.Message, r engine.Range) engine.Page {
	from, to := 0, len(all)
	at := func(id engine.ID) int {
		i, _ := slices.BinarySearchFunc(all, id, func(m engine.Message, id engine.ID) int { return m.ID.Compare(id) })
		return i
	}
	switch {
	case !r.After.IsZero():
		from = at(r.After)
		if from < len(all) && all[from].ID == r.After {
			from++
		}
		to = min(from+r.Limit, len(all))
	case !r.Around.IsZero():
		from = max(at(r.Around)-r.Limit/2, 0)
		to = min(at(r.Around)+r.Limit-r.Limit/2, len(all))
	default:
		if !r.Before.IsZero() {
			to = at(r.Before)
		}
		from = max(to-r.Limit, 0)
	}
	p := engine.Page{Items: append([]engine.Message{}, all[from:to]...)}
	switch {
	case from < to:
		if from > 0 {
			p.Prev = &all[from].ID
		}
		if to < len(all) {
			p.Next = &all[to-1].ID
		}
	case !r.After.IsZero() && at(r.After) > 0: // an empty page still tells what lies beside it
		p.Prev = &r.After
	case !r.Around.IsZero() && at(r.Around) > 0:
		p.Prev = &r.Around
	case !r.Before.IsZero() && slices.ContainsFunc(all, func(m engine.Message) bool { return m.ID.Compare(r.Before) > 0 }):
		p.Next = &r.Before
	}
	return p
}

func (c *check) roomOf() {
	posted := map[engine.ID]bool{}
	for _, e := range c.o.events {
		posted[e.ID()] = e.Kind == engine.KindPosted
	}
	for _, ref := range c.w.messages {
		room, err := c.s.RoomOf(ref.Message)
		if c.found("room of", posted[ref.Message], err) {
			c.same("room of", room, ref.Room, nil)
		}
	}
	_, err := c.s.RoomOf(engine.ID{1})
	c.found("room of nothing", false, err)
}

func (c *check) unread() {
	for _, room := range c.o.roomIDs() {
		user := pick(c.w, c.w.users)
		got, err := c.s.Unread(room, user)
		c.same("unread", got, c.o.unread(room, user), err)
		var want engine.ID
		for _, m := range c.o.messages(room, engine.ID{}) {
			if !c.o.blocks(user, m.User) {
				want = m.ID
			}
		}
		last, err := c.s.LastFor(room, user)
		c.same("last for a reader", last, want, err)
		c.mentionsByAuthor(room, user)
	}
}

// mentionsByAuthor checks that both indexes of mentions give the same.
func (c *check) mentionsByAuthor(room, user engine.ID) {
	for _, target := range []engine.ID{user, {}} {
		var got, want []idPair
		into := func(list *[]idPair) func(message, author engine.ID) bool {
			return func(message, author engine.ID) bool { *list = append(*list, idPair{message, author}); return true }
		}
		r, blocked := mentionRange{target: target, room: room, before: lastPossibleID}, blockSet{pick(c.w, c.w.users)}
		err := errors.Join(c.s.eachMentionByAuthor(r, blocked, into(&got)), c.s.eachMention(r, blocked, into(&want)))
		c.same("mentions by author", got, want, err)
	}
}
