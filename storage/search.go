package storage

import (
	"context"
	"errors"
	"slices"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/storage/search"
)

// Bounds of one search. Past them it returns what it has found, and where to continue.
const (
	searchReads = 2000    // messages
	searchIndex = 8 << 20 // see search.Candidates.Cost
	searchText  = 2 << 20 // see search.Query.Cost
	searchBatch = 256     // messages that are read together
)

// Search implements engine.Store.
func (s *Store) Search(ctx context.Context, q *engine.SearchQuery, reader engine.ID) (engine.SearchPage, error) {
	page := engine.SearchPage{Items: []engine.SearchResult{}}
	query := search.Compile(q)
	x := s.indexer.Load()
	if x == nil {
		return page, unavailable("the node does not index messages", nil)
	}
	if query == nil {
		return page, nil
	}
	ctx, end, err := s.work.begin(ctx)
	if err != nil {
		return page, err
	}
	defer end()
	page.Incomplete = !x.await(ctx, s.Position())
	in, index, err := x.open()
	if errors.Is(err, errInstalled) {
		page.Incomplete = true
		return page, nil
	}
	if err != nil {
		return page, err
	}
	if newest := x.newest.Load(); newest != nil {
		in.Tails = append(in.Tails, newest)
	}
	f := finder{s: s, ctx: ctx, query: query, q: q, reader: reader, page: &page}
	err = f.run(query.Find(q, in))
	return page, done(index, err)
}

// finder reads candidates, and keeps those that match.
type finder struct {
	s      *Store
	ctx    context.Context
	query  *search.Query
	q      *engine.SearchQuery
	reader engine.ID
	page   *engine.SearchPage
	first  engine.Stamp // the highest that a result may have
	next   []candidate
	read   int // candidates
}

func (f *finder) run(c *search.Candidates) error {
	limit := pageLimit(f.q.Limit)
	f.first = c.Newest()
	for at := f.first; at > 0; at = c.Newest() {
		if len(f.page.Items) > limit || f.spent(c, at) {
			return f.stop(limit, at)
		}
		if err := f.ctx.Err(); err != nil {
			return err
		}
		if err := f.take(c, f.batch(limit)); err != nil {
			return err
		}
		left, err := f.matchTaken(limit)
		if err != nil {
			return err
		}
		if left > 0 {
			return f.stop(limit, left)
		}
	}
	return f.stop(limit, 0)
}

// spent reports whether the search has cost enough, and got anywhere.
func (f *finder) spent(c *search.Candidates, at engine.Stamp) bool {
	return at < f.first && (f.read >= searchReads || c.Cost > searchIndex || f.query.Cost > searchText)
}

// batch returns how many candidates to read next: as many as fill the page, if as many match as
// until now.
func (f *finder) batch(limit int) int {
	return min((limit+1-len(f.page.Items))*(1+f.read)/(1+len(f.page.Items)), searchBatch)
}

// stop ends a page. Messages up to a stamp have not been matched; 0: all have.
func (f *finder) stop(limit int, at engine.Stamp) error {
	slices.SortFunc(f.page.Items, func(a, b engine.SearchResult) int { return b.ID.Compare(a.ID) })
	switch {
	case len(f.page.Items) > limit:
		f.page.Items = f.page.Items[:limit]
		f.page.Next = new(f.page.Items[limit-1].ID)
	case at > 0:
		f.page.Next = new(engine.MakeID(at+1, 0))
	}
	return nil
}

// take reads the next n candidates. Those of one stamp stay together, so that the next page can begin
// after them.
func (f *finder) take(c *search.Candidates, n int) error {
	f.next = slices.Grow(f.next[:0], n)
	for at := c.Newest(); at > 0; at = c.Newest() {
		if got := len(f.next); (got >= n || f.spent(c, at)) && (got == 0 || at < f.next[got-1].stamp) {
			break
		}
		room, stamp, ok, err := c.Next()
		if err != nil {
			return err
		}
		if ok {
			f.next = append(f.next, candidate{room: room, stamp: stamp})
		}
	}
	f.read += len(f.next)
	return f.s.readFound(f.next)
}

// matchTaken matches the candidates that were read, until the page is full or has cost enough. It
// returns the stamp of the first one that is left, or 0.
func (f *finder) matchTaken(limit int) (left engine.Stamp, err error) {
	f.page.Items = slices.Grow(f.page.Items, min(len(f.next), limit+1-len(f.page.Items)))
	for i := range f.next {
		c := &f.next[i]
		if i > 0 && c.stamp < f.next[i-1].stamp && (len(f.page.Items) > limit || f.query.Cost > searchText) {
			return c.stamp, nil
		}
		for k := range c.messages {
			if err := f.match(&c.messages[k]); err != nil {
				return 0, err
			}
		}
	}
	return 0, nil
}

func (f *finder) match(m *engine.Message) error {
	if m.ID.Compare(f.q.After) <= 0 || !f.q.Before.IsZero() && m.ID.Compare(f.q.Before) >= 0 {
		return nil
	}
	marks, files, ok := f.query.MatchFiles(m)
	if !ok {
		return nil
	}
	shown, err := f.s.showFound(m, f.reader)
	f.page.Items = append(f.page.Items, engine.SearchResult{Message: shown, Marks: marks, MatchedFiles: files})
	return err
}
