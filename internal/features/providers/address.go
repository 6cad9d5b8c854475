package providers

import (
	"cmp"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/accounts"
	"github.com/klatch-chat/klatch/internal/features/email"
	"github.com/klatch-chat/klatch/internal/lifecycle"
)

// accountByAddress returns the account that a first sign-in opens by its verified address; zero if there
// is none. It passes over an account
//
//   - that has or had an identity, or belongs to a backend: providers give addresses to new people;
//   - whose address is unverified, if it has a password or has been used: its user may be somebody else.
//     An unused one has no owner yet, and the administrator has named one by the address.
//
// A mistake of the provider must not open an account of the staff. Its owner gets ErrLinkFirst, and no second account.
func (s *providedSignIn) accountByAddress(b *engine.Batch) (none engine.ID, _ error) {
	address, malformed := email.Parse(cmp.Or(s.VerifiedEmail, s.UncheckedEmail))
	if malformed != nil || s.Refusal != "" && s.invite.ID.IsZero() {
		return none, nil
	}
	user, a, err := email.Find(b.Tx, address)
	if err != nil || user.IsZero() {
		return none, err
	}
	u, err1 := b.Tx.User(user)
	phc, _, err2 := b.Tx.Credentials(user)
	_, linked, err3 := accounts.ProviderLinks.GetOf(b.Tx, user, "")
	_, ofBackend, err4 := engine.AccountSubjects.GetOf(b.Tx, user, "")
	account, err5 := b.Store().Account(user)
	claimed := phc != "" || account.LastSignIn != 0
	if err := engine.FirstError(err1, err2, err3, err4, engine.IgnoreNotFound(err5)); err != nil || linked || ofBackend || claimed && a.Verified == 0 {
		return none, err
	}
	if s.VerifiedEmail == "" {
		return none, &engine.Error{Code: engine.CodeUnavailable, Message: "an account has this address, and the provider failed to say whether it is verified: sign in again"}
	}
	if u.Staff() {
		return none, ErrLinkFirst
	}
	return user, nil
}

// ErrLinkFirst refuses the first sign-on of a person whose address is an administrator's or a moderator's.
var ErrLinkFirst = &NotAdmittedError{Reason: "an administrator's or moderator's account has this address: link it in its settings, or with klatch admin provider link"}

// namedIdentity is the identity, by FirstAccountOf, that has proved an address which an administrator gave the
// account. A thief cannot have chosen it.
var namedIdentity = engine.RecordType[engine.ID]{Name: "provider.named", Owner: lifecycle.User, Refs: lifecycle.Refs{"": lifecycle.Other}}

// admitFirst gives an identity its account: the one with its address, or a new one.
func (s *providedSignIn) admitFirst(b *engine.Batch) error {
	user, err := s.accountByAddress(b)
	if err != nil {
		return err
	}
	if user.IsZero() {
		name := engine.UsernameOf(s.Username)
		if err := accounts.CheckReserved(b, name, s.user); err == accounts.ErrNameReserved { // people may choose their name at the provider
			s.Username = accounts.DistinctName(name, s.user)
		} else if err != nil {
			return err
		}
		return s.admitNew(b)
	}
	s.user = user
	if s.foundBy, err = email.Of(b.Tx, user); err != nil {
		return err
	}
	if err := s.admitAgain(b); err != nil || s.refused != nil || s.foundBy.Source != email.FromAdmin {
		return err
	}
	return namedIdentity.SetIn(b, engine.OfUser(user), "", accounts.FirstAccountOf(s.Issuer, s.Subject))
}

// keepAddress gives the account the address that the provider has verified.
func (s *providedSignIn) keepAddress(b *engine.Batch) error {
	a, malformed := email.New(s.VerifiedEmail)
	if malformed != nil {
		return nil
	}
	a.Source = email.FromProvider
	return email.Adopt(b, s.user, a)
}
