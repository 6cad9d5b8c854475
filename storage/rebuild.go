package storage

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/cockroachdb/pebble/v2"

	"github.com/klatch-chat/klatch/engine"
)

// Rebuild derives all views from the log again, into new tables. These replace everything that
// was there in one edit of Pebble's manifest, so a crash leaves either the old store or the
// new one. The node must not be running. The old tables are excised, not deleted key by key,
// so no damaged block is ever read again.
//
// The log entry of a post is a pointer. If it is lost and the message still exists, Rebuild
// makes the entry again, because the message contains its sequence number. All other lost events
// are reported. The log has no gaps (I2), so there are two ways to continue, if
// RebuildOptions.Lose allows it:
//
//   - A node that is alone gets an event of kind engine.KindLost in the place of each lost one.
//     Everything else stays.
//   - In a cluster, other nodes may have the lost events, and two events must not have one name.
//     So the log of an origin ends before its first lost event, and the other nodes send the rest
//     again.
//
// If the node's own log may have lost its end, the node gets a new origin, because others may
// already have events with the sequence numbers that it would use again.
func Rebuild(ctx context.Context, dir string, opts Options, o RebuildOptions) (r RebuildReport, err error) {
	start := time.Now()
	opts = opts.withDefaults()
	opts.lose = o.Lose && !o.Dry
	s, err := openAt(dir, opts, toRebuild)
	if err != nil {
		return r, err
	}
	b := &rebuild{s: s, ctx: ctx, lose: o.Lose, dry: o.Dry, random: opts.Rand, progress: progress{tell: o.Progress}}
	b.mark = o.Alone != nil && o.Alone(s.Local)
	err = errors.Join(b.run(), s.Close())
	b.report.Seconds = time.Since(start).Seconds()
	return b.report, err
}

// RebuildOptions configure a rebuild.
type RebuildOptions struct {
	Lose bool // continue although events are lost
	// Alone reports whether no other node can have the events that are lost. It may read the
	// node's own values. The default is that others can.
	Alone    func(local func(name string) ([]byte, error)) bool
	Dry      bool // change nothing
	Progress func(CheckProgress)
}

// RebuildReport is the result of a rebuild.
type RebuildReport struct {
	Events    uint64  `json:"events"`    // of the log: their views were derived again
	Recovered uint64  `json:"recovered"` // log entries that were made again from their messages
	Lost      []Loss  `json:"lost"`      // the first 10,000; empty if nothing is lost
	Missing   uint64  `json:"missing"`   // how many events are lost
	Marked    bool    `json:"marked"`    // only lost events are left out, not those after them
	NewNode   string  `json:"new_node,omitempty"`
	Seconds   float64 `json:"seconds"`
}

// Loss is a range of events that a rebuild leaves out, because they are lost or, in a cluster,
// because they follow a lost one.
type Loss struct {
	Code   Code   `json:"code"`
	Origin string `json:"origin"`
	First  uint64 `json:"first"`
	Last   uint64 `json:"last"`
	What   string `json:"what"`
	Room   string `json:"room,omitempty"` // of lost messages, if it is known
	At     string `json:"at,omitempty"`   // when the first of them was posted: RFC 3339
}

const maxLosses = 10_000

// ErrLoss is returned by a rebuild that would lose events without permission. Nothing has been
// changed.
var ErrLoss = errors.New("the log has lost events")

type rebuild struct {
	s           *Store
	ctx         context.Context
	lose        bool
	mark        bool // lost events are replaced one by one
	dry         bool
	random      io.Reader
	logRecovery *logRecovery
	scratch     *scratch
	newNode     string // the node's new origin, if it needs one
	report      RebuildReport
	progress    progress
}

func (b *rebuild) run() (err error) {
	defer func() {
		err = errors.Join(err, b.close())
	}()
	if err := b.deriveAll(); err != nil {
		return err
	}
	local, err := b.local()
	switch {
	case len(b.report.Lost) > 0 && !b.lose:
		return ErrLoss
	case b.dry:
		return nil
	case err != nil:
		return err
	}
	if err := b.replace(local); err != nil {
		return err
	}
	b.report.NewNode = b.newNode
	return b.s.removeDamageNote()
}

