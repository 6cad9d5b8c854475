package twofactor

import (
	"context"
	"testing"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/testenv/enginetest"
)

// latePeers is a cluster whose events arrive only when the node asks for them.
type latePeers struct{ answer func() (enough bool) }

func (*latePeers) Published([]*engine.Event)  {}
func (*latePeers) Accepting() error           { return nil }
func (*latePeers) Present([]engine.Presence)  {}
func (*latePeers) Relay(any)                  {}
func (*latePeers) Expects(engine.Origin) bool { return false }
func (*latePeers) Ready() bool                { return true }

func (*latePeers) Await(_ uint64, done func(engine.Durability, error)) {
	done(engine.DurableLocal, nil)
}

func (p *latePeers) Latest(context.Context) (engine.Position, bool) {
	return engine.Position{}, p.answer()
}

// TestFactorsAcrossNodes of internal/node has real nodes, but leaves the order to chance.
func TestSimultaneousAttempts(t *testing.T) {
	for name, tt := range map[string]struct {
		theirs []string // what a peer's attempts have spent
		cutOff bool
		want   engine.Code
	}{
		"another code":  {theirs: []string{"other"}},
		"the same code": {theirs: []string{"mine"}, want: engine.CodeForbidden},
		"four guesses":  {theirs: make([]string, 4)},
		"five guesses":  {theirs: make([]string, 5), want: engine.CodeRateLimited},
		"too few nodes": {cutOff: true, want: engine.CodeUnavailable},
	} {
		peers := &latePeers{func() bool { return true }}
		n := enginetest.Open(t, engine.Config{Peers: peers})
		ann := n.AddUser("ann").User
		peers.answer = func() bool {
			if len(must(load(n.Store(), ann)).attempts) != 1 {
				t.Errorf("%s: the node asks its peers before they can see its attempt", name)
			}
			var theirs []attempt
			for _, spent := range tt.theirs {
				theirs = append(theirs, attempt{n.TokenID(), spent})
			}
			must(n.Update(t.Context(), func(u *engine.Update) error { return attempts.Set(u, engine.OfUser(ann), "peer", theirs) }))
			return !tt.cutOff
		}
		if err := decide(t.Context(), n.Engine, ann, "code", "mine"); (err == nil) != (tt.want == "") || err != nil && engine.AsError(err).Code != tt.want {
			t.Errorf("%s: %v, want %q", name, err, tt.want)
		}
	}
}
