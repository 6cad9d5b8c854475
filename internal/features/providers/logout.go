package providers

import (
	"context"
	"slices"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/accounts"
	"github.com/klatch-chat/klatch/internal/lifecycle"
)

// A provider ends sessions by its own session ID (sid), so a sign-in must remember it. A record for each
// sign-in would outlive its token. Instead the token's ID carries it: after the stamp, in place of the
// origin, come providedMark and 40 bits of a hash of issuer and sid. The stamp alone orders a token among
// events, and the ID is already listed, replicated and revoked.
const providedMark = accounts.ProvidedMark

// providedToken returns the ID of a session token that a provider's session has begun.
func providedToken(s engine.Stamp, issuer, session string) engine.ID {
	id, sum := engine.MakeID(s, 0), engine.DerivedID("session at "+issuer, session)
	copy(id[8:], providedMark)
	copy(id[11:], sum[11:])
	return id
}

func isProvidedToken(token engine.ID) bool { return string(token[8:11]) == providedMark }

func begunBy(token engine.ID, issuer, session string) bool {
	return token == providedToken(token.Stamp(), issuer, session)
}

// endSignIns revokes the sign-ins of a user for which ends returns true.
func endSignIns(e *engine.Engine, b *engine.Batch, user engine.ID, ends func(token engine.ID) bool) error {
	list, err1 := accounts.SignIns(e, b.Tx, user)
	phc, _, err2 := b.Tx.Credentials(user)
	noted, _, err3 := loggedOut.GetOf(b.Tx, user, "")
	err := engine.FirstError(err1, err2, err3)
	if err == nil && phc != "" && !noted && !slices.ContainsFunc(list, func(s engine.SignIn) bool { return isProvidedToken(s.ID) && !ends(s.ID) }) {
		err = loggedOut.SetIn(b, engine.OfUser(user), "", true)
	}
	if err != nil {
		return err
	}
	return accounts.RevokeAll(b, user, slices.DeleteFunc(list, func(s engine.SignIn) bool { return !ends(s.ID) }))
}

// endProvidedSignIns revokes a user's sign-ins from a provider, except one. Earlier versions did not
// mark theirs, but a person without a password has no others.
func endProvidedSignIns(e *engine.Engine, b *engine.Batch, user, except engine.ID) error {
	u, err1 := b.Tx.User(user)
	phc, _, err2 := b.Tx.Credentials(user)
	if err := engine.FirstError(err1, err2); err != nil || u.Bot {
		return err
	}
	return endSignIns(e, b, user, func(token engine.ID) bool { return token != except && (phc == "" || isProvidedToken(token)) })
}

// ProvidedLogout is a provider's verified request to end sessions. It has a Subject, a Session or both.
type ProvidedLogout struct {
	Issuer, Subject, Session string

	ID       string    // of the request
	IssuedAt time.Time // by the provider's clock
}

// lastLogout is the newest request that ended all sessions of a user.
type lastLogout struct {
	Request  engine.ID   `json:"request"`
	IssuedAt engine.Time `json:"issued_at"`
}

var providerLogout = engine.RecordType[lastLogout]{Name: "provider.logout", Owner: lifecycle.User, Refs: lifecycle.Refs{"request": lifecycle.Other}}

// LogoutProvided ends tokens and their connections on every node: those that began with Session or,
// without one, all of the subject's account (OpenID Connect Back-Channel Logout 1.0, section 2.4). It is
// no error if there are none.
func LogoutProvided(ctx context.Context, e *engine.Engine, l ProvidedLogout) (engine.Receipt, error) {
	if l.Subject == "" {
		return logoutSession(ctx, e, l)
	}
	return e.Write(ctx, func(b *engine.Batch) error {
		user, exists, err := accountOf(b.Tx, l.Issuer, l.Subject)
		if err != nil || !exists {
			return err
		}
		if l.Session == "" {
			return logoutSubject(e, b, user, l)
		}
		phc, _, err := b.Tx.Credentials(user)
		if err != nil {
			return err
		}
		return endSignIns(e, b, user, func(token engine.ID) bool {
			// Sign-ins whose sid is unknown may be the one meant: the ID token had none, or an earlier
			// version made them.
			return begunBy(token, l.Issuer, l.Session) || begunBy(token, l.Issuer, "") || phc == "" && !isProvidedToken(token)
		})
	})
}

// logoutSubject ends all sessions of an account. It ignores a request that is repeated or overtaken,
// which would end the sessions that began after it.
func logoutSubject(e *engine.Engine, b *engine.Batch, user engine.ID, l ProvidedLogout) error {
	this := lastLogout{engine.DerivedID("logout at "+l.Issuer, l.ID), engine.Time(l.IssuedAt.UnixMilli())}
	last, found, err1 := providerLogout.GetOf(b.Tx, user, "")
	phc, _, err2 := b.Tx.Credentials(user)
	if err := engine.FirstError(err1, err2); err != nil || found && (this.Request == last.Request || this.IssuedAt < last.IssuedAt) {
		return err
	}
	if err := providerLogout.SetIn(b, engine.OfUser(user), "", this); err != nil {
		return err
	}
	if phc == "" {
		// This also ends sign-ins that have not reached this node. With a password it could undo a change
		// of that password on another node.
		return accounts.EndTokens(b, user)
	}
	return endSignIns(e, b, user, func(engine.ID) bool { return true })
}

// logoutSession looks through the sign-ins of all users, outside the committer. Few providers omit the
// subject, which does not justify an index.
func logoutSession(ctx context.Context, e *engine.Engine, l ProvidedLogout) (engine.Receipt, error) {
	const page = 1000
	ends := func(token engine.ID) bool { return isProvidedToken(token) && begunBy(token, l.Issuer, l.Session) }
	var found []engine.ID
	for after, more := (engine.ID{}), l.Session != ""; more; {
		users, err := e.Store().Users(after, page)
		if err != nil {
			return engine.Receipt{}, err
		}
		for _, after = range users {
			list, err := e.Store().SignIns(after)
			if err != nil {
				return engine.Receipt{}, err
			}
			if slices.ContainsFunc(list, func(s engine.SignIn) bool { return ends(s.ID) }) {
				found = append(found, after)
			}
		}
		more = len(users) == page
	}
	return e.Write(ctx, func(b *engine.Batch) error {
		for _, user := range found {
			if err := endSignIns(e, b, user, ends); err != nil {
				return err
			}
		}
		return nil
	})
}
