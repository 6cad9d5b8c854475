package accounts

import (
	"context"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/lifecycle"
)

// proofLifetime is how long a sign-in or a confirmation counts as fresh.
const proofLifetime = 10 * time.Minute

// confirmation is the last time that a user proved their identity within a session.
type confirmation struct {
	Session engine.ID   `json:"session"`
	At      engine.Time `json:"at"`
}

var confirmations = engine.RecordType[confirmation]{Name: "user.confirmation", Owner: lifecycle.User, Refs: lifecycle.Refs{"session": lifecycle.Other}}

var (
	errStaleProof = &engine.Error{Code: engine.CodeForbidden, Message: "confirm your identity first: sign in again, or use POST /me/proof",
		Fields: []engine.FieldError{{Field: "proof", Code: "required"}}}
	errNoOwnSession = &engine.Error{Code: engine.CodeForbidden, Message: "only a person who has signed in to this server can do this"}
)

// RequireOwnSession refuses bots, the operator, and tokens of another backend.
func RequireOwnSession(e *engine.Engine, who *engine.Identity) error {
	if who.Token.IsZero() {
		return errNoOwnSession
	}
	u, err := e.Store().User(who.User)
	if err == nil && u.Bot {
		return errNoOwnSession
	}
	return err
}

// RequireFreshProof guards a change that a stolen session must not make. It passes for ten minutes after
// the session began, or after its user confirmed it with their second factor or, if they have none,
// their password. The operation needs no input for that: the page wraps its request in withProof
// (features/auth/proof.tsx), which asks the user and repeats it.
func RequireFreshProof(e *engine.Engine, who *engine.Identity) error {
	if err := RequireOwnSession(e, who); err != nil {
		return err
	}
	proved := who.Token.Time()
	last, _, err := confirmations.GetOf(e.Store(), who.User, "")
	if last.Session == who.Token {
		proved = max(proved, last.At)
	}
	if err == nil && e.Now().Sub(proved.Std()) > proofLifetime {
		return errStaleProof
	}
	return err
}

// ConfirmSession records that the caller has just proved their identity.
func ConfirmSession(ctx context.Context, e *engine.Engine, who *engine.Identity) (engine.Receipt, error) {
	return e.Update(ctx, func(u *engine.Update) error {
		return confirmations.Set(u, engine.OfUser(who.User), "", confirmation{who.Token, u.Now()})
	})
}
