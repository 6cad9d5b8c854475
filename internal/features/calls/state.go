package calls

import (
	"cmp"
	"context"
	"reflect"
	"slices"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/features/notify"
)

const (
	noticeType = "call_changed"
	// RingFor is how long a direct call rings.
	RingFor = 45 * time.Second
	// shownUsers bounds the notice, which all members of the room receive.
	shownUsers = 5
	// Each change of a call can cost a write to every session of its room. So before a crowd it waits this
	// long for each of them: ten seconds for 10,000. The start and the end do not wait.
	pausePerSession = time.Millisecond
)

// CallChanged is the present state of a room's call.
type CallChanged struct {
	Type  string        `json:"type"` // call_changed
	Room  engine.ID     `json:"room"`
	Count int           `json:"count" schema:"minimum=0"`            // of participants; 0: there is no call
	Users []engine.User `json:"users,omitempty" schema:"maxItems=5"` // the first five
	ID    engine.ID     `json:"id,omitzero"`                         // its message; absent for the first seconds
	By    engine.ID     `json:"by,omitzero"`                         // who started it
	// Waiting lists the members of a direct room who have neither answered nor declined, for 45 seconds.
	Waiting    []engine.ID `json:"waiting,omitempty"`
	Ring       bool        `json:"ring,omitempty"`       // the receiver's devices should ring now
	Unanswered bool        `json:"unanswered,omitempty"` // nobody else has joined this direct call yet
	Quiet      bool        `json:"quiet,omitempty"`      // somebody was not rung, because the caller has tried too often
	Declined   bool        `json:"declined,omitempty"`   // everybody who was rung has declined
}

// shownState is what the sessions of a room were last sent.
type shownState struct {
	engine.LiveState
	call engine.ID
	next time.Time // before which it stays
}

// publish sends this node's sessions the states that have changed.
func (s *service) publish() error {
	if len(s.rooms)+len(s.shown) == 0 {
		return nil
	}
	open, failure := s.listOpen()
	if failure != nil {
		return failure
	}
	for room := range s.shown {
		if len(s.rooms[room].active()) == 0 {
			delete(s.shown, room)
			engine.SetLiveState(s.engine, room, engine.LiveState{Notice: &CallChanged{Type: noticeType, Room: room}, Ended: true})
		}
	}
	for room, p := range s.rooms {
		shown := s.shown[room]
		if len(p.active()) == 0 || shown.call == open[room].ID && time.Now().Before(shown.next) {
			continue
		}
		if state, err := s.stateOf(room, p, open[room]); err != nil {
			failure = engine.IgnoreNotFound(err)
		} else if !reflect.DeepEqual(state, shown.LiveState) {
			shown = shownState{LiveState: state, call: open[room].ID}
			if sessions := s.engine.SessionsIn(room); sessions > engine.PresenceLimit {
				shown.next = time.Now().Add(time.Duration(sessions) * pausePerSession)
			}
			s.shown[room] = shown
			engine.SetLiveState(s.engine, room, state)
		}
	}
	return failure
}

func (s *service) stateOf(room engine.ID, p presence, call openCall) (engine.LiveState, error) {
	active := p.active()
	users, err1 := s.engine.UsersOf(active[:min(len(active), shownUsers)])
	waiting, rung, err2 := s.ringing(room, p, call)
	refused, err3 := allDeclined(s.engine.Store(), room, call)
	notice := CallChanged{
		Type: noticeType, Room: room, Count: len(active), Users: users, ID: call.ID, By: call.By, Waiting: waiting, Quiet: call.Quiet,
		Unanswered: call.Answered == 0 && slices.Equal(active, []engine.ID{call.By}), Declined: refused,
	}
	state, ring := engine.LiveState{Notice: &notice, Personal: map[engine.ID]any{}}, notice
	ring.Ring = true
	for _, user := range rung {
		state.Personal[user] = &ring
	}
	return state, cmp.Or(err1, err2, err3)
}

