package accounts

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/klatch-chat/klatch/engine"
)

// SignInLimit is the number of sign-ins that a user may have. One more ends the one that expires first.
// Nodes without contact each apply the limit on their own, and correct the number at the
// next sign-in.
const SignInLimit = 100

const maxAgent = 200 // bytes

// cleanAgent returns the printable part of a User-Agent field, cut to maxAgent bytes.
func cleanAgent(s string) string {
	var b strings.Builder
	for _, r := range s {
		if r == utf8.RuneError || !unicode.IsPrint(r) {
			continue
		}
		if b.Len()+utf8.RuneLen(r) > maxAgent {
			break
		}
		b.WriteRune(r)
	}
	return strings.TrimSpace(b.String())
}

// recordSignIn stores a sign-in, so that the user sees it on every node. If the store takes
// no writes, the sign-in succeeds anyway, because locking users out of a node with a full
// disk is worse than a list that lacks a line. A new password ends that token like any
// other. The write does not wait for other nodes: they can verify the token without it.
//
// On a stateless node it is a write like any other: a token that is in no list cannot be revoked.
func recordSignIn(ctx context.Context, e *engine.Engine, session *engine.Claims, agent string) error {
	optional, err := e.WriteOptional(ctx, func(b *engine.Batch) error { return AddSignIn(e, b, session, agent) })
	if optional && errors.Is(err, engine.ErrUnavailable) {
		e.Logger().Warn("could not record a sign-in; its token is valid", "user", session.User, "err", err)
		return nil
	}
	return err
}

// AddSignIn is signedIn, and ends the sign-ins beyond SignInLimit that expire first: the oldest may be
// in daily use. A ticket is not a sign-in.
func AddSignIn(e *engine.Engine, b *engine.Batch, session *engine.Claims, agent string) error {
	if session.Use == useTicket {
		return nil
	}
	list, err := b.Tx.SignIns(session.User)
	list = unexpired(e, list)
	if err != nil {
		return err
	}
	list = slices.DeleteFunc(list, func(s engine.SignIn) bool { return s.ID == session.ID }) // a renewal
	if more := len(list) - (SignInLimit - 1); more > 0 {
		slices.SortStableFunc(list, func(a, b engine.SignIn) int { return cmp.Compare(a.Expires, b.Expires) })
		if err := RevokeAll(b, session.User, list[:more]); err != nil {
			return err
		}
	}
	return signedIn(b, session, agent)
}

// signedIn adds the event of a sign-in.
func signedIn(b *engine.Batch, session *engine.Claims, agent string) error {
	return b.Append(&engine.Event{Kind: engine.KindTokenIssued, User: session.User, Payload: &engine.TokenIssued{
		Token: session.ID, Expires: engine.Time(session.Expires.UnixMilli()), Agent: cleanAgent(agent),
	}})
}

// keptPermanently is the expiry of a revocation that no store may forget: the year 2200.
const keptPermanently engine.Time = 7_258_118_400_000

// Revoke ends a token of a user, or an invitation if user is zero. Another node may be renewing a user's
// token at this moment, so its revocation does not expire with it.
func Revoke(b *engine.Batch, user, token engine.ID, expires engine.Time) error {
	if !user.IsZero() {
		expires = max(expires, keptPermanently)
	}
	if err := tokenRates.RemoveIn(b, engine.OfUser(user), token.String()); err != nil {
		return err
	}
	if err := tokenScopes.RemoveIn(b, engine.OfUser(user), token.String()); err != nil {
		return err
	}
	if err := Grants.RemoveIn(b, engine.OfUser(user), token.String()); err != nil {
		return err
	}
	if err := removeDevice(b, user, token); err != nil {
		return err
	}
	return b.Append(&engine.Event{Kind: engine.KindTokenRevoked, User: user, Payload: &engine.TokenRevoked{Token: token, Expires: expires}})
}

// RevokeAll ends some sign-ins of a user.
func RevokeAll(b *engine.Batch, user engine.ID, list []engine.SignIn) error {
	for i := range list {
		if err := Revoke(b, user, list[i].ID, list[i].Expires); err != nil {
			return err
		}
	}
	return nil
}

// EndTokens ends all tokens of a user permanently. It restates the password, because every
// version of klatch refuses tokens that are older than the last event with a password. A
// new password that has not arrived from another node yet is thereby undone.
func EndTokens(b *engine.Batch, user engine.ID) error {
	phc, _, err := b.Tx.Credentials(user)
	if err != nil {
		return err
	}
	return updateUser(b, user, engine.UserUpdated{Password: &phc})
}

