package feature

import (
	"reflect"
	"strings"
)

// Parameter is an argument or a flag of a command. Tags on the fields of the input declare them:
//
//	URL     string   `json:"url" arg:"URL"`
//	Rooms   []string `json:"rooms,omitempty" flag:"room" usage:"a ROOM to follow; may be repeated"`
//	Timeout int      `json:"timeout_ms,omitempty" flag:"timeout" usage:"how long to wait: a TIME such as 2s"`
//
// An argument is a string, and optional if its name is in brackets. A flag is a string, a list of
// strings, a bool or an int, or a pointer to one. An int whose JSON name ends in _s or _ms is typed as
// a duration. The help shows the first word in capitals of a usage as the flag's value. A command
// sends only what was typed.
type Parameter struct {
	Field       string // in JSON
	Arg         string // or
	Flag, Usage string
	Kind        reflect.Kind
	Optional    bool // the field is a pointer, so zero is a value
}

// Parameters returns the arguments and flags that the input declares, in order.
func (h *Handler) Parameters() (list []Parameter) {
	if h.Input == nil {
		return nil
	}
	for _, f := range reflect.VisibleFields(h.Input) {
		name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
		p := Parameter{name, f.Tag.Get("arg"), f.Tag.Get("flag"), f.Tag.Get("usage"), f.Type.Kind(), f.Type.Kind() == reflect.Pointer}
		if p.Optional {
			p.Kind = f.Type.Elem().Kind()
		}
		if p.Arg != "" || p.Flag != "" {
			list = append(list, p)
		}
	}
	return list
}

// Table is an output that a command prints in columns. An output that is neither a Table nor
// Details is printed as JSON.
type Table interface {
	// Rows returns the titles of the columns, then the rows.
	Rows() [][]string
}

// Details is an output that a command prints with one field in each line.
type Details interface {
	// Fields returns names that alternate with values. server is the URL of the node's page,
	// without a slash at the end.
	Fields(server string) []string
}

// Outcome is an output that can report a failure. The command prints it as usual, and then fails.
type Outcome interface {
	// Err returns nil after a success.
	Err() error
}
