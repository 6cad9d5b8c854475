package storage

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/cockroachdb/pebble/v2"

	"github.com/klatch-chat/klatch/engine"
)

// CheckOptions configure a check.
type CheckOptions struct {
	Findings int                 // how many are listed one by one; all are counted; default 1000
	Progress func(CheckProgress) // called from time to time, never concurrently; may be nil
}

// CheckProgress reports how far a check has come.
type CheckProgress struct {
	Phase string `json:"phase"`
	Done  uint64 `json:"done"`  // keys that have been read
	Total uint64 `json:"total"` // estimated
}

// CheckReport is the result of a check.
type CheckReport struct {
	Findings   []Finding       `json:"findings"` // the first CheckOptions.Findings
	Counts     map[Code]uint64 `json:"counts"`   // all
	Unmendable uint64          `json:"unmendable"`
	Complete   bool            `json:"complete"` // everything could be read, so every check ran
	Tables     int             `json:"tables"`
	Keys       uint64          `json:"keys"`
	Bytes      uint64          `json:"bytes"` // of keys and values
	Events     uint64          `json:"events"`
	Messages   uint64          `json:"messages"`
	Lost       uint64          `json:"lost"` // events that an earlier rebuild could not read
	Seconds    float64         `json:"seconds"`

	// OtherVersion says that another version wrote last, so the node's next start may repair findings.
	OtherVersion bool `json:"other_version,omitempty"`
}

// OK reports whether the check was complete and found nothing.
func (r *CheckReport) OK() bool { return len(r.Counts) == 0 && r.Complete }

const defaultFindings = 1000

// Check reads the whole store at one moment and compares everything in it with the
// log; nothing that can be derived is trusted. It works in passes, each one scan in
// order of keys. Its memory is bounded, whatever the size of the store:
//
//	tables    the checksum of each block of each file, past all caches
//	log       I2: no gaps, rising stamps, positions. Events other than posts derive
//	          their views again, in a scratch store (rebuild_scratch.go)
//	messages  each message with its parts, against those in the scratch store
//	indexes   nonces, mentions, replies
//	views     all other keys, against those in the scratch store, byte for byte
//	search    the form of the search index, and its documents against the log
//
// Posts make up nearly all of a store, so what follows from them is not derived again.
// Instead the check compares pairs of sets that must be equal: the posts that the log points
// to and the messages; the nonces, hidden repeats, replies and mentions that messages ask for
// and those in the indexes. Each set is gathered in another order and reduced to a fingerprint
// (check_fingerprint.go). Only if two fingerprints differ are entries looked up one by one, to
// find those that are wrong (check_lookup.go).
//
// A body has no second copy. Only Pebble's checksums tell whether it is what was written.
func (s *Store) Check(ctx context.Context, o CheckOptions) (CheckReport, error) {
	ctx, end, err := s.work.begin(ctx)
	if err != nil {
		return CheckReport{}, err
	}
	defer end()
	return s.runCheck(ctx, o)
}

// Check checks the store of a node that is not running. It changes nothing, and works on every
// store that Pebble can open.
func Check(ctx context.Context, dir string, opts Options, o CheckOptions) (r CheckReport, err error) {
	s, err := openAt(dir, opts, toExamine)
	if err != nil {
		return r, err
	}
	r, err = s.runCheck(ctx, o)
	return r, errors.Join(err, s.Close())
}

// openAt opens a store that must exist.
func openAt(dir string, opts Options, a access) (*Store, error) {
	opts = opts.withDefaults()
	if err := MustExist(dir, opts.FS); err != nil {
		return nil, err
	}
	opts.access = a
	return Open(dir, opts)
}

// checkRun is one check while it runs.
type checkRun struct {
	s       *Store
	ctx     context.Context
	cancel  context.CancelFunc
	at      pebble.Reader // the snapshot
	scratch *scratch
	found   *findings
	gaps    gapList

	pointers, nonces, hidden, replies, mentions entrySets

	// Whether every key of the sort could be read. Each is written by one goroutine.
	logRead, messagesRead, indexesRead bool

	events, messages uint64 // written by one goroutine
	lost             uint64 // with events
	tables           int
	keys, bytes      atomic.Uint64
	readFailed       atomic.Bool // of a table, as opposed to a record in it
	progress         *progress
}

func (s *Store) runCheck(ctx context.Context, o CheckOptions) (r CheckReport, err error) {
	if o.Findings <= 0 {
		o.Findings = defaultFindings
	}
	start, installed := time.Now(), s.installed.Load()
	snap := s.db.NewSnapshot()
	c := &checkRun{s: s, ctx: ctx, at: snap, found: newFindings(o.Findings), progress: &progress{tell: o.Progress}}
	if c.scratch, err = s.newScratch(); err != nil {
		return r, errors.Join(err, snap.Close())
	}
	err = c.run()
	other := false
	if pos, err := readPosition(snap); err == nil { // the check has reported read errors
		other, _ = otherVersionWrote(snap, pos.Behind(engine.Position{}))
	}
	err = errors.Join(err, c.scratch.close(), snap.Close())
	r = c.report()
	r.OtherVersion = other && !r.OK()
	r.Seconds = time.Since(start).Seconds()
	if err == nil && s.installed.Load() == installed {
		s.noteCheck(ctx, r, c.readFailed.Load())
	}
	return r, err
}

