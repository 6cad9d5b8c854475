package engine

import (
	"context"
	"errors"
	"maps"
	"strings"
	"time"

	"github.com/klatch-chat/klatch/internal/lifecycle"
)

// A consumer's position is a record of the server for each origin, with the key NAME/ORIGIN. An
// origin without one starts at its first event. The record with the key NAME says that the consumer
// is registered; it follows the records of the starting position in the log.
var consumerRecords = RecordType[uint64]{Name: "consumer", Owner: lifecycle.Server}

const (
	checkpointDelay   = 5 * time.Second // after the first event that is handled
	checkpointSkipped = 10_000          // unwanted events that cause a checkpoint too, so that no owner reads them again
	checkpointTimeout = 10 * time.Second
)

// isCheckpoint reports whether an event stores a position, or a handler's own status: a record of a type
// that begins with "consumer.". Neither consumers nor resuming sessions read these.
func isCheckpoint(ev *Event) bool {
	p, ok := ev.Payload.(*RecordSet)
	return ok && (p.Type == consumerRecords.Name || strings.HasPrefix(p.Type, "consumer."))
}

func (c *Consumer) key(o Origin) string { return c.Name + "/" + o.String() }

// stored returns the seq up to which the events of an origin are done, according to a store or batch.
func (c *Consumer) stored(r Reader, o Origin) (uint64, error) {
	seq, _, err := consumerRecords.GetOf(r, ID{}, c.key(o))
	return seq, err
}

// advance writes the records of those origins whose stored seq is lower.
func (c *consumer) advance(b *Batch, to map[Origin]uint64) error {
	var lower []Origin
	for o, seq := range to { // a write must not fail after its first event
		stored, err := c.stored(b.Tx, o)
		if err != nil {
			return err
		}
		if stored < seq {
			lower = append(lower, o)
		}
	}
	for _, o := range lower {
		if err := consumerRecords.SetIn(b, OfServer, c.key(o), to[o]); err != nil {
			return err
		}
	}
	return nil
}

// write stores records of the position. It waits for no peer: if they are lost, events only repeat.
func (c *consumer) write(origins int, prepare func(*Batch) error) error {
	if err := c.engine.writable(); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(context.Background(), checkpointTimeout)
	defer cancel()
	_, err := c.engine.await(ctx, write{size: (1 + origins) * WriteOverhead, internal: true, prepare: prepare})
	return err
}

// writable returns why the node must not or cannot write now, or nil.
func (e *Engine) writable() error {
	if err := e.store.Writable(); err != nil {
		return err
	}
	if e.cfg.Peers != nil {
		return e.cfg.Peers.Accepting()
	}
	return nil
}

func (c *consumer) scheduleCheckpoint() {
	if c.saveAt.IsZero() {
		c.saveAt = time.Now().Add(checkpointDelay)
	}
}

func (c *consumer) checkpoint() {
	c.saveAt = time.Time{}
	var unfinished map[Origin]uint64
	if c.Unfinished != nil {
		unfinished = c.Unfinished()
	}
	changed := map[Origin]uint64{}
	for o, p := range c.origins {
		done := p.seq
		if seq, found := unfinished[o]; found {
			done = min(done, seq-1)
			c.scheduleCheckpoint()
		}
		if done > p.saved {
			changed[o] = done
		}
	}
	err := c.write(len(changed), func(b *Batch) error {
		if _, found, err := consumerRecords.GetOf(b.Tx, ID{}, c.Name); !found { // see RemoveConsumer
			return err
		}
		return c.advance(b, changed)
	})
	if err != nil {
		c.warnNotStored(err)
		c.scheduleCheckpoint()
		return
	}
	c.skipped = 0
	for o, seq := range changed {
		c.origins[o].saved = seq
	}
}

// noteCheckpoint is called by the committer for each event. It tells a consumer that a record of its
// position was written, because the consumer reads that record only while the origin has new events.
func (s *consumers) noteCheckpoint(ev *Event) {
	p, ok := ev.Payload.(*RecordSet)
	if !ok || p.Type != consumerRecords.Name {
		return
	}
	name, origin, _ := strings.Cut(p.Key, "/")
	o, err := ParseOrigin(origin)
	if err != nil { // the registration
		return
	}
	for _, c := range s.all() {
		if c.Name == name {
			c.markRewritten(o)
		}
	}
}

func (c *consumer) markRewritten(o Origin) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if p := c.origins[o]; p != nil {
		if c.rewritten == nil {
			c.rewritten = map[Origin]*originProgress{}
		}
		c.rewritten[o] = p
	}
}

func (c *consumer) reloadRewritten() {
	c.mu.Lock()
	rewritten := c.rewritten
	c.rewritten = nil
	c.mu.Unlock()
	for o, p := range rewritten {
		if err := c.reload(o, p); err != nil {
			c.warnNotStored(err)
			c.markRewritten(o)
		}
	}
}

