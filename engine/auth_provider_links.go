package engine

import (
	"context"
	"errors"
	"time"
)

// An identity is a provider's issuer and subject. It opens at most one account, and an account has at
// most one identity.
//
// The account's own record, providerLink, decides. Two ways lead to the accounts worth asking:
//   - An account that a sign-in creates has an ID derived from the identity, so that two nodes create
//     the same one. Without a record it belongs to that identity: earlier versions stored none. If it
//     was linked elsewhere since, the identity's next account has an ID derived from that one's.
//   - providerIndex finds every other account. Its entries are never removed: a stale one leads to an
//     account whose record disagrees.
//
// A deleted account keeps its person out with a hash of the subject, which may be an e-mail address.
//
// Nodes without contact may link one identity to two accounts. The later entry of the index wins.
var (
	providerLink  = RecordType[ProviderLink]{Name: "provider.link"} // of a user
	providerIndex = RecordType[ID]{Name: "provider.index"}          // of the server, by firstAccountOf
)

// ProviderLink is the identity at a provider that opens an account. In a response both fields are
// empty if the account has no link. An account from before an upgrade gets one at its next sign-in.
type ProviderLink struct {
	Issuer  string `json:"issuer" schema:"maxLength=255"`  // the provider's iss
	Subject string `json:"subject" schema:"maxLength=255"` // the person's sub
}

func checkIdentity(issuer, subject string) error {
	return firstError(checkText("issuer", issuer, 1, maxSubject), checkText("subject", subject, 1, maxSubject))
}

func firstAccountOf(issuer, subject string) ID { return DerivedID("user of "+issuer, subject) }

// erased returns what remains of a link when its account is deleted.
func (l ProviderLink) erased() ProviderLink {
	return ProviderLink{l.Issuer, "~" + firstAccountOf(l.Issuer, l.Subject).String()}
}

// is reports whether a stored link is that of an identity.
func (l ProviderLink) is(identity ProviderLink) bool { return l == identity || l == identity.erased() }

// eraseLink is called in the write that deletes an account.
func (b *batch) eraseLink(user ID) error {
	link, _, err := providerLink.get(b.tx, user, "")
	if err != nil || link.Subject == "" {
		return err
	}
	return providerLink.set(b, ofUser(user), "", link.erased())
}

// accountOf returns the account that an identity opens, also by a former issuer. If there is none, user
// is the ID to create it with. A deleted account counts only if there is no other: it keeps its person out.
func accountOf(in interface {
	Reader
	accounts
}, issuer, subject string) (user ID, exists bool, err error) {
	issuers, err := issuerAndFormer(in, issuer)
	if err != nil {
		return user, false, err
	}
	for i, issuer := range issuers {
		id, found, err := linkedAccount(in, ProviderLink{issuer, subject})
		if err != nil {
			return id, false, err
		}
		if found {
			if st, err := in.Standing(id); err != nil || !st.Deleted {
				return id, true, err
			}
		}
		if found || i == 0 {
			user, exists = id, found
		}
	}
	return user, exists, nil
}

// linkedAccount is accountOf for one issuer.
func linkedAccount(in Reader, identity ProviderLink) (user ID, exists bool, err error) {
	first := firstAccountOf(identity.Issuer, identity.Subject)
	user, found, err := providerIndex.get(in, ID{}, first.String())
	if err != nil {
		return user, false, err
	}
	if found {
		if link, _, err := providerLink.get(in, user, ""); err != nil || link.is(identity) {
			return user, true, err
		}
	}
	for user = first; ; user = DerivedID("user after", user.String()) {
		if _, err := in.User(user); errors.Is(err, ErrNotFound) {
			return user, false, nil
		} else if err != nil {
			return user, false, err
		}
		if link, found, err := providerLink.get(in, user, ""); err != nil || !found || link.is(identity) {
			return user, true, err
		}
	}
}

// link makes an identity open an account. It writes only what differs.
func (b *batch) link(user ID, issuer, subject string) error {
	identity, first := ProviderLink{issuer, subject}, firstAccountOf(issuer, subject)
	had, _, err := providerLink.get(b.tx, user, "")
	if err == nil && had != identity {
		err = providerLink.set(b, ofUser(user), "", identity)
	}
	if err != nil {
		return err
	}
	indexed, found, err := providerIndex.get(b.tx, ID{}, first.String())
	if err != nil || indexed == user || !found && user == first {
		return err
	}
	return providerIndex.set(b, ofServer, first.String(), user)
}

// ErrIdentityTaken is the cause of the conflict when an identity opens another account already.
var ErrIdentityTaken = errors.New("the identity opens another account")

// mayLink refuses to link an identity that opens another account, or an account that is not a person's.
func (b *batch) mayLink(user ID, issuer, subject string) error {
	u, err1 := b.tx.User(user)
	st, err2 := b.tx.Standing(user)
	holder, taken, err3 := accountOf(b.tx, issuer, subject)
	switch err := firstError(err1, err2, err3); {
	case err != nil:
		return err
	case st.Deleted:
		return errDeleted
	case u.Bot:
		return &Error{Code: CodeConflict, Message: "a bot cannot sign in at a provider"}
	case !taken || holder == user:
		return nil
	}
	if st, err := b.tx.Standing(holder); err != nil || st.Deleted {
		return err
	}
	return &Error{Code: CodeConflict, Message: "this identity opens the account " + holder.String() + ": unlink or delete that one first", Err: ErrIdentityTaken}
}

