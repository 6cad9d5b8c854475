package storage

import (
	"github.com/cockroachdb/pebble/v2"

	"github.com/klatch-chat/klatch/engine"
)

// In format 2 the log drops events that no view depends on. A run of them is one Skipped event, under
// the key of the last one, so a seek for any of them finds it. A missing entry is still a gap (I2).
//
// Stamps rise by at least one from event to event. The stamp of a run is at least that of the event
// before it plus its length, and at most the real one. So whatever a node has of a run, from whichever
// peer, the next real event is later. Events yields a run as one placeholder for each event, and other
// packages need not know about runs.

// skip returns the event that stands for first to last.
func skip(o engine.Origin, first, last uint64, stamp engine.Stamp) *engine.Event {
	p := &engine.Skipped{Earlier: last - first}
	e := &engine.Event{Origin: o, Seq: last, Stamp: stamp, Kind: engine.KindSkipped, Payload: p, Data: emptyPayload}
	if first < last {
		e.Data = must(encMode.Marshal(p))
	}
	return e
}

var emptyPayload = must(encMode.Marshal(struct{}{}))

// skipAfter returns the run that follows an event, with the lowest stamp. It is the same on all nodes.
func skipAfter(o engine.Origin, before mark, last uint64) *engine.Event {
	return skip(o, before.seq+1, last, before.stamp+engine.Stamp(last-before.seq))
}

// firstSeq returns the first event that an event stands for.
func firstSeq(e *engine.Event) uint64 {
	if e.Kind != engine.KindSkipped {
		return e.Seq
	}
	var p engine.Skipped
	if decodeRecord(e.Data, &p) != nil || p.Earlier >= e.Seq {
		return e.Seq
	}
	return e.Seq - p.Earlier
}

// firstOfEntry is firstSeq for a log entry. e is nil for a pointer.
func firstOfEntry(k *key, e *engine.Event) uint64 {
	if e == nil || e.Seq != k.seq {
		return k.seq
	}
	return firstSeq(e)
}

func isSkip(entry []byte) bool {
	return len(entry) > 2 && entry[0] == entryInline && engine.Kind(entry[2]) == engine.KindSkipped
}

// parseSkip returns the run of a log entry; nil for any other entry.
func parseSkip(k *key, entry []byte) *engine.Event {
	if !isSkip(entry) {
		return nil
	}
	_, e, err := readEntry(k, entry)
	if err != nil {
		return nil
	}
	return skip(e.Origin, firstSeq(e), e.Seq, e.Stamp)
}

// skipOver returns the run that has an event, or errLogGap.
func skipOver(r pebble.Reader, o engine.Origin, seq uint64) (run *engine.Event, err error) {
	it, err := iterOf(r, appendOrigin(nil, kindLog, o))
	if err != nil {
		return nil, err
	}
	if it.SeekGE(logKey(o, seq)) {
		if k, err := parseKey(it.Key()); err == nil {
			run = parseSkip(&k, it.Value())
		}
	}
	if err = done(it, nil); err == nil && (run == nil || firstSeq(run) > seq) {
		err = errLogGap
	}
	return run, err
}

// placeholder returns one event of a run.
func placeholder(run *engine.Event, seq uint64) engine.LogEntry {
	stamp := run.Stamp - engine.Stamp(run.Seq-seq)
	return engine.LogEntry{
		Seq: seq, Stamp: stamp, Kind: engine.KindSkipped,
		Load:         func() (*engine.Event, error) { return skip(run.Origin, seq, seq, stamp), nil },
		AppendBinary: func(dst []byte) ([]byte, error) { return skip(run.Origin, seq, seq, stamp).AppendBinary(dst) },
	}
}
