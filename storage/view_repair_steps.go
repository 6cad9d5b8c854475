package storage

import (
	"bytes"
	"errors"
	"slices"
	"time"

	"github.com/cockroachdb/pebble/v2"
)

// A repair is a list of steps, each a scan. Every batch stores its place, so the next start continues
// there. That place is void once the log has grown. It lies among the keys of the thread index, so that an
// older version which builds that index removes it.
//
//	s              localApplied, the number of events, viewRepair.from, the step, its last key
//	t | message    empty: a stream that was interrupted

const (
	repairPlace       = 's'
	repairInterrupted = 't'

	repairBatch = 4096 // keys that a batch changes; it reads at most repairReads times as many
	repairReads = 32
)

// viewRepair is one run of the repair.
type viewRepair struct {
	s *Store
	h *heads
	t *Tx

	from byte // the release whose views and indexes are complete; 0: none
	step byte
	last []byte // key
}

type repairStep struct {
	name   string
	since  byte // the first release that needs no such step
	prefix []byte
	each   func(k key, value []byte) error
	needs  []byte // a prefix without whose keys there is nothing to do
}

func (r *viewRepair) steps() []repairStep {
	interrupted := threadPrefix(repairInterrupted)
	return []repairStep{
		{"threads", 3, []byte{kindReply}, r.indexReply, nil},
		{"mentions", 4, []byte{kindMention}, r.indexMention, nil},
		{"rooms", 5, []byte{kindRoomMember}, r.indexRoom, nil},
		{"rooms", 6, []byte{kindMemberReg}, r.indexEverMember, nil},
		{"accounts", 7, []byte{kindUser}, r.indexOutsider, nil},
		{"reactions", 7, []byte{kindReaction}, r.indexReaction, nil},
		{"log", 3, []byte{kindLog}, inlineEvents(r.replayRegister), nil},
		{"streams", 3, []byte{kindLog}, inlineEvents(r.replayEdit), interrupted},
		{"streams", 3, interrupted, func(k key, _ []byte) error { return r.t.del(k.build()) }, nil},
		{"files", 3, []byte{kindFiles}, r.files, nil},
		{"default rooms", 3, []byte{kindDefault}, r.defaultRoom, nil},
	}
}

func (r *viewRepair) run() error {
	if err := r.begin(); err != nil {
		return err
	}
	for steps := r.steps(); int(r.step) < len(steps); r.step, r.last = r.step+1, nil {
		if step := steps[r.step]; r.from < step.since && (step.needs == nil || r.s.mayHave(step.needs)) {
			if err := r.scan(step); err != nil {
				return err
			}
		}
	}
	if r.from == 0 {
		r.t.note(errors.Join(r.t.set([]byte(activityAppliedKey), activityValue(r.h.events)), r.t.del(localKey(localNonces))))
	}
	r.t.note(errors.Join(r.t.set(threadKey(threadComplete), completeValue), r.t.del(threadKey(repairPlace))))
	r.t.note(r.t.del(localKey("applied.5")))
	r.t.note(r.t.del(localKey(localAppliedBefore)))
	r.t.note(r.t.del(localKey(localExamined))) // the other version may have left an erasure unfinished
	r.t.note(r.t.set(localKey(localApplied), appliedValue(r.h.events)))
	if err := r.s.commitInstall(r.t, r.h); err != nil || !r.s.threadRooms.any.Load() {
		return err
	}
	// Large write-ahead logs would hide missing tables from compareTables. Nothing waits for the flush:
	// Pebble retries it for as long as tables cannot be written.
	_, err := r.s.db.AsyncFlush()
	return err
}

func (r *viewRepair) placePrefix() []byte {
	return append([]byte(localApplied), appliedValue(r.h.events)...)
}

