package engine

import (
	"context"
	"sync"
	"sync/atomic"

	"github.com/klatch-chat/klatch/internal/lib/background"
)

// Session is one authenticated real-time connection of a user. Its connection
// calls its methods from one goroutine; Close may come from any.
type Session struct {
	engine   *Engine
	identity *Identity
	conn     Conn
	bulk     bulkConn // conn; nil if it has one lane
	wire     Wire
	subject  string // of its user, if subjects are shown

	wireIndex  int  // of wire, in the hub
	allMarkers bool // see MarkerFilter
	limited    bool // its token is limited to rooms
	guest      bool // as Ready said
	start      []ID // rooms to enter when attached; owned by Connect

	hasArchived bool // for Ready

	// Guarded by hub.mu.
	blocks     BlockSet    // owned by Connect until the session is attached
	watch      *Watch      // nil unless the client has opted in; owned like blocks
	folded     uint64      // the folds up to this number have been sent
	complete   *Position   // of the hub when they were sent; nil unless the user blocks somebody
	place      int         // in hub.groupLocked
	delayed    []*delivery // see delayLocked
	rooms      []*room
	attached   bool
	foldsFirst bool // it watches, and its events have cursors (hub_cursor.go)
	mark       uint64
	witnessed  uint64 // hub.batches when it was last sent a witness
	number     uint64 // hub.attaches when it became live

	status    atomic.Value // Status
	closeOnce sync.Once
}

// Connect opens a session: it sends Ready, then what the client missed since
// its cursor (I5), then a checkpoint; from then on everything live. An empty
// cursor starts now. Connect may take as long as the client needs to read what
// it missed; ctx bounds it. After an error the caller closes the connection.
func (e *Engine) Connect(ctx context.Context, who *Identity, conn Conn, wire Wire, cursor string) (*Session, error) {
	if e.draining.Load() {
		return nil, ErrUnavailable
	}
	e.hub.opening.Add(1)
	defer e.hub.opening.Add(-1)
	e.markers.check(who.User)
	s := &Session{engine: e, identity: who, conn: conn, wire: wire, wireIndex: e.hub.wireIndex(wire), limited: who.scope.HasRooms()}
	s.subject = e.shownSubject(who.User)
	filter, ok := conn.(MarkerFilter)
	s.allMarkers = !ok || !filter.DirectMarkersOnly()
	s.bulk, _ = conn.(bulkConn)
	if w, ok := conn.(watchingConn); ok && !who.scope.Limited() { // it gets the plain notices, which have no profiles and no other rooms
		s.watch = w.FirstWatch()
		s.suspendCursors()
	}
	s.status.Store(Online)
	from, resumed, reason := e.resumePoint(ctx, cursor)
	r := &resumption{from: from, resumed: resumed, named: map[ID]bool{}}
	if c, ok := conn.(screenConn); ok {
		r.maxReplay, r.firstRoom = c.Screen()
	}
	if err := e.awaitTurn(ctx, r, false); err != nil {
		return nil, err
	}
	defer e.endTurn(r)
	if !resumed {
		r.from = e.hub.current() // the wait may have been long
	}
	if err := e.renewRights(s); err != nil {
		return nil, err
	}
	r.made = e.recent.next()
	ready, err := e.ready(ctx, s, r)
	if err == nil {
		err = e.sendFirstRoom(s, r, ready)
	}
	if err != nil {
		return nil, err
	}
	if err := e.listing.run(ctx, len(ready.Rooms) > RoomsPage, func() { conn.Send(wire.Encode(ready)) }); err != nil {
		return nil, err
	}
	if r.resumed && ready.Cursor != cursor { // for clients that remember those of checkpoints alone
		conn.Send(wire.Encode(&Checkpoint{Type: "checkpoint", Cursor: ready.Cursor}))
	}
	if reason != "" {
		e.resets.Add(1)
		if r.maxReplay == 0 { // or the client acts on Ready, and would load everything twice
			conn.Send(wire.Encode(&Reset{Type: "reset", Reason: reason}))
		}
	}
	sizes := sizesOf(ready.Rooms)
	if err := e.catchUp(ctx, s, r); err != nil {
		return nil, err
	}
	e.presence.compareSizes(sizes)
	// A revocation or ban since Authenticate was published before the session could hear of it.
	// Dismiss may have missed the session in the same way.
	if err := FirstError(e.Refusal(), e.CheckIdentity(who), e.admits(conn)); err != nil {
		closeRefused(conn, err)
		s.Close()
		return nil, err
	}
	if s.guest != e.IsGuest(who.User) {
		conn.Close(CloseLeaving, roleChanged)
	}
	if r.resumed {
		e.resumed.Add(1)
	}
	e.presence.changed(who.User)
	return s, nil
}

