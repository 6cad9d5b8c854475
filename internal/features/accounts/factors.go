package accounts

import (
	"context"
	"strings"
	"unicode/utf8"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/lifecycle"
)

// This file has what sign-ins must know about second factors. Package twofactor has the design.

// Factors are a user's second factors.
var Factors = engine.RecordType[struct{}]{Name: "factor", Owner: lifecycle.User, Limit: 10, Secret: true, Refs: lifecycle.Refs{"id": lifecycle.Other}}

// The values of FactorRequirement.
const (
	RequiredOfNobody   = "nobody"
	RequiredOfAdmins   = "admins" // and of the moderators of the server
	RequiredOfEveryone = "everyone"
)

// FactorRequirement is the server's record of who must have a second factor.
var FactorRequirement = engine.RecordType[string]{Name: "server.factor-requirement", Owner: lifecycle.Server}

// HasFactor reports whether a user has a second factor.
func HasFactor(in engine.Reader, user engine.ID) (bool, error) {
	list, err := Factors.List(in, engine.OfUser(user))
	return len(list) > 0, err
}

// FactorRequired reports whether the server requires a second factor of a user who signs in.
func FactorRequired(in engine.Reader, user engine.ID) (bool, error) {
	of, _, err := FactorRequirement.Get(in, engine.OfServer, "")
	if err != nil || of != RequiredOfAdmins {
		return of == RequiredOfEveryone, err
	}
	u, err := in.User(user)
	return u.Staff(), err
}

// FactorDue reports whether the caller's session began before a second factor was required of them, and
// they have added none.
func FactorDue(e *engine.Engine, who *engine.Identity) (bool, error) {
	if required, err := FactorRequired(e.Store(), who.User); err != nil || !required || RequireOwnSession(e, who) != nil {
		return false, engine.IgnoreNotFound(err)
	}
	has, err := HasFactor(e.Store(), who.User)
	return !has, err
}

// lacksFactor reports whether an account could have a second factor and has none, or cannot be read.
func lacksFactor(e *engine.Engine, a engine.Account) bool {
	if a.Bot || a.Disabled || a.Deleted || a.ID == engine.SystemUserID {
		return false
	}
	has, _ := HasFactor(e.Store(), a.ID)
	_, external, _ := engine.AccountSubjects.GetOf(e.Store(), a.ID, "")
	return !has && !external
}

func needsSecondStep(in engine.Reader, user engine.ID) (bool, error) {
	if has, err := HasFactor(in, user); has || err != nil {
		return true, err
	}
	return FactorRequired(in, user)
}

// ErrFactorMissing refuses a person who must have a second factor and has none.
var ErrFactorMissing = &engine.Error{Code: engine.CodeForbidden, Message: "you need a second factor for this: add one in Settings, under Account",
	Fields: []engine.FieldError{{Field: "second_factor", Code: "factor_missing"}}}

// WithholdsAdmin implements engine.AdminCondition. An administrator or moderator whose session began before a
// second factor was required of them counts as a member until they add one. Bots and the tokens of another
// backend have no second step, and keep the role.
func WithholdsAdmin(e *engine.Engine, user engine.ID, who *engine.Identity) error {
	if who != nil && who.Token.IsZero() {
		return nil
	}
	lack, err := factorLacks.Get(e, user)
	if err == nil && lack.missing && (who != nil || lack.local) {
		return ErrFactorMissing
	}
	return err
}

type factorLack struct {
	missing bool // the user is of the staff, and lacks a required factor
	local   bool // they sign in here, and not at another backend
}

var factorLacks = engine.Derived[factorLack]{Build: func(e *engine.Engine, user engine.ID, marks *engine.Marks) (none factorLack, _ error) {
	store := e.Store()
	marks.Add(e, engine.About(engine.AboutUser, user, engine.ID{}))
	if u, err := store.User(user); err != nil || !u.Staff() || u.Bot {
		return none, engine.IgnoreNotFound(err)
	}
	marks.Add(e, FactorRequirement.Subject())
	if required, err := FactorRequired(store, user); err != nil || !required {
		return none, err
	}
	marks.Add(e, engine.About(engine.AboutRecords, user, engine.ID{}))
	if has, err := HasFactor(store, user); err != nil || has {
		return none, err
	}
	password, _, err1 := store.Credentials(user)
	_, linked, err2 := ProviderLinks.GetOf(store, user, "")
	_, external, err3 := engine.AccountSubjects.GetOf(store, user, "") // early releases did not write it
	return factorLack{missing: true, local: !external && (password != "" || linked)}, engine.FirstError(err1, err2, err3)
}}

// guardPrefix precedes the password hash of a user with a second factor. Releases that would not ask for
// the factor cannot parse such a hash, and so refuse the password.
const guardPrefix = "$second-factor"

// guarded returns a password hash in the form that a user's account stores.
func guarded(in engine.Reader, user engine.ID, phc string) (*string, error) {
	has, err := HasFactor(in, user)
	if phc = strings.TrimPrefix(phc, guardPrefix); has && phc != "" {
		phc = guardPrefix + phc
	}
	return &phc, err
}

// updateUser appends a change of an account. Every new password of an existing account passes here.
func updateUser(b *engine.Batch, user engine.ID, p engine.UserUpdated) (err error) {
	if p.Password != nil {
		if p.Password, err = guarded(b.Tx, user, *p.Password); err != nil {
			return err
		}
	}
	return b.Append(&engine.Event{Kind: engine.KindUserUpdated, User: user, Payload: &p})
}

// PasswordMatches checks a password against a stored hash. It waits for the turn of ctx's caller (turns.As).
func PasswordMatches(ctx context.Context, e *engine.Engine, password, phc string) bool {
	return utf8.RuneCountInString(password) <= maxPasswordLen && e.Passwords().Check(ctx, password, strings.TrimPrefix(phc, guardPrefix))
}
