// Package feature is what a feature declares to become part of klatch. A feature is one package
// with its records (core.RecordType), its rules and its operations; internal/features/pins is the example,
// and CONTRIBUTING.md walks through it.
//
// # Data flow
//
// Package features lists all features. Three packages read that list, and know no feature by name:
// engine/api serves each operation as a route, engine/realtime as a frame of WebSocket and
// Socket.IO, and cli/admin as a command. They authenticate the caller, apply the rate limits, find
// the room or message that the request names, and decode the input. The operation checks the
// caller's rights (core.Engine.Authorize) and does the work. Schemas and reference pages are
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
	"errors"
	"fmt"
	"net/http"
	"reflect"
	"strings"

	"github.com/klatch-chat/klatch/internal/core"
)

// Feature is a set of operations and notices.
type Feature struct {
	Name       string // the group of its commands: klatch admin NAME
	Summary    string
	Operations []Operation
	Notices    []Notice
	Endpoints  []Endpoint
	// PersonalData, if set, returns what the feature stores about a user, for the JSON of their export.
	// It has no secrets.
	PersonalData func(ctx context.Context, e *core.Engine, user core.ID) (any, error)
}

// Operation is one thing that a caller can ask for.
type Operation struct {
	ID      string // the operationId in OpenAPI
	Summary string
	// Method and Path make the route, below /api/v1. The path may contain {room}, and then {id}
	// for a message of that room. A path below /admin/ makes an operation for administrators and
	// the operator only. It has no Frame, and may contain one parameter of another name: the id of
	// one of the feature's own objects, as in /admin/webhooks/{webhook}.
	Method, Path string
	// Creates makes the status 201. The output has the id of the new object as id.
	Creates bool
	// Paged adds the parameters limit and after to a GET, and to its frame: see Call.Limit.
	Paged bool
	// Frame, if set, is the type of the frame and the name of the Socket.IO event. A frame names
	// the message as id or else the room as room, and has the input as data. Its ack has the
	// output as result.
	Frame string
	// Command, if set, is the subcommand of klatch admin. Its first argument is the object, the
	// message or else the room of the path; see Parameter for the input. It uses the route AdminPath.
	Command string
	// Help is the command's description, and Samples are arguments and flags for its examples.
	Help    string
	Samples []string
	// Confirm, if set, returns what the command would do to an input that cannot be undone, or "". The
	// command then asks first.
	Confirm func(input map[string]any) string
	// Secret names the field of Details that only this output has. The command's --quiet prints it alone.
	Secret string
	// Example is a valid input as JSON, if there is an input. The tests of all routes and frames send
	// it, repeatedly, with a public room in place of {room}.
	Example string
	// Errors lists the codes that the operation adds to those of every route.
	Errors []core.Code
	// Audited puts the operation into the audit log also when it is not called below /admin.
	Audited bool
	Handler
}

// TakesRoom reports whether a request names a room, or a message of it.
func (o *Operation) TakesRoom() bool { return strings.Contains(o.Path, "{room}") }

// TakesMessage reports whether a request names a message.
func (o *Operation) TakesMessage() bool { return strings.Contains(o.Path, "{id}") }

// AdminOnly reports whether only administrators and the operator may call the operation. The
// protocol checks that.
func (o *Operation) AdminOnly() bool { return strings.HasPrefix(o.Path, "/admin/") }

// Object returns the name of the path's parameter for the feature's own object; "" if it has none.
func (o *Operation) Object() string {
	_, rest, _ := strings.Cut(o.Path, "{")
	if name, _, _ := strings.Cut(rest, "}"); name != "room" {
		return name
	}
	return ""
}

// Collection returns the path before the object. A POST to it creates such an object.
func (o *Operation) Collection() string {
	path, _, _ := strings.Cut(o.Path, "/{")
	return path
}

// Status returns the HTTP status of a success.
func (o *Operation) Status() int {
	switch {
	case o.Creates:
		return http.StatusCreated
	case o.Output != nil:
		return http.StatusOK
	}
	return http.StatusNoContent
}