func (b *rebuild) close() (err error) {
	if b.logRecovery != nil {
		err = b.logRecovery.close()
	}
	if b.scratch != nil {
		err = errors.Join(err, b.scratch.close())
	}
	return err
}

// deriveAll derives everything that the log yields in the scratch store.
func (b *rebuild) deriveAll() (err error) {
	b.report.Lost, b.report.Marked = []Loss{}, b.mark
	if b.logRecovery, err = b.s.recoverLog(b.ctx); err != nil {
		return err
	}
	for _, end := range b.logRecovery.ends {
		b.progress.total += end
	}
	if b.scratch, err = b.s.newScratch(); err != nil {
		return err
	}
	for _, o := range b.logRecovery.origins() {
		if err := b.derive(o); err != nil {
			return err
		}
	}
	b.report.Recovered = b.logRecovery.recovered
	if b.s.lostLog != "" {
		b.report.Lost = append(b.report.Lost, Loss{Code: CodeTableDamaged, What: b.s.lostLog + ": the newest messages may be missing"})
	}
	return b.scratch.flush()
}

// derive derives the views of one origin's events again: of all, or of those before the first lost
// one.
func (b *rebuild) derive(o engine.Origin) error {
	last := engine.Stamp(0)
	for seq := uint64(1); seq <= b.logRecovery.ends[o]; seq++ {
		if b.report.Events%stride == 0 {
			if err := b.ctx.Err(); err != nil {
				return err
			}
			b.progress.at("log", b.report.Events)
		}
		e, code, why := b.logRecovery.event(o, seq)
		if why == nil && e.Stamp <= last {
			code, why = CodeLogOrder, errOrder
		}
		if why != nil {
			e = lostEvent(o, seq, last, e)
			b.noteLoss(e, code, why)
			if !b.mark {
				return nil
			}
		}
		last, seq = e.Stamp, e.Seq // a Skipped event may stand for several
		if err := b.scratch.do(e, (*Tx).take); err != nil {
			return err
		}
		b.report.Events++
	}
	return nil
}

// lostEvent returns the event that takes the place of a lost one. Stamps rise by at least one from
// event to event, so there is always room for its own.
func lostEvent(o engine.Origin, seq uint64, last engine.Stamp, known *engine.Event) *engine.Event {
	e := &engine.Event{Origin: o, Seq: seq, Stamp: last + 1, Kind: engine.KindLost}
	if known != nil && known.Stamp > last {
		e.Stamp, e.Room = known.Stamp, known.Room
	}
	return e
}

func (b *rebuild) noteLoss(e *engine.Event, code Code, why error) {
	l := Loss{Code: code, Origin: e.Origin.String(), First: e.Seq, Last: e.Seq, What: textOf(why)}
	if !b.mark {
		l.Last = b.logRecovery.ends[e.Origin]
	}
	b.report.Missing += l.Last - l.First + 1
	if !e.Room.IsZero() {
		l.Room, l.At = e.Room.String(), e.Stamp.Time().Std().UTC().Format(time.RFC3339)
	}
	if n := len(b.report.Lost); n > 0 {
		if p := &b.report.Lost[n-1]; p.Origin == l.Origin && p.Last+1 == l.First && p.Code == l.Code && p.Room == l.Room {
			p.Last = l.Last
			return
		}
	}
	if len(b.report.Lost) < maxLosses {
		b.report.Lost = append(b.report.Lost, l)
	}
}

