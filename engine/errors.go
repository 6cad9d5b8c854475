package engine

import (
	"errors"
	"time"
)

// Code is the stable name of an error, for programs. Protocols pass it on unchanged.
type Code string

// These are the codes of the public contract.
const (
	CodeInvalidJSON  Code = "invalid_json"
	CodeInvalidField Code = "invalid_field"
	CodeUnauthorized Code = "unauthorized"
	CodeForbidden    Code = "forbidden"
	CodeNotFound     Code = "not_found"
	CodeConflict     Code = "conflict"
	CodeTooLarge     Code = "too_large"
	CodeRateLimited  Code = "rate_limited"
	CodeNotCaughtUp  Code = "not_caught_up"
	CodeUnavailable  Code = "unavailable"
	CodeInternal     Code = "internal"
)

// Error is an error for clients: a code for programs and a sentence for people.
type Error struct {
	Code       Code
	Message    string
	Fields     []FieldError  // with CodeInvalidField
	RetryAfter time.Duration // when waiting helps
	Err        error         // the cause, for logs only
}

// FieldError is what is wrong with a field or parameter of a request.
type FieldError struct {
	Field string `json:"field"`
	Code  string `json:"code"` // required, too_short, too_long, malformed, taken, unknown or wrong
}

func (e *Error) Error() string {
	s := string(e.Code) + ": " + e.Message
	if e.Err != nil {
		s += ": " + e.Err.Error()
	}
	return s
}

func (e *Error) Unwrap() error { return e.Err }

// Is compares codes, so that errors.Is(err, ErrNotFound) matches every error with
// CodeNotFound.
func (e *Error) Is(target error) bool {
	t, ok := target.(*Error)
	return ok && t.Code == e.Code
}

// These errors are for comparison, and for cases in which there is nothing more to say.
var (
	ErrNotFound     = &Error{Code: CodeNotFound, Message: "not found, or you may not see it"}
	ErrUnauthorized = &Error{Code: CodeUnauthorized, Message: "sign in first: the token is missing, expired or revoked"}
	ErrForbidden    = &Error{Code: CodeForbidden, Message: "your role does not allow this"}
	ErrUnavailable  = &Error{Code: CodeUnavailable, Message: "the node cannot accept this now", RetryAfter: time.Second}
	ErrNotCaughtUp  = &Error{Code: CodeNotCaughtUp, Message: "this node has not yet reached the position that the request names", RetryAfter: time.Second}
)

// ErrGap is returned by Tx.Append if the previous event of the same origin has not been
// applied. The event is not stored.
var ErrGap = errors.New("event is ahead of its origin's position")

// IgnoreNotFound returns nil for ErrNotFound, and other errors unchanged.
func IgnoreNotFound(err error) error {
	if errors.Is(err, ErrNotFound) {
		return nil
	}
	return err
}

// InvalidField returns the error for one field of a request.
func InvalidField(field, code, message string) *Error {
	return &Error{Code: CodeInvalidField, Message: message, Fields: []FieldError{{field, code}}}
}

// AsError returns the Error in err's chain, or an internal one that wraps err.
func AsError(err error) *Error {
	if e, ok := errors.AsType[*Error](err); ok {
		return e
	}
	return &Error{Code: CodeInternal, Message: "internal error; the log has the details", Err: err}
}

// Denied reports whether a check of rights has said no, as opposed to having failed.
func Denied(err error) bool {
	code := AsError(err).Code
	return code == CodeForbidden || code == CodeNotFound || code == CodeConflict
}
