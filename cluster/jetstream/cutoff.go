package jetstream

import (
	"bufio"
	"cmp"
	"context"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/klatch-chat/klatch/engine"
)

// A node without the stream cannot tell from NATS whether the others still write. It asks them through
// tunnels. If one does, this node's data is out of date, and it must not serve (I11).
// It may never have heard them, because it was cut off at its start, or before theirs. So nodes also leave
// their addresses in the bucket's binding.

// StatusPath is where the server on a node's Listener must have its Handler.
const StatusPath = "/cluster/stream"

// cutOffChecks is how often in a row, a tick apart, another node must accept writes. After an outage of
// NATS the nodes return a moment apart, which must not move clients.
const cutOffChecks = 4

var errCutOff = unavailable("this node is cut off from NATS, so its data is out of date: use another node")

// Handler tells other nodes whether this one accepts writes.
func (n *Node) Handler() http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		if n.Accepting() != nil {
			w.WriteHeader(http.StatusServiceUnavailable)
			return
		}
		w.WriteHeader(http.StatusNoContent)
	})
}

// watchCutOff makes the node refuse clients from when another has the stream without it, until it has caught up.
func (n *Node) watchCutOff(ctx context.Context) {
	checks := 0
	every(ctx, nil, func() {
		ctx, cancel := context.WithTimeout(ctx, requestTimeout)
		defer cancel()
		s := n.state()
		switch {
		case s.cutOff:
			_, current := n.Latest(ctx)
			n.update(func() { n.cutOff = !current })
		case cmp.Or(s.offline, s.unreachable, s.detached) == nil || !n.CaughtUp() || !n.anyPeerWrites(ctx):
			checks = 0
		default:
			if checks++; checks == cutOffChecks {
				checks = 0
				n.update(func() { n.cutOff = true })
			}
		}
		n.checkHealth()
	})
}

func (n *Node) anyPeerWrites(ctx context.Context) bool {
	n.mu.Lock()
	b, lonely := n.held, len(n.peers) == 0
	n.mu.Unlock()
	if lonely { // otherwise keepBinding reads it often enough
		brief, cancel := context.WithTimeout(ctx, requestTimeout/2)
		if newer, _ := readBinding(brief, n.cfg.Objects); newer.ID == b.ID {
			b = newer
		}
		cancel()
	}
	nodes := b.Nodes.addresses()
	n.mu.Lock()
	for node, p := range n.peers {
		if nodes[node] = p.Address; p.Left || p.incompatible != nil {
			delete(nodes, node)
		}
	}
	delete(nodes, n.id)
	n.mu.Unlock()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	var found atomic.Bool
	var asking sync.WaitGroup
	for node, address := range nodes {
		asking.Go(func() {
			if n.peerWrites(ctx, node, address) {
				found.Store(true)
				cancel()
			}
		})
	}
	asking.Wait()
	return found.Load()
}

func (n *Node) peerWrites(ctx context.Context, node engine.Origin, address string) bool {
	conn, err := n.tunnels.Dial(ctx, node, address)
	if err != nil {
		return false
	}
	defer func() { _ = conn.Close() }()
	defer context.AfterFunc(ctx, func() { _ = conn.Close() })()
	if _, err := fmt.Fprintf(conn, "GET %s HTTP/1.1\r\nHost: %s\r\nConnection: close\r\n\r\n", StatusPath, node); err != nil {
		return false
	}
	response, err := http.ReadResponse(bufio.NewReader(conn), nil)
	return err == nil && response.Body.Close() == nil && response.StatusCode == http.StatusNoContent
}

// recentNodes lists the nodes that last wrote the binding, as ID@ADDRESS with spaces between. It is a string
// so that bindings can be compared.
type recentNodes string

const maxRecentNodes = 16

// with puts a node first, in place of any that had its ID or its address.
func (r recentNodes) with(node engine.Origin, address string) recentNodes {
	all := []string{node.String() + "@" + address}
	for entry := range strings.FieldsSeq(string(r)) {
		if id, at, _ := strings.Cut(entry, "@"); id != node.String() && at != address && len(all) < maxRecentNodes {
			all = append(all, entry)
		}
	}
	return recentNodes(strings.Join(all, " "))
}

func (r recentNodes) addresses() map[engine.Origin]string {
	all := map[engine.Origin]string{}
	for entry := range strings.FieldsSeq(string(r)) {
		id, address, _ := strings.Cut(entry, "@")
		if node, err := engine.ParseOrigin(id); err == nil && len(all) < maxRecentNodes {
			all[node] = address
		}
	}
	return all
}
