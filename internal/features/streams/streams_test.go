package streams_test

import (
	"testing"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/features/streams"
	"github.com/klatch-chat/klatch/internal/testenv/enginetest"
)

func TestStop(t *testing.T) {
	x := enginetest.NewTeam(t, streams.Feature)
	begin := func(who *engine.Identity) engine.ID {
		m, _, err := x.Post(t.Context(), who, engine.NewMessage{Room: x.Tea, Stream: true})
		x.Must(err)
		x.Succeeds(x.Append(t.Context(), who, x.Tea, m.ID, "Once upon", nil))
		return m.ID
	}
	x.Refused(feature.Call{Who: x.Ann, Message: begin(x.Bob)}, "stopStream", "", engine.CodeForbidden)
	bot := x.AddBot("agent", x.Tea)
	reply := begin(bot)
	x.Refused(feature.Call{Who: x.Cyd, Message: reply}, "stopStream", "", engine.CodeForbidden)
	x.Do(feature.Call{Who: x.Bob, Message: reply}, "stopStream", "")
	before := x.Position()
	if x.Do(feature.Call{Who: x.Ann, Message: reply}, "stopStream", ""); !x.Position().Equal(before) {
		t.Error("the second stop has written")
	}

	x.Stop()
	x.Start(engine.Config{})
	_, _, err := x.Finish(t.Context(), bot, x.Tea, reply, engine.MessageChange{Body: new("Once upon a time")}, nil)
	enginetest.Refusal(t, err, engine.CodeConflict)
	if m, err := x.Message(x.Ann, x.Tea, reply); err != nil || m.Body != "Once upon…" || m.Stream != engine.StreamInterrupted {
		t.Errorf("%+v, %v", m, err)
	}
}
