// Package accounts registers users, signs them in and out, and lets administrators manage their
// accounts. The engine verifies tokens.
package accounts

import (
	"context"
	"fmt"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/features/email"
	"github.com/klatch-chat/klatch/internal/features/formernames"
	"github.com/klatch-chat/klatch/internal/lib/turns"
	"github.com/klatch-chat/klatch/internal/lifecycle"
)

// errSystemUser refuses other changes of that account than of its names.
var errSystemUser = &engine.Error{Code: engine.CodeConflict, Message: "this account is the author of system messages: only its names can change"}

// NewAccount describes an account to make. Without a Password nobody can sign in to it by
// password.
type NewAccount struct {
	Username, Password, DisplayName string
	Admin, Bot                      bool
	// Subject is the sub claim of the tokens that sign in to the account. With it, Username is
	// optional, and an account that exists is returned.
	Subject string

	guest, moderator bool
}

// AccountChange lists what to change of an account. Nil fields stay as they are.
type AccountChange struct {
	Username, DisplayName *string
	Password              *string // "" removes it; any change ends all sign-ins
	Admin                 *bool
	Disabled              *bool // true ends all sessions and tokens permanently, and refuses sign-ins until the account is enabled

	guest     *bool
	moderator bool // needs Admin, as false
}

// List lists accounts in order of ID, starting after a given one. next is the ID to
// continue after; zero at the end.
func List(e *engine.Engine, who *engine.Identity, after engine.ID, limit int) (items []engine.Account, next engine.ID, err error) {
	if err := e.Administers(who); err != nil {
		return nil, engine.ID{}, err
	}
	ids, err := e.Store().Users(after, limit+1)
	if err != nil {
		return nil, engine.ID{}, err
	}
	ids, next = feature.PageOfIDs(ids, limit)
	items, err = engine.Each(ids, e.LoadAccount)
	return items, next, err
}

// Get returns one account.
func Get(e *engine.Engine, who *engine.Identity, user engine.ID) (engine.Account, error) {
	if err := e.Administers(who); err != nil {
		return engine.Account{}, err
	}
	return e.LoadAccount(user)
}

// AddAccount creates an account.
func AddAccount(ctx context.Context, e *engine.Engine, who *engine.Identity, n NewAccount) (engine.Account, engine.Receipt, error) {
	if err := e.Administers(who); err != nil {
		return engine.Account{}, engine.Receipt{}, err
	}
	if n.moderator {
		if err := e.MayHaveModerators(); err != nil {
			return engine.Account{}, engine.Receipt{}, err
		}
	}
	if n.Subject != "" {
		return addSubject(ctx, e, who, n)
	}
	if err := n.Normalize(); err != nil {
		return engine.Account{}, engine.Receipt{}, err
	}
	err := engine.NameFree(e.Store(), n.Username) // before the expensive hash
	var hash string
	if err == nil && n.Password != "" {
		hash, err = hashed(turns.As(ctx, who.User), e, n.Password)
	}
	if err != nil {
		return engine.Account{}, engine.Receipt{}, err
	}
	var id engine.ID
	receipt, err := e.Manage(ctx, who, engine.WriteOverhead, func(b *engine.Batch) (err error) {
		id, err = CreateIn(e, b, who.User, n, hash)
		return err
	})
	return accounted(e, id, receipt, err)
}

func hashed(ctx context.Context, e *engine.Engine, password string) (string, error) {
	if err := checkPassword(password); err != nil {
		return "", err
	}
	return e.Passwords().Hash(ctx, password)
}

// accounted returns an account as it is after a write.
func accounted(e *engine.Engine, user engine.ID, receipt engine.Receipt, err error) (engine.Account, engine.Receipt, error) {
	if err != nil {
		return engine.Account{}, engine.Receipt{}, err
	}
	a, err := e.LoadAccount(user)
	return a, receipt, err
}

var (
	ErrLastAdmin = &engine.Error{Code: engine.CodeConflict, Message: "this is the last administrator; make another one first"}
)

