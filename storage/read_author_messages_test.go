package storage

import (
	"errors"
	"slices"
	"testing"

	"github.com/cockroachdb/pebble/v2"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/testenv"
)

// allPages follows the pages of a query.
func allPages(q engine.AuthorQuery, read func(engine.AuthorQuery) (engine.AuthorPage, error)) ([]engine.MessageRef, error) {
	var all []engine.MessageRef
	for {
		page, err := read(q)
		if err != nil {
			return nil, err
		}
		all = append(all, page.Items...)
		if page.Next == nil {
			return all, nil
		}
		if page.Next.Compare(q.After) <= 0 {
			return nil, errors.New("the next page is not after this one")
		}
		q.After = *page.Next
	}
}

func messagesBy(t testing.TB, s *Store, q engine.AuthorQuery) ([]engine.MessageRef, error) {
	return allPages(q, func(q engine.AuthorQuery) (engine.AuthorPage, error) { return s.MessagesBy(t.Context(), q) })
}

// selected returns the messages of a room that a query selects.
func selected(q engine.AuthorQuery, all []engine.Message) (refs []engine.MessageRef) {
	for _, m := range all {
		ref := engine.MessageRef{Room: m.Room, Message: m.ID}
		inTime := m.At >= q.Since && (q.Until == 0 || m.At < q.Until)
		if m.User == q.User && !m.Deleted && inTime && (q.Room.IsZero() || q.Room == m.Room) && ref.Compare(q.After) > 0 {
			refs = append(refs, ref)
		}
	}
	return refs
}

// authors checks the messages and reactions of each user.
func (c *check) authors() {
	var all []engine.Message
	for _, room := range c.o.roomIDs() {
		if c.o.room(room).made {
			all = append(all, c.o.messages(room, engine.ID{})...)
		}
	}
	for _, user := range c.w.users {
		q := engine.AuthorQuery{User: user, Limit: 1 + c.rng.IntN(4)}
		c.messagesBy(q, all)
		c.reactionsBy(user)
		if len(all) == 0 {
			continue
		}
		m := pickOf(c.rng, all)
		c.messagesBy(engine.AuthorQuery{User: user, Room: m.Room, Since: m.At}, all)
		c.messagesBy(engine.AuthorQuery{User: user, Until: m.At}, all)
		c.messagesBy(engine.AuthorQuery{User: user, After: engine.MessageRef{Room: m.Room, Message: m.ID}}, all)
	}
}

func (c *check) messagesBy(q engine.AuthorQuery, all []engine.Message) {
	want := selected(q, all)
	slices.SortFunc(want, engine.MessageRef.Compare)
	got, err := messagesBy(c.t, c.s, q)
	c.same("messages by an author", got, want, err)
	got, err = allPages(q, func(q engine.AuthorQuery) (engine.AuthorPage, error) { return c.s.scanMessagesBy(&q, 3) })
	c.same("messages by an author, in short scans", got, want, err)
}

func (c *check) reactionsBy(user engine.ID) {
	var want []engine.ReactionRef
	noError(c.t, c.s.EachReaction(c.t.Context(), engine.ID{}, engine.ID{}, func(of engine.MessageRef, by engine.ID, emoji string) {
		if by == user {
			want = append(want, engine.ReactionRef{MessageRef: of, Emoji: emoji})
		}
	}))
	c.reactionsIn(user, engine.ID{}, want)
	if len(want) > 0 {
		room := pickOf(c.rng, want).Room
		c.reactionsIn(user, room, slices.DeleteFunc(want, func(r engine.ReactionRef) bool { return r.Room != room }))
	}
}

// reactionsIn compares short pages of the scan and of the index.
func (c *check) reactionsIn(user, room engine.ID, want []engine.ReactionRef) {
	readers := []func(user, room engine.ID, after engine.MessageRef, most int) (engine.ReactionPage, error){c.s.scanReactionsBy}
	if c.s.roomsIndexed.Load() {
		readers = append(readers, c.s.indexedReactionsBy)
	}
	for _, read := range readers {
		var got []engine.ReactionRef
		for after := new(engine.MessageRef); after != nil; {
			page, err := read(user, room, *after, 2)
			noError(c.t, err)
			got = append(got, page.Items...)
			after = page.Next
		}
		c.same("reactions by a user", got, want, nil)
	}
}

