package engine

// Administrators' lists can be narrowed. There is no index of bots, administrators or the words of
// room names: a page scans at most maxScanned records, so it may be short or empty although there
// are more.

var maxScanned = 25_000 // tests lower it

// Scanner is an optional interface of Store. Without it lists cannot be filtered.
type Scanner interface {
	// ScanAccounts calls fn for the accounts after an ID, in order, until fn returns false. They have
	// only ID, Role, Bot, Disabled and Deleted.
	ScanAccounts(after ID, fn func(Account) (more bool)) error
	// ScanRooms does the same for rooms, which have only ID, Name, Title and Direct.
	ScanRooms(after ID, fn func(Room) (more bool)) error
}

// ListFilter narrows a list of accounts or rooms. Empty fields select all.
type ListFilter struct {
	Search string // prefixes of the words of names
	Kind   string // of accounts: admin, bot or disabled; of rooms: named or direct
}

var accountKinds = map[string]func(Account) bool{
	"":         func(Account) bool { return true },
	"admin":    func(a Account) bool { return a.Role == "admin" && !a.Deleted },
	"bot":      func(a Account) bool { return a.Bot && !a.Deleted },
	"disabled": func(a Account) bool { return a.Disabled && !a.Deleted },
}

// FilterAccounts is Accounts with a filter. A search has one page, in the order of AccountsNamed.
func (e *Engine) FilterAccounts(who *Identity, f ListFilter, after ID, limit int) (items []Account, next ID, err error) {
	if err := e.administers(who); err != nil {
		return nil, ID{}, err
	}
	keep, known := accountKinds[f.Kind]
	switch {
	case !known:
		return nil, ID{}, invalidField("kind", "unknown", "kind must be admin, bot or disabled")
	case f.Search != "":
		items, err = e.searchAccounts(f.Search, keep, limit)
		return items, ID{}, err
	case f.Kind == "":
		return e.Accounts(who, after, limit)
	}
	s, err := e.scanner()
	if err != nil {
		return nil, ID{}, err
	}
	page := scannedPage{limit: limit}
	if err := s.ScanAccounts(after, func(a Account) bool { return page.add(a.ID, keep(a)) }); err != nil {
		return nil, ID{}, err
	}
	items, err = each(page.ids, e.account)
	return items, page.next, err
}

func (e *Engine) searchAccounts(text string, keep func(Account) bool, limit int) ([]Account, error) {
	ids, err := e.idsNamed(text, maxCandidates)
	if err != nil {
		return nil, err
	}
	return each(ids, func(id ID) (Account, error) {
		if limit == 0 {
			return Account{}, ErrNotFound
		}
		a, err := e.account(id)
		if err == nil && !keep(a) {
			return a, ErrNotFound
		}
		limit--
		return a, err
	})
}

// FilterRooms is AllRooms with a filter.
func (e *Engine) FilterRooms(who *Identity, f ListFilter, after ID, limit int) (items []AdminRoom, next ID, err error) {
	if f == (ListFilter{}) {
		return e.AllRooms(who, after, limit)
	}
	if err := firstError(e.administers(who), checkText("search", f.Search, 0, maxSearch)); err != nil {
		return nil, ID{}, err
	}
	if f.Kind != "" && f.Kind != "named" && f.Kind != "direct" {
		return nil, ID{}, invalidField("kind", "unknown", "kind must be named or direct")
	}
	s, err := e.scanner()
	if err != nil {
		return nil, ID{}, err
	}
	words, page := wordsOf(f.Search), scannedPage{limit: limit}
	err = s.ScanRooms(after, func(r Room) bool {
		ofKind := f.Kind == "" || r.Direct == (f.Kind == "direct")
		return page.add(r.ID, ofKind && (len(words) == 0 || hasWords(searchable(r.Title, r.Name), words)))
	})
	if err != nil {
		return nil, ID{}, err
	}
	items, err = each(page.ids, e.adminRoom)
	return items, page.next, err
}

// scannedPage collects the matches of a scan.
type scannedPage struct {
	limit, scanned int
	ids            []ID
	last, next     ID
}

// add takes the next record, and reports whether the scan continues.
func (p *scannedPage) add(id ID, matches bool) bool {
	if p.scanned == maxScanned || matches && len(p.ids) == p.limit {
		p.next = p.last
		return false
	}
	if matches {
		p.ids = append(p.ids, id)
	}
	p.last = id
	p.scanned++
	return true
}

func (e *Engine) scanner() (Scanner, error) {
	s, ok := e.store.(Scanner)
	if !ok {
		return nil, &Error{Code: CodeUnavailable, Message: "this store cannot filter lists; request them without a filter"}
	}
	return s, nil
}
