package push

import (
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/lib/outbound"
)

var problems = []feature.Problem{{
	Name: "push_failing", Title: "Push notifications cannot be sent", After: 30 * time.Second,
	Consequence: "People whose chat is closed do not hear of new messages.",
	Remedy: "Let the node reach the internet on port 443, directly or through `--outbound-proxy`. After 401 or 403, check its clock and `--push-contact`. After a 5xx status, wait: the node tries again. " +
		"In a quiet chat the cause may be one person's device: the log names the user, and any delivered notification ends the problem." + outbound.ProxyAdvice,
	Find: func(e *engine.Engine, now time.Time) string {
		if s := engine.Slot[Sender](e).Load(); s != nil {
			return s.attempts.Failing(3, now.Add(-time.Hour)) // users choose endpoints, so single failures are normal
		}
		return ""
	},
}}