// closeRefused closes a connection whose token has ended or that is banned, as live ones are closed.
func closeRefused(conn Conn, err error) {
	switch AsError(err).Code {
	case CodeUnauthorized:
		conn.Close(CloseReplaced, "the token was revoked")
	case CodeForbidden:
		conn.Close(CloseReplaced, AsError(err).Message)
	}
}

// ready loads the user's rooms. They are at least as new as from, which was taken before.
func (e *Engine) ready(ctx context.Context, s *Session, r *resumption) (*Ready, error) {
	now := r.from
	if r.resumed && r.maxReplay > 0 {
		now = e.hub.current()
	}
	rooms, err := e.readyRooms(ctx, s, r.from, func() { e.endTurn(r) })
	if err != nil {
		return nil, err
	}
	user, err := e.store.User(s.identity.User)
	if err != nil {
		return nil, err
	}
	s.guest = user.Role == RoleGuest
	s.start = make([]ID, len(rooms))
	for i := range rooms {
		s.start[i] = rooms[i].ID
	}
	if err := e.boundReplay(s, r, now); err != nil {
		return nil, err
	}
	var features []string
	if offered := Slot[Offered](e).Load(); offered != nil {
		features = *offered
	}
	var build string
	if served := Slot[PageBuild](e).Load(); served != nil && s.watch != nil {
		build = string(*served)
	}
	return &Ready{
		Type: "ready", User: user, Node: e.store.Origin().String(), Rooms: rooms,
		Cursor: r.from.Cursor(), Resumed: r.resumed, CatchingUp: e.catchingUp(s, r),
		Heartbeat:  HeartbeatNotice{e.cfg.HeartbeatInterval.Milliseconds(), e.cfg.HeartbeatTimeout.Milliseconds()},
		MaxMessage: e.cfg.MaxMessage, At: Time(e.cfg.Now().UnixMilli()),
		Watching: s.watch != nil, Crowd: s.watch != nil && e.hasCrowd(), Features: features, HasArchived: s.hasArchived, Build: build,
	}, nil
}

// EachRoomOf calls f for every room of a user, until it returns an error.
func (e *Engine) EachRoomOf(ctx context.Context, user ID, f func(Membership) error) error {
	return e.eachListed(ctx, e.store.RoomsOf, user, f)
}

func (e *Engine) eachListed(ctx context.Context, list func(user, after ID, limit int) ([]Membership, error), user ID, f func(Membership) error) (err error) {
	for after := (ID{}); ; {
		var rooms []Membership
		waited := e.listing.run(ctx, !after.IsZero(), func() {
			rooms, err = list(user, after, RoomsPage)
			for i := 0; err == nil && i < len(rooms); i++ {
				err = f(rooms[i])
			}
		})
		if err = FirstError(waited, err); err != nil || len(rooms) < RoomsPage {
			return err
		}
		after = rooms[len(rooms)-1].Room
	}
}

// listing bounds how many sessions of users in many rooms work on their Ready side by side,
// a page of rooms at a time: the other processors are free for everybody else.
type listing chan struct{}

func newListing() listing { return make(listing, max(1, background.Processors()/2)) }

// run runs f, if it is long when there is a place.
func (l listing) run(ctx context.Context, long bool, f func()) error {
	if long {
		select {
		case l <- struct{}{}:
			defer func() { <-l }()
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	f()
	return nil
}

// send queues a frame; with bulk, behind those of small audiences.
func (s *Session) send(frame []byte, bulk bool) {
	if bulk && s.bulk != nil {
		s.bulk.SendBulk(frame, nil)
	} else {
		s.conn.Send(frame)
	}
}

// User is who the session belongs to.
func (s *Session) User() ID { return s.identity.User }

// Identity is what the session signed in with.
func (s *Session) Identity() *Identity { return s.identity }

// Checkpoint sends the cursor of all that has been sent; connections call it at every heartbeat.
func (s *Session) Checkpoint() { s.engine.hub.checkpoint(s) }

// Close ends the session; the connection is the caller's. It may be called more than once.
func (s *Session) Close() {
	s.closeOnce.Do(func() {
		s.engine.hub.detach(s)
		s.engine.presence.left(s)
		s.engine.markers.hurry(s.identity.User)
	})
}
