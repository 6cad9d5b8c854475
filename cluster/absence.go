package cluster

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/klatch-chat/klatch/cluster/internal/peering"
	"github.com/klatch-chat/klatch/engine"
)

// A node that stopped long ago, while peers ran, knows that its data may be old. So it saves its linked
// peers while it serves, and after such an absence it waits for one of them. The last survivor has saved
// none, and starts alone.
//
// A peer that waits for a third node is as old, and does not count. Two nodes that wait for each other have
// stopped together, as in a power cut, and both begin. A node that waits does not say that it has joined, so
// an empty node does not serve its data either.
const (
	contactName  = "cluster/contact"
	contactEvery = time.Minute
	longAbsence  = time.Hour
)

// contact is the local value that says who ran when the node last did.
type contact struct {
	At    int64           `cbor:"1,keyasint"` // seconds
	Peers []engine.Origin `cbor:"2,keyasint"`
}

func (c *Cluster) loadContact() error {
	b, err := c.store.Local(contactName)
	if errors.Is(err, engine.ErrNotFound) {
		return nil
	}
	if err == nil {
		err = peering.Decode(b, &c.lastContact)
	}
	if c.cfg.Now().Sub(time.Unix(c.lastContact.At, 0)) > longAbsence {
		c.survivors = c.lastContact.Peers
	}
	return err
}

// saveContact saves nothing while the node stops: it ends its links itself.
func (c *Cluster) saveContact() {
	c.saving <- struct{}{}
	defer func() { <-c.saving }()
	c.mu.Lock()
	serves := c.caughtUp && !c.departed && !c.closing
	now, last := contact{c.cfg.Now().Unix(), slices.Sorted(maps.Keys(c.links))}, c.lastContact
	c.mu.Unlock()
	recent := len(now.Peers) == 0 || (time.Duration(now.At-last.At)*time.Second).Abs() < contactEvery
	if !serves || recent && slices.Equal(now.Peers, last.Peers) {
		return
	}
	if c.store.SetLocal(contactName, peering.Append(nil, now)) == nil { // the store reports a full disk
		c.lastContact = now
	}
}

// awaitsSurvivorLocked reports whether the node still waits after a long absence.
func (c *Cluster) awaitsSurvivorLocked() bool {
	if len(c.survivors) == 0 {
		return false
	}
	c.survivors = slices.DeleteFunc(slices.Clone(c.survivors), func(o engine.Origin) bool {
		record, listed := c.roster[o]
		return !listed || record.Left
	})
	found := true // if all members are linked, nobody is left to wait for
	for o, record := range c.roster {
		found = found && (o == c.origin || record.Left || c.links[o] != nil)
	}
	for o, l := range c.links {
		p := l.peerStatus.Load()
		current := p.Sent != 0 && (len(p.Survivors) == 0 || slices.Contains(p.Survivors, c.origin))
		found = found || p.Ready || p.Copying || current && slices.Contains(c.survivors, o)
	}
	if found {
		c.survivors = nil
	}
	return len(c.survivors) > 0
}

func (c *Cluster) absenceErrorLocked() *engine.Error {
	var nodes []string
	for _, o := range c.survivors {
		nodes = append(nodes, o.String())
	}
	return unavailable(fmt.Sprintf("this node stopped over an hour ago while others ran (%s), so its data may be old: use another node. "+
		"Its operator must start one of them or, to serve this data anyway, run klatch cluster serve-alone", strings.Join(nodes, ", ")))
}

// ServeAlone ends the wait of a node that stopped over an hour ago, while its peers ran. They remain members.
// The error is any other reason for which the node still refuses clients.
func (c *Cluster) ServeAlone() error {
	c.mu.Lock()
	c.survivors = nil
	c.mu.Unlock()
	c.plan()
	c.mu.Lock()
	defer c.mu.Unlock()
	if err := c.refusalLocked(); err != nil {
		return err
	}
	return nil
}
