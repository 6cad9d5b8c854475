package providers

import (
	"cmp"
	"errors"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/accounts"
	"github.com/klatch-chat/klatch/internal/lifecycle"
)

// maxPause is how long a suspension keeps what a person has set up: grants to MCP clients, and scheduled messages.
const maxPause = 30 * 24 * time.Hour

// deadline is when an account loses something, unless the provider confirms it first.
type deadline struct {
	At    engine.Time `json:"at"` // for a suspended account: of the next check
	Cause cause       `json:"cause"`
	// Since is when a check first found the cause. It is zero while the account only waits for a sign-on.
	Since engine.Time `json:"since,omitzero"`
	// SignedOn is set if a sign-on without a refresh token began the period.
	SignedOn engine.Time `json:"signed_on_at,omitzero"`
	// Suspended is when a pause began. Releases up to v0.6.0 keep no deadline for a suspended account, and have
	// ended its tokens, as endPause does.
	Suspended engine.Time `json:"suspended_at,omitzero"`
}

var (
	deadlines = engine.RecordType[deadline]{Name: "provider.deadline", Owner: lifecycle.User, Personal: true}
	// loggedOut flags a user with a password whose last session from the provider the provider has ended. Without
	// a Refresher, that is the only sign that they may have left.
	loggedOut = engine.RecordType[bool]{Name: "provider.ended", Owner: lifecycle.User, Personal: true}
)

// suspend ends the access of a person whom the provider no longer confirms. The last administrator keeps their
// password until there is another: a mistake in the rules must not lock everybody out.
func (s *providedSignIn) suspend(b *engine.Batch, why cause) error {
	owner := engine.OfUser(s.user)
	phc, _, err1 := b.Tx.Credentials(s.user)
	link, _, err2 := accounts.ProviderLinks.GetOf(b.Tx, s.user, "")
	already, _, err3 := engine.Suspensions.GetOf(b.Tx, s.user, "")
	if err := cmp.Or(err1, err2, err3); err != nil || already && link.Issuer != "" {
		return err // a suspended account would not count as the last administrator, and lose that role
	}
	if err := s.withdrawAdmin(b); err != nil {
		return err
	}
	if link.Issuer == "" {
		return endProvidedSignIns(s.e, b, s.user, engine.ID{})
	}
	now := engine.Time(s.e.Now().UnixMilli())
	next := deadline{At: now + engine.Time(unknownGrace.Milliseconds()), Cause: why, Since: now}
	last := accounts.LeavesAdmin(b, &engine.Identity{User: s.user}, s.user)
	if last != nil && !errors.Is(last, accounts.ErrLastAdmin) {
		return last
	}
	if last != nil && phc != "" {
		if err := endProvidedSignIns(s.e, b, s.user, engine.ID{}); err != nil {
			return err
		}
		return deadlines.SetIn(b, owner, "", next)
	}
	if err := endSessions(s.e, b, s.user); err != nil {
		return err
	}
	next.At, next.Suspended = now, now
	if err := deadlines.SetIn(b, owner, "", next); err != nil {
		return err
	}
	if err := engine.Suspensions.SetIn(b, owner, "", true); err != nil {
		return err
	}
	if err := announceStanding(b, s.user); err != nil {
		return err
	}
	s.suspended = true
	return engine.AuditIn(b, engine.AuditEntry{Action: "provider_suspend_user", User: s.user, Details: map[string]string{"cause": string(why)}})
}

// endSessions ends a user's sessions, and leaves their grants to MCP clients. accounts.EndTokens would end those
// too, and their scheduled messages.
func endSessions(e *engine.Engine, b *engine.Batch, user engine.ID) error {
	list, err := accounts.SignIns(e, b.Tx, user)
	if err != nil {
		return err
	}
	oldestKept := b.Id(b.Stamp())
	for _, signIn := range list {
		_, isGrant, err := accounts.Grants.GetOf(b.Tx, user, signIn.ID.String())
		if err != nil {
			return err
		}
		if !isGrant {
			if err := accounts.Revoke(b, user, signIn.ID, signIn.Expires); err != nil {
				return err
			}
		} else if signIn.ID.Compare(oldestKept) < 0 {
			oldestKept = signIn.ID
		}
	}
	// The list lacks the sessions of a node without contact, and those from before an export without secrets.
	sole, _, err := engine.SoleSessions.GetOf(b.Tx, user, "")
	if err != nil || sole.Since.Compare(oldestKept) >= 0 {
		return err
	}
	return engine.SoleSessions.SetIn(b, engine.OfUser(user), "", engine.SoleSession{Since: oldestKept})
}

