package nemesis

import (
	"slices"
	"time"

	"github.com/klatch-chat/klatch/engine/client"
)

// outage is a time in which a node, or allNodes, could not reach a majority of the brokers.
// It starts after the fault took effect, and ends before its healing starts.
type outage struct {
	node       int
	start, end time.Duration // end is 0 while it lasts
}

const allNodes = -1

func (r *recorder) beginOutage(node int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.h.outages = append(r.h.outages, outage{node: node, start: r.now()})
}

func (r *recorder) endOutage(node int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for i, o := range r.h.outages {
		if o.node == node && o.end == 0 {
			r.h.outages[i].end = r.now()
		}
	}
}

// onNATS runs the checks that only stateless nodes have to pass.
func (c *checker) onNATS() {
	for _, o := range c.h.Ops {
		if o.writes() && o.Kind != markAsync {
			c.quorum(o)
		}
	}
	c.signIns()
	for _, s := range c.h.Sessions {
		c.resets(s)
		c.beforeResets(s)
	}
}

// quorum checks that a write was acknowledged as majority, and not during an outage.
func (c *checker) quorum(o *Op) {
	if o.Outcome == Done && o.Level != "majority" && o.Kind != signIn { // its response has no level
		c.v.charge(noQuorum, "node %d acknowledged the %s at %s as %q", o.Node, o.Kind, o.End, o.Level)
	}
	during := slices.ContainsFunc(c.h.outages, func(u outage) bool {
		return u.start <= o.Start && o.End <= u.end && (u.node == allNodes || u.node == o.Node && o.Attempts == 1)
	})
	if !during || !c.changes(o) {
		return
	}
	if c.v.inOutage++; o.Outcome == Done {
		c.v.charge(noQuorum, "node %d acknowledged the %s %q at %s; it had no quorum since before %s", o.Node, o.Kind, o.Value, o.End, o.Start)
	}
}

// changes reports whether a write certainly needs a new event. One that repeats what the brokers
// have already may be acknowledged without them.
func (c *checker) changes(o *Op) bool {
	switch o.Kind {
	case Mark, readThread:
		return false
	case React, pin, follow, Join, Leave:
		return o.Value == on && !slices.ContainsFunc(c.writes[registerOf(o)], func(w *Op) bool { return w.Seq < o.Seq })
	}
	return true
}

// resets checks each message that a session received and that is in no log. Only the loss of its
// node's directory explains one, and then the session's next connection must not resume.
func (c *checker) resets(s *Session) {
	if c.a.logged == nil { // the missing exports are reported
		return
	}
	var ready Told
	pending := map[string]time.Duration{} // by message: when it was lost
	for _, t := range s.Told {
		switch {
		case t.Type == client.TypeReset:
			c.v.ghostsReset += len(pending)
			clear(pending)
		case t.Type == client.TypeReady:
			for id, lost := range pending {
				if t.Flag && lost < t.At {
					c.v.charge(Misled, "client %d resumed at %s without a reset, after message %s was lost with its node at %s:%s", s.Client, t.At, id, lost, s.about(id))
					delete(pending, id)
				}
			}
			ready = t
		case t.Type == client.TypeMessage && !c.a.logged[t.ID]:
			if i := slices.IndexFunc(c.h.wipes[ready.node], func(at time.Duration) bool { return at > ready.dialed }); i >= 0 {
				pending[t.ID] = c.h.wipes[ready.node][i]
			} else {
				c.v.charge(Lost, "message %s is in no log, although node %d kept its directory after client %d received it there:%s", t.ID, ready.node, s.Client, s.about(t.ID))
			}
		}
	}
}

// beforeResets checks for missed messages before each reset, which the common check does not: on
// NATS resets are so frequent that it would see only the end of a run. All nodes have a post that
// was acknowledged before a round converged. A session that receives a later post live must
// therefore have received that one.
func (c *checker) beforeResets(s *Session) {
	var since, connected, witness time.Duration
	received := map[string]bool{}
	for i, t := range s.Told {
		switch m := c.messages[t.ID]; {
		case t.Type == client.TypeReady:
			if connected = t.At; i == 0 {
				since = t.At
			}
		case t.Type == client.TypeReset:
			c.missed(s, received, since, c.settledBefore(witness))
			since = t.At
		case m != nil:
			received[t.ID] = true
			if o := c.posts[nonce{m.User, m.Nonce}]; o != nil && o.Start > connected {
				witness = max(witness, o.Start)
			}
		}
	}
}

// settledBefore returns a time whose acknowledged writes were on all nodes at t.
func (c *checker) settledBefore(t time.Duration) (settled time.Duration) {
	for _, s := range c.h.Faults {
		if s.Failed == "" && s.Converged < t {
			settled = max(settled, s.Healed)
		}
	}
	return settled
}

// missed reports the posts between two times that a session has not received.
func (c *checker) missed(s *Session, received map[string]bool, from, to time.Duration) {
	for _, o := range c.posts {
		if o.Outcome != Done || o.Attempts > 1 || o.Start < from || o.End > to || !slices.Contains(s.Rooms, o.Room) {
			continue
		}
		if c.v.Expected++; !received[o.Message] {
			c.v.charge(Missed, "client %d never received message %s, acknowledged at %s by node %d, but later ones before its reset", s.Client, o.Message, o.End, o.Node)
		}
	}
}
