package push

import (
	"bytes"
	"cmp"
	"context"
	"encoding/binary"
	"hash/fnv"
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/lifecycle"
)

// The consumer's position waits for a message while a job has it, so the next owner repeats everything after
// that message. The backlog lets the position pass: it lists the devices to which an event is still owed. The
// owner stores it for messages that have waited three minutes, and for all when it ceases to be the owner.

const (
	storeAfter      = 3 * time.Minute
	maxStored       = maxDeviceJobs // messages of a device, so at least one of each conversation
	partSize        = 700           // devices in a record
	backlogBatch    = 200           // records in a write
	releaseTimeout  = 5 * time.Second
	fingerprintSize = 4

	// How long an owner waits for its running requests, which the next one would repeat. An elected successor
	// starts after a second, but none is elected while a node is still stopping.
	handOverWait = 500 * time.Millisecond
	stopWait     = 2 * time.Second
)

// backlogRecords have the key EVENT/PART.
var backlogRecords = engine.RecordType[backlogPart]{Name: "consumer.push.owed", Owner: lifecycle.Server, Key: lifecycle.Key{lifecycle.Other}}

type backlogPart struct {
	Seq     uint64 `json:"seq"`
	Devices []byte `json:"devices"` // their fingerprints, which name no user
}

func (p backlogPart) equals(other backlogPart) bool { return bytes.Equal(p.Devices, other.Devices) }

// eventRef locates an event in the log.
type eventRef struct {
	id  engine.ID
	seq uint64
}

// fingerprint stands for a device in the backlog. A collision can only repeat a notification.
func (d deviceID) fingerprint() uint32 {
	h := fnv.New32a()
	h.Write(d.user[:])
	h.Write([]byte(d.key))
	return h.Sum32()
}

// storageState says whether a message still needs the consumer's position.
type storageState uint8

const (
	inLog storageState = iota
	beingStored
	inBacklog
)

// backlog is the owner's view of the records.
type backlog struct {
	owner   atomic.Bool
	elected chan struct{}

	turn  sync.Mutex             // held while the records are adopted or stored
	known map[string]backlogPart // by key: those whose messages the queue has had
}

// setOwner implements engine.Consumer.OnOwnership.
func (s *Sender) setOwner(owner bool) {
	s.backlog.owner.Store(owner)
	if owner {
		select {
		case s.backlog.elected <- struct{}{}:
		default:
		}
		return
	}
	if err := s.release(); err != nil {
		s.warnNotStored(err)
	}
}

// release leaves the queue to the next owner. After an error this node continues to send, and so may that one.
func (s *Sender) release() error {
	wait := handOverWait
	if !s.engine.Ready() {
		wait = stopWait
	}
	resume := s.queue.hold(wait)
	defer resume()
	ctx, cancel := context.WithTimeout(context.Background(), releaseTimeout)
	defer cancel()
	s.backlog.turn.Lock()
	defer s.backlog.turn.Unlock()
	if err := s.storeBacklogLocked(ctx, time.Now().Add(lifetime)); err != nil {
		return err
	}
	s.queue.clear()
	clear(s.backlog.known)
	return nil
}

// storeBacklog stores the messages that have waited long, and removes those that are no longer owed.
func (s *Sender) storeBacklog(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, releaseTimeout) // release may be waiting for its turn
	defer cancel()
	s.backlog.turn.Lock()
	defer s.backlog.turn.Unlock()
	if !s.backlog.owner.Load() {
		return nil
	}
	return s.storeBacklogLocked(ctx, time.Now().Add(-storeAfter))
}

func (s *Sender) storeBacklogLocked(ctx context.Context, postedBefore time.Time) error {
	known, wanted := s.backlog.known, partsOf(s.queue.beginStoring(postedBefore))
	var changed []string // removals come last, because a device may have moved to another part
	for key, part := range wanted {
		if !part.equals(known[key]) {
			changed = append(changed, key)
		}
	}
	for key := range known {
		if _, stays := wanted[key]; !stays {
			changed = append(changed, key)
		}
	}
	for keys := range slices.Chunk(changed, backlogBatch) {
		if _, err := s.engine.Update(ctx, func(u *engine.Update) error { return writeParts(u, keys, wanted) }); err != nil {
			return err
		}
	}
	s.backlog.known = wanted
	s.queue.endStoring()
	return nil
}

