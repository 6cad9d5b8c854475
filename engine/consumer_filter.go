package engine

import (
	"errors"
	"fmt"
	"slices"
	"time"
)

// This file decides which events reach a consumer's handler, and when.

// wants reports whether Kinds and Rooms select an entry.
func (c *Consumer) wants(entry LogEntry) bool {
	return (len(c.Kinds) == 0 || slices.Contains(c.Kinds, entry.Kind)) && (c.Rooms == nil || c.Rooms(entry.Room))
}

// load returns the event of an entry, or nil if the consumer does not want it. No consumer sees
// checkpoints, keys of secret records, dropped events, or kinds that this version does not know.
func (c *consumer) load(entry LogEntry) (*Event, error) {
	if !c.wants(entry) {
		return nil, nil
	}
	ev, err := entry.Load()
	if err != nil || ev.Payload == nil || ev.Kind == KindSkipped || isCheckpoint(ev) || isRecordKey(ev) {
		return nil, err
	}
	return ev, nil
}

// isRestoredLog reports whether an origin is not a node, but a room that was restored from a backup
// or the repair of such a room (see package storage/backup). Released versions write both, so the
// first event has to tell. An import counts too.
func isRestoredLog(s Store, o Origin) (bool, error) {
	if o.Imported() {
		return true, nil
	}
	for entry, err := range s.Events(o, 0, 1) {
		var first *Event
		if err == nil {
			first, err = entry.Load()
		}
		if err != nil {
			return false, fmt.Errorf("read the log: %w", err)
		}
		switch p := first.Payload.(type) {
		case *RoomCreated: // a copy gets its name when it is complete
			return first.User.IsZero() && first.Room == first.ID() && p.Name == "", nil
		case *Attached: // a node writes the post first
			return true, nil
		case *AvatarSet: // a repair is dated directly after its room
			return first.Stamp == first.Room.Stamp()+1, nil
		}
	}
	return false, nil
}

// isRepeatedPost reports whether an event is a post that is hidden, because another node had
// accepted the same one (I7).
func (c *consumer) isRepeatedPost(ev *Event) (bool, error) {
	p, ok := ev.Payload.(*Posted)
	if !ok || p.Nonce == "" {
		return false, nil
	}
	// The engine counts the posts that it hides. That leaves out earlier runs, and snapshots from peers.
	e, s := c.engine, c.engine.store
	if e.cfg.Peers == nil && ev.Origin == c.writer && ev.Seq > c.written && e.hidden.Load() == 0 {
		return false, nil
	}
	// In a backlog, each nonce would be a random read from the disk. The message was just read, and is
	// not found if it is a repeat.
	if time.Since(ev.Stamp.Time().Std()) > time.Second {
		if _, err := s.Message(ev.Room, ev.ID(), ID{}); err == nil {
			return false, nil
		}
	}
	_, hidden, err := s.Nonce(ev.User, p.Nonce)
	return slices.Contains(hidden, MessageRef{ev.Room, ev.ID()}), err
}

// referenceTimeout is how long events wait for a room, user or message that another node created. It
// may have been lost with that node's disk.
const referenceTimeout = time.Minute

var errNotArrived = errors.New("the event refers to another one that has not arrived")

// awaitReferences returns errNotArrived while this node lacks the room, user or message of an event.
func (c *consumer) awaitReferences(ev *Event) error {
	e := c.engine
	if e.cfg.Peers == nil || ev.Origin == e.Writer() {
		return nil
	}
	id, err := missingReference(e.store, ev)
	if err != nil || id.IsZero() {
		return err
	}
	now := time.Now()
	since, waiting := c.missing[id]
	if !waiting {
		if len(c.missing) >= 1024 {
			clear(c.missing)
		}
		since, c.missing[id] = now, now
	}
	if now.Sub(since) < referenceTimeout {
		return errNotArrived
	}
	if _, ok := c.warnings.Allow("missing"); ok {
		e.log.Warn("a consumer receives an event whose room, user or message has not arrived", "consumer", c.Name, "event", ev.ID(), "missing", id)
	}
	return nil
}

// missingReference returns the ID of an event's room, user, message or parent if the store never had it.
func missingReference(s Store, ev *Event) (ID, error) {
	if !ev.Room.IsZero() {
		if exists, err := s.RoomExists(ev.Room); err != nil || !exists {
			return ev.Room, err
		}
	}
	if !ev.User.IsZero() {
		if _, err := s.User(ev.User); err != nil {
			return ev.User, IgnoreNotFound(err)
		}
	}
	var message ID
	switch p := ev.Payload.(type) {
	case *Posted:
		message = p.ReplyTo
	case *Edited:
		message = p.Message
	case *Deleted:
		message = p.Message
	case *Reacted:
		message = p.Message
	case *RecordSet:
		message = p.Message
	}
	if message.IsZero() {
		return ID{}, nil
	}
	if _, err := s.RoomOf(message); err != nil && !hasExpired(s, ev.Room, message) {
		return message, IgnoreNotFound(err)
	}
	return ID{}, nil
}
