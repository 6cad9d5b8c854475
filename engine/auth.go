package engine

import (
	"context"
	"crypto/sha256"
	"errors"
	"time"

	"github.com/klatch-chat/klatch/internal/lifecycle"
)

// Identity is the user for whom a request or session acts, as its token proved.
type Identity struct {
	User    ID
	Token   ID // zero for tokens of another backend
	Expires time.Time

	Operator bool // the request came through the node's control socket, without an account

	rate      float64 // the token's own limit, in requests a second; zero: the account's applies
	grant     *grant  // the token, if it is another backend's
	postponed bool    // the node could not catch up, so it may not have applied the token's claims
	issued    Time    // of a token of another backend, see issueTime; zero without a token

	scope *TokenScope
	reads func(room ID) error // see GrantReads
}

// issuedBefore reports whether the token is older than an event. It is false for tokens of
// another backend, which RevokedUpTo ends.
func (i *Identity) issuedBefore(version ID) bool {
	return !i.Token.IsZero() && i.Token.Compare(version) < 0
}

// SessionEnds holds the time up to which a user's tokens of another backend are revoked.
var SessionEnds = RecordType[Time]{Name: "user.sessions-ended" + RecordMaximum, Owner: lifecycle.User}

// RevokedUpTo returns the time up to which a user's tokens of another backend are revoked, or zero. Besides
// SessionEnds, every event that ends all of klatch's own tokens counts, such as that of a ban.
func RevokedUpTo(in Reader, user ID) (Time, error) {
	_, changed, err := in.Credentials(user)
	if err != nil {
		return 0, IgnoreNotFound(err)
	}
	ended, _, err := SessionEnds.GetOf(in, user, "")
	if err != nil {
		return 0, err
	}
	return max(ended, changed.Time()), nil
}

// SoleSession ends all tokens of a user that are older than Since, except one.
type SoleSession struct {
	Kept  ID `json:"kept,omitzero"`
	Since ID `json:"since"`
}

// SoleSessions holds each user's latest "sign out everywhere else". It reaches the tokens that no list has.
var SoleSessions = RecordType[SoleSession]{Name: "user.sole-session", Owner: lifecycle.User, Refs: lifecycle.Refs{"kept": lifecycle.Other, "since": lifecycle.Other}}

// Ends reports whether a token is among the ended ones.
func (s SoleSession) Ends(token ID) bool {
	return !token.IsZero() && token != s.Kept && token.Compare(s.Since) < 0
}

// DerivedID derives an ID from a name. Two nodes that create something under one name at
// the same time so create the same thing.
func DerivedID(space, name string) ID {
	sum := sha256.Sum256([]byte("klatch:" + space + ":" + name))
	id := ID(sum[:16])
	id[0] &= 0x7F
	return id
}

// Authenticate returns the identity that a token proves, or ErrUnauthorized (I9). Every
// node of the cluster accepts the tokens of all nodes.
func (e *Engine) Authenticate(ctx context.Context, token string) (*Identity, error) {
	if token == "" {
		return nil, ErrUnauthorized
	}
	if e.verifierOf(token, e.tuned.Load()) != nil {
		return e.external(ctx, token)
	}
	c, err := e.openToken(token, UseSession)
	if err == nil {
		who := e.withDefaultRate(c.Identity())
		if err = e.CheckIdentity(who); err == nil {
			return who, nil
		}
	}
	if !errors.Is(err, ErrNotFound) { // the key or the user is missing; either may still arrive
		return nil, HideTokenError(err)
	}
	return e.authenticateLater(ctx, token)
}

// authenticateLater is Authenticate for a node that may be behind its peers.
func (e *Engine) authenticateLater(ctx context.Context, token string) (*Identity, error) {
	ctx, cancel := context.WithTimeout(ctx, WaitLimit)
	defer cancel()
	c, err := e.AwaitToken(ctx, token, UseSession)
	if err != nil {
		return nil, HideTokenError(err)
	}
	if err := e.AwaitUser(ctx, c); err != nil {
		return nil, err
	}
	who := e.withDefaultRate(c.Identity())
	if err := e.CheckIdentity(who); err != nil {
		return nil, err
	}
	return who, nil
}

// Identity returns the identity that a verified token proves.
func (c *Claims) Identity() *Identity {
	return &Identity{User: c.User, Token: c.ID, Expires: c.Expires, rate: c.Rate, scope: c.Scope, issued: Time(c.Issued)}
}

// SessionOf returns the claims whose Identity ends when who does. They lack its scope: check that first, and never sign them.
func SessionOf(who *Identity) Claims {
	return Claims{ID: who.Token, User: who.User, Expires: who.Expires, Issued: int64(who.issued)}
}

// CheckIdentity returns nil while an identity is valid. Otherwise it returns the ban, or
// ErrUnauthorized if the token has been revoked or the account disabled.
func (e *Engine) CheckIdentity(who *Identity) error {
	if who.Token.IsZero() {
		if err := e.CheckAccount(who.User); err != nil || who.issued == 0 {
			return IgnoreNotFound(err) // a user of another backend may be new here
		}
		ended, err := RevokedUpTo(e.store, who.User)
		if who.issued <= ended {
			return ErrUnauthorized
		}
		return err
	}
	if err := e.CheckAccount(who.User); err != nil { // before the token, which a ban ends: its user reads the reason
		return HideTokenError(err)
	}
	revoked, err := e.store.TokenRevoked(who.Token)
	if err != nil {
		return err
	}
	_, changed, err := e.store.Credentials(who.User)
	if err != nil {
		return HideTokenError(err)
	}
	sole, _, err := SoleSessions.GetOf(e.store, who.User, "")
	if revoked || who.issuedBefore(changed) || sole.Ends(who.Token) {
		return ErrUnauthorized
	}
	return err
}

// HideTokenError hides from clients why a token is invalid. It returns disk errors unchanged.
func HideTokenError(err error) error {
	if errors.Is(err, ErrToken) || errors.Is(err, ErrNotFound) {
		return &Error{Code: ErrUnauthorized.Code, Message: ErrUnauthorized.Message, Err: err}
	}
	return err
}