// local returns the node's own keys, with a new origin if the node needs one.
func (b *rebuild) local() (list []keyValue, err error) {
	format, other := false, false
	err = b.scanLocal(func(k key, v []byte) error {
		switch {
		case strings.HasPrefix(k.text, localSearch) || strings.HasPrefix(k.text, localThreads):
			return nil // the node makes these indexes again
		case k.text == localErased:
			return nil // old tables may have brought text back
		case k.text == localOrigin && len(v) == 8 && binary.BigEndian.Uint64(v) != 0:
			b.s.origin = engine.Origin(binary.BigEndian.Uint64(v))
		case k.text == localFormat:
			n, err := parseCount(v)
			format = err == nil && knownFormat(n)
			other = !format
		}
		list = append(list, keyValue{k.build(), append([]byte(nil), v...)})
		return nil
	})
	if err == nil && (b.s.origin == 0 || !format) {
		err = errors.New("the node's id or the store's format is missing")
	}
	if err != nil && b.mark && !other {
		b.report.Lost = append(b.report.Lost, Loss{Code: CodeLocal, What: "the node's own values: it gets a new id, and everybody signs in again"})
		list = []keyValue{{localKey(localFormat), appendCount(nil, b.scratch.heads.format)}, {localKey(localOrigin), nil}}
		return list, b.renew(list)
	}
	if err != nil {
		return nil, openError(b.s.dir, fmt.Errorf("%w: read the node's own values: %w", ErrDamaged, err))
	}
	if b.logRecovery.sure(b.s.origin) && (b.mark || !b.lost(b.s.origin)) {
		return list, nil
	}
	return list, b.renew(list)
}

// scanLocal calls fn for the node's own keys. All that this version needs come before the indexes, whose
// damage must not cost the node its identity. Of the rest it takes what can be read.
func (b *rebuild) scanLocal(fn func(k key, value []byte) error) error {
	first, end := bounds([]byte{kindLocal})
	indexes := localKey(localSearch)
	if err := (span{first, indexes}).scan(b.s.db, fn); err != nil {
		return err
	}
	_ = span{indexes, end}.scan(b.s.db, fn)
	return nil
}

func (b *rebuild) lost(o engine.Origin) bool {
	for _, l := range b.report.Lost {
		if l.Origin == o.String() {
			return true
		}
	}
	return false
}

// renew replaces the origin among the node's own keys.
func (b *rebuild) renew(list []keyValue) error {
	for i := range list {
		if string(list[i].key) != string(localKey(localOrigin)) {
			continue
		}
		o := make([]byte, 8)
		for binary.BigEndian.Uint64(o) == 0 {
			if _, err := io.ReadFull(b.random, o); err != nil {
				return fmt.Errorf("make the node's id: %w", err)
			}
		}
		list[i].value = o
		b.newNode = engine.Origin(binary.BigEndian.Uint64(o)).String()
	}
	return nil
}

// keyValue is a key and its value.
type keyValue struct{ key, value []byte }

// replace writes the scratch store and the node's own keys to tables, and replaces everything
// with these.
func (b *rebuild) replace(local []keyValue) (err error) {
	s := b.s
	dir := s.guard.PathJoin(s.dir, tempPrefix+"rebuild")
	if err := s.guard.MkdirAll(dir, 0o700); err != nil {
		return fmt.Errorf("make directory for tables: %w", err)
	}
	defer func() { err = errors.Join(err, s.guard.RemoveAll(dir)) }()
	out := newTables(s.guard, dir, s.tables)
	out.plain = true
	defer out.abort()
	if err := b.write(out, local); err != nil {
		return err
	}
	// Open has flushed everything, so the ingestion waits for no memtable.
	_, err = s.db.IngestAndExcise(b.ctx, out.paths, nil, nil, pebble.KeyRange{Start: firstKey, End: endOfKeys})
	if err != nil {
		return fmt.Errorf("ingest the new tables: %w", err)
	}
	return s.guard.failure()
}

func (b *rebuild) write(out *tables, local []keyValue) error {
	it, err := iterOf(b.scratch.s.db, nil)
	if err != nil {
		return err
	}
	add := func(k, v []byte) {
		if err == nil {
			err = out.add(k, v)
		}
	}
	keys := uint64(0)
	for ok := it.First(); ok && err == nil; ok = it.Next() {
		for len(local) > 0 && compare(local[0].key, it.Key()) < 0 {
			add(local[0].key, local[0].value)
			local = local[1:]
		}
		add(it.Key(), it.Value())
		if keys++; keys%stride == 0 {
			b.progress.at("tables", b.progress.total)
			err = errors.Join(err, b.ctx.Err())
		}
	}
	for _, e := range local {
		add(e.key, e.value)
	}
	if err = done(it, err); err != nil {
		return err
	}
	return out.finish()
}
