package cluster

import (
	"fmt"
	"time"

	"github.com/klatch-chat/klatch/engine"
)

// Two nodes have one ID if somebody has copied a data directory. The one that has links stays the member, and
// the other is a copy until it stops, so a restart of the member does not let it in. Both sides decide that:
//
//   - A node that finds another with its ID probes it. If that one has links and it has none, it is the copy:
//     it makes no links, and refuses clients.
//   - A peer that sees a second run of a linked member marks it as a copy, once the linked run has proved
//     that it is still alive. That covers two nodes that cannot reach each other.
//
// A member that has moved to another address meets neither rule, because its previous run has ended.

var errCopy = unavailable("this node's data directory is a copy, and another node with its ID runs: use another node")

// twin is what a node knows about another one with its own ID. Cluster.mu guards it.
type twin struct {
	address string // empty: there is none
	isCopy  bool   // this node is; permanent
	probing bool
}

// checkDuplicates applies both rules.
func (c *Cluster) checkDuplicates(now time.Time) {
	c.mu.Lock()
	var candidates []string
	for _, m := range c.runs {
		if m.origin != c.origin {
			c.markCopyLocked(m, now)
		} else if m.address != c.Addr() {
			candidates = append(candidates, m.address) // perhaps only this node's previous run
		}
	}
	c.watchTwinLocked(candidates)
	address := c.twin.address
	c.mu.Unlock()
	if address != "" {
		c.reportLink(c.origin, address, errSelf)
	}
}

// markCopyLocked marks a run if the linked run of its node has written a status after it appeared. That
// also marks a previous run which gossip has not found dead yet, without harm.
func (c *Cluster) markCopyLocked(m *member, now time.Time) {
	l := c.links[m.origin]
	if l == nil || l.boot == m.boot || m.isCopy() {
		return
	}
	if p := l.peerStatus.Load(); p.Echo != 0 && p.written().After(m.since) {
		m.copySince = now
		c.chooseRunLocked(m.origin)
	}
}

func (c *Cluster) watchTwinLocked(candidates []string) {
	if c.twin.isCopy || c.twin.probing {
		return
	}
	if len(candidates) == 0 {
		c.twin.address = ""
		return
	}
	if c.twin.address == "" || len(c.links) == 0 {
		c.twin.probing = c.startWorkerLocked(func() { c.probeTwins(candidates) })
	}
}

func (c *Cluster) probeTwins(addresses []string) {
	_ = concurrently(addresses, c.probeTwin) // a previous run does not respond
	c.mu.Lock()
	defer c.mu.Unlock()
	c.twin.probing = false
}

func (c *Cluster) probeTwin(address string) error {
	p, err := c.probe(address)
	if err != nil {
		return err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if p.Origin == c.origin && p.Boot != c.boot && !c.twin.isCopy {
		c.twin.address = address
		c.twin.isCopy = p.Linked && len(c.links) == 0
	}
	return nil
}

// duplicateErrorLocked returns an error if a run must not be linked, because it or this node is a copy.
func (c *Cluster) duplicateErrorLocked(o engine.Origin, b boot) error {
	if c.twin.isCopy {
		return errSelf
	}
	if m := c.runs[memberName(o, b)]; m != nil && m.isCopy() {
		return errDuplicateID
	}
	if old := c.links[o]; old != nil && old.boot != b && old.raw.lastRead.age(time.Now()) < linkTimeout {
		return errDuplicateID
	}
	return nil
}

func (c *Cluster) duplicateError(o engine.Origin, b boot) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.duplicateErrorLocked(o, b)
}

func describeCopy(member, copy string) string {
	return fmt.Sprintf("the member is at %s, and a copy of it runs at %s", member, copy)
}

// ownDuplicateLocked returns Member.Duplicate for this node.
func (c *Cluster) ownDuplicateLocked() string {
	switch {
	case c.twin.address == "":
		return ""
	case c.twin.isCopy:
		return describeCopy(c.twin.address, c.Addr())
	case len(c.links) == 0:
		return fmt.Sprintf("it runs at both %s and %s", min(c.Addr(), c.twin.address), max(c.Addr(), c.twin.address))
	}
	return describeCopy(c.Addr(), c.twin.address)
}

// duplicateOfLocked returns Member.Duplicate for a peer at an address.
func (c *Cluster) duplicateOfLocked(o engine.Origin, address string) string {
	for _, m := range c.runs {
		if m.origin == o && m.isCopy() && time.Since(m.copySince) > c.cfg.duplicateAfter {
			return describeCopy(address, m.address)
		}
	}
	return ""
}
