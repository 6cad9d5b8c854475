package storage

import (
	"context"
	"errors"
	"slices"
	"sync/atomic"
	"time"

	"github.com/klatch-chat/klatch/internal/core"
)

// settleDelay is the time before each pass over the unsettled crowds. The replies within it share one update.
const settleDelay = 30 * time.Second

// settler updates the entries of unsettled crowds, in short batches between those of the committer. It leaves a
// crowd that changes meanwhile to the next pass. Only the list of crowds is on disk, so a restart begins a new pass.
type settler struct {
	timer *time.Timer // starts a pass; nil while the store opens
	due   atomic.Bool // false only if no crowd is unsettled

	// Guarded by the store's turn.
	room, root core.ID   // the crowd that the pass has reached
	users      []core.ID // of that crowd, whose entries are left
}

// note is called before a batch that unsettles a crowd is committed.
func (x *settler) note(room, root core.ID) {
	if x.room == room && x.root == root {
		x.users = nil
	}
	if !x.due.Swap(true) && x.timer != nil {
		x.timer.Reset(settleDelay)
	}
}

func (s *Store) startSettler() {
	x := &s.settler
	s.turn <- struct{}{} // a pass must see the timer
	defer func() { <-s.turn }()
	x.timer = time.AfterFunc(settleDelay, func() {
		if ctx, end, err := s.work.begin(context.Background()); err == nil {
			defer end()
			s.runSteps(ctx, s.settleStep)
		}
	})
	if !x.due.Load() {
		x.timer.Stop()
	}
}

// nextUnsettled returns the first unsettled crowd after one, or zeros.
func (s *Store) nextUnsettled(afterRoom, afterRoot core.ID) (room, root core.ID, err error) {
	it, err := iterOf(s.db, pendingPrefix(core.ID{}))
	if err != nil {
		return room, root, err
	}
	if it.SeekGE(pendingKey(core.ID{}, afterRoom, nextID(afterRoot))) {
		room, root = lastID(it.Key()[:len(it.Key())-idSize]), lastID(it.Key())
	}
	return room, root, done(it, nil)
}

// endPass schedules another pass if any crowd may be unsettled.
func (s *Store) endPass() {
	x := &s.settler
	x.room, x.root, x.users = core.ID{}, core.ID{}, nil
	_, root, err := s.nextUnsettled(x.room, x.root)
	if x.due.Store(err != nil || !root.IsZero()); x.due.Load() && x.timer != nil {
		x.timer.Reset(settleDelay)
	}
}

// settleStep commits the next batch of a pass. The caller has the store's turn.
func (s *Store) settleStep() (complete bool, err error) {
	x := &s.settler
	if err := s.writable(); err != nil {
		return false, err
	}
	users := x.users
	if x.users = nil; len(users) == 0 {
		x.room, x.root, err = s.nextUnsettled(x.room, x.root)
	}
	if err != nil || x.root.IsZero() || !s.activityIndexed.Load() {
		s.endPass()
		return true, err
	}
	t, c, k := newTx(s, s.heads), &threadChange{room: x.room, root: x.root}, threadKey(activityHead, x.room, x.root)
	defer t.close()
	stored, err1 := t.get(k)
	h, err2 := parseHead(stored)
	if t.note(errors.Join(err1, err2)); len(users) == 0 {
		users = t.usersToSettle(c, &h)
	}
	c.users = users[:min(len(users), maxParticipants)]
	if t.note(t.settleUsers(c, &h)); len(c.users) == len(users) {
		h.settleAll = false
		t.note(errors.Join(t.setHead(k, &h), t.del(pendingKey(core.ID{}, c.room, c.root))))
	}
	if err = s.commitStep(t); err == nil {
		x.users = users[len(c.users):]
	}
	return false, err
}

// usersToSettle lists the users whose entries of a crowd may be wrong or missing.
func (t *Tx) usersToSettle(c *threadChange, h *threadHead) []core.ID {
	users, err1 := t.s.ThreadUsers(c.room, c.root)
	direct, everyone, err2 := t.reachesRoom(c)
	add := func(user core.ID, _ []byte) { users = append(users, user) }
	if t.note(errors.Join(err1, err2)); direct || h.settleAll {
		t.note(t.s.scanThreads(threadPrefix(activityCrowdUser, c.room, c.root), add))
	}
	if direct || h.settleAll && everyone {
		t.note(t.s.memberships(kindRoomMember, c.room, core.ID{}, func(m core.Membership) (bool, error) { add(m.Room, nil); return true, nil }))
	}
	return slices.DeleteFunc(sortedIDs(users), core.ID.IsZero)
}
