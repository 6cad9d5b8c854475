package nemesis

import (
	"context"
	"fmt"
	"net/http"

	"github.com/klatch-chat/klatch/internal/lib/retry"
)

// decision is an answer of the planner whose response had no warning.
type decision struct{ path, outcome string }

// decide lets the server ask the planner for approval, and answers a moment later, usually on another node.
func (p *planner) decide(ctx context.Context) {
	for n := 0; p.fleet.confirms && ctx.Err() == nil; n++ {
		var ask struct{ ID string }
		r := request{method: http.MethodPost, path: "/admin/rooms/" + p.room + "/asks", token: p.token, timeout: 5 * plannerPause,
			body: map[string]any{"text": fmt.Sprint("release ", n), "kind": "approve", "people": []string{p.name}}}
		_, err := p.fleet.any().must(ctx, r, &ask)
		if retry.Sleep(ctx, plannerPause) != nil || err != nil {
			continue
		}
		d := decision{"/rooms/" + p.room + "/messages/" + ask.ID + "/poll", []string{"approved", "declined"}[n%2]}
		r = request{method: http.MethodPut, path: d.path + "/vote", token: p.token, timeout: r.timeout, body: map[string][]int{"options": {n % 2}}}
		a, err := p.fleet.any().must(ctx, r, nil)
		if err == nil && a.durability != "local" && a.header.Get("Klatch-Unconfirmed") == "" {
			p.decided = append(p.decided, d)
		}
	}
}

// checkDecisions requires that a node shows every confirmed answer as the outcome.
func (p *planner) checkDecisions(ctx context.Context, n *node) error {
	for _, d := range p.decided {
		var shown struct{ Ask struct{ Outcome string } }
		if _, err := n.get(ctx, d.path, p.token, &shown); err != nil {
			return err
		}
		if shown.Ask.Outcome != d.outcome {
			return fmt.Errorf("%s is %s, but was %s", d.path, shown.Ask.Outcome, d.outcome)
		}
	}
	return nil
}
