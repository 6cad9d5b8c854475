package engine

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"

	"github.com/klatch-chat/klatch/internal/lib/turns"
)

// Resuming keeps I5: a session that connects with a cursor gets everything of its
// rooms since then, at least once and before anything live, or Reset. Its cost
// depends on what happened in the user's own rooms, not on the whole chat.
//
//  1. The hub's ring has the newest events as the frames that live sessions got.
//     If it reaches back to the cursor, and none of the session's share has been revised
//     since (hub_revisions.go), the session gets that share and is live in one step.
//  2. Otherwise the log index (resume_index.go) names the events of the user's rooms since
//     the cursor. Each is read from the log, and its subject is told as it is now: a
//     message with all its edits. The session then tries the ring again. The client's
//     reading sets the pace, so its token and its memberships are checked as it goes.
//  3. Where the index cannot reach back to the cursor (resume_index_extend.go), the answer is Reset.
//
// A cursor of another node may lack events that came here before others that it has.
// That matters to posts alone, which hide later ones of their room with the same nonce:
//
//   - A client that missed a post is told all posts of its room with its nonce.
//   - Posts that the client had seen, but that came here after something it missed, are
//     compared first, before any cursor claims what was missed: if any of their nonce
//     is hidden, all are told.
//
// Let N be the posts of a nonce that came here since the first event that the client missed.
// If none of N came hidden and none changed another, then any part of N leaves all
// posts visible that are visible with the whole of N, so the client sees what is so. Otherwise
// the first rule applies to the posts before N, and the second to those in N.
//
// Rejected: reading the whole log since the cursor, which costs each client the posts of all
// rooms. Keeping only the newest event of each room: one new message would bring that back.
// An index on disk: one more key in every write, for what only the newest events need, and a new
// format of the store, which snapshots and backups of other versions do not have.

// replayBytes is how much a replay sends before it waits for the client to take it.
const replayBytes = 64 << 10

// replayEvents is how many events a replay looks up at once.
const replayEvents = 1024

// errFellBehind ends a session whose client reads more slowly than the chat goes on. It may
// come back with its cursor, and is told to reset.
var errFellBehind = errors.New("too many events arrived while the client caught up")

// resumption is a session on its way to being live.
type resumption struct {
	from    Position // everything up to here has been sent
	resumed bool     // at a client's cursor
	made    uint64   // number in the log index from which on rooms may have been made that the session does not know

	maxReplay int // see session_screen.go
	firstRoom ID

	witnessed uint64 // the last event of this node that a witness of the replay has named

	compared bool
	compare  []indexedEvent // posts that the client had and that may have changed

	named map[ID]bool // authors whose names have been sent
	turn  *turns.Turn // nil while it has none
}

// awaitTurn waits until the reads of live sessions leave a processor free. Each session that opens brings
// reads of its own, so after a restart a crowd enters at the pace at which the node can serve it.
func (e *Engine) awaitTurn(ctx context.Context, r *resumption, continues bool) (err error) {
	if r.turn == nil {
		r.turn, err = e.readQueues.ordinary.EnterSpare(ctx, continues)
	}
	return err
}

// slowConn is an optional interface of Conn.
type slowConn interface {
	// Backlogged reports whether Drained may wait for the client.
	Backlogged() bool
}

// endTurn precedes a wait for the client.
func (e *Engine) endTurn(r *resumption) {
	e.readQueues.ordinary.Leave(r.turn)
	r.turn = nil
}

// resumePoint decides where a session starts: at its cursor (resumed), or now,
// with the reason for a Reset if it wanted otherwise.
//
// A session never starts beyond its node. What it is told there is told without what
// the node lacks, and may take the client back; so that must be told again when it
// comes, and no cursor told here may claim it before.
func (e *Engine) resumePoint(ctx context.Context, cursor string) (from Position, resumed bool, reason string) {
	if cursor == "" {
		return e.hub.current(), false, ""
	}
	from, err := e.ParseCursor(cursor)
	switch {
	case errors.Is(err, ErrNotCaughtUp):
		reason = "this node has not seen the cursor's position"
	case err != nil:
		reason = "the cursor is not valid"
	case e.volatile() && !e.awaitWitnessed(ctx, from), !e.volatile() && !e.awaitCursor(ctx, from):
		reason = "this node has not seen the cursor's position"
	case !e.volatile() && !e.proves(from):
		reason = "the node's data is older than the cursor"
	case !e.withinWindow(ctx, from):
		reason = "the cursor is too old to resume from"
	case e.lacksImport(from):
		reason = "history has been imported since the cursor"
	default:
		at := from.Within(e.Position())
		if o := from.proof.origin; at.Seq(o) == from.Seq(o) {
			at.proof = from.proof
		}
		if at.proof == (proof{}) { // the cursor is from an earlier version, or this node lacks its event
			at.proof = e.lastProof(at)
		}
		return at, true, ""
	}
	return e.hub.current(), false, reason
}

