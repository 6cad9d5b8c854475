package engine

import (
	"context"
	"errors"
	"math"
	"reflect"
	"slices"
)

// adapter is the FullStore of a Store that lacks some of its methods. Each field is that store or a fallback.
type adapter struct {
	Store
	Avatars
	Blocklist
	Defaults
	InviteCounter
	NameHistory
	Names
	PostReader
	RecordPager
	RecordReader
	RoomFinder
	Scanner
	Searcher
	Threads
	storageMethods
	expiryStore
	markerStore
	presentStore
	standingStore
	twinStore
	writableStore
}

type txAdapter struct {
	Tx
	InviteCounter
	PostReader
	RecordReader
	RoomFinder
	roleHistory
}

// complete returns a store as a FullStore, and the names of the interfaces that it lacks.
func complete(s Store) (_ FullStore, missing []string) {
	if full, ok := s.(FullStore); ok {
		return full, nil
	}
	a := &adapter{Store: s}
	f := fallback{readerFallback{s}, a}
	missing = []string{
		adopt(&a.Avatars, s, f), adopt(&a.Blocklist, s, f), adopt(&a.Defaults, s, f), adopt(&a.InviteCounter, s, f),
		adopt(&a.NameHistory, s, f), adopt(&a.Names, s, f), adopt(&a.PostReader, s, f), adopt(&a.RecordPager, s, f),
		adopt(&a.RecordReader, s, f), adopt(&a.RoomFinder, s, f), adopt(&a.Scanner, s, f), adopt(&a.Searcher, s, f),
		adopt(&a.Threads, s, f),
	}
	adopt(&a.storageMethods, s, f)
	adopt(&a.expiryStore, s, f)
	adopt(&a.markerStore, s, f)
	adopt(&a.presentStore, s, f)
	adopt(&a.standingStore, s, f)
	adopt(&a.twinStore, s, f)
	adopt(&a.writableStore, s, f)
	return a, slices.DeleteFunc(missing, func(name string) bool { return name == "" })
}

// completeTx is complete for a batch of a store.
func completeTx(tx Tx, of FullStore) FullTx {
	if full, ok := tx.(FullTx); ok {
		return full
	}
	a, f := &txAdapter{Tx: tx}, readerFallback{tx}
	adopt(&a.InviteCounter, tx, f)
	adopt(&a.PostReader, tx, f)
	adopt(&a.RecordReader, tx, f)
	adopt(&a.RoomFinder, tx, f)
	adopt(&a.roleHistory, tx, of)
	return a
}

// hasRecords reports whether a batch can read the records that it writes.
func hasRecords(tx FullTx) bool {
	a, adapted := tx.(*txAdapter)
	if adapted {
		_, has := a.Tx.(RecordReader)
		return has
	}
	return true
}

// adopt sets a field to s if s implements its type. Otherwise it uses the fallback, and returns the type's name.
func adopt[I any](field *I, s, fallback any) (missing string) {
	var ok bool
	if *field, ok = s.(I); ok {
		return ""
	}
	*field = fallback.(I)
	return reflect.TypeFor[I]().Name()
}

// Requires returns an error if the store lacks an interface. It is for work that a fallback would leave half done.
func (e *Engine) Requires(name string) error {
	if slices.Contains(e.missing, name) {
		return unsupported("this: it does not implement engine." + name)
	}
	return nil
}

func unsupported(what string) error {
	return &Error{Code: CodeUnavailable, Message: "this store does not support " + what}
}

// readerFallback has the fallbacks that a batch needs too.
type readerFallback struct{ reader Reader }

func (readerFallback) InviteUses(ID) (int, error)      { return 0, nil }
func (readerFallback) Posted(_, _ ID) (*Posted, error) { return nil, errors.ErrUnsupported }
func (readerFallback) Record(_, _ ID, _, _ string) (RecordSet, error) {
	return RecordSet{}, ErrNotFound
}
func (readerFallback) Records(ID, string) ([]RecordSet, error) { return nil, nil }
func (readerFallback) RecordKey(ID) (string, error)            { return "", nil }

func (f readerFallback) RoomsNamed(name string) ([]ID, error) {
	id, err := f.reader.RoomNamed(name)
	if err != nil {
		return nil, IgnoreNotFound(err)
	}
	return []ID{id}, nil
}

// fallback answers from the present state where it can. Otherwise it finds nothing, or refuses.
type fallback struct {
	readerFallback
	store FullStore
}

var (
	errNoSearch  = &Error{Code: CodeUnavailable, Message: "this node does not index messages"}
	errNoFilters = &Error{Code: CodeUnavailable, Message: "this store cannot filter lists; request them without a filter"}
	errNoThreads = unsupported("threads")
)