// ChangeAccount changes an account. Only the operator can disable the last administrator or
// take the role away from them.
func ChangeAccount(ctx context.Context, e *engine.Engine, who *engine.Identity, user engine.ID, c AccountChange) (engine.Account, engine.Receipt, error) {
	if err := e.Administers(who); err != nil {
		return engine.Account{}, engine.Receipt{}, err
	}
	if _, err := e.Store().User(user); err != nil {
		return engine.Account{}, engine.Receipt{}, err
	}
	if c.moderator {
		if err := e.MayHaveModerators(); err != nil {
			return engine.Account{}, engine.Receipt{}, err
		}
	}
	if c.Username != nil {
		name := engine.NormalName(*c.Username)
		c.Username = &name
	}
	p, err := accountUpdate(turns.As(ctx, who.User), e, c)
	if err != nil {
		return engine.Account{}, engine.Receipt{}, err
	}
	defer email.Watch(ctx, e, user, passwordWay, email.WaysIn)()
	receipt, err := e.Manage(ctx, who, engine.WriteOverhead, func(b *engine.Batch) error {
		if err := mayChange(b, who, user, c); err != nil {
			return err
		}
		if u, err := b.Tx.User(user); err == nil && c.Username != nil && *c.Username != u.Username {
			if err := engine.FirstError(formernames.Remember(b, u), formernames.Reserve(b, u)); err != nil {
				return err
			}
		}
		if err := dropChosenAddress(b, user, c); err != nil {
			return err
		}
		if *p != (engine.UserUpdated{}) {
			if err := updateUser(b, user, *p); err != nil {
				return err
			}
		}
		if c.moderator {
			if err := b.MakeModerator(user); err != nil {
				return err
			}
		}
		if c.Admin != nil { // a role that a person has set is no longer the provider's to withdraw
			if err := ProviderAdmin.RemoveIn(b, engine.OfUser(user), ""); err != nil {
				return err
			}
			if err := b.EndProbation(user); err != nil {
				return err
			}
		}
		if c.DisplayName != nil && e.Tuning().External != nil {
			if err := b.NamedByAdministrator(user); err != nil {
				return err
			}
		}
		err := changeStanding(e, b, user, who.User, c)
		if err == nil && c.Disabled != nil && *c.Disabled && p.Password == nil {
			err = EndTokens(b, user)
		}
		return err
	})
	return accounted(e, user, receipt, err)
}

// accountUpdate checks a change and hashes its password.
func accountUpdate(ctx context.Context, e *engine.Engine, c AccountChange) (*engine.UserUpdated, error) {
	p := &engine.UserUpdated{Username: c.Username, DisplayName: c.DisplayName, Admin: c.Admin, Password: c.Password}
	if c.Username != nil {
		if err := engine.CheckUsername(*c.Username); err != nil {
			return nil, err
		}
	}
	if c.DisplayName != nil {
		if err := checkDisplayName(*c.DisplayName); err != nil {
			return nil, err
		}
	}
	if c.Password == nil || *c.Password == "" {
		return p, nil
	}
	phc, err := hashed(ctx, e, *c.Password)
	p.Password = &phc
	return p, err
}

// mayChange checks, in the committer, that a change is allowed.
func mayChange(b *engine.Batch, who *engine.Identity, user engine.ID, c AccountChange) error {
	u, err := b.Tx.User(user)
	if err != nil {
		return err
	}
	if st, err := b.Tx.Standing(user); err != nil || st.Deleted {
		return engine.FirstError(err, engine.ErrDeleted)
	}
	if user == engine.SystemUserID && c != (AccountChange{Username: c.Username, DisplayName: c.DisplayName}) {
		return errSystemUser
	}
	if c.Username != nil && *c.Username != u.Username {
		if err := engine.NameFree(b.Tx, *c.Username); err != nil {
			return err
		}
	}
	if (c.Admin != nil && !*c.Admin) || (c.Disabled != nil && *c.Disabled) {
		return LeavesAdmin(b, who, user)
	}
	return nil
}

// LeavesAdmin refuses an administrator's change that would leave no administrator. Two
// nodes without contact may still remove two administrators at once; the operator can
// repair that.
func LeavesAdmin(b *engine.Batch, who *engine.Identity, user engine.ID) error {
	return leavesAdmin(b.Store(), b.Tx, who, user)
}

// leavesAdmin is LeavesAdmin in the state of in. It only lists users from store.
func leavesAdmin(store engine.Store, in engine.Reader, who *engine.Identity, user engine.ID) error {
	u, err := in.User(user)
	if err != nil || who.Operator || !u.Admin() {
		return err
	}
	st, err := in.Standing(user)
	if err != nil || st.Disabled {
		return err
	}
	n, err := in.Admins()
	if err == nil && n <= 1 {
		err = ErrLastAdmin
	}
	if err == nil && who.User == user && !u.Bot {
		err = findOtherAdmin(store, in, user, n-1)
	}
	return err
}

// findOtherAdmin returns ErrLastAdmin if a user's fellow administrators, whose number is given, are all bots:
// nobody could sign in to the administration area.
func findOtherAdmin(store engine.Store, in engine.Reader, user engine.ID, others int) error {
	for after := (engine.ID{}); others > 0; {
		page, err := store.Users(after, engine.MaxPage)
		if err != nil || len(page) == 0 {
			return engine.FirstError(err, ErrLastAdmin)
		}
		for _, after = range page {
			u, err := in.User(after)
			if err == nil && (!u.Admin() || after == user) {
				continue
			}
			switch standing, failed := in.Standing(after); {
			case err != nil || failed != nil:
				return engine.FirstError(err, failed)
			case standing.Disabled || standing.Deleted:
			case u.Bot:
				others--
			default:
				return nil
			}
		}
	}
	return ErrLastAdmin
}

// leavesAtOnce is how many memberships of a deleted user one write ends.
const leavesAtOnce = 200

// DeleteAccount deletes an account permanently. Its name becomes free, and its sign-ins and
// memberships end. Its messages stay: Purge deletes them. If a deletion is interrupted,
// repeat it.
func DeleteAccount(ctx context.Context, e *engine.Engine, who *engine.Identity, user engine.ID) (engine.Receipt, error) {
	return deleteAccount(ctx, e, who, user, false)
}

