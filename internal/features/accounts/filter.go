package accounts

import (
	"github.com/klatch-chat/klatch/internal/core"
	"github.com/klatch-chat/klatch/internal/nameindex"
)

var accountKinds = map[string]func(core.Account) bool{
	"":         func(core.Account) bool { return true },
	"admin":    func(a core.Account) bool { return a.Role == "admin" && !a.Deleted },
	"guest":    func(a core.Account) bool { return a.Role == core.RoleGuest },
	"bot":      func(a core.Account) bool { return a.Bot && !a.Deleted },
	"disabled": func(a core.Account) bool { return a.Disabled && !a.Deleted },
}

// FilterAccounts is Accounts with a filter. A search has one page, in the order of AccountsNamed.
func FilterAccounts(e *core.Engine, who *core.Identity, f core.ListFilter, after core.ID, limit int) (items []core.Account, next core.ID, err error) {
	if err := e.Administers(who); err != nil {
		return nil, core.ID{}, err
	}
	keep, known := accountKinds[f.Kind]
	switch {
	case !known:
		return nil, core.ID{}, core.InvalidField("kind", "unknown", "kind must be admin, guest, bot or disabled")
	case f.Search != "":
		items, err = searchAccounts(e, f.Search, keep, limit)
		return items, core.ID{}, err
	case f.Kind == "":
		return List(e, who, after, limit)
	}
	page := core.ScannedPage{Limit: limit}
	if err := e.Store().ScanAccounts(after, func(a core.Account) bool { return page.Add(a.ID, keep(a)) }); err != nil {
		return nil, core.ID{}, err
	}
	items, err = core.Each(page.IDs, e.LoadAccount)
	return items, page.Next, err
}

func searchAccounts(e *core.Engine, text string, keep func(core.Account) bool, limit int) ([]core.Account, error) {
	ids, err := e.IDsNamed(text, nameindex.MaxCandidates)
	if err != nil {
		return nil, err
	}
	return core.Each(ids, func(id core.ID) (core.Account, error) {
		if limit == 0 {
			return core.Account{}, core.ErrNotFound
		}
		a, err := e.LoadAccount(id)
		if err == nil && !keep(a) {
			return a, core.ErrNotFound
		}
		limit--
		return a, err
	})
}
