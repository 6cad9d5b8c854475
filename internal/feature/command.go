package feature

import (
	"reflect"
	"strings"
	"time"

	"github.com/klatch-chat/klatch/engine"
)

// Parameter is a parameter of a route, an argument or flag of a command, or both. For a field of the
// input, tags declare it:
//
//	URL     string   `json:"url" arg:"URL"`
//	Rooms   []string `json:"rooms,omitempty" flag:"room" usage:"a ROOM to follow; may be repeated"`
//	Timeout int      `json:"timeout_ms,omitempty" flag:"timeout" usage:"how long to wait: a TIME such as 2s" default:"5s"`
//
// An argument is a string, and optional if its name is in brackets. The last may be a list of strings,
// whose name ends in three dots. A flag is a string, a list of strings, a bool or an int, or a pointer to one.
// An int whose JSON name ends in _s or _ms is typed as a duration. The help shows the first word in capitals
// of a usage as the flag's value. A command sends only what was typed.
type Parameter struct {
	Name string // in the URL or in JSON
	// Schema, written like the struct tag, and Description are for the reference of a route. Key names
	// the parameter in OpenAPI if another one has the same Name.
	Schema, Description, Key string

	Arg                  string // or
	Flag, Usage, Default string
	Noun                 string       // what the command's errors call an argument that names nothing
	Kind                 reflect.Kind // of a field; zero is a string
	Optional             bool         // the field is a pointer, so zero is a value
}

// InputParams returns the arguments and flags that fill the input, in order.
func (o *Operation) InputParams() (list []Parameter) {
	if o.Input == nil || o.Fields != nil {
		return o.Fields
	}
	for _, f := range reflect.VisibleFields(o.Input) {
		p := Parameter{Arg: f.Tag.Get("arg"), Flag: f.Tag.Get("flag"), Usage: f.Tag.Get("usage"), Default: f.Tag.Get("default"), Kind: f.Type.Kind()}
		p.Name, _, _ = strings.Cut(f.Tag.Get("json"), ",")
		if p.Optional = p.Kind == reflect.Pointer; p.Optional {
			p.Kind = f.Type.Elem().Kind()
		}
		if p.Arg != "" || p.Flag != "" {
			list = append(list, p)
		}
	}
	return list
}

// Table is the output of a GET that a command prints in columns. An output that is neither a Table nor
// Details is printed as JSON.
type Table interface {
	// Rows returns the titles of the columns, then the rows.
	Rows() [][]string
}

// Details is an output that a command prints with one field in each line.
type Details interface {
	// Fields returns names that alternate with values. server is the URL of the node's page,
	// without a slash at the end; "" if the node does not know it.
	Fields(server string) []string
}

// Outcome is an output that can report a failure. The command prints it as usual, and then fails.
type Outcome interface {
	// Err returns nil after a success.
	Err() error
}

// Preview is the output of an operation whose input has the field dry_run. Its command sends a dry run before it
// asks, so it asks only about what the node accepts.
type Preview interface {
	// Warning returns the sentences that follow the question.
	Warning() string
}

// Rows returns the rows of a Table that has one for each item. Commas separate the titles.
func Rows[T any](titles string, items []T, row func(T) []string) [][]string {
	rows := [][]string{strings.Split(titles, ",")}
	for _, item := range items {
		rows = append(rows, row(item))
	}
	return rows
}

// TimeText formats a time for people, without milliseconds.
func TimeText(t engine.Time) string {
	if t == 0 {
		return "-"
	}
	return t.Std().Format(time.RFC3339)
}

// ActorText returns the id of an administrator; the zero id is the operator.
func ActorText(id engine.ID) string {
	if id.IsZero() {
		return "operator"
	}
	return id.String()
}
