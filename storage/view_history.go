package storage

import (
	"slices"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/lib/pagesize"
)

const (
	defaultPage = 50
	maxPage     = 200
)

// source returns visible messages in both directions from a place in a list. It stops early, after
// the first message that does not fit a page (see pageFill).
type source interface {
	// older yields at most n messages before an id, newest first; zero is the end.
	older(before engine.ID, n int) ([]*message, error)
	// newer yields at most n messages after an id, oldest first. If inclusive, it
	// begins with the message of that id.
	newer(from engine.ID, inclusive bool, n int) ([]*message, error)
}

// History implements engine.Store.
func (s *Store) History(room engine.ID, r engine.Range, reader engine.ID) (engine.Page, error) {
	return s.history(room, r, reader, r.Collapsed)
}

func (s *Store) history(room engine.ID, r engine.Range, reader engine.ID, omitUndone bool) (engine.Page, error) {
	it, err := s.messages(room)
	if err != nil {
		return engine.Page{}, err
	}
	t := &timeline{it: it, room: room}
	src := source(t)
	if r.Collapsed {
		t.asides, src = &asideSkipper{s: s, room: room, messages: it}, withExpiredRoots{timeline: t, s: s}
	}
	if omitUndone {
		t.undone = &undoneFilter{at: instant{it}}
	}
	p, err := s.page(src, instant{it}, r, reader)
	return p, t.close(err)
}

// newestMessages returns the last n messages of a room's timeline, however large they are.
func (s *Store) newestMessages(room engine.ID, n int) (all engine.Page, err error) {
	for r := (engine.Range{Limit: n, Collapsed: true}); ; r.Before, r.Limit = *all.Prev, n-len(all.Items) {
		p, err := s.history(room, r, engine.ID{}, false)
		all.Items, all.Prev = append(p.Items, all.Items...), p.Prev
		if err != nil || p.Prev == nil || len(all.Items) == n {
			return all, err
		}
	}
}

// Replies implements engine.Store.
func (s *Store) Replies(room, parent engine.ID, r engine.Range, reader engine.ID) (engine.Page, error) {
	mark := s.Mark(engine.About(engine.AboutAmended, room, engine.ID{}))
	it, err := s.messages(room)
	if err != nil {
		return engine.Page{}, err
	}
	index, err := instant{it}.iter(appendIDs(nil, kindReply, room, parent))
	if err != nil {
		return engine.Page{}, done(it, err)
	}
	p, err := s.page(&thread{index, it, room, parent}, instant{it}, r, reader)
	if n := len(p.Items); n > 0 {
		s.cache.set(&entry{key: roomOfKey(p.Items[n-1].ID), deps: [2]engine.Mark{mark, mark}, value: room}, entryCost)
	}
	return p, done(it, done(index, err))
}

// page reads the messages of a range, and whether there are more on either side.
func (s *Store) page(src source, at instant, r engine.Range, reader engine.ID) (engine.Page, error) {
	list, prev, next, err := slice(src, r)
	if err != nil {
		return engine.Page{}, err
	}
	p := engine.Page{Items: make([]engine.Message, 0, len(list))}
	for _, m := range list {
		out, err := m.showTo(s, reader)
		if err != nil {
			return engine.Page{}, err
		}
		p.Items = append(p.Items, out)
	}
	items := make([]*engine.Message, len(p.Items))
	for i := range items {
		items[i] = &p.Items[i]
	}
	if err := s.complete(at, items...); err != nil {
		return engine.Page{}, err
	}
	first, last := r.After, r.Before // an empty page has the cursors of its place
	switch n := len(list); {
	case n > 0:
		first, last = list[0].id, list[n-1].id
	case !r.Around.IsZero():
		first = r.Around
	}
	if prev {
		p.Prev = &first
	}
	if next {
		p.Next = &last
	}
	return p, nil
}

// slice returns the messages of a range, oldest first, and whether there are more before and
// after them. In the direction of the scan it finds out by reading one message more than
// requested, in the other by a single step.
func slice(src source, r engine.Range) (list []*message, prev, next bool, err error) {
	n := pageLimit(r.Limit)
	switch {
	case !r.After.IsZero():
		return sliceAfter(src, r.After, n)
	case !r.Around.IsZero():
		return sliceAround(src, r.Around, n)
	}
	if list, err = src.older(r.Before, n+1); err != nil {
		return nil, false, false, err
	}
	list, prev = cut(list, n)
	slices.Reverse(list)
	if r.Before.IsZero() {
		return list, prev, false, nil
	}
	last := r.Before
	if len(list) > 0 {
		last = list[len(list)-1].id
	}
	beyond, err := src.newer(last, false, 1)
	return list, prev, len(beyond) > 0, err
}

func sliceAfter(src source, after engine.ID, n int) (list []*message, prev, next bool, err error) {
	if list, err = src.newer(after, false, n+1); err != nil {
		return nil, false, false, err
	}
	list, next = cut(list, n)
	first := after
	if len(list) > 0 {
		first = list[0].id
	}
	beyond, err := src.older(first, 1)
	return list, len(beyond) > 0, next, err
}

// sliceAround returns a page of which half is older than the message. The rest is the message
// itself and newer ones.
func sliceAround(src source, around engine.ID, n int) (list []*message, prev, next bool, err error) {
	if list, err = src.older(around, n/2+1); err != nil {
		return nil, false, false, err
	}
	list, prev = cut(list, n/2)
	slices.Reverse(list)
	newer, err := src.newer(around, true, n-n/2+1)
	if err != nil {
		return nil, false, false, err
	}
	newer, next = cut(newer, n-n/2)
	return append(list, newer...), prev, next, nil
}

