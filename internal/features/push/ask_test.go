package push

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/features/polls"
)

const (
	repeatEvery = 5*time.Minute + 10*time.Second // with the scheduler's tick
	page        = "@bob the disk is full"
)

// startAsks runs the feature until the node stops.
func (s *site) startAsks() {
	feature.CheckEdits(s.Engine, polls.Feature)
	stop, err := feature.Start(s.Engine, []feature.Feature{polls.Feature}, nil)
	s.done(err)
	s.OnStop(stop)
}

func (s *site) ask(body, options string) engine.ID {
	s.t.Helper()
	return s.postAs(s.ann, engine.NewMessage{Room: s.hall, Body: body, Data: `{"klatch":{"ask":` + options + `}}`})
}

func (s *site) onAsk(who *engine.Identity, operation string, ask engine.ID, input string) {
	s.t.Helper()
	all := polls.Feature.Operations
	op := all[slices.IndexFunc(all, func(op feature.Operation) bool { return op.ID == operation })]
	call := &feature.Call{Engine: s.Engine, Who: who, Room: s.hall, Message: ask}
	s.done(op.Run(bg, call, func(in any) error { return json.Unmarshal([]byte(input), in) }))
}

func TestUrgentAskRepeatsUntilItIsAnswered(t *testing.T) {
	run(t, func(t *testing.T, s *site) {
		s.startAsks()
		phone := s.subscribe(s.bob)
		s.call(s.bob, "setPause", s.hall, `{"duration_s":86400}`)
		s.call(s.bob, "changeRoomPreferences", s.hall, `{"muted":true}`)
		ignored := s.ask(page, `{"urgent":true}`)
		phone.expect(repeatEvery)
		s.onAsk(s.ann, "closePoll", ignored, "")

		s.call(s.bob, "changeRoomPreferences", s.hall, `{"urgent":true}`)
		s.call(s.bob, "postponeNotifications", s.hall, "")
		ask := s.ask(page, `{"urgent":true}`)
		p := phone.expect(time.Second, page)[0]
		if p.Notification.Tag != ask.String() || !strings.Contains(string(p.Payload), `"urgent":true`) {
			t.Errorf("got %s", p.Payload)
		}
		s.done(s.MoveMarker(bg, s.bob, s.hall, ask, false))
		phone.expect(repeatEvery, page)
		s.crash()
		s.startAsks()
		phone.expect(repeatEvery, page)
		s.onAsk(s.bob, "voteInPoll", ask, `{"options":[0]}`)
		phone.expect(time.Hour)

		s.ask(page, `{"urgent":true}`)
		phone.expect(time.Hour, slices.Repeat([]string{page}, 7)...)
	})
}

func TestReminderReachesOnlyTheRest(t *testing.T) {
	run(t, func(t *testing.T, s *site) {
		s.startAsks()
		cyd := s.user("cyd")
		s.hall = s.room("office", s.bob, cyd)
		answered, silent := s.subscribe(s.bob), s.subscribe(cyd)
		const policy = "@room the policy"
		ask := s.ask(policy, `{}`)
		answered.expect(time.Hour, policy)
		silent.expect(0, policy)

		s.onAsk(s.bob, "voteInPoll", ask, `{"options":[0]}`)
		s.done(s.MoveMarker(bg, cyd, s.hall, ask, false))
		s.onAsk(s.ann, "remindOfAsk", ask, "")
		silent.expect(time.Hour, policy)
		answered.expect(0)
	})
}
