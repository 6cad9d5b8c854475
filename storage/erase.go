package storage

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/cockroachdb/pebble/v2"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/lib/retry"
)

// Erased is the result of an erasure.
type Erased struct {
	Blanked uint64 `json:"blanked"` // events that have lost content
	Dropped uint64 `json:"dropped"` // events that have left the log
}

// localErased holds the last order that was carried out, then the position at which that began.
const localErased = "erased"

// Erase removes what no view shows any more from the disk, for the events up to an order, which is an
// ID: see "Erasure" in the package comment. The store serves meanwhile, and Erase leaves it most of the
// time. If tell is not nil, it is called from time to time with the progress.
func (s *Store) Erase(ctx context.Context, order engine.ID, tell func(CheckProgress)) (Erased, error) {
	ctx, end, err := s.work.begin(ctx)
	if err != nil {
		return Erased{}, err
	}
	defer end()
	s.erasing.Lock()
	defer s.erasing.Unlock()
	x := &eraser{s: s, ctx: ctx, order: order, progress: progress{tell: tell}, seen: s.appended.Load()}
	defer s.cuts.Store(nil)
	for err = errInstalled; errors.Is(err, errInstalled); {
		if err = x.run(); err != nil && s.installed.Load() != x.installed { // which also cancels the indexer
			err = errInstalled
		}
	}
	s.damage.met(err)
	return x.Erased, AdviseRepair(err)
}

// HasErased reports whether Erase has finished for an order or a later one, and no event that the order
// covers has arrived since.
func (s *Store) HasErased(order engine.ID) (bool, error) {
	v, err := s.get(localKey(localErased))
	if err != nil || len(v) < idSize || engine.ID(v).Compare(order) < 0 {
		return false, err
	}
	at, err := engine.ParsePosition(string(v[idSize:]))
	if err != nil {
		return false, nil //nolint:nilerr // the next erasure writes it again
	}
	for o, last := range s.Position().All() {
		if seq := at.Seq(o); seq < last {
			if next, err := s.logHead(o, seq+1); err != nil || next.Stamp <= order.Stamp() {
				return false, err
			}
		}
	}
	return true, nil
}

// LastErasure implements engine.Store.
func (s *Store) LastErasure() (engine.ID, error) { return readLastErasure(s) }

func readLastErasure(g getter) (engine.ID, error) {
	v, err := g.get(localKey(localErased))
	if err != nil || len(v) < idSize {
		return engine.ID{}, err
	}
	return engine.ID(v), nil
}

var errInstalled = errors.New("a snapshot has replaced the data")

// eraser is one erasure.
type eraser struct {
	Erased
	s         *Store
	ctx       context.Context
	order     engine.ID
	progress  progress
	installed uint64                    // Store.installed at the start
	reports   map[reportKey]loggedEvent // the newest event so far of each record of engine.RecordErasure

	changes *changeSet
	dropped map[engine.Origin]bool // the logs from which it may have dropped events
	deleted map[engine.ID]bool     // for each room that the scan has met

	seen    uint64        // Store.appended at the last pause
	written time.Time     // when that last changed
	worked  time.Duration // since the last sleep
}

func (x *eraser) run() error {
	s := x.s
	x.dropped = map[engine.Origin]bool{}
	x.installed, x.reports = s.installed.Load(), map[reportKey]loggedEvent{}
	if s.unrepaired.Load() {
		return errors.New("the store is damaged, so its views cannot tell what is obsolete: run klatch admin check")
	}
	at, rules, err := x.begin()
	if err != nil {
		return err
	}
	if err := x.readChanges(at); err != nil {
		return err
	}
	if err := s.cutTables(); err != nil {
		return err
	}
	x.progress.total = at.Behind(engine.Position{})
	passed := uint64(0)
	for o, last := range at.All() {
		if err := x.eraseLog(o, last, passed); err != nil {
			return err
		}
		passed += last
	}
	for o, last := range at.All() { // only now: one origin's report can replace another's
		if !x.dropped[o] && !x.changes.mayHaveSkips(o, last) {
			continue
		}
		if err := x.joinSkips(o, last); err != nil {
			return err
		}
	}
	if err := x.eraseIndex(); err != nil {
		return err
	}
	if err := x.eraseDisk(); err != nil {
		return err
	}
	if err := x.finish(at, rules); err != nil {
		return err
	}
	return s.flushed()
}

// begin returns the position up to which it erases, and the rules there.
func (x *eraser) begin() (at engine.Position, rules []byte, err error) {
	err = x.write(func(t *Tx) error {
		at, err = readPosition(x.s.db)
		if err != nil {
			return err
		}
		rules, err = x.s.erasureRules()
		if err != nil {
			return err
		}
		x.changes, err = t.takeChanges(rules)
		return err
	})
	return at, rules, err
}