// ringing returns the users for whom the caller waits, and those of them whose devices ring.
func (s *service) ringing(room engine.ID, p presence, call openCall) (waiting, rung []engine.ID, _ error) {
	if len(call.Invited) == 0 {
		return nil, nil, nil
	}
	active, late := p.active(), s.engine.Now().Sub(call.ID.Time().Std()) >= RingFor
	r, err := s.engine.Store().Room(room)
	for _, user := range call.Invited {
		if p.has(user) || late {
			if p.has(user) && !slices.Contains(active, user) { // they have answered, and are connecting
				waiting = append(waiting, user)
			}
			continue
		}
		d, err1 := decisionOf(s.engine.Store(), room, user)
		rings, err2 := notify.MayRing(s.engine, user, call.By, r)
		if err = cmp.Or(err, err1, err2); d == declined {
			continue
		}
		if waiting = append(waiting, user); rings {
			rung = append(rung, user)
		}
	}
	return waiting, rung, err
}

// Call is a room's call as the caller sees it.
type Call struct {
	ID           engine.ID         `json:"id,omitzero"` // its message; absent without a call
	Participants []CallParticipant `json:"participants"`
	// Removed lists up to 100 members whom a moderator has removed. Only moderators see it.
	Removed []CallParticipant `json:"removed,omitempty"`
	Limit   int               `json:"limit"`                                  // of participants
	May     string            `json:"may" schema:"enum=nothing|listen|speak"` // what the caller could do in it now
	// Reason says why they may not do more. busy means that they are in too many other calls. lost means that
	// a direct call has just ended, and that the next can start in a few seconds.
	Reason string `json:"reason,omitempty" schema:"enum=forbidden|archived|removed|muted|cannot_post|full|busy|slow_mode|newcomer|newcomer_pause|lost"`
	Ring   bool   `json:"ring,omitempty"`   // the caller's devices should ring; with no participants, this node is behind or the call is ending
	Missed bool   `json:"missed,omitempty"` // the caller was rung, and has neither joined nor declined so far
	// Previous is the ID of the last call that has ended in a direct room. When it grows, the call that you joined is over.
	Previous string `json:"previous,omitempty"`
	Ending   bool   `json:"ending,omitempty"` // the direct call is over or past its time limit; wait before you join
}

// CallParticipant is a user in a call.
type CallParticipant struct {
	User         engine.User `json:"user"`
	Muted        bool        `json:"muted,omitempty"`        // by a moderator
	Restrictable bool        `json:"restrictable,omitempty"` // the caller may mute or remove them
}

func show(_ context.Context, c *feature.Call, _ feature.None) (Call, error) {
	s, err := serviceOf(c.Engine)
	if err != nil {
		return Call{}, err
	}
	p, me := s.present()[c.Room], c.Who.User
	call, _, err1 := openCalls.Get(c.Engine.Store(), engine.OfServer, c.Room.String())
	decided, err2 := decisions.List(c.Engine.Store(), engine.OfRoom(c.Room))
	may, err3 := s.admission(c.Who, c.Room)
	_, rung, err4 := s.ringing(c.Room, p, call)
	direct, err5 := directCallOf(c.Engine, c.Room)
	if err := cmp.Or(err1, err2, err3, err4, err5); err != nil {
		return Call{}, err
	}
	_, err = c.Engine.Authorize(c.Who, c.Room, engine.RightModerate)
	moderates, kinds := err == nil, map[engine.ID]string{}
	var gone []engine.ID
	for _, d := range decided {
		if user, _ := engine.ParseID(d.Key); d.Value.Call == call.ID {
			if kinds[user] = d.Value.Kind; moderates && d.Value.Kind == removed && len(gone) < maxParticipants {
				gone = append(gone, user)
			}
		}
	}
	describe := func(ids []engine.ID) ([]CallParticipant, error) {
		users, err := c.Engine.UsersIn(c.Who, c.Room, ids)
		list := make([]CallParticipant, len(users))
		for i, u := range users {
			list[i] = CallParticipant{u, kinds[u.ID] == muted, moderates && mayRestrict(c, u.ID) == nil}
		}
		return list, err
	}
	out := Call{
		ID: call.ID, Limit: maxParticipants, May: [...]string{"nothing", "listen", "speak"}[may.level], Reason: may.reason,
		Ring: slices.Contains(rung, me), Missed: slices.Contains(call.Invited, me) && kinds[me] == "" && !p.has(me),
		Previous: direct.previous, Ending: direct.closed() || direct.overdue(p, c.Engine.Now()),
	}
	out.Participants, err1 = describe(p.active())
	out.Removed, err2 = describe(gone)
	return out, cmp.Or(err1, err2)
}
