package nemesis

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/klatch-chat/klatch/engine/client"
	"github.com/klatch-chat/klatch/internal/lib/retry"
)

const plannerPause = time.Second

// planner is an administrator who leaves work to whichever node is elected: they schedule, correct and cancel
// messages, and change a group that grants their room. In the end each message must be there once, unless it was
// withdrawn, and the room must agree with the group.
type planner struct {
	user
	room, group string
	promised    []string // bodies that more than one disk has
	withdrawn   []string // bodies that were cancelled or corrected without a warning
	decided     []decision
}

// open needs a healthy fleet. The caller waits until all nodes have the room.
func (p *planner) open(ctx context.Context) error {
	n := p.fleet.nodes[0]
	if err := p.register(ctx, n); err != nil {
		return err
	}
	var room, group struct{ ID string }
	_, err := n.command(ctx, "admin", "user", "role", p.name, "admin")
	create := func(path string, body map[string]any, out any) {
		if err == nil {
			_, err = n.must(ctx, request{method: http.MethodPost, path: path, token: p.token, body: body}, out)
		}
	}
	create("/admin/users", map[string]any{"username": "temp"}, nil)
	create("/rooms", map[string]any{"name": "plans", "private": true}, &room)
	create("/admin/groups", map[string]any{"name": "crew"}, &group)
	p.room, p.group = room.ID, "/admin/groups/"+group.ID
	return err
}

func (p *planner) work(ctx context.Context) {
	send := func(method, path string, body any) (answer, error) {
		return p.fleet.any().must(ctx, request{method: method, path: path, token: p.token, body: body, timeout: 2 * plannerPause}, nil)
	}
	var regrets sync.WaitGroup
	defer regrets.Wait()
	regrets.Go(func() { p.regret(ctx) })
	regrets.Go(func() { p.decide(ctx) })
	for n := 0; ctx.Err() == nil; n++ {
		body := fmt.Sprint("plan ", n)
		a, err := send(http.MethodPost, "/me/later", map[string]any{"kind": "message", "room": p.room, "body": body, "in_s": n % 4})
		if err == nil && a.durability != "local" {
			p.promised = append(p.promised, body)
		}
		// settle reads what these have stored.
		_, _ = send(http.MethodPost, "/admin/groups", map[string]any{"name": "crew", oneOf("add", "add", "remove"): []string{"temp"}})
		_, _ = send(oneOf(http.MethodPut, http.MethodPut, http.MethodDelete), p.group+"/rooms/"+p.room, nil)
		retry.Sleep(ctx, plannerPause)
	}
}

// regret schedules messages, and cancels or corrects each a moment later, usually on another node.
func (p *planner) regret(ctx context.Context) {
	for n := 0; p.fleet.confirms && ctx.Err() == nil; n++ {
		var item struct{ ID string }
		body := fmt.Sprint("draft ", n)
		r := request{method: http.MethodPost, path: "/me/later", token: p.token, timeout: 5 * plannerPause,
			body: map[string]any{"kind": "message", "room": p.room, "body": body, "in_s": 2 + n%3}}
		_, err := p.fleet.any().must(ctx, r, &item)
		if retry.Sleep(ctx, plannerPause); err != nil {
			continue
		}
		if r.method, r.path, r.body = http.MethodDelete, "/me/later/"+item.ID, nil; n%2 == 1 {
			r.method, r.body = http.MethodPatch, map[string]string{"body": "corrected " + body}
		}
		if a, err := p.fleet.any().must(ctx, r, nil); err == nil && a.header.Get("Klatch-Unconfirmed") == "" {
			p.withdrawn = append(p.withdrawn, body)
		}
	}
}

// settle waits until every node shows the work as done.
func (p *planner) settle(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, transferTimeout)
	defer cancel()
	for _, n := range p.fleet.nodes {
		if err := poll(ctx, 5*pollEvery, func() error {
			return errors.Join(p.checkMessages(ctx, n), p.checkGroup(ctx, n), p.checkDecisions(ctx, n))
		}); err != nil {
			p.rec.h.badJobs = append(p.rec.h.badJobs, fmt.Sprintf("node %d: %v", n.index, err))
			return
		}
	}
	p.rec.h.scheduled, p.rec.h.cancelled = len(p.promised), len(p.withdrawn)
}

func (p *planner) checkMessages(ctx context.Context, n *node) error {
	var waiting struct {
		Items []struct {
			ID, Body, Failure string
			At                time.Time
		}
	}
	if _, err := n.get(ctx, "/me/later", p.token, &waiting); err != nil {
		return err
	}
	for _, it := range waiting.Items {
		if time.Until(it.At) > 5*time.Second { // by a clock that was ahead; the next poll repeats a failure
			_, _ = n.must(ctx, request{method: http.MethodPatch, path: "/me/later/" + it.ID, token: p.token, body: map[string]int{"in_s": 0}}, nil)
		}
	}
	if len(waiting.Items) > 0 {
		return fmt.Errorf("scheduled messages still wait: %+v", waiting.Items)
	}
	all, err := allMessages[client.Message](func(query string, page any) (answer, error) {
		return n.get(ctx, "/rooms/"+p.room+"/messages"+query, p.token, page)
	})
	sent := map[string]int{}
	for _, m := range all {
		if sent[m.Body]++; sent[m.Body] > 1 {
			return fmt.Errorf("%q was sent twice", m.Body)
		}
	}
	if i := slices.IndexFunc(p.withdrawn, func(body string) bool { return sent[body] > 0 }); i >= 0 {
		return fmt.Errorf("%q was sent after it had been withdrawn", p.withdrawn[i])
	}
	if i := slices.IndexFunc(p.promised, func(body string) bool { return sent[body] == 0 }); err == nil && i >= 0 {
		return fmt.Errorf("%q was never sent", p.promised[i])
	}
	return err
}

func (p *planner) checkGroup(ctx context.Context, n *node) error {
	var room struct{ Members int }
	var groups struct {
		Items []struct {
			Name  string
			Size  int
			Rooms []any
		}
	}
	_, err1 := n.get(ctx, "/rooms/"+p.room, p.token, &room)
	_, err2 := n.get(ctx, "/admin/groups", p.token, &groups)
	for _, g := range groups.Items {
		if g.Name == "crew" && room.Members == 1+g.Size*len(g.Rooms) {
			return nil
		}
	}
	return errors.Join(err1, err2, fmt.Errorf("the room has %d members, and the groups are %+v", room.Members, groups.Items))
}
