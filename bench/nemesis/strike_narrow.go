package nemesis

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/klatch-chat/klatch/internal/lib/retry"
)

// backlog is what a stopped node has missed: 400 kB of posts in a private room, and then that their author
// was disabled.
type backlog struct {
	author user
	room   string
}

// open creates the author and the room, and returns when all of some nodes have them.
func (b *backlog) open(ctx context.Context, nodes []*node) error {
	b.author.name = fmt.Sprint("leaver", time.Now().UnixMicro())
	if err := b.author.register(ctx, nodes[0]); err != nil {
		return err
	}
	var room struct{ ID string }
	_, err := nodes[0].must(ctx, request{method: http.MethodPost, path: "/rooms", token: b.author.token, body: map[string]any{"name": b.author.name, "private": true}}, &room)
	b.room = room.ID
	for _, n := range nodes {
		if err == nil {
			err = poll(ctx, pollEvery, func() error { return b.read(ctx, n) })
		}
	}
	return err
}

func (b *backlog) read(ctx context.Context, n *node) error {
	_, err := n.get(ctx, "/rooms/"+b.room+"/messages?limit=1", b.author.token, nil)
	return err
}

// write makes the backlog on some nodes, and returns when all of them refuse the author.
func (b *backlog) write(ctx context.Context, nodes []*node) error {
	for i := range 50 {
		r := roomRequest(http.MethodPost, b.room, "/messages", map[string]string{"body": strings.Repeat("backlog ", 1000), "nonce": fmt.Sprint(i)})
		r.token = b.author.token
		if err := poll(ctx, pollEvery, func() error { _, err := nodes[i%len(nodes)].must(ctx, r, nil); return err }); err != nil {
			return err
		}
	}
	_, err := nodes[0].command(ctx, "admin", "user", "disable", b.author.name)
	for _, n := range nodes {
		err = errors.Join(err, poll(ctx, pollEvery, func() error {
			if b.read(ctx, n) == nil {
				return fmt.Errorf("node %d admits a disabled account", n.index)
			}
			return nil
		}))
	}
	return err
}

// restart starts the node, and fails if the author can read there at any time until it is ready.
func (b *backlog) restart(ctx context.Context, n *node) error {
	if err := n.launch(); err != nil {
		return err
	}
	return poll(ctx, pollEvery, func() error {
		unready := n.ready(ctx)
		if b.read(ctx, n) == nil {
			return final{fmt.Errorf("node %d lets a disabled account read; its readiness: %v", n.index, unready)}
		}
		return unready
	})
}

// restartBehind restarts a node that lacks a backlog over a slow link. The users may write faster than the
// link carries, so the fault ends after its time, whether the node is ready or not.
func (s *strikes) restartBehind(ctx context.Context, n *node, f Fault) error {
	ctx, cancel := context.WithTimeout(ctx, transferTimeout)
	defer cancel()
	var b backlog
	if err := b.open(ctx, s.fleet.nodes); err != nil {
		return err
	}
	if err := errors.Join(n.drain(), b.write(ctx, slices.Delete(slices.Clone(s.fleet.nodes), n.index, n.index+1))); err != nil {
		return err
	}
	return s.whileDisturbed(ctx, f, f.For, func() error { return b.restart(ctx, n) })
}

// whileDisturbed applies the rules of a fault for a time, and meanwhile runs do, which may take longer.
func (s *strikes) whileDisturbed(ctx context.Context, f Fault, d time.Duration, do func() error) error {
	out, in := f.rules()
	s.network(f, out, in)
	done := make(chan error)
	go func() { done <- do() }()
	retry.Sleep(ctx, d)
	s.network(f, Rule{}, Rule{})
	return <-done
}
