package providers

import (
	"cmp"
	"errors"

	"github.com/klatch-chat/klatch/internal/core"
	"github.com/klatch-chat/klatch/internal/features/accounts"
	"github.com/klatch-chat/klatch/internal/lifecycle"
)

// cause is why an account is suspended, as the audit log has it.
type cause string

const (
	causeRules       cause = "rules"       // the person's claims no longer admit them
	causeRevoked     cause = "revoked"     // the provider has rejected their refresh token
	causeUnconfirmed cause = "unconfirmed" // their refresh kept failing while others succeeded
	causeNoToken     cause = "no_token"    // there is no refresh token, and they have not signed on in time
)

// deadline is when an account is suspended, unless the provider confirms it first.
type deadline struct {
	At    core.Time `json:"at"`
	Cause cause     `json:"cause"`
	// SignedOn is set if a sign-on without a refresh token began the period.
	SignedOn core.Time `json:"signed_on_at,omitzero"`
}

var (
	deadlines = core.RecordType[deadline]{Name: "provider.deadline", Owner: lifecycle.User, Personal: true}
	// loggedOut flags a user with a password whose last session from the provider the provider has ended. Without
	// a Refresher, that is the only sign that they may have left.
	loggedOut = core.RecordType[bool]{Name: "provider.ended", Owner: lifecycle.User, Personal: true}
)

// suspend ends the access of a person whom the provider no longer confirms. The last administrator keeps their
// password until there is another: a mistake in the rules must not lock everybody out.
func (s *providedSignIn) suspend(b *core.Batch, why cause) error {
	owner := core.OfUser(s.user)
	phc, _, err1 := b.Tx.Credentials(s.user)
	link, _, err2 := accounts.ProviderLinks.GetOf(b.Tx, s.user, "")
	already, _, err3 := core.Suspensions.GetOf(b.Tx, s.user, "")
	due, _, err4 := deadlines.GetOf(b.Tx, s.user, "")
	if err := cmp.Or(err1, err2, err3, err4); err != nil || already && link.Issuer != "" {
		return err // a suspended account would not count as the last administrator, and lose that role
	}
	err := cmp.Or(s.withdrawAdmin(b), grants.RemoveIn(b, owner, ""), endProvidedSignIns(s.e, b, s.user, core.ID{}))
	if err != nil || link.Issuer == "" {
		return err
	}
	switch err := accounts.LeavesAdmin(b, &core.Identity{User: s.user}, s.user); {
	case err != nil && !errors.Is(err, accounts.ErrLastAdmin):
		return err
	case err == nil || phc == "":
	case due.Cause == why:
		return nil
	default:
		return deadlines.SetIn(b, owner, "", deadline{At: b.Stamp().Time(), Cause: why})
	}
	return cmp.Or(core.Suspensions.SetIn(b, owner, "", true), deadlines.RemoveIn(b, owner, ""), accounts.EndTokens(b, s.user), announceStanding(b, s.user),
		core.AuditIn(b, core.AuditEntry{Action: "provider_suspend_user", User: s.user, Details: map[string]string{"cause": string(why)}}))
}

// reinstate ends an account's suspension, or the deadline for one. Its old tokens stay invalid.
func reinstate(b *core.Batch, user core.ID) (wasSuspended bool, _ error) {
	owner := core.OfUser(user)
	st, err := b.Tx.Standing(user)
	err = cmp.Or(err, core.Suspensions.RemoveIn(b, owner, ""), deadlines.RemoveIn(b, owner, ""), loggedOut.RemoveIn(b, owner, ""))
	if err != nil || !st.Suspended {
		return false, err
	}
	return true, announceStanding(b, user)
}

// announceStanding adds an event that sets nothing. Sessions, streams and lists of people then read the standing again.
func announceStanding(b *core.Batch, user core.ID) error {
	return b.Append(&core.Event{Kind: core.KindAccountSet, User: user, Payload: &core.AccountSet{}})
}

// unsuspended shows accounts as a sign-on leaves them.
type unsuspended struct{ core.AccountStates }

// Standing implements core.AccountStates.
func (u unsuspended) Standing(user core.ID) (core.Standing, error) {
	st, err := u.AccountStates.Standing(user)
	if st.Suspended {
		st = core.Standing{}
	}
	return st, err
}

// MayHaveLeft reports whether an active account's person could have left the provider unnoticed: no Refresher
// watches them, and they have no session or were logged out by the provider.
func MayHaveLeft(e *core.Engine, user core.ID) (bool, error) {
	phc, _, err1 := e.Store().Credentials(user)
	link, _, err2 := accounts.ProviderLinks.GetOf(e.Store(), user, "") // early releases stored none
	_, ofBackend, err3 := core.AccountSubjects.GetOf(e.Store(), user, "")
	g, _, err4 := grants.GetOf(e.Store(), user, "")
	r := core.Slot[Refresher](e).Load()
	watched := r != nil && g.Issuer == r.Issuer && g.ProviderLink == link
	if err := cmp.Or(err1, err2, err3, err4); err != nil || watched || link.Issuer == "" && (phc != "" || ofBackend) {
		return false, err
	}
	sessions, err1 := accounts.SignIns(e, e.Store(), user)
	out, _, err2 := loggedOut.GetOf(e.Store(), user, "")
	return len(sessions) == 0 || out, cmp.Or(err1, err2)
}
