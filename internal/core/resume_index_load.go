package core

import (
	"cmp"
	"fmt"
	"iter"
	"slices"
)

// load makes the index from the log, as far as it reaches back. After an error it
// is empty: it reaches back to the store's position.
//
// The log does not say in which order events came here. They are listed in order
// of (stamp, origin), and none is left out that has a later stamp than another:
// what a post changes by repeating a nonce has a later stamp than the post.
func (x *logIndex) load() error {
	to := x.store.Position()
	from, after, err := x.reach(to)
	first := uint64(0)
	if len(x.segments) > 0 {
		first = x.next() // numbers never go back
	}
	loaded := &logIndex{store: x.store, segment: x.segment}
	if err == nil {
		loaded.segments = []*indexSegment{newIndexSegment(first, from)}
		err = loaded.read(from, to, after)
	}
	if err != nil {
		loaded.segments = []*indexSegment{newIndexSegment(first, to)}
	}
	x.mu.Lock()
	defer x.mu.Unlock()
	x.segments, x.types = loaded.segments, loaded.types
	return err
}

// read adds the events between two positions that are later than a stamp.
func (x *logIndex) read(from, to Position, after Stamp) error {
	for le, err := range merged(x.store, from, to) {
		if err != nil {
			return err
		}
		if le.Stamp <= after {
			x.segments[0].position.raise(le.origin, le.Seq)
			continue
		}
		ev := &Event{Origin: le.origin, Seq: le.Seq, Kind: le.Kind, Room: le.Room}
		if hasDetails(le.Kind) {
			if ev, err = le.Load(); err != nil {
				return err
			}
		}
		x.add(ev)
	}
	return nil
}

const (
	reachStep    = 512  // events of an origin by which reach goes back at once
	reachOrigins = 1024 // it goes back only in those that have written last
)

// reach returns where to begin to read the log for an index of full size, and a
// stamp: of the later events all are behind that position.
func (x *logIndex) reach(to Position) (from Position, after Stamp, err error) {
	type end struct {
		origin Origin
		seq    uint64
		stamp  Stamp // of the event seq
	}
	var all, ends []end
	newest := func() *end {
		var latest *end
		for i := range ends {
			if e := &ends[i]; e.seq > 0 && (latest == nil || e.stamp > latest.stamp) {
				latest = e
			}
		}
		return latest
	}
	for origin, seq := range to.All() {
		stamp, err := stampOf(x.store, origin, seq)
		if err != nil {
			return from, 0, err
		}
		all = append(all, end{origin, seq, stamp})
	}
	slices.SortFunc(all, func(a, b end) int { return cmp.Compare(b.stamp, a.stamp) })
	ends = all[:min(len(all), reachOrigins)]
	// Of each origin up to a step may turn out to be too old.
	for want := (indexSegments-1)*x.segment + len(ends)*reachStep; want > 0; {
		e := newest()
		if e == nil {
			break
		}
		step := min(e.seq, reachStep)
		e.seq -= step
		want -= int(step)
		if e.seq > 0 {
			if e.stamp, err = stampOf(x.store, e.origin, e.seq); err != nil {
				return from, 0, err
			}
		}
	}
	slices.SortFunc(all, func(a, b end) int { return cmp.Compare(a.origin, b.origin) })
	for _, e := range all {
		if e.seq > 0 {
			from.marks = append(from.marks, mark{e.origin, e.seq})
			after = max(after, e.stamp)
		}
	}
	return from.on(to.floor), after, nil
}

func stampOf(l Log, o Origin, seq uint64) (stamp Stamp, err error) {
	for le, err := range l.Events(o, seq-1, seq) {
		if err != nil {
			return 0, fmt.Errorf("read event %d of %s: %w", seq, o, err)
		}
		stamp = le.Stamp
	}
	return stamp, nil
}

// merged yields the log between two positions in order of (stamp, origin).
func merged(l Log, from, to Position) iter.Seq2[originEntry, error] {
	return func(yield func(originEntry, error) bool) {
		var heads []*logHead
		defer func() {
			for _, h := range heads {
				h.stop()
			}
		}()
		for origin, seq := range to.All() {
			if have := from.Seq(origin); have < seq {
				h := &logHead{origin: origin}
				h.next, h.stop = iter.Pull2(l.Events(origin, have, seq))
				heads = append(heads, h)
				h.advance()
			}
		}
		for {
			var first *logHead
			for _, h := range heads {
				if h.ok && (first == nil || h.before(first)) {
					first = h
				}
			}
			if first == nil || !yield(originEntry{first.origin, first.entry}, first.err) || first.err != nil {
				return
			}
			first.advance()
		}
	}
}

// originEntry is a log entry and whose it is.
type originEntry struct {
	origin Origin
	LogEntry
}

// logHead is the next entry of one origin's log.
type logHead struct {
	origin Origin
	next   func() (LogEntry, error, bool)
	stop   func()
	entry  LogEntry
	err    error
	ok     bool
}

func (h *logHead) advance() { h.entry, h.err, h.ok = h.next() }

func (h *logHead) before(o *logHead) bool {
	if h.entry.Stamp != o.entry.Stamp {
		return h.entry.Stamp < o.entry.Stamp
	}
	return h.origin < o.origin
}
