package outgoing

import (
	"bytes"
	"errors"
	"slices"
	"sync"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/lifecycle"
)

const (
	maxWebhooks = 100
	maxRooms    = 50 // with the longest URL, these fit into a record
)

// The key of both types is the webhook's ID. The URL may be a secret too. The name of statuses makes
// the engine treat them like checkpoints, which sessions skip when they resume.
var (
	webhooks = engine.RecordType[webhook]{
		Name: "webhook.outgoing", Owner: lifecycle.Server, Limit: maxWebhooks, Secret: true, NoCopy: true,
		Refs: lifecycle.Refs{"id": lifecycle.Other, "rooms": lifecycle.WeakRoom, "skip": lifecycle.Other, "bot": lifecycle.WeakUser},
	}
	statuses = engine.RecordType[OutgoingWebhookStatus]{
		Name: "consumer.webhook", Owner: lifecycle.Server,
		Refs: lifecycle.Refs{"last_error.event": lifecycle.Other, "last_skipped.event": lifecycle.Other},
	}
)

var server engine.RecordOwner

type webhook struct {
	ID      engine.ID   `json:"id"`
	Version uint64      `json:"version"` // random, and new with each change
	URL     string      `json:"url"`
	Events  []string    `json:"events"`
	Rooms   []engine.ID `json:"rooms,omitempty"` // empty: all
	Private bool        `json:"private,omitempty"`
	Direct  bool        `json:"direct,omitempty"`
	Paused  bool        `json:"paused,omitempty"`
	Skip    engine.ID   `json:"skip,omitzero"` // an event that an administrator has given up
	Bot     engine.ID   `json:"bot,omitzero"`  // see BotWebhook

	// Concurrency is zero in webhooks of earlier releases, which promised one order for all rooms.
	Concurrency int `json:"concurrency,omitempty"`

	Secret    []byte      `json:"secret"`
	OldSecret []byte      `json:"old_secret,omitempty"`
	OldUntil  engine.Time `json:"old_until,omitzero"`
}

// secrets returns those that sign a request now.
func (w *webhook) secrets() [][]byte {
	if now() < w.OldUntil {
		return [][]byte{w.Secret, w.OldSecret}
	}
	return [][]byte{w.Secret}
}

var errNoWebhook = &engine.Error{Code: engine.CodeNotFound, Message: "there is no such outgoing webhook"}

func find(from engine.Reader, id engine.ID) (webhook, error) {
	w, found, err := webhooks.Get(from, server, id.String())
	if err == nil && !found {
		err = errNoWebhook
	}
	return w, err
}

// versionCache spares each attempt the decryption of a record that has not changed.
type versionCache struct {
	mu      sync.Mutex
	sealed  []byte
	version uint64
}

// read returns the stored version of a webhook.
func (c *versionCache) read(store engine.Reader, id engine.ID) (uint64, error) {
	stored, err := store.Record(engine.ID{}, engine.ID{}, webhooks.Name, id.String())
	if err != nil {
		return 0, err
	}
	c.mu.Lock()
	sealed, version := c.sealed, c.version
	c.mu.Unlock()
	if sealed != nil && bytes.Equal(sealed, stored.Sealed) {
		return version, nil
	}
	w, found, err := webhooks.Decode(store, &stored)
	if !found {
		return 0, engine.FirstError(err, errNoWebhook)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.sealed, c.version = stored.Sealed, w.Version
	return w.Version, nil
}

func consumerName(id engine.ID) string { return "webhook:" + id.String() }

// consumer returns the webhook's consumer, without a handler.
func (w *webhook) consumer(store engine.Store) engine.Consumer {
	c := engine.Consumer{Name: consumerName(w.ID), Ordered: true, Paused: w.Paused}
	for _, t := range eventTypes {
		if slices.Contains(w.Events, t.name) {
			c.Kinds = append(c.Kinds, t.kinds...)
		}
	}
	c.Rooms = func(id engine.ID) bool {
		if id.IsZero() || len(w.Events) == 0 || len(w.Rooms) > 0 && !slices.Contains(w.Rooms, id) {
			return false
		}
		room, _, err := roomOrRemains(store, id)
		return err != nil || w.covers(room) // the handler reads it again, and reports the error
	}
	return c
}

// covers reports whether the webhook may send events of this kind of room.
func (w *webhook) covers(room engine.Room) bool {
	if room.Direct {
		return w.Direct
	}
	return w.Private || !room.Private
}

var errNoRoom = errors.New("the room of the event has not arrived from the node that created it")

// roomOrRemains returns a room, or what the store still knows of a deleted one.
func roomOrRemains(store engine.Store, id engine.ID) (room engine.Room, deleted bool, err error) {
	room, err = store.Room(id)
	if !errors.Is(err, engine.ErrNotFound) {
		return room, false, err
	}
	state, err := store.RoomState(id)
	if errors.Is(err, engine.ErrNotFound) || err == nil && state.Deleted == 0 {
		err = errNoRoom
	}
	return engine.Room{ID: id, Name: state.Name, Private: state.Private, Direct: state.Name == ""}, true, err
}
