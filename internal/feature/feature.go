// Package feature is what a feature declares to become part of klatch. A feature is one package
// with its records (engine.RecordType), its rules and its operations; CONTRIBUTING.md has an example.
//
// # Data flow
//
// Package features lists all features. Three packages serve the operations of that list:
// engine/api serves each operation as a route, engine/realtime as a frame of WebSocket and
// Socket.IO, and cli/admin as a command. They authenticate the caller, apply the rate limits, find
// the room or message that the request names, and decode the input. Its Access decides who reaches
// an operation, which checks roles (engine.Engine.Authorize) and does the work. Schemas and reference pages are
// generated from the same list. A node turns its flags into Settings, and passes the list to Start.
//
// # Rejected alternatives
//
// A handler for each protocol in each feature: the rules would be written three times. A list in
// the configuration of each protocol: the tests that try every route as every kind of user, and
// the programs that wire the engine's parts themselves, would miss the features. One struct with the
// settings of all features: this package would know each of them.
package feature

import (
	"context"
	"reflect"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/lifecycle"
)

// Feature is a set of records, operations and notices.
type Feature struct {
	Name       string // the group of its commands: klatch admin NAME; "" if they have none
	Summary    string
	Records    lifecycle.Catalog // every type of record that it stores
	Operations []Operation
	Objects    []Object // how the audit log names what its paths have the IDs of
	Notices    []Notice
	Endpoints  []Endpoint
	Tunnels    []Tunnel
	Problems   []Problem // what can be wrong with it on a running node
	// CatchUp makes its operations below /admin first wait for the writes of other nodes. Those that
	// name users or rooms always do.
	CatchUp bool
	// Start, if set, starts its service on every node, after those of the features before it in the list.
	Start Starter
	// PersonalData, if set, returns a readable summary for a user's download, which has their Personal
	// records anyway. It has no secrets.
	PersonalData func(ctx context.Context, e *engine.Engine, user engine.ID) (any, error)
	// WaysIn, if set, lists what it stores that opens an account. A recovery shows and ends those.
	WaysIn WaysIn
	// CheckEdit, if set, can refuse the edit of a message, on every protocol.
	CheckEdit EditCheck
	// CheckData, if set, can refuse the data of a post or an edit, on every protocol.
	CheckData DataCheck
	// Recorder, if set, stores records together with a message that has data.
	Recorder engine.MessageRecorder
	// BeforeWithdrawal, if set, runs when users delete a single message, or many of their own.
	BeforeWithdrawal WithdrawalHook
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
