package storage

import (
	"errors"
	"slices"

	"github.com/klatch-chat/klatch/internal/core"
)

type engineActivity = core.ActivitySource

type activityIndex struct{ s *Store }

func (x activityIndex) Complete() bool { return x.s.activityIndexed.Load() }

func (x activityIndex) Unsettled(rooms []core.ID, yield func(int, core.ID)) error {
	if x.Complete() && !x.s.settler.due.Load() {
		return nil
	}
	return x.Scan(core.ID{}, rooms, nil, core.ID{}, func(room int, e core.IndexedActivity) bool { yield(room, e.Root); return true })
}

func (x activityIndex) Settle() (complete bool, err error) {
	x.s.turn <- struct{}{}
	defer func() { <-x.s.turn }()
	return x.s.settleStep()
}

// maxSkippedEntries is how many entries of other rooms and blocked users a scan steps over before it gives up.
const maxSkippedEntries = 1000

func (x activityIndex) MayMentionEveryone(room core.ID) bool {
	return x.s.threadRooms.has(room, hasEveryone)
}

func (x activityIndex) Scan(user core.ID, rooms []core.ID, blocked core.BlockSet, from core.ID, yield func(int, core.IndexedActivity) bool) error {
	prefix := threadPrefix(activityEntry, user)
	it, err := x.s.iter(prefix)
	if err != nil {
		return err
	}
	if !x.s.activityIndexed.Load() { // a snapshot is being installed
		return done(it, errors.ErrUnsupported)
	}
	skipped := 0
	for ok := len(rooms) > 0 && it.First(); ok; {
		e, err := parseActivity(it.Key()[len(prefix):], it.Value())
		if err != nil {
			return done(it, err)
		}
		i, member := slices.BinarySearchFunc(rooms, e.Room, core.ID.Compare)
		switch {
		case e.Pending && i == len(rooms) || !e.Pending && e.Message.Compare(from) > 0:
			ok = it.SeekGE(orderedKey(user, from, entryThread))
		case e.Pending && !member:
			ok = it.SeekGE(pendingKey(user, rooms[i], core.ID{}))
		case member && !blocked.Has(e.Author):
			ok = yield(i, e) && it.Next()
		case skipped == maxSkippedEntries:
			return done(it, errors.ErrUnsupported)
		default:
			skipped, ok = skipped+1, it.Next()
		}
	}
	return done(it, nil)
}
