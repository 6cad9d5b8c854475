package engine_test

import (
	"testing"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/rooms"
)

type stateNotice struct {
	Type string `json:"type"`
	Text string `json:"text"`
}

func liveState(text string) engine.LiveState {
	return engine.LiveState{Notice: &stateNotice{"state", text}}
}

func TestLiveStateOfASmallRoom(t *testing.T) {
	t.Parallel()
	n := openStill(t)
	people := n.arrive("member-", 0, 3)
	room := n.AddRoom("tea", people[0], people[1])
	first, second, outside := n.view(people[0], "", &engine.Watch{}), n.view(people[1], "", &engine.Watch{}), n.view(people[2], "", &engine.Watch{})
	released := n.view(people[0], "", nil)
	forgetFrames(first, second, outside, released)
	state := liveState("for all")
	state.Personal = map[engine.ID]any{people[1].User: &stateNotice{"state", "for one"}}
	engine.SetLiveState(n.Engine, room, state)
	first.expect("state", "for all")
	second.expect("state", "for one")
	outside.expect("")
	released.expect("")
	n.view(people[1], n.Position().Cursor(), &engine.Watch{}).expect("ready checkpoint state checkpoint", "for one")
	_, _, err := rooms.Join(bg, n.Engine, people[2], room)
	n.Must(err)
	outside.expect("member_joined state", "for all")
	state.Ended = true
	engine.SetLiveState(n.Engine, room, state)
	outside.expect("state")
	n.view(people[1], "", &engine.Watch{}).expect("ready")
}

func TestLiveStateOfALargeRoom(t *testing.T) {
	t.Parallel()
	h := openHall(t)
	looking, away := h.view(h.people[0], "", &engine.Watch{Rooms: []engine.ID{h.room}}), h.view(h.people[1], "", &engine.Watch{})
	forgetFrames(looking, away)
	engine.SetLiveState(h.Engine, h.room, liveState("first"))
	engine.SetLiveState(h.Engine, h.room, liveState("second"))
	looking.expect("")
	h.SendFolds(50)
	looking.expect("state", "second")
	away.expect("")
	away.session.Checkpoint()
	away.expect("state checkpoint", "second")
	h.view(h.people[2], "", &engine.Watch{}).expect("ready state", "second")
}