// DeleteAccountAndMessages is DeleteAccount, and also stores a job with which the nodes of klatch
// delete the account's messages in the background. The account may already be deleted.
func DeleteAccountAndMessages(ctx context.Context, e *engine.Engine, who *engine.Identity, user engine.ID) (engine.Receipt, error) {
	return deleteAccount(ctx, e, who, user, true)
}

// Deletion is what remains to be done after an account is deleted. Package moderation does it.
type Deletion struct {
	User     engine.ID   `json:"user"`
	Messages bool        `json:"messages,omitempty"` // otherwise only its memberships
	At       engine.Time `json:"at"`
}

// RecordDeletion holds the jobs that finish the deletion of accounts.
const RecordDeletion = "server.deletion"

// Deletions has those jobs.
var Deletions = engine.RecordType[Deletion]{
	Name: RecordDeletion, Owner: lifecycle.Server, Key: lifecycle.Key{lifecycle.WeakUser},
	Refs: lifecycle.Refs{"user": lifecycle.WeakUser},
}

func deleteAccount(ctx context.Context, e *engine.Engine, who *engine.Identity, user engine.ID, messages bool) (engine.Receipt, error) {
	if err := e.Administers(who); err != nil {
		return engine.Receipt{}, err
	}
	return deleteAfter(ctx, e, who, user, messages, func(b *engine.Batch) error { return e.AdministersIn(b.Tx, who) })
}

// DeleteOwnAccount deletes the caller's account. before adds events to the same write.
func DeleteOwnAccount(ctx context.Context, e *engine.Engine, who *engine.Identity, messages bool, before func(*engine.Batch) error) (engine.Receipt, error) {
	return deleteAfter(ctx, e, who, who.User, messages, func(b *engine.Batch) error {
		if err := engine.FirstError(e.CheckAccountIn(b.Tx, who.User), LeavesAdmin(b, who, who.User)); err != nil {
			return err
		}
		if err := before(b); err != nil || !messages {
			return err
		}
		return feature.Withdraw(e, b, who.User, engine.ID{})
	})
}

// deleteAfter deletes an account if admit, which runs in the committer, succeeds.
func deleteAfter(ctx context.Context, e *engine.Engine, who *engine.Identity, user engine.ID, messages bool, admit func(*engine.Batch) error) (engine.Receipt, error) {
	if _, err := e.Store().User(user); err != nil {
		return engine.Receipt{}, err
	}
	if user == engine.SystemUserID {
		return engine.Receipt{}, errSystemUser
	}
	rooms, err := e.Store().RoomsOf(user, engine.ID{}, 1)
	if err != nil {
		return engine.Receipt{}, err
	}
	receipt, err := e.Write(ctx, func(b *engine.Batch) error {
		if err := admit(b); err != nil {
			return err
		}
		st, err := b.Tx.Standing(user)
		if err == nil && !st.Deleted {
			if err = LeavesAdmin(b, who, user); err == nil {
				err = b.Append(&engine.Event{Kind: engine.KindAccountSet, User: user, Payload: &engine.AccountSet{Deleted: true, By: who.User}})
			}
			if err == nil {
				err = eraseLink(b, user)
			}
		}
		if err != nil || !messages && (st.Deleted || len(rooms) == 0) {
			return err
		}
		key := user.String()
		if messages {
			key += "/messages" // so that another node's job without them cannot replace it
		}
		return Deletions.SetIn(b, engine.OfServer, key, Deletion{user, messages, engine.Time(e.Now().UnixMilli())})
	})
	for more := true; err == nil && more; {
		receipt, more, err = LeaveSome(ctx, e, who, user, receipt)
	}
	return receipt, err
}

// LeaveSome ends some of a user's memberships. more reports that there may be others.
func LeaveSome(ctx context.Context, e *engine.Engine, who *engine.Identity, user engine.ID, before engine.Receipt) (_ engine.Receipt, more bool, err error) {
	ms, err := e.Store().RoomsOf(user, engine.ID{}, leavesAtOnce)
	if err != nil || len(ms) == 0 {
		return before, false, err
	}
	receipt, err := e.WriteSized(ctx, len(ms)*engine.WriteOverhead, func(b *engine.Batch) error {
		for _, m := range ms {
			if err := b.Append(&engine.Event{Kind: engine.KindMemberSet, Room: m.Room, User: user, Payload: &engine.MemberSet{By: who.User}}); err != nil {
				return err
			}
		}
		return nil
	})
	if err != nil {
		return before, false, fmt.Errorf("end memberships: %w", err)
	}
	return receipt, len(ms) == leavesAtOnce, nil
}

// AccountsNamed finds accounts by name, as FindPeople does, and disabled ones too.
func AccountsNamed(e *engine.Engine, who *engine.Identity, text string, limit int) ([]engine.Account, error) {
	if err := e.Administers(who); err != nil {
		return nil, err
	}
	ids, err := e.IDsNamed(text, limit)
	if err != nil {
		return nil, err
	}
	return engine.Each(ids, e.LoadAccount)
}
