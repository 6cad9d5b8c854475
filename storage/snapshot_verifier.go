package storage

import (
	"encoding/binary"
	"fmt"

	"github.com/klatch-chat/klatch/engine"
)

// chunkVerifier checks the chunks of one snapshot, and passes the entries on.
type chunkVerifier struct {
	known kindSet   // the kinds of events that this version derives views from
	to    entrySink // nil: entries are only checked

	in          chunkReader
	stage       byte // the sort of chunk that must come next; 0 after the last
	preamble    preamble
	logVerifier logVerifier
	last        []byte // key
	keys        uint64
}

// entrySink receives entries in order of their keys. They are valid until add returns.
type entrySink interface {
	add(key, value []byte) error
	finish() error
}

func newChunkVerifier(known kindSet, to entrySink) chunkVerifier {
	return chunkVerifier{known: known, to: to, stage: chunkBegin, logVerifier: logVerifier{heads: map[engine.Origin]mark{}}}
}

func (i *chunkVerifier) complete() bool { return i.stage == 0 }

// take checks the next chunk.
func (i *chunkVerifier) take(chunk []byte) error {
	sort, body, err := i.in.open(chunk)
	if err != nil {
		return err
	}
	switch {
	case sort == chunkBegin && i.stage == chunkBegin:
		return i.begin(body)
	case sort == chunkData && i.stage == chunkData:
		return i.data(body)
	case sort == chunkEnd && i.stage == chunkData:
		return i.end(body)
	}
	return fmt.Errorf("%w: chunk type %d is out of order", errChunk, sort)
}

// begin refuses snapshots of versions that derive other views than this one.
func (i *chunkVerifier) begin(body []byte) (err error) {
	if i.preamble, err = parsePreamble(body); err != nil {
		return err
	}
	if i.preamble.format < formatVersion || i.preamble.format > NewestFormat {
		return fmt.Errorf("%w: format %d, this binary supports %d", errOther, i.preamble.format, NewestFormat)
	}
	for k := range 256 {
		if k := engine.Kind(k); i.preamble.kinds.has(k) && !i.known.has(k) {
			return fmt.Errorf("%w: a newer one, which knows events of kind %d", errOther, k)
		}
	}
	i.stage = chunkData
	return nil
}

func (i *chunkVerifier) data(body []byte) error {
	if len(body) == 0 {
		return fmt.Errorf("%w: it is empty", errChunk)
	}
	for len(body) > 0 {
		var k, v []byte
		var err error
		if k, v, body, err = takeEntry(body); err != nil {
			return err
		}
		if err := i.check(k, v); err != nil {
			return err
		}
		if i.to == nil {
			continue
		}
		if err := i.to.add(k, v); err != nil {
			return err
		}
	}
	return nil
}

func (i *chunkVerifier) check(k, v []byte) error {
	parsed, err := parseKey(k)
	switch {
	case err != nil:
		return fmt.Errorf("%w: %w %x", errChunk, err, k[:min(len(k), 64)])
	case parsed.kind == kindLocal:
		return fmt.Errorf("%w: a node-local key", errChunk)
	case i.keys > 0 && compare(k, i.last) <= 0:
		return fmt.Errorf("%w: keys are out of order", errChunk)
	}
	i.last = append(i.last[:0], k...)
	i.keys++
	return i.logVerifier.add(&parsed, v)
}

func (i *chunkVerifier) end(body []byte) error {
	keys, err := parseEnd(body)
	if err != nil {
		return err
	}
	if keys != i.keys {
		return fmt.Errorf("%w: %d of %d keys were received", errChunk, i.keys, keys)
	}
	if err := i.logVerifier.close(i.preamble.position); err != nil {
		return err
	}
	i.stage = 0
	if i.to == nil {
		return nil
	}
	return i.to.finish()
}

// logVerifier checks that the log of a snapshot is complete (I2). For each origin it must have no
// gaps, rising stamps, and end at the position. The messages must be exactly those that the
// log points to. Log keys come before positions.
type logVerifier struct {
	heads    map[engine.Origin]mark
	closed   int       // the number of positions so far
	pointers entrySets // from the log to messages
	buf      []byte
}

func (l *logVerifier) add(k *key, v []byte) error {
	switch k.kind {
	case kindLog:
		head, e, err := parseEntry(v)
		last := l.heads[k.origin]
		if err != nil || firstOfEntry(k, e) != last.seq+1 || head.Stamp <= last.stamp || (e != nil && (e.Origin != k.origin || e.Seq != k.seq)) {
			return fmt.Errorf("%w: log entry %s/%d", errChunk, k.origin, k.seq)
		}
		l.heads[k.origin] = mark{k.seq, head.Stamp}
		if e == nil {
			l.buf = appendPointerEntry(l.buf[:0], head.Room, engine.MakeID(head.Stamp, k.origin), k.seq)
			l.pointers.expected.add(l.buf)
		}
	case kindMessage:
		if k.sub != subPost {
			return nil
		}
		seq, _, _, err := parsePost(v)
		if err != nil {
			return fmt.Errorf("%w: message %s", errChunk, k)
		}
		l.buf = appendPointerEntry(l.buf[:0], k.ids[0], k.ids[1], seq)
		l.pointers.actual.add(l.buf)
	case kindPosition:
		if len(v) != 8 || binary.BigEndian.Uint64(v) != l.heads[k.origin].seq {
			return fmt.Errorf("%w: position of %s", errChunk, k.origin)
		}
		l.closed++
	}
	return nil
}

func (l *logVerifier) close(pos engine.Position) error {
	n := 0
	for o, seq := range pos.All() {
		if n++; l.heads[o].seq != seq {
			return fmt.Errorf("%w: the log of %s ends at %d, not %d", errChunk, o, l.heads[o].seq, seq)
		}
	}
	if n != l.closed || n != len(l.heads) {
		return fmt.Errorf("%w: positions are missing", errChunk)
	}
	if l.pointers.differs() {
		return fmt.Errorf("%w: the messages are not those of the log", errChunk)
	}
	return nil
}

// ErrOther is returned for data that another version of klatch has written and this version
// cannot read.
var ErrOther = errOther

// SnapshotVerifier verifies the chunks of a Snapshot without storing them. It belongs to one
// goroutine.
type Inspection struct {
	in    chunkVerifier
	files *fileCollector
}

// NewSnapshotVerifier returns a SnapshotVerifier that expects the first chunk.
func NewInspection() *Inspection {
	files := newFileCollector()
	return &Inspection{newChunkVerifier((&Store{}).kinds(), files), files}
}

// Write verifies the next chunk. The error says what is wrong with it.
func (i *Inspection) Write(chunk []byte) error { return i.in.take(chunk) }

// Position returns the position of the snapshot. It is known after the first chunk.
func (i *Inspection) Position() engine.Position { return i.in.preamble.position }

// Close returns an error if the last chunk is missing.
func (i *Inspection) Close() error {
	if !i.in.complete() {
		return fmt.Errorf("%w: the last chunk is missing", errChunk)
	}
	return nil
}
