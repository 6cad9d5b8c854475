package roomadmin

import (
	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/features/rooms"
	"github.com/klatch-chat/klatch/internal/text/nameindex"
)

// maxExamined bounds the work for a page of ownerless rooms, in members. A room costs as much as roomCost of them.
const maxExamined, roomCost = 25_000, 10

// FilterRooms is List with a filter.
func FilterRooms(e *engine.Engine, who *engine.Identity, f feature.ListFilter, after engine.ID, limit int) (items []AdminRoom, next engine.ID, err error) {
	if f == (feature.ListFilter{}) {
		return List(e, who, after, limit)
	}
	filter, err := newRoomFilter(e, who, f)
	if err != nil {
		return nil, engine.ID{}, err
	}
	if f.Kind == "ownerless" && e.AppMode() {
		return nil, engine.ID{}, nil
	}
	page := feature.ScannedPage{Limit: limit}
	var failed error
	err = e.Store().ScanRooms(after, func(r engine.Room) bool {
		matches, err := filter.matches(r)
		if err != nil {
			failed = err
			return false
		}
		return filter.add(&page, r.ID, matches)
	})
	if err != nil {
		return nil, engine.ID{}, err
	}
	if failed != nil {
		return nil, engine.ID{}, failed
	}
	return loadPage(e, page)
}

// roomFilter selects the rooms of one page.
type roomFilter struct {
	e        *engine.Engine
	kind     string
	words    []string
	examined int // see maxExamined
}

// newRoomFilter checks the caller and the filter.
func newRoomFilter(e *engine.Engine, who *engine.Identity, f feature.ListFilter) (*roomFilter, error) {
	if err := e.Administers(who); err != nil {
		return nil, err
	}
	if err := engine.CheckText("search", f.Search, 0, engine.MaxSearch); err != nil {
		return nil, err
	}
	if f.Kind != "" && f.Kind != "named" && f.Kind != "direct" && f.Kind != "ownerless" {
		return nil, engine.InvalidField("kind", "unknown", "kind must be named, direct or ownerless")
	}
	return &roomFilter{e: e, kind: f.Kind, words: nameindex.WordsOf(f.Search)}, nil
}

// matches needs only those fields of a room that Store.ScanRooms sets.
func (f *roomFilter) matches(r engine.Room) (bool, error) {
	if f.kind != "" && r.Direct != (f.kind == "direct") {
		return false, nil
	}
	if len(f.words) > 0 && !nameindex.HasWords(nameindex.Searchable(r.Title, r.Name), f.words) {
		return false, nil
	}
	if f.kind != "ownerless" {
		return true, nil
	}
	whole, err := f.e.Store().Room(r.ID) // with its number of members
	if err != nil {
		return false, engine.IgnoreNotFound(err)
	}
	f.examined += roomCost + whole.Members
	ownerless, err := rooms.Ownerless(f.e, whole)
	return ownerless, engine.IgnoreNotFound(err)
}

// matchesID is matches for a room that may have been deleted.
func (f *roomFilter) matchesID(room engine.ID) (bool, error) {
	r, err := f.e.Store().Room(room)
	if err != nil {
		return false, engine.IgnoreNotFound(err)
	}
	return f.matches(r)
}

// add is page.Add, but also ends the page at maxExamined.
func (f *roomFilter) add(page *feature.ScannedPage, room engine.ID, matches bool) bool {
	if !page.Add(room, matches) {
		return false
	}
	if f.examined >= maxExamined {
		page.Next = room
		return false
	}
	return true
}

func loadPage(e *engine.Engine, page feature.ScannedPage) (items []AdminRoom, next engine.ID, err error) {
	items, err = loadAll(e, page.IDs)
	if err != nil {
		return nil, engine.ID{}, err
	}
	return items, page.Next, nil
}
