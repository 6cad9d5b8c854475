package engine

import (
	"context"
	"fmt"
)

// Account is an account as administrators see it.
type Account struct {
	User
	Disabled   bool `json:"disabled"` // it cannot sign in, and its tokens are invalid
	Deleted    bool `json:"deleted"`  // it was deleted
	Password   bool `json:"password"` // it has a password
	CreatedAt  Time `json:"created_at"`
	LastSignIn Time `json:"last_sign_in_at,omitzero"`

	Subject string `json:"sub,omitempty"` // the subject of another backend's JWTs that sign in to it
}

// NewAccount describes an account to make. Without a Password nobody can sign in to it by
// password.
type NewAccount struct {
	Username, Password, DisplayName string
	Admin, Bot                      bool
	// Subject is the sub claim of the tokens that sign in to the account. With it, Username is
	// optional, and an account that exists is returned.
	Subject string
}

// AccountChange lists what to change of an account. Nil fields stay as they are.
type AccountChange struct {
	Username, DisplayName *string
	Password              *string // "" removes it; any change ends all sign-ins
	Admin                 *bool
	Disabled              *bool // true ends all sessions and tokens permanently, and refuses sign-ins until the account is enabled
}

// Accounts lists accounts in order of ID, starting after a given one. next is the ID to
// continue after; zero at the end.
func (e *Engine) Accounts(who *Identity, after ID, limit int) (items []Account, next ID, err error) {
	if err := e.administers(who); err != nil {
		return nil, ID{}, err
	}
	ids, err := e.store.Users(after, limit+1)
	if err != nil {
		return nil, ID{}, err
	}
	ids, next = pageOfIDs(ids, limit)
	items, err = each(ids, e.account)
	return items, next, err
}

// Account returns one account.
func (e *Engine) Account(who *Identity, user ID) (Account, error) {
	if err := e.administers(who); err != nil {
		return Account{}, err
	}
	return e.account(user)
}

// AddAccount creates an account.
func (e *Engine) AddAccount(ctx context.Context, who *Identity, n NewAccount) (Account, Receipt, error) {
	if err := e.administers(who); err != nil {
		return Account{}, Receipt{}, err
	}
	if n.Subject != "" {
		return e.addSubject(ctx, who, n)
	}
	n.Username, n.DisplayName = nameAsTyped(n.Username, n.DisplayName)
	err := firstError(checkUsername(n.Username), checkDisplayName(n.DisplayName))
	if err == nil {
		err = nameFree(e.store, n.Username) // before the expensive hash
	}
	p := &UserCreated{Username: n.Username, DisplayName: n.DisplayName, Admin: n.Admin, Bot: n.Bot}
	if err == nil && n.Password != "" {
		p.Password, err = e.hashed(n.Password)
	}
	if err != nil {
		return Account{}, Receipt{}, err
	}
	var id ID
	receipt, err := e.manage(ctx, who, writeOverhead, func(b *batch) error {
		if err := nameFree(b.tx, n.Username); err != nil {
			return err
		}
		has, err := b.tx.HasAdmin()
		if err != nil {
			return err
		}
		s := b.stamp()
		id = b.id(s)
		err = b.append(&Event{Stamp: s, Kind: KindUserCreated, User: id, Payload: p})
		switch {
		case err != nil || n.Bot:
			return err
		case n.Admin && !has:
			return b.welcomeFirst(id)
		}
		return b.welcome(id)
	})
	return e.accounted(id, receipt, err)
}

func (e *Engine) hashed(password string) (string, error) {
	if err := checkPassword(password); err != nil {
		return "", err
	}
	return e.passwords.hash(password)
}

// accounted returns an account as it is after a write.
func (e *Engine) accounted(user ID, receipt Receipt, err error) (Account, Receipt, error) {
	if err != nil {
		return Account{}, Receipt{}, err
	}
	a, err := e.account(user)
	return a, receipt, err
}

var (
	errLastAdmin = &Error{Code: CodeConflict, Message: "this is the last administrator; make another one first"}
	errDeleted   = &Error{Code: CodeConflict, Message: "the account is deleted"}
)

// ChangeAccount changes an account. Only the operator can disable the last administrator or
// take the role away from them.
func (e *Engine) ChangeAccount(ctx context.Context, who *Identity, user ID, c AccountChange) (Account, Receipt, error) {
	if err := e.administers(who); err != nil {
		return Account{}, Receipt{}, err
	}
	if _, err := e.store.User(user); err != nil {
		return Account{}, Receipt{}, err
	}
	if c.Username != nil {
		name := NormalName(*c.Username)
		c.Username = &name
	}
	p, err := e.accountUpdate(c)
	if err != nil {
		return Account{}, Receipt{}, err
	}
	receipt, err := e.manage(ctx, who, writeOverhead, func(b *batch) error {
		if err := b.mayChange(who, user, c); err != nil {
			return err
		}
		if *p != (UserUpdated{}) {
			if err := b.append(&Event{Kind: KindUserUpdated, User: user, Payload: p}); err != nil {
				return err
			}
		}
		if c.Admin != nil { // a role that a person has set is no longer the provider's to withdraw
			if err := providerAdmin.remove(b, ofUser(user), ""); err != nil {
				return err
			}
		}
		if c.DisplayName != nil && e.Tuning().External != nil {
			if err := b.namedByAdministrator(user); err != nil {
				return err
			}
		}
		if c.Disabled == nil {
			return nil
		}
		err := b.append(&Event{Kind: KindAccountSet, User: user, Payload: &AccountSet{Disabled: c.Disabled, By: who.User}})
		if err == nil && *c.Disabled && p.Password == nil {
			err = b.endTokens(user)
		}
		return err
	})
	return e.accounted(user, receipt, err)
}

