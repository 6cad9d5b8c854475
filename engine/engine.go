// Package engine is the chat itself: users, rooms, messages and sessions. Open starts an Engine on a
// Store, such as that of package storage. Packages api and realtime serve it over REST and WebSocket,
// and package klatch wires all of them for a program that embeds a whole node.
//
// # Guarantees
//
//   - A write that has returned is synced, here and wherever its Receipt says. After an error it may have
//     taken effect or not: repeat a post with its nonce.
//   - A session that connects with a cursor of any node receives every event of its rooms since then, at
//     least once, or it receives Reset.
//   - WaitFor holds a request back until the node has applied a position.
//   - Nothing waits for the reader of a session, and all queues are bounded in bytes.
//
// docs/reference/guarantees.md has them all.
//
// # A facade
//
// This package has the released API and no logic: its types are aliases, and its functions call packages
// below internal. The comment of each type shows its fields and methods. New features add nothing here;
// they are routes, frames and commands.
package engine

import (
	"cmp"

	"github.com/klatch-chat/klatch/internal/core"
	"github.com/klatch-chat/klatch/internal/features/formernames"
	"github.com/klatch-chat/klatch/internal/features/groups"
)

// Engine is the chat of one node. Its methods may be called from any goroutine.
type Engine core.Engine

// Open starts an engine on a store. Close the engine before the store.
func Open(cfg Config) (*Engine, error) {
	cfg.Password = cmp.Or(cfg.Password, DefaultPasswordCost) // programs may have changed this variable
	e, err := core.Open(cfg)
	if err == nil {
		groups.Install(e)
		formernames.Install(e)
	}
	return (*Engine)(e), err
}

// Store returns Config.Store, for queries that need no rights.
func (e *Engine) Store() Store { return (*core.Engine)(e).Config().Store }

// RecordType describes the records whose values are a T, in JSON. A record is a small replicated value
// of the server, a user, a room or a message, and is deleted with its owner.
type RecordType[T any] struct {
	Name   string // is stored, so it never changes
	Limit  int    // the most records that an owner may have, with its messages; zero: no limit
	Secret bool   // encrypts the values in the log, and leaves them out of exports
}

func (t RecordType[T]) core() core.RecordType[T] {
	return core.RecordType[T]{Name: t.Name, Limit: t.Limit, Secret: t.Secret}
}

// Watch returns a channel that receives a value after records of this type may have changed, on this
// node or another. Several changes may cause only one value. stop ends the watch.
func (t RecordType[T]) Watch(e *Engine) (changed <-chan struct{}, stop func()) {
	return t.core().Watch((*core.Engine)(e))
}