// AdminPath returns the path of the route for administrators and the operator. Like the other
// routes under /admin, it names a message without its room.
func (o *Operation) AdminPath() string {
	if o.AdminOnly() {
		return o.Path
	}
	return "/admin" + strings.Replace(o.Path, "/rooms/{room}/messages/{id}", "/messages/{id}", 1)
}

// Call is one request.
type Call struct {
	Engine  *core.Engine
	Who     *core.Identity // may be the operator, if the operation has a Command
	Room    core.ID        // the caller's rights in it are not checked yet
	Message core.ID        // may not exist
	Object  core.ID        // may not exist
	Admin   bool           // the route is below /admin, so the caller is an administrator or the operator

	// Limit and After select a page of a Paged operation. Limit is 0 if the request has neither, and
	// asks for the whole list.
	Limit int
	After string
	Next  string // the cursor of the next page, which the operation sets

	Receipt core.Receipt // of Update; the protocol passes it to the client
}

// Update writes records, as core.Engine.Update does.
func (c *Call) Update(ctx context.Context, change func(*core.Update) error) (err error) {
	c.Receipt, err = c.Engine.Update(ctx, change)
	return err
}

// Serve runs an operation.
func (o *Operation) Serve(ctx context.Context, c *Call, decode func(input any) error) (any, error) {
	if !o.Audited || c.Admin { // engine/api audits all routes below /admin
		return o.Run(ctx, c, decode)
	}
	entry := &core.AuditEntry{Action: AuditAction(o.ID), By: c.Who.User, Room: c.Room}
	if !c.Message.IsZero() {
		entry.Object = c.Message.String()
	}
	return o.Run(core.WithAudit(ctx, entry), c, func(input any) error {
		err := decode(input)
		AuditInput(c.Engine, entry, input)
		return err
	})
}

// FindRoom returns the room that a field of an administrator's input names: any room, by its id,
// name, key or title.
func (c *Call) FindRoom(field, ref string) (core.Room, error) {
	if ref == "" {
		return core.Room{}, Invalid(field, "required", field+" is missing: a room's id or name")
	}
	var room core.Room
	id, err := c.Engine.FindRoom(ref)
	if name, typed := strings.CutPrefix(ref, "#"); typed && errors.Is(err, core.ErrNotFound) {
		id, err = c.Engine.FindRoom(name) // as people write it in a chat
	}
	if errors.Is(err, core.ErrNotFound) {
		id, err = c.Engine.RoomTitled(strings.TrimPrefix(ref, "#"))
	}
	if err == nil {
		err = c.Engine.Administers(c.Who)
	}
	if err == nil {
		room, err = c.Engine.Store().Room(id)
	}
	if errors.Is(err, core.ErrNotFound) {
		err = Invalid(field, "unknown", fmt.Sprintf("there is no room %.100q", ref))
	}
	return room, err
}

// Invalid returns the error for a field of the input. The code is required, malformed, unknown or
// too_long.
func Invalid(field, code, message string) error {
	return &core.Error{Code: core.CodeInvalidField, Message: message, Fields: []core.FieldError{{Field: field, Code: code}}}
}

// Unchecked marks the refusal of a message that moderation could not check, as opposed to one that it
// has rejected.
var Unchecked = core.FieldError{Field: "body", Code: "unchecked"}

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

// Notice is a frame that sessions receive when a record changes.
type Notice struct {
	Frame   string // the value of its field type
	Summary string
	Type    reflect.Type // a named struct
	Source  core.RecordNotice
}

// Notify returns the notice of a type of record. See core.RecordType.Notice.
func Notify[T, N any](frame, summary string, records core.RecordType[T], notice func(r core.Record[T], found bool) *N) Notice {
	return Notice{frame, summary, reflect.TypeFor[N](), records.Notice(func(r core.Record[T], found bool) any {
		if n := notice(r, found); n != nil {
			return n
		}
		return nil
	})}
}
