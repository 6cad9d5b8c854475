package engine

import (
	"slices"

	"github.com/klatch-chat/klatch/internal/lib/pagesize"
)

// MaxPage is the maximum number of items in a page.
const MaxPage = 200

// fit shortens a page of a range to pagesize.Max. It keeps the messages that are nearest to where the
// range starts, and sets the cursors that lead to the others.
func (p Page) fit(r Range) Page {
	anchor := len(p.Items)
	switch {
	case !r.After.IsZero():
		anchor = 0
	case !r.Around.IsZero():
		anchor, _ = slices.BinarySearchFunc(p.Items, r.Around, func(m Message, id ID) int { return m.ID.Compare(id) })
	}
	from, to := pagesize.Around(len(p.Items), anchor, func(i int) int { return pagesize.Of(&p.Items[i]) })
	if from > 0 {
		p.Prev = new(p.Items[from].ID)
	}
	if to < len(p.Items) {
		p.Next = new(p.Items[to-1].ID)
	}
	p.Items = p.Items[from:to]
	return p
}
