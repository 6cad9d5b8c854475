package portable

import (
	"errors"
	"fmt"
)

// ErrCut is returned for a file that ends before its trailer.
var ErrCut = errors.New("the file ends before its trailer: it is truncated")

// LineError says which line of a file has an error, and why.
type LineError struct {
	Line uint64 // from 1
	Err  error
}

func (e *LineError) Error() string { return fmt.Sprintf("line %d: %v", e.Line, e.Err) }

// Unwrap returns the reason.
func (e *LineError) Unwrap() error { return e.Err }

// fieldError says which field has an error, and why.
type fieldError struct {
	field  string
	reason string
}

func (e *fieldError) Error() string { return fmt.Sprintf("%s: %s", e.field, e.reason) }

func fieldErrorf(field, format string, args ...any) error {
	return &fieldError{field, fmt.Sprintf(format, args...)}
}
