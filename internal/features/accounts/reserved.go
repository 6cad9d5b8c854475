package accounts

import (
	"strings"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/email"
	"github.com/klatch-chat/klatch/internal/features/formernames"
	"github.com/klatch-chat/klatch/internal/features/groups"
)

// A username that its user gives up stays theirs for a time. Otherwise anybody could take it, and receive
// the mentions and direct messages of people who still type it. Administrators may give it away.

// ReserveName keeps a user's present name from others. Accounts that are shown as name~xxxxx would inherit
// it, so they get a name of their own.
func ReserveName(e *engine.Engine, b *engine.Batch, u engine.User) error {
	claimants, err := e.Store().UsersNamed(u.Username)
	for _, id := range claimants {
		if err == nil && id != u.ID {
			err = b.Append(&engine.Event{Kind: engine.KindUserUpdated, User: id, Payload: &engine.UserUpdated{Username: new(DistinctName(u.Username, id))}})
		}
	}
	if err != nil {
		return err
	}
	return formernames.Reserve(b, u)
}

// DistinctName returns what a user is called in place of a reserved name.
func DistinctName(name string, user engine.ID) string {
	return name[:min(len(name), 20)] + "-" + email.Hash(user.String())[:5]
}

// ErrNameReserved looks like the error for a name that an account has.
var ErrNameReserved = &engine.Error{Code: engine.CodeConflict, Message: "the username is taken", Fields: []engine.FieldError{{Field: "username", Code: "taken"}}}

// CheckReserved refuses a name that is reserved for another user, or that mentions a group or a room. user is
// zero for a registration, where released versions accept "channel".
func CheckReserved(b *engine.Batch, name string, user engine.ID) error {
	reserved, err := formernames.Reserved(b, name, user)
	if err == nil {
		err = groups.NameFree(b.Tx, name)
	}
	if reserved || err != nil && engine.AsError(err).Code == engine.CodeConflict || name == "channel" && !user.IsZero() {
		return ErrNameReserved
	}
	return err
}

// WithoutSuffix returns the name that a user or room has claimed, given the one that is shown.
func WithoutSuffix(shown string) string {
	name, _, _ := strings.Cut(shown, "~")
	return name
}
