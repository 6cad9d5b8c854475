package nemesis

import (
	"context"
	"encoding/json"
	"net/http"
	"slices"
)

// Only runs on NATS sign in and out during faults.
const (
	signIn  Kind = "sign in"
	signOut Kind = "sign out" // Of is the sign-in
)

// tokensKept stays below the 100 sign-ins of a user at which a node revokes the oldest.
const tokensKept = 60

// signIn obtains another token, and returns nil if it fails. The user keeps working with the first one.
func (u *user) signIn(ctx context.Context) *Op {
	if u.tokens >= tokensKept && len(u.signIns) > 0 {
		u.signOut(ctx, 0)
	}
	if u.tokens >= tokensKept {
		return nil
	}
	o := u.begin(signIn, "")
	defer u.rec.end(o)
	a := u.send(ctx, o, request{method: http.MethodPost, path: "/login", body: u.credentials()})
	if o.Outcome != Refused {
		u.tokens++
	}
	if o.Outcome != Done {
		return nil
	}
	var session struct{ Token string }
	_ = json.Unmarshal(a.body, &session) // the checker reports a token that does not work
	o.token, u.signIns = session.Token, append(u.signIns, o)
	return o
}

// signOut revokes the token of u.signIns[i].
func (u *user) signOut(ctx context.Context, i int) {
	o := u.begin(signOut, "")
	defer u.rec.end(o)
	o.Of = u.signIns[i]
	u.signIns = slices.Delete(u.signIns, i, i+1)
	if u.send(ctx, o, request{method: http.MethodPost, path: "/logout", token: o.Of.token}); o.Outcome == Done {
		u.tokens--
	}
}

// visit signs in, and one time of three out again on a random node.
func (u *user) visit(ctx context.Context) {
	if u.signIn(ctx) != nil && u.rng.IntN(3) == 0 {
		u.signOut(ctx, len(u.signIns)-1)
	}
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