// run runs the passes. Files and indexes depend on nothing else, so they are read while the
// log is. Messages are compared with what the log has derived, and are read in shares.
func (c *checkRun) run() error {
	c.progress.total = c.estimate()
	c.ctx, c.cancel = context.WithCancel(c.ctx)
	defer c.cancel()
	var otherErr error
	var done sync.WaitGroup
	done.Go(func() {
		if otherErr = errors.Join(c.checkTables(), c.checkIndexes()); otherErr != nil {
			c.cancel()
		}
	})
	err := c.checkLog()
	if err != nil {
		c.cancel()
	}
	done.Wait()
	if err = firstCause(err, otherErr); err != nil {
		return err
	}
	if err := errors.Join(c.checkImport(), c.checkMessages(), c.ctx.Err()); err != nil {
		return err
	}
	if err := c.checkViews(); err != nil {
		return err
	}
	if err := c.lookUpDifferences(); err != nil {
		return c.unreadable([]byte{kindMessage}, nil, err)
	}
	return c.checkSearch()
}

// firstCause returns the error that explains the others: one that is not a cancellation, if
// there is one.
func firstCause(errs ...error) (cause error) {
	for _, err := range errs {
		if err != nil && (cause == nil || errors.Is(cause, context.Canceled)) {
			cause = err
		}
	}
	return cause
}

func (c *checkRun) report() CheckReport {
	f := c.found
	return CheckReport{
		Findings: f.list, Counts: f.counts, Unmendable: f.unmendable,
		Complete: c.logRead && c.messagesRead && c.indexesRead && f.counts[CodeUnreadable] == 0,
		Tables:   c.tables, Keys: c.keys.Load(), Bytes: c.bytes.Load(),
		Events: c.events, Messages: c.messages, Lost: c.lost,
	}
}

// stride is the number of keys between two looks at the clock and the context.
const stride = 4096

// each calls fn for every key with a prefix. If a read fails, that becomes a finding, and
// whole is false.
func (c *checkRun) each(phase string, prefix []byte, fn func(key, value []byte) error) (whole bool, err error) {
	lower, upper := bounds(prefix)
	return c.within(phase, span{lower, upper}, fn)
}

// span is a range of keys of one kind: from lower up to, and without, upper.
type span struct{ lower, upper []byte }

func (s span) iter(r pebble.Reader) (*pebble.Iterator, error) {
	it, err := r.NewIter(&pebble.IterOptions{KeyTypes: pebble.IterKeyTypePointsOnly, LowerBound: s.lower, UpperBound: s.upper})
	if err != nil {
		return nil, fmt.Errorf("read: %w", err)
	}
	return it, nil
}

func (c *checkRun) within(phase string, s span, fn func(key, value []byte) error) (whole bool, err error) {
	it, err := s.iter(c.at)
	if err != nil {
		return false, c.unreadable(s.lower, nil, err)
	}
	var last []byte
	var keys, bytes uint64
	for ok := it.First(); ok; ok = it.Next() {
		var v []byte
		if v, err = it.ValueAndErr(); err != nil {
			break
		}
		last = append(last[:0], it.Key()...)
		keys, bytes = keys+1, bytes+uint64(len(last)+len(v))
		if err = fn(last, v); err != nil {
			return false, done(it, err)
		}
		if keys%stride == 0 {
			if err = c.ctx.Err(); err != nil {
				return false, done(it, err)
			}
			c.progress.at(phase, c.keys.Add(stride))
		}
	}
	c.keys.Add(keys % stride)
	c.bytes.Add(bytes)
	if err == nil {
		err = it.Error()
	}
	if err = done(it, err); err != nil {
		return false, c.unreadable(s.lower, last, err)
	}
	return true, nil
}

// unreadable turns a read error into a finding. If the check was cancelled, it returns that
// error instead.
func (c *checkRun) unreadable(prefix, last []byte, err error) error {
	if cerr := c.ctx.Err(); cerr != nil {
		return cerr
	}
	if !isMalformed(err) {
		c.readFailed.Store(true)
	}
	at := "the first key of kind " + kindNames[prefix[0]]
	if k, kerr := parseKey(last); kerr == nil {
		at = "after " + k.String()
	}
	c.found.add(CodeUnreadable, at, false, "%s", textOf(err))
	return nil
}

// progress reports how far a check has come.
type progress struct {
	tell  func(CheckProgress)
	total uint64
	mu    sync.Mutex
}

func (p *progress) at(phase string, done uint64) {
	if p.tell == nil {
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.tell(CheckProgress{phase, done, max(p.total, done)})
}
