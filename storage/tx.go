package storage

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/cockroachdb/pebble/v2"

	"github.com/klatch-chat/klatch/engine"
)

// Tx is one batch of the committer. Appended events go into a Pebble batch. Values that later
// events of the batch may read and change stay in a map over the disk until the batch is sealed.
// For registers that is cheaper than Pebble's indexed batch, and posts need neither.
//
// It belongs to one goroutine.
type Tx struct {
	reserve engine.Reserve // the share that its commit may use

	txMaps
	s          *Store
	base       heads // at Begin
	batch      *pebble.Batch
	prober     *prober                // reads the disk as it was at Begin
	absent     []byte                 // the last key that the disk lacked: a post asks twice for its nonce
	latePosts  map[engine.ID]bool     // the appended posts of which something had arrived earlier
	neighbours map[engine.ID]idPair   // for each room, the stored posts around the last aside
	newest     engine.Stamp           // the highest of any origin
	records    map[engine.ID][]string // keys of each owner's records that the batch has written
	typeTags   []engine.Subject       // see cache.markedType
	spans      map[uint32]struct{}    // shards of AboutSpan, which become stale after the others
	amended    map[uint32][]engine.ID // for those with AboutAmended tags: see listChanges
	markers    []cachedMarker         // that the batch has moved
	early      int
	count      uint64
	format     int
	expired    engine.Stamp
	effects    engine.Effects // of the event being appended
	err        error          // a disk error in the middle of an event: the batch cannot be committed
	done       bool

	indexedRooms map[engine.ID]*indexedRoom
	threads      map[idPair]*threadChange  // by room and root
	newMembers   map[engine.ID][]engine.ID // by room: see noteNewMember

	invalidatedAll    bool // the whole cache
	createsUsers      bool
	movesMembers      bool // somebody joins or leaves, or gets another role
	movesParticipants bool // the activity index changes with a user's part in a thread
	otherClaims       bool // the batch has nonces that a new gap would not account for
}

// mark is the last event of an origin's log.
type mark struct {
	seq   uint64
	stamp engine.Stamp
}

func newTx(s *Store, base heads) *Tx { return newTxWith(s, base, newTxMaps()) }

func newTxWith(s *Store, base heads, maps txMaps) *Tx {
	return &Tx{
		txMaps:  maps,
		s:       s,
		base:    base,
		batch:   s.db.NewBatch(),
		newest:  base.newest,
		early:   base.early,
		format:  base.format,
		expired: base.expired,
	}
}

// Append implements engine.Tx.
func (t *Tx) Append(e *engine.Event) (bool, engine.Effects, error) {
	if t.err != nil {
		return false, engine.Effects{}, t.err
	}
	last := t.mark(e.Origin)
	if e.Seq <= last.seq {
		return false, engine.Effects{}, nil
	}
	if err := t.admit(e, last); err != nil {
		return false, engine.Effects{}, err
	}
	if e.Kind == engine.KindSkipped {
		e = skipAfter(e.Origin, last, e.Seq)
	}
	t.take(e)
	if t.err != nil {
		return false, engine.Effects{}, t.err
	}
	return true, t.effects, nil
}

// take writes an event that has been admitted, and advances its origin.
func (t *Tx) take(e *engine.Event) {
	t.effects = engine.Effects{}
	t.note(t.apply(e))
	if t.err != nil {
		return
	}
	t.marks[e.Origin] = mark{e.Seq, e.Stamp}
	t.newest = max(t.newest, e.Stamp)
	t.count += 1 + e.Seq - firstSeq(e)
}

func (t *Tx) mark(o engine.Origin) mark {
	m, ok := t.marks[o]
	if ok {
		return m
	}
	return mark{t.base.position.Seq(o), t.base.stamps[o]}
}

// admit refuses events that would break the log. Nothing has been written at that point.
func (t *Tx) admit(e *engine.Event, last mark) error {
	if firstSeq(e) > last.seq+1 {
		return engine.ErrGap
	}
	if e.Origin == 0 || e.Stamp <= last.stamp && e.Kind != engine.KindSkipped {
		return &engine.Error{
			Code:    engine.CodeInvalidField,
			Message: fmt.Sprintf("event %s/%d is not later than the one before it", e.Origin, e.Seq),
			Fields:  []engine.FieldError{{Field: "stamp", Code: "malformed"}},
		}
	}
	if e.Payload == nil {
		return t.s.DecodePayload(e)
	}
	return nil
}

