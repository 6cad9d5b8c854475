package calls

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/lifecycle"
)

// A direct call ends when the last other person presses Leave, or when it has not had two people for aloneFor.
// A node counts only what it has seen. So after a start it ends a call that has one person, who may have been
// alone for hours. The end has three steps:
//
//  1. Any node closes the call, by storing its ID in lastClosed. The room now admits nobody.
//  2. Polls remove the participants, because their tickets name an earlier value of lastClosed.
//  3. The elected node completes the line when the room is empty. The next call can start.
//
// A browser that reconnects names the value with which it first joined. So it can neither start nor answer
// a later call by itself.

const (
	aloneFor     = 30 * time.Second
	answerGrace  = 5 * time.Second  // after the last ring
	connectGrace = 15 * time.Second // for the media of somebody who was admitted in time
)

// lastClosed has the ID of the latest closed call of a direct room. IDs sort by time, also as text.
var lastClosed = engine.RecordType[string]{Name: "call.closed" + engine.RecordMaximum, Owner: lifecycle.Room, NoCopy: true}

// directCall is the stored state of a direct room. It is zero for other rooms.
type directCall struct {
	openCall
	previous string // from lastClosed
}

func directCallOf(e *engine.Engine, room engine.ID) (directCall, error) {
	if r, err := e.Store().Room(room); err != nil || !r.Direct {
		return directCall{}, engine.IgnoreNotFound(err)
	}
	previous, _, err1 := lastClosed.Get(e.Store(), engine.OfRoom(room), "")
	call, _, err2 := openCalls.Get(e.Store(), engine.OfServer, room.String())
	return directCall{call, previous}, cmp.Or(err1, err2)
}

func (d directCall) closed() bool { return !d.ID.IsZero() && d.ID.String() == d.previous }

// outdates reports whether a ticket belongs to a closed call.
func (d directCall) outdates(t ticket) bool {
	return t.Previous < d.previous
}

// overdue reports whether the call has lacked a second person for too long, as far as this node knows.
func (d directCall) overdue(p presence, now time.Time) bool {
	limit := d.Answered.Std().Add(aloneFor)
	if d.Answered == 0 {
		limit = d.ID.Time().Std().Add(RingFor + answerGrace)
	}
	return !d.ID.IsZero() && !now.Before(limit) && now.Sub(p.togetherAt) >= aloneFor
}

// sightings is what a node remembers of its earlier polls of a room.
type sightings struct {
	activeAt   time.Time               // when somebody's media last worked; zero: not since this node's start
	togetherAt time.Time               // the same for two people at once
	recent     map[engine.ID]time.Time // activeAt of each user, for aloneFor; replaced, never changed
}

// note adds the present participants to the sightings.
func (p *presence) note(now time.Time) {
	active, recent := p.active(), map[engine.ID]time.Time{}
	maps.Copy(recent, p.recent)
	maps.DeleteFunc(recent, func(_ engine.ID, at time.Time) bool { return now.Sub(at) >= aloneFor })
	for _, user := range active {
		p.activeAt, recent[user] = now, now
	}
	p.recent = recent
	if len(active) > 1 {
		p.togetherAt = now
	}
}

// closeOverdue follows a poll of all rooms. Every node runs it, because a node admits nobody to a call that
// it finds overdue.
func (s *service) closeOverdue() error {
	if s.failures > 0 || !s.engine.Ready() {
		return nil
	}
	ctx, cancel := s.step()
	defer cancel()
	open, failure := s.listOpen()
	for room := range open {
		p, now := s.rooms[room], s.engine.Now()
		if p.unread || len(p.active()) > 1 {
			continue
		}
		if len(p.participants) > 1 {
			now = now.Add(-connectGrace)
		}
		d, err := directCallOf(s.engine, room)
		if err == nil && !d.closed() && d.overdue(p, now) {
			_, err = s.engine.Update(ctx, func(u *engine.Update) error { return closeCall(u, room, d.ID) })
			s.hurry(room)
		}
		failure = cmp.Or(failure, err)
	}
	return failure
}

func closeCall(u *engine.Update, room, id engine.ID) error {
	if call, _, err := openCalls.Get(u, engine.OfServer, room.String()); err != nil || call.ID != id {
		return err
	}
	return lastClosed.Set(u, engine.OfRoom(room), "", id.String())
}

// CallDeparture says which call a user leaves.
type CallDeparture struct {
	// Previous is the call's field previous from the time of joining. A late request thus ends no later call.
	Previous string `json:"previous,omitempty"`
}

func leave(ctx context.Context, c *feature.Call, in CallDeparture) (none feature.None, _ error) {
	c.Engine.CatchUp(ctx)
	me := c.Who.User
	s, err1 := serviceOf(c.Engine)
	d, err2 := directCallOf(c.Engine, c.Room)
	may, err3 := rightsOf(c.Engine, c.Who, c.Room)
	if err := cmp.Or(err1, err2, err3); err != nil {
		return none, err
	}
	unchanged := func(*engine.Update) error { return nil } // the response still needs a receipt
	ringsOthers := len(d.Invited) > 1 && slices.Contains(d.Invited, me)
	if d.ID.IsZero() || in.Previous != d.previous || may.level == excluded || ringsOthers {
		return none, c.Update(ctx, unchanged)
	}
	defer s.hurry(c.Room)
	staying := s.disconnect(ctx, c.Who, c.Room)
	if staying[me] { // on another device
		return none, c.Update(ctx, unchanged)
	}
	return none, c.Update(ctx, func(u *engine.Update) error {
		for user, at := range s.present()[c.Room].recent {
			kind, err := decisionOf(u, c.Room, user)
			if err != nil {
				return err
			}
			if user != me && kind != left && at.After(d.ID.Time().Std()) { // they may be reloading
				staying[user] = true
			}
		}
		if len(staying) < 2 {
			return closeCall(u, c.Room, d.ID)
		}
		return decisions.Set(u, engine.OfRoom(c.Room), me.String(), decision{d.ID, left})
	})
}

// disconnect removes a session from a room of LiveKit, and returns the users who are there afterwards. It
// returns none if LiveKit fails, so that a call can end during an outage too.
func (s *service) disconnect(ctx context.Context, who *engine.Identity, room engine.ID) map[engine.ID]bool {
	prefix, _ := s.prefix()
	name, session := prefix+room.String(), engine.SessionOf(who)
	isOwn := func(p participantInfo) bool {
		t := s.tickets.open(&p, room)
		return t.Session.User == session.User && t.Session.ID == session.ID
	}
	list, _ := s.livekit.listParticipants(ctx, name)
	if slices.ContainsFunc(list, isOwn) && s.livekit.setLevel(ctx, name, who.User.String(), excluded) == nil {
		list, _ = s.livekit.listParticipants(ctx, name) // another person may have left at the same time
	}
	users := map[engine.ID]bool{}
	for _, p := range slices.DeleteFunc(list, isOwn) {
		if user, err := engine.ParseID(p.Identity); err == nil {
			users[user] = true
		}
	}
	return users
}