func newAuthorWorld(t *testing.T, seed uint64) *searchWorld {
	w := newSearchWorld(t, seed)
	t.Cleanup(func() { _ = w.s.Close() })
	o := w.origins[0]
	for _, room := range w.rooms {
		o.append(o.event(engine.KindRoomCreated, room, w.users[0], &engine.RoomCreated{Name: room.String()}))
	}
	return w
}

func (w *searchWorld) awaitIndex() {
	for !w.s.indexer.Load().await(w.t.Context(), w.s.Position()) {
		if w.t.Context().Err() != nil {
			w.t.Fatal("the index never became complete")
		}
	}
}

// compareAuthors compares each user's messages with the history of all rooms.
func (w *searchWorld) compareAuthors(state string) {
	w.t.Helper()
	var all []engine.Message
	for _, room := range w.rooms {
		for after := new(engine.ID{15: 1}); after != nil; {
			p, err := w.s.History(room, engine.Range{After: *after, Limit: maxPage}, engine.ID{})
			if err != nil {
				w.t.Fatal(err)
			}
			all = append(all, p.Items...)
			after = p.Next
		}
	}
	for _, user := range w.users {
		q := engine.AuthorQuery{User: user, Limit: 50 + w.rng.IntN(5000)}
		got, err := messagesBy(w.t, w.s, q)
		if want := selected(q, all); err != nil || !slices.Equal(got, want) {
			w.t.Fatalf("%s: found %d of %d messages: %v", state, len(got), len(want), err)
		}
	}
}

// stopIndexer leaves the index as it is, and in use.
func (w *searchWorld) stopIndexer() {
	x := w.s.indexer.Load()
	x.cancel()
	<-x.ended
}

// A deletion relies on the result, so it must be whole in every state of the index.
func TestMessagesByIsWhole(t *testing.T) {
	t.Parallel()
	w := newAuthorWorld(t, 1)
	o := w.origins[0]
	o.append(o.event(engine.KindPosted, w.rooms[0], w.users[0], &engine.Posted{}))
	for range 30 {
		w.batch(100)
	}
	w.compareAuthors("while it is written")
	w.awaitIndex()
	w.compareAuthors("complete")
	if _, err := w.s.Erase(t.Context(), lastPossibleID, nil); err != nil {
		t.Fatal(err)
	}
	w.compareAuthors("after an erasure")
	if w.s.indexer.Load().lastSegment() == nil {
		t.Fatal("nothing of the index went to disk: the test shows little")
	}
	w.reopen()
	w.compareAuthors("after a start")

	w.awaitIndex()
	w.stopIndexer()
	w.batch(300)
	w.compareAuthors("a little behind")
	w.dropStamps()
	w.compareAuthors("damaged")
	for range authorLag / 500 {
		w.batch(500)
	}
	w.compareAuthors("far behind")
}

// dropStamps removes from the index the entries that every candidate of a segment needs.
func (w *searchWorld) dropStamps() {
	const sectionStamps = 3
	dropped := 0
	err := w.s.scan(searchPrefix, func(k key, _ []byte) error {
		raw := k.build()
		if raw[len(searchPrefix)+5] != sectionStamps {
			return nil
		}
		dropped++
		return w.s.db.Delete(raw, pebble.NoSync)
	})
	if err != nil || dropped == 0 {
		w.t.Fatalf("dropped %d entries: %v", dropped, err)
	}
}

// The cost follows the author's messages, also past the candidates of one call, and not those of others.
func TestMessagesByReadsOnlyTheAuthor(t *testing.T) {
	t.Parallel()
	w := newAuthorWorld(t, 1)
	o, rare, busy := w.origins[0], w.users[0], w.users[1]
	for range testenv.Rounds(5, 20) {
		events := []*engine.Event{o.event(engine.KindPosted, pickOf(w.rng, w.rooms), rare, &engine.Posted{Body: "spam"})}
		for range 1000 {
			events = append(events, o.event(engine.KindPosted, pickOf(w.rng, w.rooms), busy, &engine.Posted{Body: w.body()}))
		}
		o.append(events...)
	}
	w.awaitIndex()
	w.compareAuthors("complete")

	before := w.s.reads.steps.Load() + w.s.reads.seeks.Load()
	page, err := w.s.MessagesBy(t.Context(), engine.AuthorQuery{User: rare, Limit: 100})
	read := w.s.reads.steps.Load() + w.s.reads.seeks.Load() - before
	if err != nil || len(page.Items) < 5 || page.Next != nil || read > 30*uint64(len(page.Items)) {
		t.Errorf("%d messages took %d reads; next: %v, %v", len(page.Items), read, page.Next, err)
	}
}
