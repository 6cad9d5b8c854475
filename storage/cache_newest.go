package storage

import (
	"errors"
	"slices"

	"github.com/klatch-chat/klatch/engine"
)

// The newest page of a room is the most frequent query, and every post changes the answer. So the
// cache holds it as a list of messages, each encoded once. A reader reads only the messages that are new,
// or that a changeList names, and replaces the list. If messages may have appeared or vanished in the
// middle, it reads the whole page again.
//
// Everything here is immutable once it is in the cache. Readers may race to update a list. Each makes its
// own, from one iterator and with versions taken before it read. So whichever list stays in the cache shows
// one state of the store, and is correct for its versions.

// Newest implements engine.Store. Bytes that are meant for one reader only are never Shared.
func (s *Store) Newest(room engine.ID, limit int, reader engine.ID) (engine.NewestPage, error) {
	return s.newest(room, false, limit, reader)
}

// NewestCollapsed implements engine.Store.
func (s *Store) NewestCollapsed(room engine.ID, limit int, reader engine.ID) (engine.NewestPage, error) {
	return s.newest(room, true, limit, reader)
}

func (s *Store) newest(room engine.ID, collapsed bool, limit int, reader engine.ID) (engine.NewestPage, error) {
	n := pageLimit(limit)
	p, cached, err := s.newestPage(room, collapsed, n)
	if err != nil {
		return engine.NewestPage{}, err
	}
	out, err := p.show(n, reader)
	if err != nil {
		return engine.NewestPage{}, err
	}
	out.Cached = cached
	return out, nil
}

// newestPage returns a page of at least n messages, unless the room has fewer or they do not fit a page.
func (s *Store) newestPage(room engine.ID, collapsed bool, n int) (p *newestPage, cached bool, err error) {
	size := defaultPage
	if n > size {
		size = maxPage
	}
	amended := engine.About(engine.AboutAmended, room, engine.ID{})
	content := engine.About(engine.AboutContent, room, engine.ID{})
	marks := [2]engine.Mark{s.cache.mark(&amended), s.cache.mark(&content)}
	key := amended
	if collapsed {
		key = engine.About(engine.AboutAmended, room, room)
	}
	e := s.cache.getPage(key[:])
	if kept, ok := e.value.(*newestPage); ok {
		size = max(size, kept.size) // the largest size that has been requested
		if _, known := s.cache.changedSince(e.deps[0]); kept.size == size || !kept.more {
			if e.deps == marks {
				s.cache.pageHits.Add(1)
				return kept, true, nil
			}
			if known {
				p, err = s.updatePage(room, collapsed, size, kept, e.deps[0])
				cached = !errors.Is(err, errReordered)
			}
		}
	}
	if cached {
		s.cache.pageExtensions.Add(1)
	} else {
		s.cache.pageMisses.Add(1)
		p, err = s.updatePage(room, collapsed, size, nil, engine.Mark{})
	}
	if err == nil {
		s.cache.setPage(key[:], &entry{deps: marks, value: p}, int64(entryCost+p.Size()))
	}
	return p, cached, err
}

var errReordered = errors.New("the page must be read again")

// updatePage returns a page with the messages of base, which is as new as a mark of AboutAmended, and the later
// ones of the room. Without a base it reads a whole page.
func (s *Store) updatePage(room engine.ID, collapsed bool, size int, base *newestPage, since engine.Mark) (_ *newestPage, err error) {
	t, err := s.timelineAfter(room, base.last(), collapsed)
	if err != nil {
		return nil, err
	}
	scan := reactorScan{s: s, room: room, left: reactorSteps}
	defer func() { err = t.close(scan.close(err)) }()

	src := source(t)
	if collapsed {
		src = withExpiredRoots{t, s, base.last()}
	}
	read, err := src.older(engine.ID{}, size+1)
	if err != nil {
		return nil, err
	}
	p := &newestPage{size: size}
	if read, p.more = cut(read, size); base != nil && !p.more {
		over := max(0, len(base.messages)+len(read)-size)
		p.more = base.more || over > 0
		p.messages = append(make([]cachedMessage, 0, len(base.messages)-over+len(read)), base.messages[over:]...)
		changed, err := s.readChanged(t, base, since)
		if err != nil {
			return nil, err
		}
		read = append(read, slices.DeleteFunc(changed, func(m *message) bool { _, kept := p.find(m.id); return !kept })...)
	} else {
		p.messages = make([]cachedMessage, 0, len(read))
	}

	slices.SortFunc(read, func(a, b *message) int { return a.id.Compare(b.id) })
	shown := make([]*engine.Message, len(read))
	for i, m := range read {
		shown[i] = new(m.show())
	}
	if err := s.complete(instant{t.it}, shown...); err != nil {
		return nil, err
	}
	return p, p.put(&scan, shown)
}

// readChanged returns the messages of a page that have changed since a mark, as a timeline sees them.
// The error is errReordered if replacing them would not be enough.
func (s *Store) readChanged(t *timeline, p *newestPage, since engine.Mark) (list []*message, err error) {
	changes, known := s.cache.changedSince(since)
	switch {
	case known && len(changes) == 0:
		return nil, nil
	case !known || p.more && len(p.messages) < p.size: // a shorter message could make room for an older one
		return nil, errReordered
	}
	it, err := instant{t.it}.iter(appendIDs(nil, kindMessage, t.room))
	if err != nil {
		return nil, err
	}
	for _, c := range changes {
		at, found := p.find(c.message)
		if at == len(p.messages) {
			continue // the timeline has it
		}
		switch m, err := seekMessage(it, t.room, c.message); {
		case err != nil:
			return nil, done(it, err)
		case !m.visible() || m.undone(): // such a root is listed only while it has replies
			return nil, done(it, errReordered)
		case found:
			list = append(list, m)
		case (at > 0 || !p.more) && (t.asides == nil || !m.posted.Aside()): // it is no longer undone
			return nil, done(it, errReordered)
		}
	}
	return list, done(it, nil)
}

// timelineAfter opens the messages that are newer than id.
func (s *Store) timelineAfter(room, id engine.ID, collapsed bool) (*timeline, error) {
	_, upper := bounds(appendIDs(nil, kindMessage, room))
	it, err := s.within(messageKey(room, id, subLast+1), upper)
	if err != nil {
		return nil, err
	}
	t := &timeline{it: it, room: room}
	if collapsed {
		t.asides, t.undone = &asideSkipper{s: s, room: room, messages: it}, &undoneFilter{at: instant{it}}
	}
	return t, nil
}