func writeParts(u *engine.Update, keys []string, parts map[string]backlogPart) error {
	for _, key := range keys {
		var err error
		if part, found := parts[key]; found {
			err = backlogRecords.Set(u, server, key, part)
		} else {
			err = backlogRecords.Remove(u, server, key)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// partsOf returns the records of a backlog, by key.
func partsOf(owed map[eventRef][]uint32) map[string]backlogPart {
	parts := map[string]backlogPart{}
	for event, devices := range owed {
		slices.Sort(devices)
		for i, chunk := range slices.Collect(slices.Chunk(devices, partSize)) {
			part := backlogPart{Seq: event.seq}
			for _, fingerprint := range chunk {
				part.Devices = binary.BigEndian.AppendUint32(part.Devices, fingerprint)
			}
			parts[event.id.String()+"/"+strconv.Itoa(i)] = part
		}
	}
	return parts
}

// adoptBacklog makes jobs of the records that another owner has stored.
func (s *Sender) adoptBacklog(ctx context.Context) error {
	s.backlog.turn.Lock()
	defer s.backlog.turn.Unlock()
	if !s.backlog.owner.Load() {
		return nil
	}
	records, err := backlogRecords.List(s.engine.Store(), server)
	if err != nil {
		return err
	}
	events := map[eventRef]map[string]backlogPart{}
	for _, r := range records {
		name, _, _ := strings.Cut(r.Key, "/")
		id, err := engine.ParseID(name)
		if err != nil || r.Value.equals(s.backlog.known[r.Key]) {
			continue
		}
		event := eventRef{id, r.Value.Seq}
		if events[event] == nil {
			events[event] = map[string]backlogPart{}
		}
		events[event][r.Key] = r.Value
	}
	if len(events) == 0 {
		return nil
	}
	resume := s.queue.hold(0) // until each conversation is whole
	defer resume()
	for _, event := range slices.SortedFunc(maps.Keys(events), func(a, b eventRef) int { return a.id.Compare(b.id) }) {
		if ctx.Err() != nil || !s.backlog.owner.Load() {
			return nil
		}
		if err := s.adoptLocked(event, events[event]); err != nil {
			return err
		}
	}
	return nil
}

func (s *Sender) adoptLocked(event eventRef, parts map[string]backlogPart) error {
	origin := event.id.Origin()
	if s.engine.Position().Seq(origin) < event.seq && time.Since(event.id.Time().Std()) < lifetime {
		return nil // it may still arrive
	}
	owed := map[uint32]bool{}
	for _, part := range parts {
		for i := 0; i+fingerprintSize <= len(part.Devices); i += fingerprintSize {
			owed[binary.BigEndian.Uint32(part.Devices[i:])] = true
		}
	}
	for entry, err := range s.engine.Store().Events(origin, event.seq-1, event.seq) {
		if err != nil {
			return err
		}
		ev, err := entry.Load()
		if err != nil {
			return err
		}
		if ev.ID() != event.id {
			break
		}
		err = s.eachDevice(ev, func(to deviceID, m message) {
			if owed[to.fingerprint()] {
				m.storage = inBacklog
				s.queue.add(to, m)
			}
		})
		if err != nil {
			return err
		}
	}
	maps.Copy(s.backlog.known, parts)
	return nil
}

// beginStoring returns the devices of each event that is in the backlog, or was posted before a time.
func (q *queue) beginStoring(postedBefore time.Time) map[eventRef][]uint32 {
	type entry struct {
		event eventRef
		place int // in its conversation
	}
	q.mu.Lock()
	defer q.mu.Unlock()
	owed := map[eventRef][]uint32{}
	for _, d := range q.devices {
		var entries []entry
		for _, j := range d.jobs {
			for place, event := range j.beginStoring(postedBefore) {
				entries = append(entries, entry{event, place})
			}
		}
		slices.SortFunc(entries, func(a, b entry) int { return cmp.Or(a.place-b.place, b.event.id.Compare(a.event.id)) })
		for _, e := range entries[:min(len(entries), maxStored)] {
			owed[e.event] = append(owed[e.event], d.fingerprint())
		}
	}
	return owed
}

// beginStoring returns the job's events to store, those first that are most likely to be shown.
func (j *job) beginStoring(postedBefore time.Time) (events []eventRef) {
	var chosen []*message
	for i := range j.messages {
		m := &j.messages[i]
		if m.storage == inLog && m.since.Std().Before(postedBefore) {
			m.storage = beingStored
		}
		if m.storage != inLog {
			chosen = append(chosen, m)
		}
	}
	slices.SortFunc(chosen, func(a, b *message) int { return cmp.Or(cmp.Compare(b.rank, a.rank), cmp.Compare(b.At, a.At)) })
	for _, m := range chosen {
		events = append(events, m.event)
	}
	return events
}

// endStoring lets the position pass the messages of beginStoring.
func (q *queue) endStoring() {
	q.eachMessage(func(m *message) {
		if m.storage == beingStored {
			m.storage = inBacklog
		}
	})
}

// unfinished implements engine.Consumer.Unfinished.
func (q *queue) unfinished() map[engine.Origin]uint64 {
	first := map[engine.Origin]uint64{}
	q.eachMessage(func(m *message) {
		origin := m.event.id.Origin()
		if seq, found := first[origin]; m.storage != inBacklog && (!found || m.event.seq < seq) {
			first[origin] = m.event.seq
		}
	})
	return first
}

func (q *queue) eachMessage(visit func(*message)) {
	q.mu.Lock()
	defer q.mu.Unlock()
	for _, d := range q.devices {
		for _, j := range d.jobs {
			for i := range j.messages {
				visit(&j.messages[i])
			}
		}
	}
}
