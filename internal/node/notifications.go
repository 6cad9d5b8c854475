package node

import (
	"cmp"
	"net"
	"net/url"
	"strings"

	"github.com/klatch-chat/klatch/internal/features/email"
	"github.com/klatch-chat/klatch/internal/features/push"
	"github.com/klatch-chat/klatch/internal/node/config"
)

// pushContact falls back to the project's address, because Apple refuses a contact without a public name.
func pushContact(c config.Config) string {
	fallback := "https://github.com/klatch-chat/klatch"
	if u, err := url.Parse(c.PublicURL); err == nil && u.Scheme == "https" && strings.Contains(u.Hostname(), ".") && net.ParseIP(u.Hostname()) == nil {
		fallback = "https://" + u.Hostname()
	}
	return cmp.Or(c.PushContact, fallback)
}

var mailMetrics = []metric[email.Stats]{
	counters("mail_attempts", "Attempts to hand an e-mail to the mail server. A refusal is permanent.", []string{"outcome"}, func(s email.Stats, each series) {
		each(float64(s.Sent), "sent")
		each(float64(s.Refused), "refused")
		each(float64(s.Failed), "failed")
	}),
	counter("mail_dropped", "E-mails that were given up, because too many waited or the mail server kept failing.", func(s email.Stats) float64 { return float64(s.Dropped) }),
}

var pushMetrics = []metric[push.Stats]{
	counters("push_requests", "Attempts to hand a notification to a push service.", []string{"outcome"}, func(s push.Stats, each series) {
		each(float64(s.Delivered), "delivered")
		each(float64(s.Failed), "failed")
	}),
	counter("push_dropped", "Notifications that were given up, because their push service refused them or kept failing.", func(s push.Stats) float64 { return float64(s.Dropped) }),
	counter("push_subscriptions_ended", "Subscriptions that have ended after a sign-out, or because their push service no longer knows them.", func(s push.Stats) float64 { return float64(s.Ended) }),
	gauge("push_waiting", "Conversations on a device whose notification waits on this node, or was just sent.", func(s push.Stats) float64 { return float64(s.Waiting) }),
}