// apply writes the log entry and derives the views.
func (t *Tx) apply(e *engine.Event) error {
	p, isPost := e.Payload.(*engine.Posted)
	if isPost {
		if !t.hasExpired(e.Room, e.ID()) {
			return t.post(e, p)
		}
		t.effects.Amended = true
		e = skip(e.Origin, e.Seq, e.Seq, e.Stamp)
	}
	if err := t.writeEntry(e); err != nil {
		return err
	}
	return t.views(e)
}

// writeEntry writes the log entry of any event but a post.
func (t *Tx) writeEntry(e *engine.Event) error {
	value, err := e.AppendBinary([]byte{entryInline})
	if err != nil {
		return err
	}
	return t.batch.Set(logKey(e.Origin, e.Seq), value, nil)
}

// views derives the views of an inline event, or notes that its kind is unknown.
func (t *Tx) views(e *engine.Event) error {
	if e.Payload == nil {
		return t.set(unknownKey(e.Kind, e.Origin, e.Seq), []byte{})
	}
	return t.derive(e)
}

func (t *Tx) derive(e *engine.Event) error {
	if t.hasExpired(e.Room, subjectOf(e)) {
		return nil
	}
	switch p := e.Payload.(type) {
	case *engine.Expired:
		t.format = NewestFormat
		return t.expire(e.Room, p.Before)
	case *engine.Skipped:
		t.format = NewestFormat
	case *engine.NodeKey:
		return t.nodeKey(e, p)
	case *engine.UserCreated:
		return t.createUser(e, p)
	case *engine.UserUpdated:
		return t.updateUser(e, p)
	case *engine.TokenRevoked:
		return t.revoke(e, p)
	case *engine.TokenIssued:
		return t.signedIn(e, p)
	case *engine.AccountSet:
		return t.setAccount(e, p)
	case *engine.UserBanned:
		t.invalidate(engine.About(engine.AboutUser, e.User, engine.ID{}))
		return t.ban(idKey(kindUserBan, e.User), banRecord{e.ID(), p.Reason, p.Until, p.By, p.Lifted})
	case *engine.NetBanned:
		return t.ban(textKey(kindNetBan, p.Network), banRecord{e.ID(), p.Reason, p.Until, p.By, p.Lifted})
	case *engine.Invited:
		return t.invitation(p.Invite, invitationRecord{e.ID(), p.Expires, p.Admin, p.Note, p.By, 0})
	case *engine.GroupInvited:
		return t.invitation(p.Invite, invitationRecord{e.ID(), p.Expires, false, p.Note, p.By, p.Uses})
	case *engine.InviteTaken:
		return t.addCount(idKey(kindInviteUses, p.Invite), 1)
	case *engine.RoomCreated:
		return errors.Join(t.createRoom(e, p), t.noteName(e))
	case *engine.RoomUpdated:
		return errors.Join(t.updateRoom(e, p), t.noteName(e))
	case *engine.RoomDeleted:
		return t.deleteRoom(e)
	case *engine.RoomArchived:
		return t.changeRoom(e.Room, func(r *roomRecord) { r.Archived = r.Archived.with(e.ID(), p.Archived) })
	case *engine.RoomDetails:
		return t.detailRoom(e, p)
	case *engine.Blocked:
		return t.block(e, p)
	case *engine.MemberSet:
		return t.setMember(e.Room, e.User, e.ID(), p.Role)
	case *engine.Edited:
		return t.edit(e, p)
	case *engine.Deleted:
		return t.remove(e, p)
	case *engine.Reacted:
		return t.react(e, p)
	case *engine.Read:
		return t.read(e, p)
	case *engine.Attached:
		return t.attach(e, p)
	case *engine.AvatarSet:
		return t.setAvatar(e, p)
	case *engine.RecordSet:
		return t.setRecord(e, p)
	}
	return nil
}

// Commit implements engine.Tx.
func (t *Tx) Commit() error {
	if t.done {
		return errors.New("the batch is done")
	}
	defer t.Discard()
	if t.err != nil {
		return unavailable("the node could not read its disk", t.err)
	}
	if err := t.s.writableIn(t.reserve); err != nil {
		return err
	}
	if t.count == 0 {
		return nil
	}
	if !t.s.unrepaired.Load() {
		t.overlay[appliedKey] = appliedValue(t.base.events + t.count)
	}
	if t.s.activityIndexed.Load() {
		t.overlay[activityAppliedKey] = activityValue(t.base.events + t.count)
	} else if t.s.activityBegun {
		t.overlay[activityBegunKey] = activityValue(t.base.events + t.count)
	}
	if err := t.seal(); err != nil {
		return unavailable("the node could not write its batch", err)
	}
	return t.s.commit(t)
}