// finish notes what begin has returned, for HasErased and the next erasure.
func (x *eraser) finish(at engine.Position, rules []byte) error {
	erased := slices.Concat(x.order[:], []byte(at.String()))
	return x.write(func(t *Tx) error {
		if err := t.set(localKey(localErased), erased); err != nil {
			return err
		}
		if rules == nil {
			return nil
		}
		return t.set(localKey(localExamined), slices.Concat(rules, erased))
	})
}

// write commits a batch between two of the committer. It does not wait for the disk: a crash only
// undoes work that the next erasure repeats.
func (x *eraser) write(fill func(*Tx) error) error {
	s := x.s
	select {
	case s.turn <- struct{}{}:
	case <-x.ctx.Done():
		return x.ctx.Err()
	}
	defer func() { <-s.turn }()
	if err := s.writable(); err != nil {
		return err
	}
	if s.installed.Load() != x.installed {
		return errInstalled
	}
	t := newTx(s, s.heads)
	defer t.close()
	if err := errors.Join(fill(t), t.err, t.seal()); err != nil {
		return err
	}
	if err := s.awaitCapacity(t.batch.Len()); err != nil {
		return err
	}
	defer s.invalidate(t)
	return errors.Join(s.db.Apply(t.batch, pebble.NoSync), s.guard.failure())
}

const (
	eraseQuiet = 100 * time.Millisecond // after this time without writes, an erasure does not pause
	eraseWork  = 2 * time.Millisecond   // between two pauses, at least: each wakes threads
)

// pause leaves two thirds of the time to others while they write.
func (x *eraser) pause(begun time.Time) error {
	x.worked += time.Since(begun)
	if x.worked < eraseWork {
		return x.ctx.Err()
	}
	if n := x.s.appended.Load(); n != x.seen {
		x.seen, x.written = n, time.Now()
	}
	if time.Since(x.written) < eraseQuiet {
		retry.Sleep(x.ctx, 2*x.worked)
	}
	x.worked = 0
	return x.ctx.Err()
}

// Limits of one step. A batch holds up the committer.
const (
	eraseScan  = 256  // log entries that are examined
	erasePass  = 8192 // log entries that are read, with those that need no examination
	eraseBatch = 16   // of those that are rewritten at once
	eraseBytes = 256 << 10
)

// loggedEvent is a log entry. The event is nil for a post.
type loggedEvent struct {
	head     engine.LogEntry
	event    *engine.Event
	unwanted bool // then it has only its head
}

// scanLog calls fn for some entries of an origin at a time, from first to last, until fn returns false. Of
// consecutive entries that are not wanted it may pass only the last.
func (x *eraser) scanLog(o engine.Origin, first, last uint64, wanted func(loggedEvent) bool, fn func([]loggedEvent) (bool, error)) error {
	var list []loggedEvent
	for next := first; next <= last; {
		begun := time.Now()
		var err error
		list, err = x.readLog(list[:0], span{logKey(o, next), logKey(o, last+1)}, wanted)
		if err != nil || len(list) == 0 {
			return err
		}
		next = list[len(list)-1].head.Seq + 1
		if more, err := fn(list); err != nil || !more {
			return err
		}
		if err := x.pause(begun); err != nil {
			return err
		}
	}
	return nil
}

// readLog appends the entries of one step of scanLog.
func (x *eraser) readLog(list []loggedEvent, keys span, wanted func(loggedEvent) bool) ([]loggedEvent, error) {
	it, err := keys.iter(x.s.view())
	if err != nil {
		return nil, err
	}
	read, size := 0, 0
	for ok := it.First(); ok && read < erasePass && len(list) < eraseScan && size < eraseBytes; ok = it.Next() {
		l, err := parseLogged(it.Key(), it.Value())
		if err != nil {
			return nil, done(it, err)
		}
		read++
		size += len(it.Value())
		if !wanted(l) {
			l = loggedEvent{head: l.head, unwanted: true}
		}
		if l.event != nil {
			l.event.Data = slices.Clone(l.event.Data)
		}
		if n := len(list); n > 0 && l.unwanted && list[n-1].unwanted {
			list = list[:n-1]
		}
		list = append(list, l)
	}
	return list, done(it, nil)
}

// mayBeDeleted reports whether the posts of a room need an examination. Those of other rooms are erased with
// the events that change them.
func (x *eraser) mayBeDeleted(room engine.ID) bool {
	deleted, ok := x.deleted[room]
	if !ok {
		r, err := x.s.RoomState(room)
		deleted = r.Deleted != 0 || ignoreNotFound(err) != nil // the examination reports the error
		x.deleted[room] = deleted
	}
	return deleted
}

// parseLogged returns an event that aliases the entry.
func parseLogged(raw, entry []byte) (l loggedEvent, err error) {
	k, err := parseKey(raw)
	if err != nil {
		return l, err
	}
	l.head, l.event, err = readEntry(&k, entry)
	l.head.Seq = k.seq
	return l, err
}

