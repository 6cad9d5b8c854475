package nemesis

import (
	"context"
	"encoding/json"
	"net/http"
)

// Only runs on NATS sign in and out during faults.
const (
	signIn  Kind = "sign in"
	signOut Kind = "sign out" // Of is the sign-in
)

// signIn obtains another token. The user keeps working with the first one.
func (u *user) signIn(ctx context.Context) *Op {
	o := u.begin(signIn, "")
	defer u.rec.end(o)
	a := u.send(ctx, o, request{method: http.MethodPost, path: "/login", body: u.credentials()})
	var session struct{ Token string }
	if o.Outcome == Done && json.Unmarshal(a.body, &session) == nil {
		o.token = session.Token
	}
	return o
}

// visit signs in, and one time of three out again on another node.
func (u *user) visit(ctx context.Context) {
	in := u.signIn(ctx)
	if in.Outcome != Done || u.rng.IntN(3) > 0 {
		return
	}
	o := u.begin(signOut, "")
	o.Of = in
	u.send(ctx, o, request{method: http.MethodPost, path: "/logout", token: in.token})
	u.rec.end(o)
}

// tryTokens records whether a node accepts the token of each acknowledged sign-in.
func (r *run) tryTokens(ctx context.Context, n *node, into *NodeAnswers) error {
	into.tokens = map[*Op]int{}
	for _, o := range r.rec.h.Ops {
		if o.Kind == signIn && o.Outcome == Done {
			a, err := n.call(ctx, request{method: http.MethodGet, path: "/me", token: o.token})
			if err != nil {
				return err
			}
			into.tokens[o] = a.status
		}
	}
	return nil
}

// signIns checks that every node accepts an acknowledged token, unless it was revoked.
func (c *checker) signIns() {
	revoked := map[*Op]*Op{}
	for _, o := range c.h.Ops {
		if o.Kind == signOut && o.Outcome != Refused {
			revoked[o.Of] = o
		}
	}
	for _, n := range c.a.Nodes {
		for in, status := range n.tokens {
			c.v.tokens++
			switch out := revoked[in]; {
			case out == nil && status != http.StatusOK:
				c.lost(in, "node %d returns %d for its token", n.Node, status)
			case out != nil && out.Outcome == Done && status != http.StatusUnauthorized:
				c.lost(out, "node %d returns %d for the revoked token", n.Node, status)
			}
		}
	}
}