// accountUpdate checks a change and hashes its password.
func (e *Engine) accountUpdate(c AccountChange) (*UserUpdated, error) {
	p := &UserUpdated{Username: c.Username, DisplayName: c.DisplayName, Admin: c.Admin, Password: c.Password}
	if c.Username != nil {
		if err := checkUsername(*c.Username); err != nil {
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
	phc, err := e.hashed(*c.Password)
	p.Password = &phc
	return p, err
}

// mayChange checks, in the committer, that a change is allowed.
func (b *batch) mayChange(who *Identity, user ID, c AccountChange) error {
	u, err := b.tx.User(user)
	if err != nil {
		return err
	}
	if st, err := b.tx.Standing(user); err != nil || st.Deleted {
		return firstError(err, errDeleted)
	}
	if user == systemUser && c != (AccountChange{Username: c.Username, DisplayName: c.DisplayName}) {
		return errSystemUser
	}
	if c.Username != nil && *c.Username != u.Username {
		if err := nameFree(b.tx, *c.Username); err != nil {
			return err
		}
	}
	if (c.Admin != nil && !*c.Admin) || (c.Disabled != nil && *c.Disabled) {
		return b.leavesAdmin(who, user)
	}
	return nil
}

// leavesAdmin refuses an administrator's change that would leave no administrator. Two
// nodes without contact may still remove two administrators at once; the operator can
// repair that.
func (b *batch) leavesAdmin(who *Identity, user ID) error {
	u, err := b.tx.User(user)
	if err != nil || who.Operator || !u.Admin() {
		return err
	}
	st, err := b.tx.Standing(user)
	if err != nil || st.Disabled {
		return err
	}
	n, err := b.tx.Admins()
	if err == nil && n <= 1 {
		err = errLastAdmin
	}
	return err
}

// leavesAtOnce is how many memberships of a deleted user one write ends.
const leavesAtOnce = 200

// DeleteAccount deletes an account permanently. Its name becomes free, and its sign-ins and
// memberships end. Its messages stay: Purge deletes them. If a deletion is interrupted,
// repeat it.
func (e *Engine) DeleteAccount(ctx context.Context, who *Identity, user ID) (Receipt, error) {
	return e.deleteAccount(ctx, who, user, false)
}

// DeleteAccountAndMessages is DeleteAccount, and also stores a job with which the nodes of klatch
// delete the account's messages in the background. The account may already be deleted.
func (e *Engine) DeleteAccountAndMessages(ctx context.Context, who *Identity, user ID) (Receipt, error) {
	return e.deleteAccount(ctx, who, user, true)
}

// deletion is what remains to be done after an account is deleted. Package moderation does it.
type deletion struct {
	User     ID   `json:"user"`
	Messages bool `json:"messages,omitempty"` // otherwise only its memberships
	At       Time `json:"at"`
}

var deletions = RecordType[deletion]{Name: RecordDeletion}

func (e *Engine) deleteAccount(ctx context.Context, who *Identity, user ID, messages bool) (Receipt, error) {
	if err := e.administers(who); err != nil {
		return Receipt{}, err
	}
	if _, err := e.store.User(user); err != nil {
		return Receipt{}, err
	}
	if user == systemUser {
		return Receipt{}, errSystemUser
	}
	rooms, err := e.store.RoomsOf(user, ID{}, 1)
	if err != nil {
		return Receipt{}, err
	}
	receipt, err := e.manage(ctx, who, writeOverhead, func(b *batch) error {
		st, err := b.tx.Standing(user)
		if err == nil && !st.Deleted {
			if err = b.leavesAdmin(who, user); err == nil {
				err = b.append(&Event{Kind: KindAccountSet, User: user, Payload: &AccountSet{Deleted: true, By: who.User}})
			}
			if err == nil {
				err = b.eraseLink(user)
			}
		}
		if err != nil || !messages && (st.Deleted || len(rooms) == 0) {
			return err
		}
		key := user.String()
		if messages {
			key += "/messages" // so that another node's job without them cannot replace it
		}
		return deletions.set(b, ofServer, key, deletion{user, messages, Time(e.now().UnixMilli())})
	})
	for more := true; err == nil && more; {
		receipt, more, err = e.leaveSome(ctx, who, user, receipt)
	}
	return receipt, err
}

// leaveSome ends some of a user's memberships. more reports that there may be others.
func (e *Engine) leaveSome(ctx context.Context, who *Identity, user ID, before Receipt) (_ Receipt, more bool, err error) {
	ms, err := e.store.RoomsOf(user, ID{}, leavesAtOnce)
	if err != nil || len(ms) == 0 {
		return before, false, err
	}
	receipt, err := e.writeSized(ctx, len(ms)*writeOverhead, func(b *batch) error {
		for _, m := range ms {
			if err := b.append(&Event{Kind: KindMemberSet, Room: m.Room, User: user, Payload: &MemberSet{By: who.User}}); err != nil {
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