// eraseLog blanks and drops the events of one origin. It tries each on a batch that it discards, so
// that only those with something to erase hold up the committer.
func (x *eraser) eraseLog(o engine.Origin, last, passed uint64) error {
	x.deleted = map[engine.ID]bool{} // a room that is deleted from now on is left to the next erasure
	wanted := func(l loggedEvent) bool {
		if l.head.Kind == engine.KindSkipped || l.event == nil && !x.mayBeDeleted(l.head.Room) {
			return false
		}
		return x.changes.mayConcern(o, l)
	}
	return x.scanLog(o, 1, last, wanted, func(list []loggedEvent) (more bool, err error) {
		x.progress.at("log", passed+list[0].head.Seq-1)
		n := len(list)
		list = slices.DeleteFunc(list, func(l loggedEvent) bool { return l.head.Stamp > x.order.Stamp() })
		more = len(list) == n
		list = slices.DeleteFunc(list, func(l loggedEvent) bool { return l.unwanted })
		if err := x.dropMarkers(list); err != nil {
			return false, err
		}
		list = slices.DeleteFunc(list, isMarker)
		scope, err := x.s.holdScope(x.ctx)
		if err != nil {
			return false, err
		}
		trial := newErasure(newTx(x.s, heads{format: x.s.Format(), expired: lastPossibleID.Stamp()}), scope)
		due := list[:0]
		for _, l := range list {
			if l.event != nil && x.s.DecodePayload(l.event) != nil {
				continue
			}
			if !x.changes.concerns(o, l) {
				continue
			}
			before := trial.Erased
			if l, ok := x.replacedReport(l); ok {
				if trial.note(trial.entry(o, l)); trial.Erased != before {
					due = append(due, l)
				}
			}
		}
		if trial.close(); trial.err != nil {
			return false, trial.err
		}
		for part := range slices.Chunk(due, eraseBatch) {
			if err := x.eraseEntries(o, part); err != nil {
				return false, err
			}
		}
		return more, nil
	})
}

type reportKey struct{ recordType, key string }

// replacedReport returns the event to erase in place of one that the scan has met; mostly that is itself.
// Nodes report while others erase, and all must end with the same bytes. So of those records the last
// event up to the order stays, whether or not a later one has arrived.
func (x *eraser) replacedReport(l loggedEvent) (_ loggedEvent, ok bool) {
	if l.event == nil {
		return l, true
	}
	p, ok := l.event.Payload.(*engine.RecordSet)
	if !ok || !strings.HasPrefix(p.Type, engine.RecordErasure) || !l.event.Room.IsZero() || !l.event.User.IsZero() {
		return l, true
	}
	k := reportKey{p.Type, p.Key}
	newest, ok := x.reports[k]
	if !ok || newest.event.ID().Compare(l.event.ID()) < 0 {
		x.reports[k], l = l, newest
	}
	return l, ok
}

func (x *eraser) eraseEntries(o engine.Origin, list []loggedEvent) error {
	scope, err := x.s.holdScope(x.ctx) // it may take long, so it must not hold up the committer
	if err != nil {
		return err
	}
	var r *erasure
	err = x.write(func(t *Tx) error {
		present, err := x.s.holds()
		if err != nil || !present.equal(scope.holds) {
			return err
		}
		r = newErasure(t, scope)
		for _, l := range list {
			t.note(r.entry(o, l))
		}
		return nil
	})
	if err != nil {
		return err
	}
	if r == nil { // a hold has changed meanwhile
		return x.eraseEntries(o, list)
	}
	x.Blanked += r.Blanked
	x.Dropped += r.Dropped
	if r.Dropped > 0 {
		for _, l := range list {
			if l.event != nil {
				x.dropped[l.event.Origin] = true // a replaced report may be of another origin
			}
		}
	}
	return nil
}

func isSkipped(l loggedEvent) bool { return l.head.Kind == engine.KindSkipped }

// joinSkips makes one entry of each run of Skipped events. Only an erasure changes these entries.
func (x *eraser) joinSkips(o engine.Origin, last uint64) error {
	if x.s.Format() == formatVersion {
		return nil
	}
	var before mark // the last event that is no Skipped
	var open uint64 // the entry of the run that follows it; 0: none yet
	return x.scanLog(o, 1, last, isSkipped, func(list []loggedEvent) (bool, error) {
		runs := map[uint64]*engine.Event{} // nil: the entry goes
		for _, l := range list {
			if !isSkipped(l) {
				before, open = mark{l.head.Seq, l.head.Stamp}, 0
				continue
			}
			if open != 0 {
				runs[open] = nil
			}
			open = l.head.Seq
			if run := skipAfter(o, before, open); run.Stamp != l.head.Stamp || firstSeq(run) != firstSeq(l.event) {
				runs[open] = run
			}
		}
		if len(runs) == 0 {
			return true, nil
		}
		return true, x.write(func(t *Tx) error {
			for seq, run := range runs {
				if run == nil {
					t.note(t.del(logKey(o, seq)))
				} else {
					t.note(t.writeEntry(run))
				}
			}
			return nil
		})
	})
}
