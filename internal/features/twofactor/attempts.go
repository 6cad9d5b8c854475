package twofactor

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/lifecycle"
)

// Nodes have no lock in common. So a node first stores an attempt, then fetches its peers' events, and only
// then decides. Of any set of attempts, the last to be stored therefore sees all the others. Two
// simultaneous uses of one code may see each other, and are then both refused.

// attempts has a record for each node, so that no node overwrites another's.
var attempts = engine.RecordType[[]attempt]{Name: "factor.attempts", Owner: lifecycle.User, Refs: lifecycle.Refs{"id": lifecycle.Other}}

type attempt struct {
	ID    engine.ID `json:"id"`
	Spent string    `json:"spent,omitempty"` // names the code or challenge, and is no secret; empty: a wrong guess
}

const (
	day = 24 * time.Hour
	// spentFor outlasts every code and challenge, also where clocks differ.
	spentFor = 20 * time.Minute
	// maxSpent keeps a node's record below engine.MaxRecordValue, together with a day's guesses.
	maxSpent = 36
)

// Three codes in a million are valid at a time, so a year of guessing succeeds with a chance of 2 %.
var guessLimits = []struct {
	guesses int
	within  time.Duration
}{{5, 5 * time.Minute}, {20, day}}

var errTooFewNodes = &engine.Error{Code: engine.CodeUnavailable, Message: "this node reaches too few others to check a second factor", RetryAfter: time.Second}

func catchUp(ctx context.Context, e *engine.Engine) error {
	if !e.CatchUp(ctx) {
		return errTooFewNodes
	}
	return nil
}

// counts reports whether an attempt still matters. Guesses at factors that are gone do not.
func (a *account) counts(t attempt, now time.Time) bool {
	age := now.Sub(t.ID.Time().Std())
	if t.Spent == "" {
		return age < day && (len(a.factors) == 0 || t.ID.Compare(a.factors[0].ID) > 0)
	}
	return age < spentFor || strings.HasPrefix(t.Spent, a.recovery.ID.String())
}

// isSpent reports whether an attempt other than t has used t's code.
func (a *account) isSpent(t attempt) bool {
	return t.Spent != "" && slices.ContainsFunc(a.attempts, func(o attempt) bool { return o.Spent == t.Spent && o.ID != t.ID })
}

// mayGuess applies guessLimits to all attempts but one.
func (a *account) mayGuess(now time.Time, except engine.ID) error {
	wrong := slices.DeleteFunc(slices.Clone(a.attempts), func(t attempt) bool { return t.Spent != "" || t.ID == except || !a.counts(t, now) })
	var wait time.Duration
	for _, limit := range guessLimits {
		if i := len(wrong) - limit.guesses; i >= 0 {
			wait = max(wait, wrong[i].ID.Time().Std().Add(limit.within).Sub(now))
		}
	}
	if wait > 0 {
		return &engine.Error{Code: engine.CodeRateLimited, Message: "too many wrong attempts: wait, or use a passkey", RetryAfter: wait}
	}
	return nil
}

// decide stores an attempt for a field of the input, and returns nil if it succeeds. Beyond the limits, right
// and wrong guesses get the same response. Passkeys are exempt: somebody who knows the password cannot lock
// their owner out.
func decide(ctx context.Context, e *engine.Engine, user engine.ID, field, spent string) error {
	this := attempt{e.TokenID(), spent}
	check := func(in engine.Reader) (*account, error) {
		a, err := load(in, user)
		if err == nil && field != "passkey" {
			err = a.mayGuess(e.Now(), this.ID)
		}
		if err == nil && a.isSpent(this) {
			err = errWrong(field)
		}
		return a, err
	}
	_, err := e.Write(ctx, func(b *engine.Batch) error {
		node := b.Id(b.Stamp()).Origin().String()
		a, err1 := check(b.Tx)
		own, _, err2 := attempts.GetOf(b.Tx, user, node)
		if err := engine.FirstError(err1, err2); err != nil {
			return err
		}
		own = slices.DeleteFunc(own, func(t attempt) bool { return !a.counts(t, e.Now()) })
		if len(slices.DeleteFunc(slices.Clone(own), func(t attempt) bool { return t.Spent == "" })) >= maxSpent {
			return engine.RateError(spentFor)
		}
		return attempts.SetIn(b, engine.OfUser(user), node, append(own, this))
	})
	if err == nil {
		err = catchUp(ctx, e)
	}
	if err == nil {
		_, err = check(e.Store())
	}
	if err == nil && spent == "" {
		err = errWrong(field)
	}
	return err
}

func errWrong(field string) error {
	return &engine.Error{Code: engine.CodeForbidden, Fields: []engine.FieldError{{Field: field, Code: "wrong"}}, Message: map[string]string{
		"code":             "the code is wrong, or has been used",
		"passkey":          "the passkey was not accepted",
		"current_password": "the current password is wrong",
	}[field]}
}
