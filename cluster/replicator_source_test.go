package cluster

import (
	"testing"
	"time"

	"github.com/klatch-chat/klatch/engine"
)

// A node that has had 10 events of an origin for five seconds asks again only if none can be under way.
func TestStalled(t *testing.T) {
	for name, c := range map[string]struct {
		source
		peerHas    uint64
		rtt        time.Duration
		busy, want bool // busy: the link carries events of other origins
	}{
		"the peer sends only statuses":   {peerHas: 20, want: true},
		"its status has been queued":     {peerHas: 20, rtt: 4 * time.Second},
		"the committer has the events":   {peerHas: 20, source: source{received: 15}},
		"other origins have their turn":  {peerHas: 20, busy: true},
		"only another peer has more":     {peerHas: 10, busy: true, want: true},
		"events were not applied":        {peerHas: 20, busy: true, source: source{failed: 15}, want: true},
		"those have arrived another way": {peerHas: 20, busy: true, source: source{failed: 10}},
	} {
		l := &link{apply: make(chan struct{}, 1)}
		if l.lastEvents.set(); c.busy {
			l.apply <- struct{}{}
		}
		c.from, c.have, c.since = l, 10, time.Now()
		l.peerStatus.Store(&peerStatus{position: engine.Position{}.With(1, c.peerHas), received: c.since.Add(5 * time.Second), rtt: c.rtt})
		if got := c.stalled(1); got != c.want {
			t.Errorf("%s: stalled is %v", name, got)
		}
	}
}
