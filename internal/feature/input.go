package feature

import (
	"errors"
	"net/url"
	"time"

	"github.com/klatch-chat/klatch/engine"
)

// Invalid returns the error for a field of the input. The code is required, malformed, unknown or
// too_long.
func Invalid(field, code, message string) error {
	return &engine.Error{Code: engine.CodeInvalidField, Message: message, Fields: []engine.FieldError{{Field: field, Code: code}}}
}

// Unchecked marks the refusal of a message that moderation could not check, as opposed to one that it
// has rejected.
var Unchecked = engine.FieldError{Field: "body", Code: "unchecked"}

// Unknown converts engine.ErrNotFound to an error of the field that names a user or room of some kind.
func Unknown(field, kind string, err error) error {
	if errors.Is(err, engine.ErrNotFound) {
		return Invalid(field, "unknown", "there is no such "+kind)
	}
	return err
}

// IDField parses a field that holds an ID. An absent field is the zero ID.
func IDField(field, value string) (engine.ID, error) {
	if value == "" {
		return engine.ID{}, nil
	}
	id, err := engine.ParseID(value)
	if err != nil {
		return id, Invalid(field, "malformed", field+" must be an id")
	}
	return id, nil
}

// IDParameter parses an ID in the query. An absent one is the zero ID. An ID of all zeros
// means the position before everything, so that after it comes the first page.
func IDParameter(q url.Values, name string) (engine.ID, error) {
	if !q.Has(name) {
		return engine.ID{}, nil
	}
	id, err := engine.ParseID(q.Get(name))
	if err != nil {
		return id, Invalid(name, "malformed", name+" must be an id")
	}
	if id.IsZero() {
		id[len(id)-1] = 1
	}
	return id, nil
}

// TimeField reads an optional time. It rejects times that the engine would take for none.
func TimeField(field string, t *engine.Time) (engine.Time, error) {
	if t == nil {
		return 0, nil
	}
	if *t <= 0 {
		return 0, Invalid(field, "malformed", field+" must be later than 1970-01-01T00:00:00Z")
	}
	return *t, nil
}

// Lifetime reads the field expires_in_s. Zero means the default.
func Lifetime(seconds int64) (time.Duration, error) {
	if seconds < 0 || seconds > 1<<32 { // more than the engine accepts, and no overflow of a Duration
		return 0, Invalid("expires_in_s", "malformed", "expires_in_s must be a number of seconds from now")
	}
	return time.Duration(seconds) * time.Second, nil
}

// MaxNamed is the most users that one request may name. It bounds the lookups.
const MaxNamed = 100

// BoolParam returns a parameter of a query that is false by default.
func BoolParam(q url.Values, name string) (bool, error) {
	if q.Has(name) && q.Get(name) != "true" && q.Get(name) != "false" {
		return false, Invalid(name, "malformed", name+" must be true or false")
	}
	return q.Get(name) == "true", nil
}
