package calls

import (
	"errors"
	"fmt"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/rooms"
)

const (
	maxParticipants = 100
	// maxCalls is how many calls a user may be in. Each costs every node a request in each poll.
	maxCalls = 3
)

// level is what a user may do in a call.
type level int

const (
	excluded level = iota
	listener
	speaker // may also send camera and screen
)

// rights is a level, with the reason why it is not higher.
type rights struct {
	level  level
	reason string // see Call.Reason
	detail string
}

// rightsOf returns what a user may do in a room's call. It holds for as long as they take part.
func rightsOf(e *engine.Engine, who *engine.Identity, room engine.ID) (rights, error) {
	// Those who may react are the members who are neither banned nor blocked, unless the room is archived.
	switch r, err := e.Authorize(who, room, engine.Right(engine.ActReact)); {
	case errors.Is(err, engine.ErrNotFound):
		return rights{excluded, "forbidden", engine.ErrNotFound.Message}, nil
	case err != nil && !engine.Denied(err):
		return rights{}, err
	case r.Archived:
		return rights{excluded, "archived", engine.ErrArchived.Message}, nil
	case err != nil:
		return rights{excluded, "forbidden", "you may not take part in this room's calls"}, nil
	}
	switch d, err := decisionOf(e.Store(), room, who.User); {
	case err != nil:
		return rights{}, err
	case d == removed:
		return rights{excluded, removed, "a moderator has removed you from this call"}, nil
	case d == muted:
		return rights{listener, muted, "a moderator has muted you in this call"}, nil
	}
	_, err := e.Authorize(who, room, engine.RightPost)
	if err != nil && engine.Denied(err) {
		return rights{listener, "cannot_post", "only those who may post in this room can speak, or start a call"}, nil
	}
	if err != nil {
		return rights{}, err
	}
	paused, err := isPausedNewcomer(e, who.User)
	if err != nil {
		return rights{}, err
	}
	if paused {
		return rights{listener, "newcomer_pause", "a moderator has paused new accounts: you can listen, and speak again within an hour"}, nil
	}
	return rights{level: speaker}, nil
}

func isPausedNewcomer(e *engine.Engine, user engine.ID) (bool, error) {
	probation, err := e.ProbationOf(e.Store(), user)
	if err != nil || !probation.Active {
		return false, err
	}
	paused, err := e.NewcomerPause(e.Store())
	return paused > 0, err
}

// admission is rightsOf with the rules that apply only when a user joins or starts a call.
func (s *service) admission(who *engine.Identity, room engine.ID) (rights, error) {
	r, err := rightsOf(s.engine, who, room)
	if err != nil || r.level == excluded {
		return r, err
	}
	if direct, err := directCallOf(s.engine, room); err != nil || direct.closed() {
		return rights{excluded, "lost", errEnded.Message}, err
	}
	present := s.present()
	if present[room].has(who.User) {
		return r, nil
	}
	calls := 0
	for _, p := range present {
		if p.has(who.User) {
			calls++
		}
	}
	_, open, err := openCalls.Get(s.engine.Store(), engine.OfServer, room.String())
	switch count := len(present[room].participants); {
	case count >= maxParticipants:
		return rights{excluded, "full", fmt.Sprintf("the call is full: it has %d participants", maxParticipants)}, nil
	case calls >= maxCalls:
		return rights{excluded, "busy", fmt.Sprintf("you are in %d other calls: leave one first", maxCalls)}, nil
	case err != nil || open || count > 0:
		return r, err
	case r.level != speaker:
		return rights{excluded, r.reason, r.detail}, nil
	}
	probation, err := s.engine.ProbationOf(s.engine.Store(), who.User)
	if err != nil {
		return rights{}, err
	}
	if probation.Active { // it would post a line in any room, or ring
		return rights{excluded, "newcomer", probation.Refusal("start calls").Message}, nil
	}
	_, wait, err := rooms.RoomRights(s.engine, who, room)
	if wait > 0 { // a call posts a line
		return rights{excluded, "slow_mode", fmt.Sprintf("this room is in slow mode: you can start a call in %s", wait.Truncate(time.Second)+time.Second)}, nil
	}
	return r, err
}