// withinWindow reports whether the log index has all that a position lacks.
func (e *Engine) withinWindow(ctx context.Context, from Position) bool {
	ok, err := e.recent.admits(ctx, from)
	if err != nil && ctx.Err() == nil {
		e.log.Warn("could not read older events for a returning client", "err", err)
	}
	return ok
}

// catchingUp reports whether a session must read the log before it is live.
func (e *Engine) catchingUp(s *Session, r *resumption) bool {
	if !r.resumed || e.hub.near(s, r.from) {
		return false
	}
	missed, _, ok := e.recent.missed(s.identity.User, s.start, r.made, r.from, e.Position(), 1, s.replayFilter())
	return !ok || len(missed) > 0
}

// catchUp brings a session to the present: from the log as far as the hub's ring does not
// reach, then, in one step with going live, from the ring.
func (e *Engine) catchUp(ctx context.Context, s *Session, r *resumption) error {
	for {
		if conn, ok := s.conn.(slowConn); ok && conn.Backlogged() {
			e.endTurn(r)
		}
		// Ready, or a replay, may have filled the queue: attach needs room for attachBytes.
		if err := s.conn.Drained(ctx); err != nil {
			return err
		}
		if err := e.awaitTurn(ctx, r, true); err != nil {
			return err
		}
		if err := e.renewRights(s); err != nil {
			return err
		}
		to, attached, err := e.hub.attach(s, r.from, r.resumed)
		if err != nil || attached {
			return err
		}
		sent, err := e.replay(ctx, s, r, to)
		if err != nil {
			return err
		}
		if sent > 0 { // a client that is cut off in a long replay continues from here
			s.conn.Send(s.wire.Encode(&Checkpoint{Type: "checkpoint", Cursor: r.from.Cursor(), CatchingUp: true}))
		}
		if sent >= replayBytes/4 { // after less it is nearly live, and a wait would put it behind again
			e.endTurn(r)
		}
	}
}

// renewRights closes a session that is not live yet if its token has ended, and loads its user's blocks.
func (e *Engine) renewRights(s *Session) (err error) {
	if err = e.CheckIdentity(s.identity); err != nil {
		closeRefused(s.conn, err)
		return err
	}
	s.blocks, err = e.BlocksOf(s.identity.User)
	return err
}

// replay sends a session some of what it has missed of the log up to a position, and
// returns how many bytes.
func (e *Engine) replay(ctx context.Context, s *Session, r *resumption, to Position) (sent int, err error) {
	select {
	case e.replays <- struct{}{}:
		defer func() { <-e.replays }()
	case <-ctx.Done():
		return 0, ctx.Err()
	}
	if sent, err = e.replayCompared(s, r); err != nil || sent >= replayBytes {
		return sent, err
	}
	missed, all, ok := e.recent.missed(s.identity.User, s.start, r.made, r.from, to, replayEvents, s.replayFilter())
	if !ok {
		return sent, errFellBehind
	}
	for _, ev := range missed {
		told, joined, err := e.replayEvent(s, r, ev)
		if err != nil {
			return sent, err
		}
		sent += e.witnessReplay(s, r)
		before := r.from
		r.from = r.from.With(ev.origin, ev.seq)
		if sent += s.tell(told, before, r.from); sent >= replayBytes || joined {
			return sent, nil
		}
	}
	if all {
		r.from = r.from.Merge(to)
	}
	return sent, nil
}

// replayCompared tells what repeated nonces have changed of posts that the client had.
func (e *Engine) replayCompared(s *Session, r *resumption) (sent int, err error) {
	if !r.compared {
		var ok bool
		if r.compare, ok = e.recent.overtaken(s.start, r.from); !ok {
			return 0, errFellBehind
		}
		r.compared = true
	}
	for len(r.compare) > 0 && sent < replayBytes {
		ev, err := e.logged(r.compare[0])
		if err != nil {
			return sent, err
		}
		r.compare = r.compare[1:]
		p, ok := ev.Payload.(*Posted)
		if !ok || p.Nonce == "" {
			continue
		}
		_, hidden, err := e.store.Nonce(ev.User, p.Nonce)
		if err != nil {
			return sent, err
		}
		if len(inRoom(hidden, ev.Room)) == 0 {
			continue
		}
		told, err := e.toldOf(s, r, ev, false)
		if err != nil {
			return sent, err
		}
		sent += e.witnessReplay(s, r)
		sent += s.tell(told, r.from, r.from)
	}
	return sent, nil
}

// logged returns an event of the log, which the members of its room share.
func (e *Engine) logged(at indexedEvent) (*Event, error) {
	e.replayed.Add(1)
	key := binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64([]byte("event"), uint64(at.origin)), at.seq)
	return Part(e, key, nil, func(marks *Marks) (*Event, int, error) {
		// A snapshot changes this mark. Erasure need not: a replay takes content from the present state.
		marks.Add(e, AboutKeyOf(at.origin))
		ev, err := e.readLogged(at)
		if ev == nil {
			return nil, 0, err
		}
		return ev, 256 + 2*len(ev.Data), err
	})
}