// SignIns returns a user's sign-ins and push devices that have not expired, oldest first.
func SignIns(e *engine.Engine, from engine.Reader, user engine.ID) ([]engine.SignIn, error) {
	tokens, err1 := from.SignIns(user)
	pushed, err2 := devices(from, user)
	granted, err3 := unlistedGrants(from, user, tokens)
	list := unexpired(e, slices.Concat(tokens, pushed, granted))
	slices.SortFunc(list, func(a, b engine.SignIn) int { return a.ID.Compare(b.ID) })
	return list, engine.FirstError(err1, err2, err3)
}

// unlistedGrants returns the valid grants that have no sign-in, as after an export without secrets.
func unlistedGrants(from engine.Reader, user engine.ID, listed []engine.SignIn) (list []engine.SignIn, _ error) {
	type terms struct {
		Host    string      `json:"host"`
		Expires engine.Time `json:"expires_at"`
	}
	records, err := engine.RecordType[terms](Grants).List(from, engine.OfUser(user))
	for _, r := range records {
		id, malformed := engine.ParseID(r.Key)
		if malformed != nil || slices.ContainsFunc(listed, func(s engine.SignIn) bool { return s.ID == id }) {
			continue
		}
		_, changed, err1 := from.Credentials(user)
		revoked, err2 := from.TokenRevoked(id)
		if err = engine.FirstError(err, err1, err2); !revoked && id.Compare(changed) >= 0 {
			list = append(list, engine.SignIn{ID: id, At: id.Time(), Expires: r.Value.Expires, Agent: r.Value.Host})
		}
	}
	return list, err
}

func unexpired(e *engine.Engine, list []engine.SignIn) []engine.SignIn {
	now := engine.Time(e.Now().UnixMilli())
	return slices.DeleteFunc(list, func(s engine.SignIn) bool { return s.Expires <= now })
}

// Sessions lists the caller's sign-ins, newest first. It includes the caller's own,
// recorded or not. Tokens of another backend are not listed, but their push devices are.
func Sessions(_ context.Context, e *engine.Engine, who *engine.Identity) ([]engine.SignIn, error) {
	if err := e.CheckIdentity(who); err != nil {
		return nil, err
	}
	list, err := SignIns(e, e.Store(), who.User)
	if err != nil {
		return nil, err
	}
	current := slices.IndexFunc(list, func(s engine.SignIn) bool { return s.ID == who.Token })
	if current < 0 && !who.Token.IsZero() {
		current = len(list)
		list = append(list, signIn(who))
	}
	if current >= 0 {
		list[current].Current = true
	}
	slices.SortFunc(list, func(a, b engine.SignIn) int { return b.ID.Compare(a.ID) })
	return list, nil
}

// signIn returns the identity's own sign-in, as its token describes it.
func signIn(i *engine.Identity) engine.SignIn {
	return engine.SignIn{ID: i.Token, At: i.Token.Time(), Expires: engine.Time(i.Expires.UnixMilli())}
}

// RevokeSession ends one of the caller's sign-ins on every node. It returns ErrNotFound if
// the sign-in belongs to somebody else or has ended.
func RevokeSession(ctx context.Context, e *engine.Engine, who *engine.Identity, id engine.ID) (engine.Receipt, error) {
	return e.Write(ctx, func(b *engine.Batch) error {
		list, err := SignIns(e, b.Tx, who.User)
		if err != nil {
			return err
		}
		if !who.Token.IsZero() {
			list = append(list, signIn(who)) // may not be recorded
		}
		i := slices.IndexFunc(list, func(s engine.SignIn) bool { return s.ID == id })
		if i < 0 {
			return engine.ErrNotFound
		}
		return Revoke(b, who.User, id, list[i].Expires)
	})
}

// RevokeOthers ends all of the caller's sign-ins on every node, recorded or not, except the current one.
func RevokeOthers(ctx context.Context, e *engine.Engine, who *engine.Identity) (engine.Receipt, error) {
	return e.Write(ctx, func(b *engine.Batch) error {
		list, err := SignIns(e, b.Tx, who.User)
		if err != nil {
			return err
		}
		others := slices.DeleteFunc(list, func(s engine.SignIn) bool { return s.ID == who.Token })
		if err := RevokeAll(b, who.User, others); err != nil {
			return err
		}
		return engine.SoleSessions.SetIn(b, engine.OfUser(who.User), "", engine.SoleSession{Kept: who.Token, Since: b.Id(b.Stamp())})
	})
}
