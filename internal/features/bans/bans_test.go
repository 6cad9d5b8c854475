package bans_test

import (
	"errors"
	"net/netip"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/accounts"
	"github.com/klatch-chat/klatch/internal/features/bans"
	"github.com/klatch-chat/klatch/internal/testenv/enginetest"
)

// I9: a banned network is refused and cut off on every node, also one that was opened again.
func TestI9NetworkBan(t *testing.T) {
	t.Parallel()
	clock := enginetest.NewClock()
	with := func(c *engine.Config) {
		c.Now = clock.Now
		c.TrustedProxies = []netip.Prefix{netip.MustParsePrefix("10.0.0.0/8")}
	}
	n, far := enginetest.OpenAPI(t, with), enginetest.OpenAPI(t, with)
	root, ann := n.AddAdmin("root"), n.AddUser("ann")
	far.Learn(n.Node)
	connect := func(n *enginetest.API, address string) *enginetest.Client {
		c, err := n.ConnectFrom(ann, netip.MustParseAddr(address))
		n.Must(err)
		return c
	}
	inside, outside, elsewhere := connect(n, "203.0.113.9"), connect(n, "203.0.112.9"), connect(far, "203.0.113.77")
	r, err := bans.Ban(t.Context(), n.Engine, root, engine.Ban{Network: "203.0.113.9/24", Reason: "floods"})
	n.Succeeds(r, err)
	far.Learn(n.Node)
	inside.AwaitClose(engine.CloseReplaced)
	elsewhere.AwaitClose(engine.CloseReplaced)
	m := n.AddPost(ann, n.AddRoom("lobby", ann), "still here")
	outside.Await(enginetest.Frame{Type: "message", ID: m.ID, Body: "still here"})
	if outside.CloseCode() != 0 {
		t.Errorf("a neighbour was closed with %d", outside.CloseCode())
	}
	if _, err := far.ConnectFrom(ann, netip.MustParseAddr("203.0.113.1")); !errors.Is(err, engine.ErrForbidden) {
		t.Errorf("I9: a session from a banned network: %v", err)
	}
	for _, ban := range []engine.Ban{
		{Network: "127.0.0.0/8"}, {Network: "10.1.0.0/16"}, {Network: "10.9.9.9"}, {Network: "2001:db8::/32", Until: engine.Time(clock.Now().Add(time.Hour).UnixMilli())},
		{Network: "::ffff:192.0.2.0/120"},
	} {
		r, err := bans.Ban(t.Context(), n.Engine, root, ban)
		n.Succeeds(r, err)
	}
	look := func(n *enginetest.API, want map[string]bool) {
		t.Helper()
		for address, banned := range want {
			if ban, got := n.AddressBan(netip.MustParseAddr(address)); got != banned {
				t.Errorf("I9: %s is banned: %v, %+v", address, got, ban)
			}
		}
	}
	want := map[string]bool{
		"203.0.113.0": true, "203.0.113.255": true, "::ffff:203.0.113.7": true, "203.0.114.0": false,
		"127.0.0.1": false, "10.1.2.3": false, "10.9.9.9": true, "2001:db8:1::1": true, "fe80::1%eth0": false,
		"192.0.2.200": true, "192.0.3.1": false,
	}
	look(n, want)
	far.Learn(n.Node)
	look(far, want)
	clock.Forward(2 * time.Hour)
	want["2001:db8:1::1"] = false
	r, err = bans.Unban(t.Context(), n.Engine, root, engine.Ban{Network: "203.0.113.0/24"})
	n.Succeeds(r, err)
	want["203.0.113.0"], want["203.0.113.255"], want["::ffff:203.0.113.7"] = false, false, false
	look(n, want)
	if _, err := bans.Unban(t.Context(), n.Engine, root, engine.Ban{Network: "203.0.113.0/24"}); !errors.Is(err, engine.ErrNotFound) {
		t.Errorf("lifted twice: %v", err)
	}
	if list, err := bans.List(n.Engine, root); err != nil || len(list) != 4 {
		t.Errorf("%+v, %v", list, err)
	}
	for _, bad := range []engine.Ban{{}, {User: ann.User, Network: "192.0.2.1"}, {Network: "nowhere"}, {Network: "::/0", Until: 1}, {Network: "::ffff:0:0/90"}} {
		if _, err := bans.Ban(t.Context(), n.Engine, root, bad); engine.AsError(err).Code != engine.CodeInvalidField {
			t.Errorf("%+v: %v", bad, err)
		}
	}
}

func TestBanOfADeletedAccountHasNoReason(t *testing.T) {
	t.Parallel()
	n := enginetest.OpenAPI(t)
	ann, bob := n.AddUser("ann"), n.AddUser("bob")
	for _, who := range []*engine.Identity{ann, bob} {
		_, err := bans.Ban(t.Context(), n.Engine, engine.TheOperator, engine.Ban{User: who.User, Reason: "personal"})
		n.Must(err)
	}
	_, err := accounts.DeleteAccount(t.Context(), n.Engine, engine.TheOperator, bob.User)
	n.Must(err)
	for _, when := range []string{"before", "after"} {
		if bans, err := bans.List(n.Engine, engine.TheOperator); err != nil || len(bans) != 2 || bans[0].Reason != "personal" || bans[1].Reason != "" {
			t.Errorf("%s the erasure: %+v, %v", when, bans, err)
		}
		n.Succeeds(n.Storage.Erase(t.Context(), engine.MakeID(n.Newest(), 0), nil))
	}
}
