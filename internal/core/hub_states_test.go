package core_test

import (
	"testing"

	"github.com/klatch-chat/klatch/internal/core"
)

type stateNotice struct {
	Type string `json:"type"`
	Text string `json:"text"`
}

func liveState(text string) core.LiveState {
	return core.LiveState{Notice: &stateNotice{"state", text}}
}

func TestLiveStateOfASmallRoom(t *testing.T) {
	t.Parallel()
	n := openStill(t)
	people := n.arrive("member-", 0, 3)
	room := n.AddRoom("tea", people[0], people[1])
	first, second, outside := n.view(people[0], "", &core.Watch{}), n.view(people[1], "", &core.Watch{}), n.view(people[2], "", &core.Watch{})
	released := n.view(people[0], "", nil)
	forgetFrames(first, second, outside, released)
	state := liveState("for all")
	state.Personal = map[core.ID]any{people[1].User: &stateNotice{"state", "for one"}}
	core.SetLiveState(n.core, room, state)
	first.expect("state", "for all")
	second.expect("state", "for one")
	outside.expect("")
	released.expect("")
	n.view(people[1], n.Position().Cursor(), &core.Watch{}).expect("ready checkpoint state checkpoint", "for one")
	_, _, err := n.Join(bg, people[2], room)
	n.Must(err)
	outside.expect("member_joined state", "for all")
	state.Ended = true
	core.SetLiveState(n.core, room, state)
	outside.expect("state")
	n.view(people[1], "", &core.Watch{}).expect("ready")
}

func TestLiveStateOfALargeRoom(t *testing.T) {
	t.Parallel()
	h := openHall(t)
	looking, away := h.view(h.people[0], "", &core.Watch{Rooms: []core.ID{h.room}}), h.view(h.people[1], "", &core.Watch{})
	forgetFrames(looking, away)
	core.SetLiveState(h.core, h.room, liveState("first"))
	core.SetLiveState(h.core, h.room, liveState("second"))
	looking.expect("")
	h.core.SendFolds(50)
	looking.expect("state", "second")
	away.expect("")
	away.session.Checkpoint()
	away.expect("state checkpoint", "second")
	h.view(h.people[2], "", &core.Watch{}).expect("ready state", "second")
}