func (fallback) AvatarOf(ID) (FileHash, error)                             { return FileHash{}, ErrNotFound }
func (fallback) Blocks(ID) ([]ID, error)                                   { return nil, nil }
func (fallback) Blocked(_, _ ID) (bool, error)                             { return false, nil }
func (fallback) DefaultRooms() ([]ID, error)                               { return nil, nil }
func (fallback) EachName(func(ID, string, string)) error                   { return nil }
func (fallback) RecordsAfter(ID, string, string, int) ([]RecordSet, error) { return nil, nil }
func (fallback) ScanAccounts(ID, func(Account) bool) error                 { return errNoFilters }
func (fallback) ScanRooms(ID, func(Room) bool) error                       { return errNoFilters }

func (f fallback) RoomsEverNamed(name string) ([]ID, error) { return f.store.RoomsNamed(name) }
func (fallback) NamedBy(ID, string) (ID, Time, error)       { return ID{}, 0, ErrNotFound }
func (fallback) RoleChanged(_, _ ID) (Time, error)          { return 0, nil }
func (fallback) UsersNamed(string) ([]ID, error)            { return nil, nil }

func (f fallback) RoomState(id ID) (RoomState, error) {
	r, err := f.store.Room(id)
	if !errors.Is(err, ErrNotFound) {
		return RoomState{Name: r.Name, Private: r.Private}, err
	}
	if existed, err := f.store.RoomExists(id); err != nil || !existed {
		return RoomState{}, FirstError(err, ErrNotFound)
	}
	return RoomState{Deleted: 1}, nil
}

func (fallback) Index()                      {}
func (fallback) Indexed() (done, all uint64) { return 0, 0 }

func (fallback) Search(context.Context, *SearchQuery, ID) (SearchPage, error) {
	return SearchPage{}, errNoSearch
}

func (fallback) ThreadsIn(ID) ([]ID, error)                      { return nil, errNoThreads }
func (fallback) ThreadsOf(_, _ ID) ([]ID, error)                 { return nil, errNoThreads }
func (fallback) ThreadUsers(_, _ ID) ([]ID, error)               { return nil, nil }
func (fallback) Involved(_, _, _ ID) (bool, error)               { return false, errNoThreads }
func (fallback) LiveReplies(_, _ ID, _ func(Reply) bool) error   { return errNoThreads }
func (fallback) Mentions(_, _, _ ID, _ func(_, _ ID) bool) error { return errNoThreads }

func (f fallback) NewestCollapsed(room ID, limit int, reader ID) (NewestPage, error) {
	return f.store.Newest(room, limit, reader)
}

func (fallback) Writable() error                                       { return nil }
func (fallback) Present() bool                                         { return true }
func (fallback) Stand(Position)                                        {}
func (fallback) Format() int                                           { return 0 }
func (fallback) ExpiredBefore(ID) (ID, error)                          { return ID{}, nil }
func (fallback) NextExpiry(_, _ ID, _ int) (ExpiryStep, error)         { return ExpiryStep{}, errNoExpiry }
func (f fallback) UnreadAfter(room, user, _ ID) (Unread, error)        { return f.store.Unread(room, user) }
func (fallback) InvalidateMarker(_, _ ID)                              {}
func (f fallback) LastFor(room, _ ID) (ID, error)                      { return f.store.Last(room) }
func (fallback) ReactionUsers(_, _ ID, _ int) (map[string][]ID, error) { return nil, nil }
func (fallback) WinningEdit(_, _ ID) (*Edited, error)                  { return nil, nil }

func (fallback) OpenRoomsOf(_, _ ID, _ int) ([]Membership, error) { return nil, errors.ErrUnsupported }

func (fallback) ArchivedRoomsOf(ID, func(Membership, ID) (bool, error)) error {
	return errors.ErrUnsupported
}

// ProfileChanged is later than any departure, so that app mode names no former member.
func (fallback) ProfileChanged(ID) (Time, error) { return math.MaxInt64, nil }

func (f fallback) MentionsExcept(authors []ID, user, room, before ID, yield func(message, author ID) bool) error {
	return f.store.Mentions(user, room, before, func(message, author ID) bool {
		return BlockSet(authors).Has(author) || yield(message, author)
	})
}

func (f fallback) EverMembers(room ID, limit int) (users []ID, err error) {
	members, err := f.store.Members(room, ID{}, limit)
	for _, m := range members {
		users = append(users, m.ID)
	}
	return users, err
}

func (fallback) PossibleUsernames(names []string) ([]string, error) { return names, nil }

func (fallback) RoomsSetBy(context.Context, ID, func(ID, bool, bool, bool, bool)) error { return nil }

func (fallback) EachReaction(context.Context, ID, ID, func(MessageRef, ID, string)) error {
	return unsupported("listing reactions")
}