// seal adds the overlay and the new positions to the batch. A key that many events have changed is
// written once.
func (t *Tx) seal() error {
	if err := t.indexActivity(); err != nil {
		return err
	}
	if t.format > t.base.format && !t.s.scratch {
		t.overlay[string(localKey(localFormat))] = appendCount(nil, t.format)
	}
	for key, value := range t.overlay {
		var op *pebble.DeferredBatchOp
		if value == nil {
			op = t.batch.DeleteDeferred(len(key))
		} else {
			op = t.batch.SetDeferred(len(key), len(value))
			copy(op.Value, value)
		}
		copy(op.Key, key)
		if err := op.Finish(); err != nil {
			return err
		}
	}
	imports := false
	for o, m := range t.marks {
		if err := t.batch.Set(originKey(kindPosition, o), binary.BigEndian.AppendUint64(nil, m.seq), nil); err != nil {
			return err
		}
		imports = imports || o.Imported()
	}
	if imports {
		return t.sortBatch()
	}
	return nil
}

// commit makes a batch durable. Pebble shows a batch to readers before it is synced, so commit
// keeps an iterator over the state before. If the sync fails, readers fall back to that, and no
// longer see what was not acknowledged.
func (s *Store) commit(t *Tx) error {
	if err := s.awaitCapacity(t.batch.Len()); err != nil {
		return err
	}
	if err := t.openProber(); err != nil {
		return unavailable("the node could not read its disk", err)
	}
	endAnnouncement := t.announce()
	defer endAnnouncement()
	if err := s.sync(t.batch); err != nil {
		before := &frozen{it: t.prober.it}
		t.prober = nil
		return s.fail(before, err)
	}
	s.invalidate(t)
	h := t.base
	h.advance(t)
	s.appended.Add(t.count)
	s.indexer.Load().committing(t.posts)
	s.adopt(h)
	s.dropVersions()
	return nil
}

// sync writes a batch with one sync. After an error it is unknown whether the batch is on disk, and
// nothing more may be written.
func (s *Store) sync(b *pebble.Batch) error {
	err := s.db.Apply(b, pebble.Sync)
	failure := s.guard.failure()
	if failure != nil {
		return failure
	}
	return err
}

// fail stops all writing, and returns readers to the state before the batch.
func (s *Store) fail(before pebble.Reader, err error) error {
	s.guard.trip(err)
	s.fallback.Store(&before)
	s.cache.invalidateAll()
	return unavailable("the node's disk has failed: nothing was stored", err)
}

// Discard implements engine.Tx.
func (t *Tx) Discard() {
	if t.done {
		return
	}
	t.done = true
	t.close()
	t.s.spareMaps = t.takeMaps()
	<-t.s.turn
	t.s.busy.Store(false)
}

func (t *Tx) close() {
	if t.prober != nil {
		t.s.reads.watch(new(t.prober.it.Stats()))
		_ = t.prober.close()
	}
	_ = t.batch.Close()
}

// get implements getter.
func (t *Tx) get(key []byte) ([]byte, error) {
	v, ok := t.overlay[string(key)]
	if ok {
		return v, nil
	}
	if bytes.Equal(key, t.absent) {
		return nil, nil
	}
	if err := t.openProber(); err != nil {
		return nil, err
	}
	v, err := t.prober.get(key)
	if err != nil {
		return nil, err
	}
	if v == nil {
		t.absent = append(t.absent[:0], key...)
	}
	return v, nil
}

func (t *Tx) openProber() error {
	if t.prober != nil {
		return nil
	}
	p, err := newProber(t.s.view())
	if err != nil {
		return err
	}
	t.prober = p
	return nil
}

// getUnless is get. If isNew, the caller knows that the disk has no value.
func (t *Tx) getUnless(isNew bool, key []byte) ([]byte, error) {
	if isNew {
		return t.overlay[string(key)], nil
	}
	return t.get(key)
}

// set writes a key with the batch; later events of the batch read the new value. The value must not
// be nil, and must not change afterwards. The error is always nil.
func (t *Tx) set(key, value []byte) error {
	t.overlay[string(key)] = value
	return nil
}

func (t *Tx) del(key []byte) error {
	t.overlay[string(key)] = nil
	return nil
}

// note records the first error. The batch then holds half an event, and cannot be committed.
func (t *Tx) note(err error) {
	if t.err == nil && err != nil {
		t.err = err
		t.s.damage.met(err)
	}
}
