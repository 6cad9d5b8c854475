package storage

import (
	"encoding/binary"
	"errors"
	"fmt"
	"sort"

	"github.com/cockroachdb/pebble/v2"

	"github.com/klatch-chat/klatch/engine"
)

// A log entry has one of two forms:
//
//	1, the event's binary form         inline
//	2, kind, stamp, room               a pointer: the content is in the room's time index
const (
	entryInline  = 1
	entryPointer = 2

	pointerSize = 1 + 1 + 8 + idSize
)

func appendPointer(dst []byte, e *engine.Event) []byte {
	dst = append(dst, entryPointer, byte(e.Kind))
	dst = binary.BigEndian.AppendUint64(dst, uint64(e.Stamp))
	return append(dst, e.Room[:]...)
}

// appendPost builds the value of a post.
func appendPost(dst []byte, e *engine.Event) []byte {
	dst = binary.BigEndian.AppendUint64(dst, e.Seq)
	return append(append(dst, e.User[:]...), e.Data...)
}

const postHeader = 8 + idSize

// parsePost parses a value that appendPost has built. data aliases b.
func parsePost(b []byte) (seq uint64, author engine.ID, data []byte, err error) {
	if len(b) < postHeader {
		return 0, engine.ID{}, nil, errRecord
	}
	return binary.BigEndian.Uint64(b), engine.ID(b[8:postHeader]), b[postHeader:], nil
}

// parsePointer parses the value of a log entry, and reports whether it is a pointer.
func parsePointer(b []byte) (head engine.LogEntry, ok bool) {
	if len(b) != pointerSize || b[0] != entryPointer {
		return head, false
	}
	head.Kind = engine.Kind(b[1])
	head.Stamp = engine.Stamp(binary.BigEndian.Uint64(b[2:]))
	head.Room = engine.ID(b[10:])
	return head, true
}

// parseEntry parses the value of a log entry. For an inline entry, e is the event; it aliases b.
func parseEntry(b []byte) (head engine.LogEntry, e *engine.Event, err error) {
	head, isPointer := parsePointer(b)
	switch {
	case isPointer:
		return head, nil, nil
	case len(b) > 0 && b[0] == entryInline:
		if e, err = engine.ParseEvent(b[1:]); err != nil {
			return head, nil, fmt.Errorf("%w: %w", errRecord, err)
		}
		head.Seq, head.Kind, head.Stamp, head.Room = e.Seq, e.Kind, e.Stamp, e.Room
		return head, e, nil
	}
	return head, nil, errRecord
}

var errLogGap = errors.New("an event is missing from the log")

// Events implements engine.Log.
func (s *Store) Events(origin engine.Origin, after, through uint64) func(yield func(engine.LogEntry, error) bool) {
	return func(yield func(engine.LogEntry, error) bool) {
		if after >= through {
			return
		}
		if err := s.events(origin, after, through, yield); err != nil {
			yield(engine.LogEntry{}, err)
		}
	}
}

func (s *Store) events(origin engine.Origin, after, through uint64, yield func(engine.LogEntry, error) bool) error {
	it, err := s.iter(appendOrigin(nil, kindLog, origin))
	if err != nil {
		return err
	}
	want := after + 1
	ok := it.SeekGE(logKey(origin, want))
	for ; ok && want <= through && err == nil; ok = it.Next() {
		var k key
		if k, err = parseKey(it.Key()); err != nil {
			break
		}
		if run := parseSkip(&k, it.Value()); run != nil && firstSeq(run) <= want {
			for ; want <= min(k.seq, through); want++ {
				if !yield(placeholder(run, want), nil) {
					return done(it, nil)
				}
			}
			continue
		}
		if k.seq != want {
			break
		}
		var e engine.LogEntry
		if e, err = s.entry(origin, want, it.Value()); err != nil {
			break
		}
		if !yield(e, nil) {
			return done(it, nil)
		}
		want++
	}
	if err = done(it, err); err == nil && want <= through {
		err = fmt.Errorf("%w: %s/%d", errLogGap, origin, want)
	}
	return err
}

func (s *Store) entry(origin engine.Origin, seq uint64, value []byte) (engine.LogEntry, error) {
	head, _, err := parseEntry(value)
	if err != nil {
		return head, fmt.Errorf("log entry %s/%d: %w", origin, seq, err)
	}
	head.Seq = seq
	h := head
	head.Load = func() (*engine.Event, error) { return s.loadEvent(origin, &h, value) }
	head.AppendBinary = func(dst []byte) ([]byte, error) { return s.appendEvent(dst, origin, &h, value) }
	return head, nil
}

// loadEvent reads the content of a log entry.
func (s *Store) loadEvent(origin engine.Origin, head *engine.LogEntry, value []byte) (e *engine.Event, err error) {
	if value[0] == entryPointer {
		e, err = s.loadPosted(origin, head)
	} else {
		_, e, err = parseEntry(append([]byte(nil), value...))
	}
	if err != nil {
		return nil, fmt.Errorf("log entry %s/%d: %w", origin, head.Seq, err)
	}
	return e, s.DecodePayload(e)
}

