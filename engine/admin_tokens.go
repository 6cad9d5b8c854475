package engine

import (
	"context"
	"fmt"
	"slices"
	"time"
)

// How long a bot's token is valid.
const (
	botTokenLifetime    = 365 * 24 * time.Hour
	maxBotTokenLifetime = 10 * 365 * 24 * time.Hour
)

// SessionsOf lists a user's sign-ins, newest first.
func (e *Engine) SessionsOf(who *Identity, user ID) ([]SignIn, error) {
	if err := e.managesUser(who, user); err != nil {
		return nil, err
	}
	list, err := e.signIns(e.store, user)
	slices.Reverse(list)
	for i := 0; err == nil && i < len(list); i++ {
		list[i].Rate, _, err = tokenRates.get(e.store, user, list[i].ID.String())
	}
	return list, err
}

// managesUser checks that the caller is an administrator and that the user exists.
func (e *Engine) managesUser(who *Identity, user ID) error {
	if err := e.administers(who); err != nil {
		return err
	}
	_, err := e.store.User(user)
	return err
}

// RevokeSessionOf ends one of a user's sign-ins on every node.
func (e *Engine) RevokeSessionOf(ctx context.Context, who *Identity, user, token ID) (Receipt, error) {
	if err := e.managesUser(who, user); err != nil {
		return Receipt{}, err
	}
	return e.manage(ctx, who, writeOverhead, func(b *batch) error {
		list, err := e.signIns(b.tx, user)
		if err != nil {
			return err
		}
		i := slices.IndexFunc(list, func(s SignIn) bool { return s.ID == token })
		if i < 0 {
			return ErrNotFound
		}
		return b.revoke(user, token, list[i].Expires)
	})
}

// RevokeSessionsOf ends all recorded sign-ins of a user on every node. To end one that
// could not be recorded, change the password.
func (e *Engine) RevokeSessionsOf(ctx context.Context, who *Identity, user ID) (Receipt, error) {
	if err := e.managesUser(who, user); err != nil {
		return Receipt{}, err
	}
	return e.manage(ctx, who, writeOverhead, func(b *batch) error {
		list, err := e.signIns(b.tx, user)
		if err != nil {
			return err
		}
		return b.revokeAll(user, list)
	})
}

// BotToken describes a token for a bot.
type BotToken struct {
	Label    string        // shown in the list of sign-ins, in place of a program's name
	Lifetime time.Duration // zero: a year
	// Rate gives the token a limit of its own on each node: this many requests and frames a second,
	// and twice as many at once. With zero it shares the limits of its account.
	Rate float64
}

// The bounds of BotToken.Rate.
const (
	minTokenRate = 0.01
	maxTokenRate = 100_000
)

// tokenRates has the rates of tokens by their IDs, for lists. Requests read the rate from the token.
var tokenRates = RecordType[float64]{Name: "token.rate"}

// IssueToken is IssueBotToken without a rate.
func (e *Engine) IssueToken(ctx context.Context, who *Identity, user ID, label string, lifetime time.Duration) (token string, s SignIn, r Receipt, err error) {
	return e.IssueBotToken(ctx, who, user, BotToken{Label: label, Lifetime: lifetime})
}

// IssueBotToken makes a token for a bot. A bot can have SignInLimit tokens.
func (e *Engine) IssueBotToken(ctx context.Context, who *Identity, user ID, t BotToken) (token string, s SignIn, r Receipt, err error) {
	label, lifetime := t.Label, t.Lifetime
	if err := e.managesUser(who, user); err != nil {
		return "", s, r, err
	}
	if lifetime == 0 {
		lifetime = botTokenLifetime
	}
	err = checkText("label", label, 0, maxAgent)
	if err == nil && (lifetime < 0 || lifetime > maxBotTokenLifetime) {
		err = invalidField("expires_in_s", "malformed", "a token can be valid for at most ten years")
	}
	if err == nil && t.Rate != 0 && !(t.Rate >= minTokenRate && t.Rate <= maxTokenRate) {
		err = invalidField("rate", "malformed", fmt.Sprintf("rate must be %v to %d requests a second", minTokenRate, maxTokenRate))
	}
	if err != nil {
		return "", s, r, err
	}
	var session claims
	r, err = e.manage(ctx, who, writeOverhead, func(b *batch) error {
		if err := e.mayHaveToken(b, user); err != nil {
			return err
		}
		session = e.session(user, b.id(b.stamp()))
		session.Expires, session.Rate = e.now().Add(lifetime).UTC(), t.Rate
		if err := b.signedIn(&session, label); err != nil || t.Rate == 0 {
			return err
		}
		return tokenRates.set(b, ofUser(user), session.ID.String(), t.Rate)
	})
	if err != nil {
		return "", s, r, err
	}
	who = session.identity()
	s = who.signIn()
	s.Agent, s.Rate = cleanAgent(label), t.Rate
	return e.issue(session), s, r, nil
}

// mayHaveToken checks, in the committer, that a token may be issued.
func (e *Engine) mayHaveToken(b *batch, user ID) error {
	u, err := b.tx.User(user)
	if err == nil && !u.Bot {
		err = &Error{Code: CodeConflict, Message: "tokens are issued to bots only; people sign in"}
	} else if user == systemUser {
		err = errSystemUser
	}
	if err != nil {
		return err
	}
	if st, err := b.tx.Standing(user); err != nil || st.Disabled || st.Deleted {
		return firstError(err, &Error{Code: CodeConflict, Message: "the account is disabled"})
	}
	list, err := e.signIns(b.tx, user)
	if err == nil && len(list) >= SignInLimit {
		err = &Error{Code: CodeConflict, Message: fmt.Sprintf("the bot has %d tokens; revoke one first", SignInLimit)}
	}
	return err
}