func pageLimit(n int) int {
	if n <= 0 {
		n = defaultPage
	}
	return min(n, maxPage)
}

// cut removes the message that was read only to see whether there are more.
func cut(list []*message, n int) ([]*message, bool) {
	var fill pageFill
	for i, m := range list {
		if fill.add(m); i == n || fill.over() {
			return list[:i], true
		}
	}
	return list, false
}

// pageFill ends a scan that has read more text than a page holds. It counts less than pagesize.Of,
// by which the engine and the cache then cut the page, so it never decides where their pages end.
type pageFill struct{ messages, bytes int }

func (f *pageFill) add(m *message) {
	if f.messages++; !m.deleted.IsZero() {
		return
	}
	if m.edited != nil {
		f.bytes += len(m.edited.Body) + len(m.edited.Mentions)
	} else {
		f.bytes += len(m.posted.Body) + len(m.posted.Mentions)
	}
	for i := range m.posted.Files {
		f.bytes += len(m.posted.Files[i].Description)
	}
}

// over reports whether the last message does not fit. The first one always does.
func (f *pageFill) over() bool { return f.messages > 1 && f.bytes > pagesize.Max }

// timeline is a room's messages. The parts of a message are adjacent keys, so a page is one
// scan that reads nothing else.
type timeline struct {
	it   *iterator
	room engine.ID

	asides *asideSkipper // nil: asides are listed too
	undone *undoneFilter
}

func (t *timeline) older(before engine.ID, n int) (list []*message, err error) {
	ok := false
	if before.IsZero() {
		ok = t.it.Last()
	} else {
		ok = t.it.SeekLT(messageKey(t.room, before, subPost))
	}
	return t.take(ok, true, n)
}

func (t *timeline) newer(from engine.ID, inclusive bool, n int) ([]*message, error) {
	sub := byte(subPost)
	if !inclusive {
		sub = subLast + 1
	}
	return t.take(t.it.SeekPrefixGE(messageKey(t.room, from, sub)), false, n)
}

// steppedAsides is how many asides in a row a scan steps over. Skipping the rest takes two seeks, which cost more.
const steppedAsides = 3

func (t *timeline) take(ok, backwards bool, n int) (list []*message, err error) {
	step := t.it.Next
	if backwards {
		step = t.it.Prev
	}
	var fill pageFill
	for omitted, asides := 0, 0; ok && len(list) < n && !fill.over(); {
		m, err := readParts(t.it, t.room, messageID(t.it.Key()), func() bool { ok = step(); return ok })
		if err != nil {
			return nil, err
		}
		switch {
		case !m.visible():
		case t.asides != nil && m.posted.Aside():
			if asides++; asides > steppedAsides {
				ok = t.asides.skip(m.id, backwards)
			}
		case omitted < undoneSteps && t.undone.omits(m):
			omitted++
		default:
			list, asides = append(list, m), 0
			fill.add(m)
		}
	}
	return list, t.it.Error()
}

func (t *timeline) close(err error) error { return done(t.it, t.asides.close(t.undone.close(err))) }

// thread is the replies to a message: an index of IDs, each of which is looked up.
type thread struct {
	index, it    *iterator
	room, parent engine.ID
}

func (t *thread) key(id engine.ID) []byte { return idKey(kindReply, t.room, t.parent, id) }

func (t *thread) older(before engine.ID, n int) ([]*message, error) {
	if before.IsZero() {
		return t.take(t.index.Last(), t.index.Prev, n)
	}
	return t.take(t.index.SeekLT(t.key(before)), t.index.Prev, n)
}

func (t *thread) newer(from engine.ID, inclusive bool, n int) ([]*message, error) {
	ok := t.index.SeekGE(t.key(from))
	if ok && !inclusive && slices.Equal(t.index.Key(), t.key(from)) {
		ok = t.index.Next()
	}
	return t.take(ok, t.index.Next, n)
}

func (t *thread) take(ok bool, step func() bool, n int) (list []*message, err error) {
	var fill pageFill
	for omitted := 0; ok && len(list) < n && !fill.over(); ok = step() {
		k, err := parseKey(t.index.Key())
		if err != nil {
			return nil, err
		}
		m, err := seekMessage(t.it, t.room, k.ids[2])
		if err != nil {
			return nil, err
		}
		if omitted < undoneSteps && m.undone() {
			omitted++
		} else if m.visible() {
			list = append(list, m)
			fill.add(m)
		}
	}
	return list, t.index.Error()
}

// Last implements engine.Store.
func (s *Store) Last(room engine.ID) (engine.ID, error) {
	a := engine.About(engine.AboutContent, room, engine.ID{})
	return cached(s.cache, a, a, a, 0, func() (engine.ID, error) { return s.readLast(room) })
}

func (s *Store) readLast(room engine.ID) (engine.ID, error) {
	it, err := s.messages(room)
	if err != nil {
		return engine.ID{}, err
	}
	t := timeline{it: it, room: room}
	list, err := t.older(engine.ID{}, 1)
	if err = t.close(err); err != nil || len(list) == 0 {
		return engine.ID{}, err
	}
	return list[0].id, nil
}
