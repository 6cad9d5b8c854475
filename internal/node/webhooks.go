package node

import (
	"context"
	"fmt"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/webhook/outgoing"
	"github.com/klatch-chat/klatch/internal/lib/outbound"
	"github.com/klatch-chat/klatch/internal/lib/version"
	"github.com/klatch-chat/klatch/internal/node/config"
)

// webhooks is the part of a node that makes requests to addresses of users.
type webhooks struct {
	client     *outbound.Client
	beforePost *outgoing.BeforePost // nil: none
}

func userAgent() string { return "klatch/" + version.Current().Version }

func proxyOf(c config.Config) outbound.Proxy { return outbound.Proxy(c.OutboundProxy) }

// openOutbound makes the client and the before-post webhook, which the engine needs when it opens.
func (n *node) openOutbound(ctx context.Context, c config.Config) error {
	client := outbound.New(outbound.Config{Allow: c.OutboundAllow, UserAgent: userAgent(), Proxy: proxyOf(c), Off: c.OutboundOff})
	if c.OutboundOff {
		n.log.Warn("--outbound is off: this node sends no webhooks and no Web Push")
	}
	n.webhooks.client = client
	n.close = append(n.close, func() error { client.Close(); return nil })
	b := c.BeforePost
	if b.URL == "" {
		return nil
	}
	if err := client.Check(ctx, b.URL); err != nil {
		return fmt.Errorf("--before-post-url: %w", err)
	}
	n.webhooks.beforePost = outgoing.NewBeforePost(outgoing.BeforePostConfig{
		URL: b.URL, Secret: b.Secret, Timeout: b.Timeout, FailOpen: b.FailOpen, MaxMessage: c.MaxMessage,
	}, client, n.log)
	return nil
}

// beforePost returns the engine's hook; nil if there is neither a webhook nor a hook of the host.
func (n *node) beforePost() outgoing.Hook {
	if n.webhooks.beforePost == nil {
		return n.host.BeforePost
	}
	return n.webhooks.beforePost.After(n.host.BeforePost)
}

// engineStats returns the statistics of an engine, with the events that webhooks have queued.
func engineStats(e *engine.Engine) func() engine.Stats {
	sender := engine.Slot[outgoing.Sender](e).Load()
	return func() engine.Stats {
		s := e.Stats()
		s.Consumers = sender.WithQueues(s.Consumers)
		return s
	}
}

type webhookStats struct {
	events outgoing.Stats
	checks outgoing.BeforePostStats
}

func (w *webhooks) stats(e *engine.Engine) func() webhookStats {
	sender := engine.Slot[outgoing.Sender](e).Load()
	return func() webhookStats {
		s := webhookStats{events: sender.Stats()}
		if w.beforePost != nil {
			s.checks = w.beforePost.Stats()
		}
		return s
	}
}

var webhookMetrics = []metric[webhookStats]{
	counters("outgoing_webhook_requests", "Attempts to deliver an event to an outgoing webhook. The metrics of the consumer webhook:ID have each webhook alone.",
		[]string{"outcome"}, func(s webhookStats, each series) {
			each(float64(s.events.Delivered), "delivered")
			each(float64(s.events.Failed), "failed")
		}),
	counter("outgoing_webhook_skipped", "Events that an outgoing webhook has set aside.", func(s webhookStats) float64 { return float64(s.events.Skipped) }),
	gauge("outgoing_webhooks_failing", "Outgoing webhooks that this node runs, and that a failed event holds up.", func(s webhookStats) float64 { return float64(s.events.Failing) }),
	counters("before_post_checks", "Posts and edits that were sent to the before-post webhook.",
		[]string{"outcome"}, func(s webhookStats, each series) {
			each(float64(s.checks.Allowed), "allowed")
			each(float64(s.checks.Replaced), "replaced")
			each(float64(s.checks.Rejected), "rejected")
			each(float64(s.checks.Failed), "failed")
		}),
}
