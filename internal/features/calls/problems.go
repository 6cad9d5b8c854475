package calls

import (
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/lib/outbound"
)

var problems = []feature.Problem{{
	Name: "livekit_failing", Title: "LiveKit cannot be used", After: 20 * time.Second,
	Consequence: "Nobody can start or join a call.",
	Remedy:      "Start LiveKit. If it runs, `klatch admin calls check` names the cause." + outbound.ProxyAdvice,
	Find: func(e *engine.Engine, _ time.Time) string {
		if s := engine.Slot[service](e).Load(); s != nil {
			return s.polls.Failing(1, time.Time{})
		}
		return ""
	},
}}