func (e *Engine) readLogged(at indexedEvent) (ev *Event, err error) {
	for le, err := range e.store.Events(at.origin, at.seq-1, at.seq) {
		if err == nil {
			ev, err = le.Load() // here, for an entry is valid until the next one
		}
		if err != nil {
			return nil, fmt.Errorf("read event %d of %s: %w", at.seq, at.origin, err)
		}
	}
	return ev, nil
}

// replayEvent returns what one event of the log tells the session, and whether by it
// the user has joined a room that the session did not know.
func (e *Engine) replayEvent(s *Session, r *resumption, at missedEvent) (told []any, joined bool, err error) {
	if at.kind == KindRead {
		told, err = e.toldOf(s, r, &Event{Origin: at.origin, Seq: at.seq, Kind: KindRead, Room: at.room, User: at.user, Payload: &Read{}}, false)
		return told, false, err
	}
	ev, err := e.logged(at.indexedEvent)
	if err != nil {
		return nil, false, err
	}
	if ev.Kind == KindRoomDeleted { // while the session still has the room
		told, err = e.toldOf(s, r, ev, false)
	}
	if err == nil {
		joined, err = e.follow(s, ev)
	}
	if err == nil && ev.Kind != KindRoomDeleted {
		told, err = e.toldOf(s, r, ev, at.large)
	}
	return told, joined, err
}

// toldOf returns what a session in its rooms is told of an event that it has missed. wasLarge says that
// earlier events of its subject may have been skipped.
func (e *Engine) toldOf(s *Session, r *resumption, ev *Event, wasLarge bool) (told []any, err error) {
	if endsImport(ev) {
		return nil, errFellBehind
	}
	if isBackfill(ev) || !s.identity.scope.covers(ev.Room) {
		return nil, nil
	}
	me := s.identity.User
	moved := ev.Kind == KindMemberSet && ev.User == me // of rooms that are no longer the user's, they hear only that
	deliveries, err := e.past(ev)
	if err == nil && len(s.blocks) > 0 {
		err = e.addReactors(deliveries)
	}
	if err == nil && s.watch != nil {
		deliveries, err = s.replayWatched(ev, deliveries, wasLarge)
	}
	if err != nil {
		return nil, err
	}
	if at := slices.Index(s.start, ev.Room); at >= 0 && !moved && len(deliveries) > 0 {
		// The user may have been removed since Ready. The log has that event only further on.
		if role, err := e.store.Role(ev.Room, me); err != nil || role == RoleNone {
			s.start = slices.Delete(s.start, at, at+1)
			return []any{&MemberNotice{Type: "member_left", Room: ev.Room, User: me, Subject: s.subject}}, err
		}
	}
	for _, d := range deliveries {
		room := d.room
		if !d.user.IsZero() {
			room = ev.Room
		}
		if (d.user.IsZero() || d.isFor(me)) && s.wants(&d) && (moved || room.IsZero() || slices.Contains(s.start, room)) {
			if n, ok := d.notice.(*MessageNotice); ok && !r.named[n.User] {
				if err := e.addAuthor(n); err != nil {
					return nil, err
				}
				r.named[n.User] = n.Author != nil
			}
			if own := s.blocks.filter(d.mentioning(s.identity.User)); own != nil && !(s.guest && s.hiddenFromGuest(own)) {
				told = append(told, own.notice)
			}
		}
	}
	return told, nil
}

// replayWatched returns what a watching session receives in place of the deliveries of an event.
func (s *Session) replayWatched(ev *Event, ds []delivery, wasLarge bool) ([]delivery, error) {
	w, err := s.engine.watchedOf(ev, ds, wasLarge)
	switch {
	case w == nil:
		return ds, err
	case w.class == Passing && s.skips(w):
		return nil, nil
	case w.class == Folded && !s.skips(w):
		return append(ds, w.state.delivery(&ds[0])), nil
	}
	return []delivery{w.state.delivery(&ds[0])}, nil
}

// follow keeps the rooms that a session will enter, and its blocks, as they are after an event:
// its user may join and leave while it reads the log.
func (e *Engine) follow(s *Session, ev *Event) (joined bool, err error) {
	me, role := s.identity.User, RoleNone
	switch ev.Payload.(type) {
	case *MemberSet:
		if ev.User != me {
			return false, nil
		}
		role, err = presentRole(e.store, ev.Room, me)
	case *RoomCreated: // its user may have joined before, by an event that came first
		role, err = presentRole(e.store, ev.Room, me)
	case *RoomArchived: // the session may have started without it
		if slices.Contains(s.start, ev.Room) {
			return false, nil
		}
		role, err = presentRole(e.store, ev.Room, me)
	case *RoomDeleted:
	case *Blocked: // it may be newer than renewRights
		if ev.User == me {
			s.blocks, err = e.BlocksOf(me)
		}
		return false, err
	default:
		return false, nil
	}
	known := len(s.start)
	s.start = slices.DeleteFunc(s.start, func(id ID) bool { return id == ev.Room })
	if role != RoleNone && s.identity.scope.covers(ev.Room) {
		s.start = append(s.start, ev.Room)
	}
	return len(s.start) > known, err
}
