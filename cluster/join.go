package cluster

import (
	"errors"
	"fmt"
	"maps"

	"github.com/klatch-chat/klatch/cluster/internal/peering"
	"github.com/klatch-chat/klatch/engine"
)

// This file takes an empty node into a cluster: see "Joining" in the package comment.

// joiningName is the local value with the adopted lineage of a node that has not finished
// joining. With it, a node that restarts with a part of the data continues to wait.
const joiningName = "cluster/joining"

// loadJoining determines whether the node must join before it serves.
func (c *Cluster) loadJoining() error {
	b, err := c.store.Local(joiningName)
	if err != nil && !errors.Is(err, engine.ErrNotFound) {
		return err
	}
	if len(b) == 0 {
		c.joining.Store(c.mayAdopt())
		return nil
	}
	if len(c.cfg.Join) == 0 { // the operator wants it to serve what it has
		return c.store.SetLocal(joiningName, nil)
	}
	c.joining.Store(true)
	return peering.Decode(b, &c.adopted)
}

// mayAdopt reports whether the node has --join, has no data, and knows no other node.
func (c *Cluster) mayAdopt() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.mayAdoptLocked()
}

func (c *Cluster) mayAdoptLocked() bool {
	return len(c.cfg.Join) > 0 && isEmpty(c.store.Position()) && len(c.lineageLocked()) == 1
}

func (c *Cluster) phaseLocked() phase {
	switch {
	case !c.joining.Load():
		return phaseJoined
	case c.mayAdoptLocked():
		return phaseSearching
	}
	return phaseJoining
}

// adopt adds origins to this node's lineage. A node that is joining saves them first.
func (c *Cluster) adopt(origins lineage) error {
	if c.joining.Load() {
		c.saving <- struct{}{}
		defer func() { <-c.saving }()
		if err := c.saveAdopted(origins); err != nil {
			return fmt.Errorf("save the cluster's identity: %w", err)
		}
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	maps.Copy(c.adopted, origins)
	return nil
}

// saveAdopted saves the adopted lineage with further origins. The caller holds c.saving.
func (c *Cluster) saveAdopted(origins lineage) error {
	c.mu.Lock()
	all := maps.Clone(c.adopted)
	c.mu.Unlock()
	before := len(all)
	maps.Copy(all, origins)
	if len(all) == before || !c.joining.Load() {
		return nil
	}
	return c.store.SetLocal(joiningName, encodeFrame(0, all)[1:])
}

// finishJoining lets a joining node serve if it has the cluster's data.
func (c *Cluster) finishJoining() {
	if !c.joining.Load() {
		return
	}
	c.saving <- struct{}{}
	defer func() { <-c.saving }()
	if c.hasClusterData() && c.store.SetLocal(joiningName, nil) == nil { // the next plan tries again
		c.joining.Store(false)
		c.announce()
	}
}

// hasClusterData reports whether this node has the events of a peer that has joined, or those of
// every node of its lineage: in a new cluster no peer has joined yet.
func (c *Cluster) hasClusterData() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.snapshotTransfer != nil {
		return false
	}
	mine := c.store.Position()
	for _, l := range c.links {
		if at := l.joinedAt.Load(); at != nil && mine.Covers(*at) {
			return true
		}
	}
	all := c.lineageLocked()
	for o := range all {
		if l := c.links[o]; o != c.origin && (l == nil || !mine.Covers(l.helloPosition)) {
			return false
		}
	}
	return len(all) > 1 || c.onlySelf && c.started // until then, a name may gain addresses
}
