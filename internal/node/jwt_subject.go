package node

import (
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"sync/atomic"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/lib/jsonid"
)

// An account is named by the value of one claim, whatever that claim is called. No other claim stands in for a
// missing one: its values could be those of other users.

// usualIDClaims are where apps put their users' ids. They only serve errors and warnings.
var usualIDClaims = []string{"sub", "userId", "id", "_id", "user_id", "uid", "user.id", "user._id"}

// rawClaims are the members of a JSON object.
type rawClaims map[string]json.RawMessage

// find returns the claim at a path such as user.id, or nil. Names may contain dots themselves
// (https://example.org/id), so every dot is tried as a separator.
func (c rawClaims) find(path string) json.RawMessage {
	value, ok := c[path]
	if ok {
		return value
	}
	for i := range len(path) {
		if path[i] != '.' {
			continue
		}
		outer, ok := c[path[:i]]
		var inner rawClaims
		if !ok || json.Unmarshal(outer, &inner) != nil {
			continue
		}
		value := inner.find(path[i+1:])
		if value != nil {
			return value
		}
	}
	return nil
}

// id returns the claim at a path if it is a string or a whole number, and otherwise "". RFC 7519, 4.1.2
// asks for a string, but many backends write a number.
func (c rawClaims) id(path string) string {
	value := c.find(path)
	var id jsonid.ID
	if value == nil || json.Unmarshal(value, &id) != nil {
		return ""
	}
	return string(id)
}

// subject returns the id in a claim of a verified token.
func (c rawClaims) subject(claim string) (string, error) {
	id := c.id(claim)
	if id != "" {
		return id, nil
	}
	cause := fmt.Sprintf("the token has no claim %s to name its user", claim)
	if c.find(claim) != nil {
		cause = fmt.Sprintf("the token's claim %s is empty, or neither a string nor a whole number", claim)
	}
	var others []string
	for _, other := range usualIDClaims {
		if c.id(other) != "" {
			others = append(others, other)
		}
	}
	remedy := "put the user's id there, or set --auth-subject-claim to the claim that has it"
	if len(others) > 0 {
		remedy += ", perhaps " + strings.Join(others, " or ")
	}
	return "", engine.NoSubjectError(cause + ": " + remedy)
}

type accountReader interface {
	Standing(user engine.ID) (engine.Standing, error)
}

// claimWatch warns once if --auth-subject-claim seems to have changed to a claim with other values. It refuses
// nothing, because an unrelated claim may equal another user's id by chance.
type claimWatch struct {
	log      *slog.Logger
	accounts accountReader
	claim    string
	warned   atomic.Bool
}

// check looks for a token that is about to create an account, although another of its claims names one.
func (w *claimWatch) check(subject string, all rawClaims) {
	if w.warned.Load() {
		return
	}
	_, err := w.accounts.Standing(engine.UserOfSubject(subject))
	if !errors.Is(err, engine.ErrNotFound) {
		return
	}
	for _, other := range usualIDClaims {
		id := all.id(other)
		if id == "" || id == subject {
			continue
		}
		_, err := w.accounts.Standing(engine.UserOfSubject(id))
		if err == nil && !w.warned.Swap(true) {
			w.log.Warn("a token gets a new account, although another of its claims names an existing one", "claim", w.claim, "other", other,
				"remedy", "if these are the same person, set --auth-subject-claim to the other claim")
		}
	}
}