// begin finds the place of an interrupted repair, or else deletes the indexes that it will build.
func (r *viewRepair) begin() error {
	v, _ := getOf(r.s.db, threadKey(repairPlace)) // a repair from the beginning is always right
	if place, ok := bytes.CutPrefix(v, r.placePrefix()); ok && len(place) >= 2 {
		r.from, r.step, r.last = place[0], place[1], place[2:]
		r.s.log.Info("continuing an interrupted build of the indexes")
		return nil
	}
	stale := [][]byte{threadPrefix(indexOpenRoom), threadPrefix(indexArchivedRoom), threadPrefix(indexEverRoom), threadPrefix(indexOutsider), threadPrefix(indexReaction)}
	marks := []byte{threadComplete, threadCompleteBefore, activityApplied, activityBegun}
	switch r.from = completeRelease(r.s.db, r.h.events); r.from {
	case 0:
		stale = [][]byte{localPrefix(localThreads)}
	case 3:
		stale = append(stale, threadPrefix(threadMention))
	case 5:
		stale = [][]byte{threadPrefix(indexEverRoom), threadPrefix(indexOutsider), threadPrefix(indexReaction)}
		marks = []byte{threadComplete, threadCompleteBefore}
	case 6:
		stale = [][]byte{threadPrefix(indexOutsider), threadPrefix(indexReaction)}
		marks = []byte{threadComplete, threadCompleteBefore}
	}
	for _, prefix := range stale {
		if lower, upper := bounds(prefix); r.s.mayHave(prefix) { // a deleted range slows reads until it is compacted
			r.t.note(r.t.batch.DeleteRange(lower, upper, nil))
		}
	}
	for _, kind := range marks {
		r.t.note(r.t.del(threadKey(kind)))
	}
	return r.commit()
}

// mayHave reports whether a part of the thread index has entries, or cannot be read.
func (s *Store) mayHave(prefix []byte) bool {
	it, err := iterOf(s.db, prefix)
	if err != nil {
		return true
	}
	used := it.First() && compare(it.Key(), threadKey(threadCompleteBefore)) < 0
	return done(it, nil) != nil || used
}

// completeRelease returns the oldest release, from the third on, that has applied all events, or 0.
func completeRelease(r pebble.Reader, events uint64) byte {
	complete, _ := isPresent(getOf(r, threadKey(threadComplete)))
	if complete && hasApplied(r, localKey("applied.5"), events) && !nameHistoryDropped(r) {
		return 5
	}
	if complete && hasApplied(r, localKey(localAppliedBefore), events) && !nameHistoryDropped(r) {
		return 6
	}
	if indexed, _ := isPresent(getOf(r, threadKey(threadCompleteBefore))); !indexed || nameHistoryDropped(r) {
		return 0
	}
	switch {
	case hasApplied(r, localKey("applied.3"), events):
		return 3
	case hasApplied(r, localKey("applied.4"), events):
		return 4
	}
	return 0
}

// scan runs the rest of a step. Each batch has its own iterator, so that none keeps old tables for long.
func (r *viewRepair) scan(step repairStep) error {
	for {
		it, err := iterOf(r.s.db, step.prefix)
		if err != nil {
			return err
		}
		more, read := seekAfter(it, r.last), 0
		for ; more && err == nil && len(r.t.overlay) < r.s.repairBatch && read < repairReads*r.s.repairBatch; more = it.Next() {
			var k key
			if k, err = parseKey(it.Key()); err == nil {
				err = step.each(k, it.Value())
			}
			r.last, read = append(r.last[:0], it.Key()...), read+1
		}
		if err := done(it, err); err != nil || read == 0 {
			return err
		}
		if err := r.commit(); err != nil || !more {
			return err
		}
		r.s.reportBuild(step.name, step.prefix, r.last)
	}
}

func (r *viewRepair) commit() error {
	if r.from > 0 {
		r.t.threads = nil // the activity index follows in the background
	}
	r.t.note(r.t.set(threadKey(repairPlace), slices.Concat(r.placePrefix(), []byte{r.from, r.step}, r.last)))
	err := r.s.commitInstall(r.t, r.h)
	r.t.close()
	r.t = newTx(r.s, *r.h)
	return err
}

const buildLogEvery = 5 * time.Second

// reportBuild reports a batch of work that Open or an installation waits for.
func (s *Store) reportBuild(step string, prefix, at []byte) {
	if s.logBuild("building indexes", step, prefix, at); s.progress != nil {
		s.progress(step)
	}
}

// logBuild logs from time to time how far a scan of a prefix has come, by the size of its tables.
func (s *Store) logBuild(message, step string, prefix, at []byte) {
	if time.Since(s.buildLogged) < buildLogEvery {
		return
	}
	s.buildLogged = time.Now()
	lower, upper := bounds(prefix)
	part, _ := s.db.EstimateDiskUsage(lower, at) // 0 after an error
	all, _ := s.db.EstimateDiskUsage(lower, upper)
	s.log.Info(message, "step", step, "percent", min(99, 100*part/max(all, 1)))
}
