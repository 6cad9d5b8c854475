package engine

import (
	"context"
	"slices"
	"time"
)

// A provider ends sessions by its own session ID (sid), so a sign-in must remember it. A record for each
// sign-in would outlive its token. Instead the token's ID carries it: after the stamp, in place of the
// origin, come providedMark and 40 bits of a hash of issuer and sid. The stamp alone orders a token among
// events, and the ID is already listed, replicated and revoked.
const providedMark = "\xffop"

// providedToken returns the ID of a session token that a provider's session has begun.
func providedToken(s Stamp, issuer, session string) ID {
	id, sum := MakeID(s, 0), DerivedID("session at "+issuer, session)
	copy(id[8:], providedMark)
	copy(id[11:], sum[11:])
	return id
}

func isProvidedToken(token ID) bool { return string(token[8:11]) == providedMark }

func begunBy(token ID, issuer, session string) bool {
	return token == providedToken(token.Stamp(), issuer, session)
}

// endSignIns revokes the sign-ins of a user for which ends returns true.
func (e *Engine) endSignIns(b *batch, user ID, ends func(token ID) bool) error {
	list, err := e.signIns(b.tx, user)
	if err != nil {
		return err
	}
	return b.revokeAll(user, slices.DeleteFunc(list, func(s SignIn) bool { return !ends(s.ID) }))
}

// endProvidedSignIns revokes a user's sign-ins from a provider, except one. Earlier versions did not
// mark theirs, but a person without a password has no others.
func (e *Engine) endProvidedSignIns(b *batch, user, except ID) error {
	u, err1 := b.tx.User(user)
	phc, _, err2 := b.tx.Credentials(user)
	if err := firstError(err1, err2); err != nil || u.Bot {
		return err
	}
	return e.endSignIns(b, user, func(token ID) bool { return token != except && (phc == "" || isProvidedToken(token)) })
}

// ProvidedLogout is a provider's verified request to end sessions. It has a Subject, a Session or both.
type ProvidedLogout struct {
	Issuer, Subject, Session string

	ID       string    // of the request
	IssuedAt time.Time // by the provider's clock
}

// lastLogout is the newest request that ended all sessions of a user.
type lastLogout struct {
	Request  ID   `json:"request"`
	IssuedAt Time `json:"issued_at"`
}

var providerLogout = RecordType[lastLogout]{Name: "provider.logout"} // of a user

// LogoutProvided ends tokens and their connections on every node: those that began with Session or,
// without one, all of the subject's account (OpenID Connect Back-Channel Logout 1.0, section 2.4). It is
// no error if there are none.
func (e *Engine) LogoutProvided(ctx context.Context, l ProvidedLogout) (Receipt, error) {
	if l.Subject == "" {
		return e.logoutSession(ctx, l)
	}
	return e.write(ctx, func(b *batch) error {
		user, exists, err := accountOf(b.tx, l.Issuer, l.Subject)
		if err != nil || !exists {
			return err
		}
		if l.Session == "" {
			return e.logoutSubject(b, user, l)
		}
		phc, _, err := b.tx.Credentials(user)
		if err != nil {
			return err
		}
		return e.endSignIns(b, user, func(token ID) bool {
			// Sign-ins whose sid is unknown may be the one meant: the ID token had none, or an earlier
			// version made them.
			return begunBy(token, l.Issuer, l.Session) || begunBy(token, l.Issuer, "") || phc == "" && !isProvidedToken(token)
		})
	})
}

// logoutSubject ends all sessions of an account. It ignores a request that is repeated or overtaken,
// which would end the sessions that began after it.
func (e *Engine) logoutSubject(b *batch, user ID, l ProvidedLogout) error {
	this := lastLogout{DerivedID("logout at "+l.Issuer, l.ID), Time(l.IssuedAt.UnixMilli())}
	last, found, err1 := providerLogout.get(b.tx, user, "")
	phc, _, err2 := b.tx.Credentials(user)
	if err := firstError(err1, err2); err != nil || found && (this.Request == last.Request || this.IssuedAt < last.IssuedAt) {
		return err
	}
	if err := providerLogout.set(b, ofUser(user), "", this); err != nil {
		return err
	}
	if phc == "" {
		// This also ends sign-ins that have not reached this node. With a password it could undo a change
		// of that password on another node.
		return b.endTokens(user)
	}
	return e.endSignIns(b, user, func(ID) bool { return true })
}

// logoutSession looks through the sign-ins of all users, outside the committer. Few providers omit the
// subject, which does not justify an index.
func (e *Engine) logoutSession(ctx context.Context, l ProvidedLogout) (Receipt, error) {
	const page = 1000
	ends := func(token ID) bool { return isProvidedToken(token) && begunBy(token, l.Issuer, l.Session) }
	var found []ID
	for after, more := (ID{}), l.Session != ""; more; {
		users, err := e.store.Users(after, page)
		if err != nil {
			return Receipt{}, err
		}
		for _, after = range users {
			list, err := e.store.SignIns(after)
			if err != nil {
				return Receipt{}, err
			}
			if slices.ContainsFunc(list, func(s SignIn) bool { return ends(s.ID) }) {
				found = append(found, after)
			}
		}
		more = len(users) == page
	}
	return e.write(ctx, func(b *batch) error {
		for _, user := range found {
			if err := e.endSignIns(b, user, ends); err != nil {
				return err
			}
		}
		return nil
	})
}