// endPause makes a long suspension final: only a sign-on ends it, and restores nothing but the account.
func endPause(b *engine.Batch, user engine.ID) error {
	if err := grants.RemoveIn(b, engine.OfUser(user), ""); err != nil {
		return err
	}
	if err := deadlines.RemoveIn(b, engine.OfUser(user), ""); err != nil {
		return err
	}
	return accounts.EndTokens(b, user)
}

// comeBack reinstates a person whom the provider has confirmed.
func (s *providedSignIn) comeBack(b *engine.Batch) error {
	wasSuspended, err := reinstate(b, s.user)
	if err != nil || !wasSuspended {
		return err
	}
	return s.audit(b, "provider_reinstate_user")
}

// reinstate ends an account's suspension, or the deadline for one. Its old sessions stay invalid.
func reinstate(b *engine.Batch, user engine.ID) (wasSuspended bool, _ error) {
	owner := engine.OfUser(user)
	st, err := b.Tx.Standing(user)
	if err != nil {
		return false, err
	}
	d, _, err := deadlines.GetOf(b.Tx, user, "")
	if err != nil {
		return false, err
	}
	if d.Suspended != 0 && b.Stamp().Time().Std().Sub(d.Suspended.Std()) >= maxPause { // no node has swept
		if err := endPause(b, user); err != nil {
			return false, err
		}
	}
	err = cmp.Or(engine.Suspensions.RemoveIn(b, owner, ""), deadlines.RemoveIn(b, owner, ""), loggedOut.RemoveIn(b, owner, ""))
	if err != nil || !st.Suspended {
		return false, err
	}
	if err := losses.RemoveIn(b, owner, ""); err != nil {
		return false, err
	}
	return true, announceStanding(b, user)
}

// announceStanding adds an event that sets nothing. Sessions, streams and lists of people then read the standing again.
func announceStanding(b *engine.Batch, user engine.ID) error {
	return b.Append(&engine.Event{Kind: engine.KindAccountSet, User: user, Payload: &engine.AccountSet{}})
}

// unsuspended shows accounts as a sign-on leaves them.
type unsuspended struct{ engine.Reader }

// Standing implements engine.Reader.
func (u unsuspended) Standing(user engine.ID) (engine.Standing, error) {
	st, err := u.Reader.Standing(user)
	if st.Suspended {
		st = engine.Standing{}
	}
	return st, err
}

// MayHaveLeft reports whether an active account's person could have left the provider unnoticed: no Refresher
// watches them, and they have no session or were logged out by the provider.
func MayHaveLeft(e *engine.Engine, user engine.ID) (bool, error) {
	phc, _, err1 := e.Store().Credentials(user)
	link, _, err2 := accounts.ProviderLinks.GetOf(e.Store(), user, "") // early releases stored none
	_, ofBackend, err3 := engine.AccountSubjects.GetOf(e.Store(), user, "")
	g, _, err4 := grants.GetOf(e.Store(), user, "")
	r := engine.Slot[Refresher](e).Load()
	watched := r != nil && g.Issuer == r.Issuer && g.ProviderLink == link
	if err := cmp.Or(err1, err2, err3, err4); err != nil || watched || link.Issuer == "" && (phc != "" || ofBackend) {
		return false, err
	}
	sessions, err1 := accounts.SignIns(e, e.Store(), user)
	out, _, err2 := loggedOut.GetOf(e.Store(), user, "")
	return len(sessions) == 0 || out, cmp.Or(err1, err2)
}
