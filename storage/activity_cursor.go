package storage

import (
	"context"
	"encoding/binary"
	"errors"

	"github.com/klatch-chat/klatch/engine"
)

// A request reads each crowd after the user's cursor (activity_crowd.go). If it passes many in vain, it writes
// the user's entries for them and moves the cursor, so that no later request passes them again. That is only a
// cache: a request that cannot write at once leaves it to the next one.

const (
	maxPassedCrowds = 8  // in one room, before a request moves the cursor
	cursorBatch     = 32 // crowds
)

// crowdCursor is a user's place in a room's list of crowds.
type crowdCursor struct {
	position engine.ID
	joined   engine.Time // with which the entries were written
}

func cursorKey(user, room engine.ID) []byte { return entryKey(user, sectionCursor, room) }

func (c crowdCursor) encode() []byte {
	return binary.BigEndian.AppendUint64(c.position[:], uint64(c.joined))
}

func parseCursor(v []byte, err error) (crowdCursor, error) {
	if v == nil || err != nil {
		return crowdCursor{}, err
	}
	if len(v) != idSize+8 {
		return crowdCursor{}, errRecord
	}
	return crowdCursor{engine.ID(v), engine.Time(binary.BigEndian.Uint64(v[idSize:]))}, nil
}

// readCursor returns a member's cursor. It begins again when their time of joining changes, because @room means
// other replies then.
func readCursor(g getter, state engine.Reader, user, room engine.ID) (crowdCursor, error) {
	cursor, err := parseCursor(g.get(cursorKey(user, room)))
	if err != nil {
		return crowdCursor{}, err
	}
	joined, err := engine.JoinedAt(state, room, user)
	if err != nil {
		return crowdCursor{}, err
	}
	if joined != cursor.joined {
		return crowdCursor{joined: joined}, nil
	}
	return cursor, nil
}

// listedCrowd is an item of a room's list.
type listedCrowd struct {
	root engine.ID
	threadHead
}

// crowdsAfter returns the crowds after a position of a room's list, at most limit.
func (s *Store) crowdsAfter(room, position engine.ID, limit int) ([]listedCrowd, error) {
	it, err := s.iter(threadPrefix(activityCrowd, room))
	if err != nil {
		return nil, err
	}
	var crowds []listedCrowd
	for ok := it.SeekGE(threadKey(activityCrowd, room, nextID(position))); ok && len(crowds) < limit; ok = it.Next() {
		v := it.Value()
		if len(v) <= idSize {
			return nil, done(it, errRecord)
		}
		h, err := parseHead(v[idSize:])
		if err != nil {
			return nil, done(it, err)
		}
		crowds = append(crowds, listedCrowd{engine.ID(v), h})
	}
	return crowds, done(it, nil)
}

// moveCursor moves a user's cursor to the end of a room's list, in short batches. It stops when the committer
// needs the store, or the store takes no writes.
func (s *Store) moveCursor(user, room engine.ID) error {
	_, end, err := s.work.begin(context.Background())
	if err != nil {
		return nil // the store is closing
	}
	defer end()
	for more := true; more; {
		select {
		case s.turn <- struct{}{}:
		default:
			return nil
		}
		more, err = s.stepCursor(user, room)
		<-s.turn
		if errors.Is(err, engine.ErrUnavailable) {
			return nil
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// stepCursor commits one batch of moveCursor. The caller has the store's turn.
func (s *Store) stepCursor(user, room engine.ID) (more bool, err error) {
	if err := s.writable(); err != nil {
		return false, err
	}
	if !s.activityIndexed.Load() {
		return false, nil
	}
	t := newTx(s, s.heads)
	defer t.close()
	cursor, err := readCursor(t, t, user, room)
	if err != nil {
		return false, err
	}
	crowds, err := s.crowdsAfter(room, cursor.position, cursorBatch)
	if err != nil || len(crowds) == 0 {
		return false, err
	}
	for _, crowd := range crowds {
		c := &threadChange{room: room, root: crowd.root}
		if err := t.updateCrowdEntry(c, &crowd.threadHead, user, cursor.joined); err != nil {
			return false, err
		}
		cursor.position = crowd.position
	}
	t.note(t.set(cursorKey(user, room), cursor.encode()))
	if err := s.commitStep(t); err != nil {
		return false, err
	}
	return len(crowds) == cursorBatch, nil
}
