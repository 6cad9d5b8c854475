package inbox

import (
	"context"
	"encoding/base64"
	"slices"

	"github.com/klatch-chat/klatch/engine"
)

// The inbox has no index by activity: one would cost every post a write for each member. A page reads the
// newest ID of each open room, mostly from the cache. No activity follows a room's archiving, so the page
// reads only the archived rooms that were archived after the activity of its last entry.

// inboxPlace is where a room stands in an inbox, and the cursor after it.
type inboxPlace struct {
	newest   engine.ID // the newest message, or the time of the room's creation
	activity engine.ID // the same, but no later than the room's archiving
	engine.Membership
}

// compare sorts the latest activity first.
func (p inboxPlace) compare(q inboxPlace) int {
	if c := q.activity.Compare(p.activity); c != 0 {
		return c
	}
	return q.Room.Compare(p.Room)
}

func (p inboxPlace) cursor() string {
	return base64.RawURLEncoding.EncodeToString(slices.Concat(p.activity[:], p.Room[:]))
}

func parseInboxCursor(cursor string) (p inboxPlace, err error) {
	b, err := base64.RawURLEncoding.DecodeString(cursor)
	if err != nil || len(b) != 2*len(engine.ID{}) {
		return p, engine.InvalidField("after", "malformed", "after must be next of the previous page of the inbox")
	}
	p.activity, p.Room = engine.ID(b), engine.ID(b[len(engine.ID{}):])
	return p, nil
}

// ranking collects the first rooms after a cursor that match a filter.
type ranking struct {
	engine  *engine.Engine
	user    engine.ID
	blocked engine.BlockSet
	filter  Filter
	after   *inboxPlace // nil: from the start
	limit   int

	places []inboxPlace // in order
	more   bool         // another room follows them
}

func (r *ranking) run(ctx context.Context) error {
	for _, room := range r.filter.rooms {
		role, err := r.engine.Store().Role(room, r.user)
		if role != engine.RoleNone {
			err = r.offer(engine.Membership{Room: room, Role: role}, engine.ID{})
		}
		if err != nil {
			return err
		}
	}
	if r.filter.rooms != nil {
		return nil
	}
	if r.filter.state != stateClosed {
		err := r.engine.EachOpenRoomOf(ctx, r.user, func(m engine.Membership) error { return r.offer(m, engine.ID{}) })
		if err != nil || r.filter.state == stateOpen {
			return err
		}
	}
	return r.engine.EachArchivedRoomOf(ctx, r.user, func(m engine.Membership, archived engine.ID) (bool, error) {
		if r.more && archived.Compare(r.places[r.limit-1].activity) < 0 {
			return false, nil
		}
		return true, r.offer(m, archived)
	})
}

// offer ranks a room. archived is the event that archived it, or zero.
func (r *ranking) offer(m engine.Membership, archived engine.ID) error {
	activity, err := activityOf(r.engine, m.Room, r.user, r.blocked)
	p := inboxPlace{activity, activity, m}
	if !archived.IsZero() && archived.Compare(activity) < 0 { // a post that raced with the archiving
		p.activity = archived
	}
	at, _ := slices.BinarySearchFunc(r.places, p, inboxPlace.compare)
	if err != nil || r.after != nil && p.compare(*r.after) <= 0 || r.more && at == r.limit {
		return err
	}
	if !archived.IsZero() && slices.ContainsFunc(r.places, func(q inboxPlace) bool { return q.Room == m.Room }) {
		return nil // it was open a moment ago
	}
	if ok, err := r.filter.matches(r.engine, r.user, m); err != nil || !ok {
		return err
	}
	if r.places = slices.Insert(r.places, at, p); len(r.places) > r.limit {
		r.places, r.more = r.places[:r.limit], true
	}
	return nil
}

func activityOf(e *engine.Engine, room, reader engine.ID, blocked engine.BlockSet) (last engine.ID, err error) {
	if len(blocked) > 0 {
		last, err = e.Store().LastFor(room, reader)
	} else {
		last, err = e.Store().Last(room)
	}
	if err != nil || !last.IsZero() {
		return last, err
	}
	made, err := e.Store().RoomMade(room)
	return engine.MakeID(engine.StampAt(made.Std()), 0), engine.IgnoreNotFound(err)
}
