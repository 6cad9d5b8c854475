package cluster

import (
	"fmt"

	"github.com/klatch-chat/klatch/engine"
)

// A node whose directory was emptied returns as a new member, and its predecessor would count for majorities
// forever. So a node removes the dead members at its own address, if that is safe:
//
//   - It has never had another address. Members that merely exchange addresses, as pods do, replace nobody.
//   - It has the events of all other members, except those that were replaced too. So it has every write
//     that its predecessor has passed on, and takes its place in the majorities that acknowledged them.
//   - The linked members outnumber the replaced addresses.
//
// A removed node that does return joins again by itself (mergeRoster).

func (c *Cluster) retirePredecessors() {
	for _, o := range c.predecessors() {
		if c.Forget(o.String()) == nil { // or it has just returned
			c.log.Info("removed the dead member that this node replaces", "node", o, "address", c.Addr())
		}
	}
}

func (c *Cluster) predecessors() (own []engine.Origin) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.caughtUp || c.draining || c.roster[c.origin].Version != 1 {
		return nil
	}
	mine, replaced := c.store.Position(), map[string]bool{}
	for o, record := range c.roster {
		if l := c.links[o]; o == c.origin || record.Left || l != nil && mine.Covers(l.helloPosition) {
			continue
		}
		successor := c.successorLocked(record)
		if successor == 0 {
			return nil
		}
		if replaced[record.Address] = true; successor == c.origin {
			own = append(own, o)
		}
	}
	if len(replaced) > len(c.links) {
		return nil
	}
	return own
}

// successorLocked returns the running member that has a dead member's address, or zero.
func (c *Cluster) successorLocked(dead memberRecord) engine.Origin {
	if dead.Address == "" || c.members[dead.Origin] != nil || c.links[dead.Origin] != nil {
		return 0
	}
	if dead.Address == c.Addr() {
		return c.origin
	}
	for o := range c.links {
		if c.roster[o].Address == dead.Address {
			return o
		}
	}
	return 0
}

// replacedProblemLocked describes a member that seems to be replaced, or returns "".
func (c *Cluster) replacedProblemLocked(record memberRecord) string {
	successor := c.successorLocked(record)
	if successor == 0 {
		return ""
	}
	return fmt.Sprintf("%s has its address now, but it still counts for majorities. If its disk is gone, run klatch cluster leave --node %s", successor, record.Origin)
}
