package nemesis

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"time"

	"github.com/pquerna/otp/totp"

	"github.com/klatch-chat/klatch/internal/lib/retry"
)

// guestPause is long, because each turn costs a password hash.
const guestPause = 15 * time.Second

// guest is a guest with a second factor, who has used one recovery code. No node may ever show them a
// public room, sign them in by their password alone, or accept that code again.
type guest struct {
	user
	codes []string // recovery codes; the first is used
}

// open creates the account. The caller waits until all nodes have it.
func (g *guest) open(ctx context.Context) error {
	n := g.fleet.nodes[0]
	if err := g.register(ctx, n); err != nil {
		return err
	}
	if _, err := n.command(ctx, "admin", "user", "role", g.name, "guest"); err != nil {
		return err
	}
	var offer struct{ Secret string }
	if _, err := n.must(ctx, request{method: http.MethodPost, path: "/me/factor-offer", token: g.token}, &offer); err != nil {
		return err
	}
	code, err := totp.GenerateCode(offer.Secret, time.Now())
	if err != nil {
		return err
	}
	var added struct {
		Codes []string `json:"recovery_codes"`
	}
	factor := map[string]string{"secret": offer.Secret, "code": code}
	if _, err := n.must(ctx, request{method: http.MethodPost, path: "/me/factors", token: g.token, body: factor}, &added); err != nil {
		return err
	}
	g.codes = added.Codes
	g.token, err = g.signIn(ctx, n, g.codes[0])
	return err
}

func (g *guest) leak(n *node, what string) { (&shop{g.fleet, g.rec}).leak("node %d %s", n.index, what) }

func (g *guest) signIn(ctx context.Context, n *node, code string) (token string, err error) {
	var out struct{ Ticket, Token string }
	a, err := n.call(ctx, request{method: http.MethodPost, path: "/login", body: g.credentials()})
	if err != nil {
		return "", err
	}
	if a.status == http.StatusOK {
		g.leak(n, "asks for no second factor")
	}
	if json.Unmarshal(a.body, &out) != nil || out.Ticket == "" {
		return "", fmt.Errorf("node %d returns no ticket: %d %s", n.index, a.status, a.body)
	}
	_, err = n.must(ctx, request{method: http.MethodPost, path: "/login/factor", body: map[string]string{"ticket": out.Ticket, "code": code}}, &out)
	return out.Token, err
}

// try makes the requests that a node must refuse.
func (g *guest) try(ctx context.Context, n *node) {
	if _, err := n.get(ctx, "/rooms/hall/messages", g.token, nil); err == nil {
		g.leak(n, "shows a guest a public room")
	}
	if _, err := g.signIn(ctx, n, g.codes[0]); err == nil {
		g.leak(n, "accepts a used recovery code")
	}
}

func (g *guest) work(ctx context.Context) {
	for ; ctx.Err() == nil; retry.Sleep(ctx, guestPause) {
		g.try(ctx, g.fleet.any())
	}
}

// settle asks every node once they agree. The session and an unused code must still work.
func (g *guest) settle(ctx context.Context) error {
	for _, n := range g.fleet.nodes {
		if _, err := n.get(ctx, "/me", g.token, nil); err != nil {
			return err
		}
		g.try(ctx, n)
	}
	_, err := g.signIn(ctx, g.fleet.nodes[0], g.codes[1])
	return err
}
