package accounts

import (
	"slices"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/lifecycle"
	"github.com/klatch-chat/klatch/internal/text/nameindex"
)

var accountKinds = map[string]func(engine.Account) bool{
	"":          func(engine.Account) bool { return true },
	"admin":     func(a engine.Account) bool { return a.Role == "admin" && !a.Deleted },
	"moderator": func(a engine.Account) bool { return a.Role == engine.RoleServerModerator },
	"guest":     func(a engine.Account) bool { return a.Role == engine.RoleGuest },
	"bot":       func(a engine.Account) bool { return a.Bot && !a.Deleted },
	"disabled":  func(a engine.Account) bool { return a.Disabled && !a.Deleted },
	"suspended": func(a engine.Account) bool { return a.Suspended },
}

// kindFilter returns the test for the accounts of a kind.
func kindFilter(e *engine.Engine, kind string) (func(engine.Account) bool, error) {
	if kind == "no-factor" {
		return func(a engine.Account) bool { return lacksFactor(e, a) }, nil
	}
	if kind == "unlinked" {
		return func(a engine.Account) bool { return isUnlinked(e, a) }, nil
	}
	keep, known := accountKinds[kind]
	if !known {
		return nil, engine.InvalidField("kind", "unknown", "kind must be admin, moderator, guest, bot, disabled, suspended, no-factor or unlinked")
	}
	return keep, nil
}

// FilterAccounts is Accounts with a filter. A search has one page, in the order of AccountsNamed.
func FilterAccounts(e *engine.Engine, who *engine.Identity, f feature.ListFilter, after engine.ID, limit int) (items []engine.Account, next engine.ID, err error) {
	if err := e.Administers(who); err != nil {
		return nil, engine.ID{}, err
	}
	keep, err := kindFilter(e, f.Kind)
	if err != nil {
		return nil, engine.ID{}, err
	}
	if f.Search != "" {
		items, err = searchAccounts(e, f.Search, keep, limit)
		return items, engine.ID{}, err
	}
	undone := func(a engine.Account) bool { return isUndone(e, a) }
	if f.Kind == "" {
		if items, next, err = List(e, who, after, limit); !slices.ContainsFunc(items, undone) {
			return items, next, err
		}
	}
	page := feature.ScannedPage{Limit: limit}
	if err := e.Store().ScanAccounts(after, func(a engine.Account) bool { return page.Add(a.ID, keep(a) && !undone(a)) }); err != nil {
		return nil, engine.ID{}, err
	}
	items, err = engine.Each(page.IDs, e.LoadAccount)
	return items, page.Next, err
}

// ImportUndone are the server's records of what the undo of an import has deleted, by ID.
var ImportUndone = engine.RecordType[bool]{Name: "import.undone", Owner: lifecycle.Server, Key: lifecycle.Key{lifecycle.Other}}

// isUndone reports whether the undo of an import has deleted an account. Nobody has used it, so lists leave it out.
func isUndone(e *engine.Engine, a engine.Account) bool {
	if !a.Deleted {
		return false
	}
	undone, _, _ := ImportUndone.Get(e.Store(), engine.OfServer, a.ID.String()) // after an error it is listed
	return undone
}

func searchAccounts(e *engine.Engine, text string, keep func(engine.Account) bool, limit int) ([]engine.Account, error) {
	ids, err := e.IDsNamed(text, nameindex.MaxCandidates)
	if err != nil {
		return nil, err
	}
	return engine.Each(ids, func(id engine.ID) (engine.Account, error) {
		if limit == 0 {
			return engine.Account{}, engine.ErrNotFound
		}
		a, err := e.LoadAccount(id)
		if err == nil && !keep(a) {
			return a, engine.ErrNotFound
		}
		limit--
		return a, err
	})
}