// reload reads the stored seq of an origin. The last writer wins, so a second owner that was behind may
// have lowered it. A checkpoint then raises it again: otherwise the other nodes would report a backlog,
// and the next owner would repeat those events, however much later.
func (c *consumer) reload(o Origin, p *originProgress) error {
	stored, err := c.stored(c.engine.store, o)
	if err != nil {
		return err
	}
	if stored != 0 && stored < p.saved { // zero: see RemoveConsumer
		c.scheduleCheckpoint()
	}
	p.saved = stored
	return nil
}

func (c *consumer) warnNotStored(err error) {
	if _, ok := c.warnings.Allow("store"); ok {
		c.engine.log.Warn("could not store the position of a consumer", "consumer", c.Name, "err", err)
	}
}

// register makes sure that the consumer has a position, and reports whether it may run. The node has
// caught up with its peers, so it knows of an earlier registration.
func (c *consumer) register() bool {
	if c.registered {
		return true
	}
	var owner Origin
	if c.elector != nil {
		var known bool
		if owner, known = c.elector.Owner(c.Name); !known {
			return false
		}
	}
	err := c.storeStart()
	if err == nil {
		err = c.skipImported(owner != 0)
	}
	if err != nil {
		c.warnNotStored(err)
	}
	c.registered = err == nil
	return c.registered
}

// storeStart stores the end of the log as the position of a consumer that has none. What this node
// has written since Consume was called is not part of it.
func (c *consumer) storeStart() error {
	e := c.engine
	return c.write(0, func(b *Batch) error {
		if _, found, err := consumerRecords.GetOf(b.Tx, ID{}, c.Name); found || err != nil {
			return err
		}
		start := maps.Collect(e.store.Position().With(e.Writer(), e.writer.Load().seq).With(c.writer, c.written).All())
		if err := c.advance(b, start); err != nil {
			return err
		}
		return consumerRecords.SetIn(b, OfServer, c.Name, 1)
	})
}

// AddConsumer registers a new consumer at the end of the log, in the same write as the records that
// describe it. So it misses no event, however late a node calls Consume. Call it before those are set.
func (u *Update) AddConsumer(name string) error {
	if err := checkConsumerName(name); err != nil {
		return err
	}
	c := Consumer{Name: name}
	for o, seq := range u.engine.store.Position().All() {
		if err := consumerRecords.Set(u, OfServer, c.key(o), seq); err != nil {
			return err
		}
	}
	return consumerRecords.Set(u, OfServer, name, 1)
}

// RemoveConsumer removes the position of a consumer. Stop it on every node: one that keeps running it
// registers it anew, at the end of the log.
func (u *Update) RemoveConsumer(name string) error {
	all, err := u.Records(ID{}, consumerRecords.Name)
	for _, p := range all {
		if p.Key == name || strings.HasPrefix(p.Key, name+"/") {
			u.events = append(u.events, OfServer.event(&RecordSet{Type: p.Type, Key: p.Key}))
		}
	}
	return err
}

// backlogScan is how many entries Backlog examines. It exceeds checkpointSkipped, so that a consumer
// with nothing to do has no backlog.
const backlogScan = 2 * checkpointSkipped

// Backlog counts the events after a consumer's position that its Kinds and Rooms select. The owner
// knows the present position; other nodes use the stored one, which lags by a few seconds. Beyond 20,000
// events it counts all of any kind.
func (e *Engine) Backlog(c Consumer) (n uint64, err error) {
	budget := uint64(backlogScan)
	for o, head := range e.Position().All() {
		done, err := c.stored(e.store, o)
		if err != nil {
			return 0, err
		}
		if done = max(done, e.consumers.passed(c.Name, o)); done >= head {
			continue
		}
		if restored, err := isRestoredLog(e.store, o); err != nil {
			return 0, err
		} else if restored {
			continue
		}
		through := min(head, done+budget)
		budget, n = budget-(through-done), n+head-through
		for entry, err := range e.store.Events(o, done, through) {
			if err != nil {
				return 0, err
			}
			if c.wants(entry) {
				n++
			}
		}
	}
	return n, nil
}

// importedName is the local value with the position that the store had before its first engine opened
// it. Only an import or the restore of a backup puts events there. importedName/NAME says that a
// consumer has dealt with it.
const importedName = "imported"

// noteImported is called when a store is opened for the first time.
func (e *Engine) noteImported() error {
	if p := e.store.Position(); !p.IsZero() {
		return e.store.SetLocal(importedName, []byte(p.String()))
	}
	return nil
}

// skipImported moves the position past the events of an import or restore, once. If another node runs
// the consumer, this one has joined a live cluster, whose backlog must stay.
func (c *consumer) skipImported(running bool) error {
	s, doneName := c.engine.store, importedName+"/"+c.Name
	text, err := s.Local(importedName)
	if err != nil {
		return IgnoreNotFound(err)
	}
	if _, err := s.Local(doneName); !errors.Is(err, ErrNotFound) {
		return err
	}
	if !running {
		p, err := ParsePosition(string(text))
		if err != nil {
			return err
		}
		to := maps.Collect(p.All())
		if err := c.write(len(to), func(b *Batch) error { return c.advance(b, to) }); err != nil {
			return err
		}
	}
	return s.SetLocal(doneName, []byte{1})
}
