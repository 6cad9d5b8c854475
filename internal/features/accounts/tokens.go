package accounts

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/scopes"
	"github.com/klatch-chat/klatch/internal/lifecycle"
)

// How long a bot's token is valid.
const (
	botTokenLifetime    = 365 * 24 * time.Hour
	maxBotTokenLifetime = 10 * 365 * 24 * time.Hour
)

// SessionsOf lists a user's sign-ins, newest first.
func SessionsOf(e *engine.Engine, who *engine.Identity, user engine.ID) ([]engine.SignIn, error) {
	if err := ManagesUser(e, who, user); err != nil {
		return nil, err
	}
	list, err := SignIns(e, e.Store(), user)
	slices.Reverse(list)
	for i := 0; err == nil && i < len(list); i++ {
		list[i].Rate, _, err = tokenRates.GetOf(e.Store(), user, list[i].ID.String())
		if err == nil {
			list[i].Scope, _, err = tokenScopes.GetOf(e.Store(), user, list[i].ID.String())
		}
	}
	return list, err
}

// ManagesUser checks that the caller is an administrator and that the user exists.
func ManagesUser(e *engine.Engine, who *engine.Identity, user engine.ID) error {
	if err := e.Administers(who); err != nil {
		return err
	}
	_, err := e.Store().User(user)
	return err
}

// RevokeSessionOf ends one of a user's sign-ins on every node.
func RevokeSessionOf(ctx context.Context, e *engine.Engine, who *engine.Identity, user, token engine.ID) (engine.Receipt, error) {
	if err := ManagesUser(e, who, user); err != nil {
		return engine.Receipt{}, err
	}
	return e.Manage(ctx, who, engine.WriteOverhead, func(b *engine.Batch) error {
		list, err := SignIns(e, b.Tx, user)
		if err != nil {
			return err
		}
		i := slices.IndexFunc(list, func(s engine.SignIn) bool { return s.ID == token })
		if i < 0 {
			return engine.ErrNotFound
		}
		return Revoke(b, user, token, list[i].Expires)
	})
}

// RevokeSessionsOf ends all tokens of a user on every node, recorded or not. That includes those that
// another backend has issued so far.
func RevokeSessionsOf(ctx context.Context, e *engine.Engine, who *engine.Identity, user engine.ID) (engine.Receipt, error) {
	if err := ManagesUser(e, who, user); err != nil {
		return engine.Receipt{}, err
	}
	return e.Manage(ctx, who, engine.WriteOverhead, func(b *engine.Batch) error {
		list, err := SignIns(e, b.Tx, user)
		if err != nil {
			return err
		}
		if err := engine.FirstError(RevokeAll(b, user, list), EndTokens(b, user)); err != nil {
			return err
		}
		return engine.SessionEnds.SetIn(b, engine.OfUser(user), "", engine.Time(e.Now().UnixMilli()))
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
var tokenRates = engine.RecordType[float64]{Name: "token.rate", Owner: lifecycle.User, Key: lifecycle.Key{lifecycle.Other}}

// tokenScopes is the same for their scopes.
var tokenScopes = engine.RecordType[string]{Name: "token.scope", Owner: lifecycle.User, Key: lifecycle.Key{lifecycle.Other}}

// Grants describes the sign-ins that a person has given to programs, by their IDs. Package oauth has the design.
var Grants = engine.RecordType[struct{}]{
	Name: "oauth.grant", Owner: lifecycle.User, Key: lifecycle.Key{lifecycle.Other},
	Refs:     lifecycle.Refs{"rooms": lifecycle.WeakRoom, "exchange.client": lifecycle.Other, "exchange.redirect": lifecycle.Other, "exchange.family": lifecycle.Other},
	Personal: true, Withheld: []string{"exchange"},
}

// IssueBotToken makes a token for a bot. A bot can have SignInLimit tokens.
func IssueBotToken(ctx context.Context, e *engine.Engine, who *engine.Identity, user engine.ID, t BotToken) (token string, s engine.SignIn, r engine.Receipt, err error) {
	return issueScoped(ctx, e, who, user, t, nil)
}

func issueScoped(ctx context.Context, e *engine.Engine, who *engine.Identity, user engine.ID, t BotToken, scope *engine.TokenScope) (token string, s engine.SignIn, r engine.Receipt, err error) {
	label, lifetime := t.Label, t.Lifetime
	if err := ManagesUser(e, who, user); err != nil {
		return "", s, r, err
	}
	lifetime = cmp.Or(lifetime, botTokenLifetime)
	err = engine.CheckText("label", label, 0, maxAgent)
	if err == nil && (lifetime < 0 || lifetime > maxBotTokenLifetime) {
		err = engine.InvalidField("expires_in_s", "malformed", "a token can be valid for at most ten years")
	}
	if err == nil && t.Rate != 0 && !(t.Rate >= minTokenRate && t.Rate <= maxTokenRate) {
		err = engine.InvalidField("rate", "malformed", fmt.Sprintf("rate must be %v to %d requests a second", minTokenRate, maxTokenRate))
	}
	if err != nil {
		return "", s, r, err
	}
	var session engine.Claims
	r, err = e.Manage(ctx, who, engine.WriteOverhead, func(b *engine.Batch) error {
		if err := mayHaveToken(e, b, user); err != nil {
			return err
		}
		session = uncheckedSession(e, user, b.Id(b.Stamp()))
		session.Expires, session.Rate = e.Now().Add(lifetime).UTC(), t.Rate
		if session.Scope = scope; scope != nil {
			if err := tokenScopes.SetIn(b, engine.OfUser(user), session.ID.String(), scopes.Text(scope)); err != nil {
				return err
			}
		}
		if err := signedIn(b, &session, label); err != nil || t.Rate == 0 {
			return err
		}
		return tokenRates.SetIn(b, engine.OfUser(user), session.ID.String(), t.Rate)
	})
	if err != nil {
		return "", s, r, err
	}
	who = session.Identity()
	s = signIn(who)
	s.Agent, s.Rate, s.Scope = cleanAgent(label), t.Rate, scopes.Text(scope)
	token, err = Issue(e, session)
	return token, s, r, err
}

// mayHaveToken checks, in the committer, that a token may be issued.
func mayHaveToken(e *engine.Engine, b *engine.Batch, user engine.ID) error {
	u, err := b.Tx.User(user)
	if err == nil && !u.Bot {
		err = &engine.Error{Code: engine.CodeConflict, Message: "tokens are issued to bots only; people sign in"}
	} else if user == engine.SystemUserID {
		err = errSystemUser
	}
	if err != nil {
		return err
	}
	if st, err := b.Tx.Standing(user); err != nil || st.Disabled || st.Deleted {
		return engine.FirstError(err, &engine.Error{Code: engine.CodeConflict, Message: "the account is disabled"})
	}
	list, err := SignIns(e, b.Tx, user)
	if err == nil && len(list) >= SignInLimit {
		err = &engine.Error{Code: engine.CodeConflict, Message: fmt.Sprintf("the bot has %d tokens; revoke one first", SignInLimit)}
	}
	return err
}
