// Package feature is what a feature declares to become part of klatch. A feature is one package
// with its records (engine.RecordType), its rules and its operations; internal/pins is the example,
// and CONTRIBUTING.md walks through it.
//
// # Data flow
//
// Package features lists all features. Three packages read that list, and know no feature by name:
// engine/api serves each operation as a route, engine/realtime as a frame of WebSocket and
// Socket.IO, and cli/admin as a command. They authenticate the caller, apply the rate limits, find
// the room or message that the request names, and decode the input. The operation checks the
// caller's rights (engine.Engine.Authorize) and does the work. Schemas and reference pages are
// generated from the same list.
//
// # Rejected alternatives
//
// A handler for each protocol in each feature: the rules would be written three times. A list in
// the configuration of each protocol: the tests that try every route as every kind of user, and
// the programs that wire the engine's parts themselves, would miss the features.
package feature

import (
	"context"
	"encoding/json"
	"reflect"
	"strings"

	"github.com/klatch-chat/klatch/engine"
)

// Feature is a set of operations and notices.
type Feature struct {
	Name       string // the group of its commands: klatch admin NAME
	Summary    string
	Operations []Operation
	Notices    []Notice
}

// Operation is one thing that a caller can ask for.
type Operation struct {
	ID      string // the operationId in OpenAPI
	Summary string
	// Method and Path make the route, below /api/v1. The path may contain {room}, and then {id}
	// for a message of that room.
	Method, Path string
	// Frame, if set, is the type of the frame and the name of the Socket.IO event. A frame names
	// the message as id or else the room as room, and has the input as data. Its ack has the
	// output as result.
	Frame string
	// Command, if set, is the subcommand of klatch admin. It takes the message or else the room as
	// its argument, and no input. It uses a second route, AdminPath.
	Command string
	// Example is a valid input as JSON, if there is an input. The tests of all routes and frames send it.
	Example string
	// Errors lists the codes that the operation adds to those of every route.
	Errors []engine.Code
	Handler
}

// TakesRoom reports whether a request names a room, or a message of it.
func (o *Operation) TakesRoom() bool { return strings.Contains(o.Path, "{room}") }

// TakesMessage reports whether a request names a message.
func (o *Operation) TakesMessage() bool { return strings.Contains(o.Path, "{id}") }

// AdminPath returns the path of the route for administrators and the operator. Like the other
// routes under /admin, it names a message without its room.
func (o *Operation) AdminPath() string {
	return "/admin" + strings.Replace(o.Path, "/rooms/{room}/messages/{id}", "/messages/{id}", 1)
}

// Call is one request.
type Call struct {
	Engine  *engine.Engine
	Who     *engine.Identity // may be the operator, if the operation has a Command
	Room    engine.ID        // the caller's rights in it are not checked yet
	Message engine.ID        // may not exist

	Receipt engine.Receipt // of Update; the protocol passes it to the client
}

// Update writes records, as engine.Engine.Update does.
func (c *Call) Update(ctx context.Context, change func(*engine.Update) error) (err error) {
	c.Receipt, err = c.Engine.Update(ctx, change)
	return err
}

// None is the input or output of an operation that has none.
type None struct{}

// Handler is the function of an operation, with its types.
type Handler struct {
	// Input and Output are named structs; nil: none. Their names are those of their schemas.
	Input, Output reflect.Type
	// Run calls decode with a pointer to the input, if there is one. The result is nil or the output.
	Run func(ctx context.Context, c *Call, decode func(input any) error) (any, error)
}

// Handle returns the handler of a function.
func Handle[In, Out any](run func(context.Context, *Call, In) (Out, error)) Handler {
	h := Handler{Input: typeOf[In](), Output: typeOf[Out]()}
	h.Run = func(ctx context.Context, c *Call, decode func(any) error) (any, error) {
		var in In
		if h.Input != nil {
			if err := decode(&in); err != nil {
				return nil, err
			}
		}
		out, err := run(ctx, c, in)
		if err != nil || h.Output == nil {
			return nil, err
		}
		return out, nil
	}
	return h
}

func typeOf[T any]() reflect.Type {
	if t := reflect.TypeFor[T](); t != reflect.TypeFor[None]() {
		return t
	}
	return nil
}

// Table is an output that a command can print. Any other output is printed as JSON.
type Table interface {
	// Rows returns the titles of the columns, then the rows.
	Rows() [][]string
}

// Rows decodes a response of the operation, and returns its rows; nil if it is no Table.
func (h *Handler) Rows(response []byte) ([][]string, error) {
	table, ok := reflect.New(h.Output).Interface().(Table)
	if !ok {
		return nil, nil
	}
	if err := json.Unmarshal(response, table); err != nil {
		return nil, err
	}
	return table.Rows(), nil
}

// Notice is a frame that sessions receive when a record changes.
type Notice struct {
	Frame   string // the value of its field type
	Summary string
	Type    reflect.Type // a named struct
	Source  engine.RecordNotice
}

// Notify returns the notice of a type of record. See engine.RecordType.Notice.
func Notify[T, N any](frame, summary string, records engine.RecordType[T], notice func(r engine.Record[T], found bool) *N) Notice {
	return Notice{frame, summary, reflect.TypeFor[N](), records.Notice(func(r engine.Record[T], found bool) any {
		if n := notice(r, found); n != nil {
			return n
		}
		return nil
	})}
}