// unlink stores the zero link, because an account without a record may belong to the identity that its
// ID is derived from. The provider can then neither withdraw a role nor end a session, so both happen
// now, except for the caller's own session.
func (e *Engine) unlink(b *batch, who *Identity, user ID) error {
	if err := b.withdrawProvidedAdmin(who, user); err != nil {
		return err
	}
	if err := providerLink.set(b, ofUser(user), "", ProviderLink{}); err != nil {
		return err
	}
	if err := providerGuest.remove(b, ofUser(user), ""); err != nil {
		return err
	}
	return e.endProvidedSignIns(b, user, who.Token)
}

// OwnProviderLink is how the caller can sign in.
type OwnProviderLink struct {
	Linked   bool `json:"linked"`   // an identity at the provider opens the account
	Password bool `json:"password"` // the account has a password, which linking and unlinking need
}

// MyProviderLink returns how the caller can sign in.
func (e *Engine) MyProviderLink(who *Identity) (OwnProviderLink, error) {
	link, _, err1 := providerLink.get(e.store, who.User, "")
	phc, _, err2 := e.store.Credentials(who.User)
	return OwnProviderLink{Linked: link.Issuer != "", Password: phc != ""}, firstError(err1, err2)
}

// provesPassword checks the caller's password, and returns its version. A stolen session must not
// become a permanent way in, and people who unlink must have another way in.
func (e *Engine) provesPassword(who *Identity, password string) (checked ID, err error) {
	phc, checked, err := e.store.Credentials(who.User)
	switch {
	case err != nil:
	case phc == "" || who.Token.IsZero():
		err = &Error{Code: CodeConflict, Message: "this needs a sign-in to an account with a password: ask an administrator for a link to set one"}
	case len(password) > maxPasswordLen || !e.passwords.check(password, phc):
		err = errCurrentPassword
	}
	return checked, err
}

const (
	useProviderLink tokenUse = "provider-link" // its claim By is the session that asked for it

	linkTicketLifetime = 10 * time.Minute
)

// ProviderLinkTicket returns the ticket that LinkProvided needs. It is valid only together with the
// caller's session, so nobody can make another person's browser complete it.
func (e *Engine) ProviderLinkTicket(who *Identity, password string) (string, error) {
	if _, err := e.provesPassword(who, password); err != nil {
		return "", err
	}
	return e.signToken(claims{ID: e.tokenID(), Use: useProviderLink, User: who.User, By: who.Token, Expires: e.now().Add(linkTicketLifetime).UTC()}), nil
}

// LinkProvided makes the identity of p open the caller's account, in place of any other. The error is a
// *NotAdmittedError if p has a Refusal, and matches ErrIdentityTaken if p has another account.
func (e *Engine) LinkProvided(ctx context.Context, who *Identity, ticket string, p ProvidedUser) (Receipt, error) {
	c, err := e.openTokenOf(ctx, ticket, useProviderLink)
	if err != nil || c.User != who.User || c.By != who.Token {
		return Receipt{}, &Error{Code: CodeForbidden, Message: "another session began to link the provider, or more than ten minutes ago", Err: err}
	}
	if err := checkIdentity(p.Issuer, p.Subject); err != nil {
		return Receipt{}, err
	}
	if p.Refusal != "" {
		return Receipt{}, &NotAdmittedError{Reason: p.Refusal}
	}
	return e.write(ctx, func(b *batch) error { return e.relink(b, who, who.User, ProviderLink{p.Issuer, p.Subject}) })
}

// relink links an account. If that replaces another identity, the sessions of that one end.
func (e *Engine) relink(b *batch, who *Identity, user ID, to ProviderLink) error {
	holder, _, err := accountOf(b.tx, to.Issuer, to.Subject)
	if err := firstError(err, b.mayLink(user, to.Issuer, to.Subject)); err != nil {
		return err
	}
	if err := b.link(user, to.Issuer, to.Subject); err != nil || holder == user {
		return err
	}
	return e.endProvidedSignIns(b, user, who.Token)
}

// UnlinkMe removes the caller's link. It needs their password, which is then their only way in.
func (e *Engine) UnlinkMe(ctx context.Context, who *Identity, password string) (Receipt, error) {
	checked, err := e.provesPassword(who, password)
	if err != nil {
		return Receipt{}, err
	}
	return e.write(ctx, func(b *batch) error {
		if err := b.passwordIs(who.User, checked); err != nil {
			return err
		}
		return e.unlink(b, who, who.User)
	})
}

// ProviderLinkOf returns the identity that opens an account.
func (e *Engine) ProviderLinkOf(who *Identity, user ID) (ProviderLink, error) {
	if err := e.managesUser(who, user); err != nil {
		return ProviderLink{}, err
	}
	link, _, err := providerLink.get(e.store, user, "")
	return link, err
}

// LinkAccount makes an identity open an account, in place of any other.
func (e *Engine) LinkAccount(ctx context.Context, who *Identity, user ID, to ProviderLink) (Receipt, error) {
	if err := firstError(e.managesUser(who, user), checkIdentity(to.Issuer, to.Subject)); err != nil {
		return Receipt{}, err
	}
	return e.manage(ctx, who, writeOverhead, func(b *batch) error { return e.relink(b, who, user, to) })
}

// UnlinkAccount removes an account's link, also of a deleted one. The identity gets a new account at
// its next sign-in.
func (e *Engine) UnlinkAccount(ctx context.Context, who *Identity, user ID) (Receipt, error) {
	if err := e.managesUser(who, user); err != nil {
		return Receipt{}, err
	}
	return e.manage(ctx, who, writeOverhead, func(b *batch) error { return e.unlink(b, who, user) })
}
