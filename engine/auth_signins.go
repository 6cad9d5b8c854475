package engine

import (
	"context"
	"errors"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

// SignIn is a token that a user is signed in with. Anyone who has the token acts as that user
// until it expires or is revoked. A device that has subscribed to Web Push with a token of another
// backend is listed as one too: revoking it ends its notifications.
type SignIn struct {
	ID      ID     `json:"id"` // the token's id
	At      Time   `json:"at"`
	Expires Time   `json:"expires_at"`
	Agent   string `json:"agent"`   // the User-Agent of the sign-in, at most 200 bytes; empty if there was none or it is not known
	Current bool   `json:"current"` // it is the token of this request

	Rate float64 `json:"rate,omitempty" schema:"minimum=0"` // for administrators: the own rate limit of a bot's token, in requests a second
}

// SignInLimit is the number of sign-ins that a user may have. One more ends the oldest.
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
func (e *Engine) recordSignIn(ctx context.Context, session *claims, agent string) error {
	optional := !e.volatile()
	_, err := e.await(ctx, write{size: writeOverhead, internal: optional, prepare: func(b *batch) error {
		return e.addSignIn(b, session, agent)
	}})
	if optional && errors.Is(err, ErrUnavailable) {
		e.log.Warn("could not record a sign-in; its token is valid", "user", session.User, "err", err)
		return nil
	}
	return err
}

// addSignIn is signedIn, and ends the oldest sign-ins beyond SignInLimit.
func (e *Engine) addSignIn(b *batch, session *claims, agent string) error {
	list, err := b.tx.SignIns(session.User)
	list = e.unexpired(list)
	if err != nil {
		return err
	}
	if more := len(list) - (SignInLimit - 1); more > 0 {
		if err := b.revokeAll(session.User, list[:more]); err != nil {
			return err
		}
	}
	return b.signedIn(session, agent)
}

// signedIn adds the event of a sign-in.
func (b *batch) signedIn(session *claims, agent string) error {
	return b.append(&Event{Kind: KindTokenIssued, User: session.User, Payload: &TokenIssued{
		Token: session.ID, Expires: Time(session.Expires.UnixMilli()), Agent: cleanAgent(agent),
	}})
}

func (b *batch) revoke(user, token ID, expires Time) error {
	if err := tokenRates.remove(b, ofUser(user), token.String()); err != nil {
		return err
	}
	if err := b.removeDevice(user, token); err != nil {
		return err
	}
	return b.append(&Event{Kind: KindTokenRevoked, User: user, Payload: &TokenRevoked{Token: token, Expires: expires}})
}

func (b *batch) revokeAll(user ID, list []SignIn) error {
	for i := range list {
		if err := b.revoke(user, list[i].ID, list[i].Expires); err != nil {
			return err
		}
	}
	return nil
}

// endTokens ends all tokens of a user permanently. It restates the password, because every
// version of klatch refuses tokens that are older than the last event with a password. A
// new password that has not arrived from another node yet is thereby undone.
func (b *batch) endTokens(user ID) error {
	phc, _, err := b.tx.Credentials(user)
	if err != nil {
		return err
	}
	return b.append(&Event{Kind: KindUserUpdated, User: user, Payload: &UserUpdated{Password: &phc}})
}

// accountReader is a Store or a Tx.
type accountReader interface {
	Reader
	Secrets
}

// signIns returns a user's sign-ins and push devices that have not expired, oldest first.
func (e *Engine) signIns(from accountReader, user ID) ([]SignIn, error) {
	tokens, err1 := from.SignIns(user)
	pushed, err2 := devices(from, user)
	list := e.unexpired(append(tokens, pushed...))
	slices.SortFunc(list, func(a, b SignIn) int { return a.ID.Compare(b.ID) })
	return list, firstError(err1, err2)
}

func (e *Engine) unexpired(list []SignIn) []SignIn {
	now := Time(e.now().UnixMilli())
	return slices.DeleteFunc(list, func(s SignIn) bool { return s.Expires <= now })
}

// Sessions lists the caller's sign-ins, newest first. It includes the caller's own,
// recorded or not. Tokens of another backend are not listed, but their push devices are.
func (e *Engine) Sessions(_ context.Context, who *Identity) ([]SignIn, error) {
	if err := e.holds(who); err != nil {
		return nil, err
	}
	list, err := e.signIns(e.store, who.User)
	if err != nil {
		return nil, err
	}
	current := slices.IndexFunc(list, func(s SignIn) bool { return s.ID == who.Token })
	if current < 0 && !who.Token.IsZero() {
		current = len(list)
		list = append(list, who.signIn())
	}
	if current >= 0 {
		list[current].Current = true
	}
	slices.SortFunc(list, func(a, b SignIn) int { return b.ID.Compare(a.ID) })
	return list, nil
}

// signIn returns the identity's own sign-in, as its token describes it.
func (i *Identity) signIn() SignIn {
	return SignIn{ID: i.Token, At: i.Token.Time(), Expires: Time(i.Expires.UnixMilli())}
}

// RevokeSession ends one of the caller's sign-ins on every node. It returns ErrNotFound if
// the sign-in belongs to somebody else or has ended.
func (e *Engine) RevokeSession(ctx context.Context, who *Identity, id ID) (Receipt, error) {
	return e.write(ctx, func(b *batch) error {
		list, err := e.signIns(b.tx, who.User)
		if err != nil {
			return err
		}
		if !who.Token.IsZero() {
			list = append(list, who.signIn()) // may not be recorded
		}
		i := slices.IndexFunc(list, func(s SignIn) bool { return s.ID == id })
		if i < 0 {
			return ErrNotFound
		}
		return b.revoke(who.User, id, list[i].Expires)
	})
}

// RevokeOthers ends all of the caller's recorded sign-ins on every node, except the current
// one. To end one that could not be recorded, change the password.
func (e *Engine) RevokeOthers(ctx context.Context, who *Identity) (Receipt, error) {
	return e.write(ctx, func(b *batch) error {
		list, err := e.signIns(b.tx, who.User)
		if err != nil {
			return err
		}
		return b.revokeAll(who.User, slices.DeleteFunc(list, func(s SignIn) bool { return s.ID == who.Token }))
	})
}