// appendEvent appends the binary form of the event that a log entry stands for.
func (s *Store) appendEvent(dst []byte, origin engine.Origin, head *engine.LogEntry, value []byte) ([]byte, error) {
	if value[0] != entryPointer {
		return append(dst, value[1:]...), nil
	}
	e, err := s.loadPosted(origin, head)
	if err != nil {
		return dst, fmt.Errorf("log entry %s/%d: %w", origin, head.Seq, err)
	}
	return e.AppendBinary(dst)
}

func (s *Store) loadPosted(origin engine.Origin, head *engine.LogEntry) (*engine.Event, error) {
	v, err := s.get(messageKey(head.Room, engine.MakeID(head.Stamp, origin), subPost))
	if err != nil {
		return nil, err
	}
	if v == nil && s.Format() > formatVersion { // it may have expired since its entry was read
		if _, err := skipOver(s.view(), origin, head.Seq); err == nil {
			return skip(origin, head.Seq, head.Seq, head.Stamp), nil
		}
	}
	seq, author, data, err := parsePost(v)
	if err == nil && seq != head.Seq {
		err = errRecord
	}
	return &engine.Event{
		Origin: origin, Seq: head.Seq, Stamp: head.Stamp, Kind: head.Kind,
		Room: head.Room, User: author, Data: data,
	}, err
}

// logHead reads the head of one log entry.
func (s *Store) logHead(origin engine.Origin, seq uint64) (engine.LogEntry, error) {
	v, err := orNotFound(s.get(logKey(origin, seq)))
	if errors.Is(err, engine.ErrNotFound) {
		if run, err := skipOver(s.view(), origin, seq); err == nil {
			return placeholder(run, seq), nil
		}
	}
	if err != nil {
		return engine.LogEntry{}, err
	}
	head, _, err := parseEntry(v)
	head.Seq = seq
	return head, err
}

// checkEnds returns an error if a log continues past its position (I2): the node would use a
// sequence number twice.
func (s *Store) checkEnds(said engine.Position) error {
	it, err := s.iter([]byte{kindLog})
	if err != nil {
		return err
	}
	for ok := it.First(); ok && err == nil; {
		var first, last key
		if first, err = parseKey(it.Key()); err != nil {
			break
		}
		_, next := bounds(appendOrigin(nil, kindLog, first.origin))
		it.SeekLT(next)
		if last, err = parseKey(it.Key()); err == nil && last.seq > said.Seq(first.origin) {
			err = fmt.Errorf("the log of %s continues to %d, its position says %d", last.origin, last.seq, said.Seq(first.origin))
		}
		ok = it.SeekGE(next)
	}
	return done(it, err)
}

// RoomOf implements engine.Store.
func (s *Store) RoomOf(id engine.ID) (engine.ID, error) {
	if e, ok := s.cache.find(new(roomOfKey(id))); ok {
		return e.value.(engine.ID), nil
	}
	head, err := s.entryOf(id)
	if err == nil && head.Kind != engine.KindPosted {
		return engine.ID{}, engine.ErrNotFound
	}
	return head.Room, err
}

// entryOf finds the head of an event's log entry. It needs no index, because the ID contains the origin
// and the stamp, and the stamps of an origin rise with its sequence numbers. It reads the end of the log
// from the disk: pages show a batch during its sync, before Position does.
func (s *Store) entryOf(id engine.ID) (head engine.LogEntry, err error) {
	last, err := orNotFound(s.get(originKey(kindPosition, id.Origin())))
	if err != nil {
		return head, err
	}
	if len(last) != 8 {
		return head, errRecord
	}
	head, err = s.firstSince(id.Origin(), binary.BigEndian.Uint64(last), id.Stamp())
	if err == nil && head.Stamp != id.Stamp() {
		return engine.LogEntry{}, engine.ErrNotFound
	}
	return head, err
}

// firstSince finds the first of an origin's events, up to the last one, that is not older than a stamp.
func (s *Store) firstSince(origin engine.Origin, last uint64, stamp engine.Stamp) (head engine.LogEntry, err error) {
	sort.Search(int(last), func(i int) bool {
		if err != nil {
			return true
		}
		var h engine.LogEntry
		h, err = s.logHead(origin, uint64(i)+1)
		if h.Stamp >= stamp {
			head = h
		}
		return h.Stamp >= stamp
	})
	if err == nil && head.Seq == 0 {
		err = engine.ErrNotFound
	}
	return head, err
}

// readPosition reads the position: the last sequence number of each origin.
func readPosition(r pebble.Reader) (engine.Position, error) {
	seqs := map[engine.Origin]uint64{}
	err := scanOf(r, []byte{kindPosition}, func(k key, v []byte) error {
		if len(v) != 8 || binary.BigEndian.Uint64(v) == 0 {
			return errRecord
		}
		seqs[k.origin] = binary.BigEndian.Uint64(v)
		return nil
	})
	return engine.PositionOf(seqs), err
}
