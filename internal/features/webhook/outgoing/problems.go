package outgoing

import (
	"slices"
	"strings"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/lib/outbound"
)

var problems = []feature.Problem{{
	Name: "webhook_failing", Title: "An outgoing webhook fails", Shared: true, After: 30 * time.Second,
	Consequence: "Its receiver gets events late, or not at all.",
	Remedy:      "Repair the receiver, or remove the webhook. `klatch admin outgoing-webhook list` shows its backlog." + outbound.ProxyAdvice,
	Find: func(e *engine.Engine, _ time.Time) string {
		if s := engine.Slot[Sender](e).Load(); s != nil {
			return strings.Join(s.failing(), "; ")
		}
		return ""
	},
}, {
	Name: "before_post_failing", Title: "The before-post webhook fails", Critical: true, After: 10 * time.Second,
	Consequence: "Posts are rejected or, with `--before-post-failure allow`, stored unchecked.",
	Remedy:      "Repair the receiver at `--before-post-url`. Then post a message: the problem ends with the next one that it checks, or after a day." + outbound.ProxyAdvice,
	Find: func(e *engine.Engine, now time.Time) string {
		if b := engine.Slot[BeforePost](e).Load(); b != nil {
			return b.attempts.Failing(2, now.Add(-24*time.Hour))
		}
		return ""
	},
}}

// failing describes each webhook that this node runs, and that a failed event holds up.
func (s *Sender) failing() (list []string) {
	causes := map[string]string{}
	for id, w := range *s.workers.Load() {
		if status := w.report.read(); status.FailingSince != 0 {
			causes[consumerName(id)] = "webhook " + id.String() + ": " + status.LastError.Message
		}
	}
	if len(causes) == 0 {
		return nil
	}
	for _, c := range s.WithQueues(s.engine.Stats().Consumers) {
		if causes[c.Name] != "" && c.Failures > 0 && c.Lag > 0 { // only the owner has a lag
			list = append(list, causes[c.Name])
		}
	}
	slices.Sort(list)
	return list
}
