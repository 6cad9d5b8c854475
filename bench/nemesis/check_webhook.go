package nemesis

import (
	"slices"
	"time"
)

// webhookHistory is what the receiver of the outgoing webhook has accepted.
type webhookHistory struct {
	until      time.Duration // posts that ended before must have been delivered
	deliveries []delivery    // in order of arrival, without repeats
	repeats    int
}

// webhook checks that every post that the nodes show was delivered, and the order of the deliveries.
func (c *checker) webhook(h *webhookHistory) {
	// A post is not sent while it is deleted or hidden by its twin, and nodes may disagree on that.
	unsteady := map[string]bool{}
	for _, o := range c.h.Ops {
		if o.Kind == Delete && o.Outcome != Refused {
			unsteady[o.Message] = true
		}
	}
	posted, byNonce := map[string]int{}, map[nonce]bool{}
	for i, d := range h.deliveries {
		if k := (nonce{d.author, d.nonce}); d.typ == hookPosted {
			posted[d.message], byNonce[k] = i, true
			unsteady[d.message] = unsteady[d.message] || c.posts[k] != nil && c.posts[k].Attempts > 1
		}
	}
	c.deliveryOrder(h.deliveries, posted, unsteady)
	for k, o := range c.posts {
		if shown := c.byNonce[k]; o.End <= h.until && len(shown) > 0 && !unsteady[shown[0].ID] && !byNonce[k] {
			c.v.charge(undelivered, "message %s, begun at %s, never reached the receiver", shown[0].ID, o.Start)
		}
		i, arrived := posted[o.Message]
		j, aboveArrived := posted[o.Above]
		if !arrived || !aboveArrived || unsteady[o.Message] || unsteady[o.Above] {
			continue
		}
		if c.v.deliveriesOrdered++; j > i && (c.h.nats || !c.duringFault(h.deliveries[i].at)) {
			c.v.charge(misdelivered, "message %s arrived at %s, before %s, which its node had", o.Message, h.deliveries[i].at, o.Above)
		}
	}
}

// originLength is how many characters at the end of an id depend on its origin alone.
const originLength = 12

func (c *checker) deliveryOrder(deliveries []delivery, posted map[string]int, unsteady map[string]bool) {
	last := map[string]string{} // by room and origin
	for i, d := range deliveries {
		if d.typ == hookDeleted && d.body != "" {
			c.v.charge(misdelivered, "the deletion of %s has its text", d.message)
		}
		if unsteady[d.message] {
			continue
		}
		origin := d.room + d.event[max(0, len(d.event)-originLength):]
		if d.event < last[origin] {
			c.v.charge(misdelivered, "event %s arrived at %s, after %s of the same node", d.event, d.at, last[origin])
		}
		last[origin] = d.event
		if posted[d.message] > i {
			c.v.charge(misdelivered, "%s of %s arrived at %s, before the post", d.typ, d.message, d.at)
		}
	}
}

// duringFault reports whether the sender may have been unable to reach a node.
func (c *checker) duringFault(at time.Duration) bool {
	return slices.ContainsFunc(c.h.Faults, func(s Struck) bool { return s.Start <= at && at <= s.Converged })
}
