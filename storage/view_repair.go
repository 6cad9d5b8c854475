package storage

import (
	"bytes"
	"encoding/binary"
	"errors"

	"github.com/cockroachdb/pebble/v2"

	"github.com/klatch-chat/klatch/engine"
)

// After a downgrade, an older version applies the events that it knows, but not to views that were
// added later (view_unknown.go covers only the events that it does not know). The first release:
//
//   - deletes messages, rooms and accounts without releasing their files,
//   - drops the avatar, title and default flag from each record that it rewrites,
//   - leaves closed rooms among the default ones,
//   - hides a message for a nonce of another room (view_nonce_rooms.go).
//
// Neither release keeps the history of rooms' names (view_name_history.go), or the thread index
// (thread_index.go). Both let the interruption of a stream replace earlier edits. The third release lacks
// the index of mentions by author (view_mention.go), and the fourth the room index (room_index.go). Releases
// up to v0.7.0, which count as the fifth, lack the former members in that index. The sixth, v0.8.0, lacks
// the indexes of outsiders and of reactions (outsider_index.go, reaction_index.go).
//
// Each commit of this version stores the number of events in the log. If the number is missing or
// differs when the store opens, another version has written, and these views are repaired. So are
// those of a snapshot that comes without indexes. The repair runs only the steps that the other version
// lacks, and continues after a crash (view_repair_steps.go). Every other start costs a few look-ups.
//
// A new view that depends on events of released kinds needs a step there, another name for localApplied,
// another completeValue, and a case in completeRelease.
const localApplied = "applied.8"

// localAppliedBefore is localApplied of the sixth release.
const localAppliedBefore = "applied.6"

var appliedKey = string(localKey(localApplied))

func appliedValue(events uint64) []byte { return binary.BigEndian.AppendUint64(nil, events) }

// hasApplied reports whether a key is readable, and holds a number of events.
func hasApplied(r pebble.Reader, key []byte, events uint64) bool {
	v, err := getOf(r, key)
	return err == nil && bytes.Equal(v, appliedValue(events))
}

// otherVersionWrote reports whether the views need the repair.
func otherVersionWrote(r pebble.Reader, events uint64) (bool, error) {
	v, err := getOf(r, localKey(localApplied))
	if err != nil || events == 0 {
		return false, err
	}
	if !bytes.Equal(v, appliedValue(events)) {
		return true, nil
	}
	return nameHistoryDropped(r), nil
}

var errFound = errors.New("found")

// nameHistoryDropped reports whether a room has a name, and no name has a history. An older version
// leaves that when it rebuilds the store, which adds no event. Damage is left to the check.
func nameHistoryDropped(r pebble.Reader) bool {
	if scanOf(r, []byte{kindNameHistory}, func(key, []byte) error { return errFound }) != nil {
		return false
	}
	return errors.Is(scanOf(r, []byte{kindRoom}, func(_ key, v []byte) error {
		var room roomRecord
		if decodeRecord(v, &room) == nil && room.Name.Value != "" {
			return errFound
		}
		return nil
	}), errFound)
}

// repairViews repairs the views if another version has written, and the store is writable.
func (s *Store) repairViews(h *heads) error {
	s.roomsIndexed.Store(false)
	needed, err := otherVersionWrote(s.db, h.events)
	if s.unrepaired.Store(needed); err != nil || s.readOnly {
		return err
	}
	indexed, err := threadIndexComplete(s)
	if needed || !indexed || isDamage(err) {
		r := &viewRepair{s: s, h: h, t: newTx(s, *h)}
		err = r.run()
		r.t.close()
		s.cache.invalidateAll()
		s.unrepaired.Store(err != nil)
	}
	if s.roomsIndexed.Store(err == nil); isDamage(err) {
		// The rest of the store can serve, and the next start tries again.
		s.damage.met(err)
		s.log.Error("damaged data on disk", "path", s.dir, "err", err)
	} else if err != nil {
		return err
	} else {
		s.openActivity(h)
	}
	return s.compareNonces(h)
}

func isDamage(err error) bool {
	return pebble.IsCorruptionError(err) || errors.Is(err, errRecord) || errors.Is(err, errKey)
}

// inlineEvents returns a step that calls fn for all events but posts. Their payloads are not decoded.
func inlineEvents(fn func(*engine.Event) error) func(key, []byte) error {
	return func(_ key, entry []byte) error {
		_, e, err := parseEntry(entry)
		if e == nil {
			return err
		}
		return fn(e)
	}
}

// replayRegister derives an event again if its register may have been dropped.
func (r *viewRepair) replayRegister(e *engine.Event) error {
	if err := r.indexEdit(e); err != nil {
		return err
	}
	switch {
	case (e.Kind == engine.KindAvatarSet || e.Kind == engine.KindRoomDetails) && r.s.DecodePayload(e) == nil:
		return r.t.derive(e)
	case (e.Kind == engine.KindRoomCreated || e.Kind == engine.KindRoomUpdated) && r.s.DecodePayload(e) == nil:
		return r.t.noteName(e)
	case e.Kind == engine.KindRecordSet:
		return r.replayFollow(e)
	case e.Kind == engine.KindEdited && bytes.Contains(e.Data, []byte(engine.StreamInterrupted)) && r.s.DecodePayload(e) == nil:
		if p, ok := e.Payload.(*engine.Edited); ok && p.End == engine.StreamInterrupted {
			return r.t.set(threadKey(repairInterrupted, p.Message), []byte{})
		}
	}
	return nil
}

// replayEdit derives an edit again if it competes with an interruption.
func (r *viewRepair) replayEdit(e *engine.Event) error {
	if e.Kind != engine.KindEdited || r.s.DecodePayload(e) != nil {
		return nil
	}
	p, ok := e.Payload.(*engine.Edited)
	if !ok {
		return nil
	}
	if interrupted, err := isPresent(r.t.get(threadKey(repairInterrupted, p.Message))); !interrupted {
		return err
	}
	return r.t.derive(e)
}

// files releases a record of files that nothing needs.
func (r *viewRepair) files(k key, v []byte) error {
	stale, err := isDeleted(r.t, k.ids[0], k.ids[1])
	if err == nil && !stale && k.ids[0] == k.ids[1] {
		room, roomErr := readRoomRecord(r.t, k.ids[0])
		user, userErr := readUserRecord(r.t, k.ids[0])
		stale, err = room.avatar().Hash.IsZero() && user.avatar().Hash.IsZero(), errors.Join(roomErr, userErr)
	}
	if err != nil || !stale {
		return err
	}
	return r.t.release(k.build(), v)
}

func (r *viewRepair) defaultRoom(k key, _ []byte) error {
	room, err := readRoomRecord(r.t, k.ids[0])
	if err != nil || room.open() {
		return err
	}
	return r.t.del(k.build())
}

// isDeleted reports whether a message or its room is deleted. For an avatar both IDs are its owner's.
func isDeleted(g getter, room, message engine.ID) (bool, error) {
	r, err := readRoomRecord(g, room)
	if err != nil || !r.Deleted.IsZero() {
		return err == nil, err
	}
	if room == message {
		u, err := readUserRecord(g, room)
		return u.deleted(), err
	}
	return isPresent(g.get(messageKey(room, message, subDeleted)))
}
