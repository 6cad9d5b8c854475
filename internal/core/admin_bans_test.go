package core_test

import (
	"errors"
	"fmt"
	"net/netip"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/klatch-chat/klatch/engine"
)

// placed is a client that says where it is.
type placed struct {
	*client
	address netip.Addr
}

func (p placed) Address() netip.Addr { return p.address }

func (n *node) connectFrom(who *engine.Identity, address string) placed {
	n.t.Helper()
	c := placed{newClient(n.t), netip.MustParseAddr(address)}
	s, err := n.Connect(bg, who, c, plain{}, "")
	if err != nil {
		n.t.Fatal(err)
	}
	n.t.Cleanup(s.Close)
	return c
}

// I9: a banned network is refused and cut off on every node, also one that was opened again.
func TestI9NetworkBan(t *testing.T) {
	t.Parallel()
	clock := newHandClock()
	with := func(c *engine.Config) {
		c.Now = clock.now
		c.TrustedProxies = []netip.Prefix{netip.MustParsePrefix("10.0.0.0/8")}
	}
	n, far := openNode(t, with), openNode(t, with)
	root, ann := n.AddAdmin("root"), n.AddUser("ann")
	hand(t, n, far)
	inside, outside, elsewhere := n.connectFrom(ann, "203.0.113.9"), n.connectFrom(ann, "203.0.112.9"), far.connectFrom(ann, "203.0.113.77")
	r, err := n.Ban(bg, root, engine.Ban{Network: "203.0.113.9/24", Reason: "floods"})
	ok(t, r, err)
	hand(t, n, far)
	inside.awaitClose(engine.CloseReplaced)
	elsewhere.awaitClose(engine.CloseReplaced)
	n.AddPost(ann, n.AddRoom("lobby", ann), "still here")
	outside.await("post", func(v notice) bool { return v.Body == "still here" })
	if outside.code != 0 {
		t.Errorf("a neighbour was closed with %d", outside.code)
	}
	if _, err := far.Connect(bg, ann, placed{newClient(t), netip.MustParseAddr("203.0.113.1")}, plain{}, ""); !errors.Is(err, engine.ErrForbidden) {
		t.Errorf("I9: a session from a banned network: %v", err)
	}
	for _, ban := range []engine.Ban{
		{Network: "127.0.0.0/8"}, {Network: "10.1.0.0/16"}, {Network: "10.9.9.9"}, {Network: "2001:db8::/32", Until: engine.Time(clock.now().Add(time.Hour).UnixMilli())},
		{Network: "::ffff:192.0.2.0/120"},
	} {
		r, err := n.Ban(bg, root, ban)
		ok(t, r, err)
	}
	look := func(n *node, want map[string]bool) {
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
	hand(t, n, far)
	look(far, want)
	clock.forward(2 * time.Hour)
	want["2001:db8:1::1"] = false
	r, err = n.Unban(bg, root, engine.Ban{Network: "203.0.113.0/24"})
	ok(t, r, err)
	want["203.0.113.0"], want["203.0.113.255"], want["::ffff:203.0.113.7"] = false, false, false
	look(n, want)
	if _, err := n.Unban(bg, root, engine.Ban{Network: "203.0.113.0/24"}); !errors.Is(err, engine.ErrNotFound) {
		t.Errorf("lifted twice: %v", err)
	}
	if list, err := n.Bans(root); err != nil || len(list) != 4 {
		t.Errorf("%+v, %v", list, err)
	}
	for _, bad := range []engine.Ban{{}, {User: ann.User, Network: "192.0.2.1"}, {Network: "nowhere"}, {Network: "::/0", Until: 1}, {Network: "::ffff:0:0/90"}} {
		if _, err := n.Ban(bg, root, bad); engine.AsError(err).Code != engine.CodeInvalidField {
			t.Errorf("%+v: %v", bad, err)
		}
	}
}

// I9: bans are there again when the node is opened again, and where its snapshot is installed.
func TestI9BansSurvive(t *testing.T) {
	t.Parallel()
	fs := vfs.NewMem()
	n := openNodeOn(t, fs)
	ann := n.AddUser("ann")
	for _, ban := range []engine.Ban{{User: ann.User}, {Network: "203.0.113.0/24"}, {Network: "192.0.2.0/24"}} {
		r, err := n.Ban(bg, engine.TheOperator, ban)
		ok(t, r, err)
	}
	r, err := n.Unban(bg, engine.TheOperator, engine.Ban{Network: "192.0.2.0/24"})
	ok(t, r, err)
	n.Stop()
	n = openNodeOn(t, fs)
	far := openNode(t)
	if err := far.Install(bg, seedOf(t, n, far)); err != nil {
		t.Fatal(err)
	}
	for _, node := range []*node{n, far} {
		_, inside := node.AddressBan(netip.MustParseAddr("203.0.113.1"))
		_, lifted := node.AddressBan(netip.MustParseAddr("192.0.2.1"))
		if list, err := node.Bans(engine.TheOperator); err != nil || len(list) != 2 || !inside || lifted {
			t.Errorf("%+v, %v, inside %v, lifted %v", list, err, inside, lifted)
		}
		if _, err := node.Sessions(bg, ann); !errors.Is(err, engine.ErrForbidden) {
			t.Errorf("the user: %v", err)
		}
	}
}

// I6: there are so many bans and no more; those that have ended make room.
func TestI6TooManyBans(t *testing.T) {
	t.Parallel()
	clock := newHandClock()
	n := openNode(t, func(c *engine.Config) { c.Now = clock.now })
	n.core.LimitBans(3)
	ban := func(i int, until engine.Time) error {
		_, err := n.Ban(bg, engine.TheOperator, engine.Ban{Network: fmt.Sprintf("192.0.2.%d", i), Until: until})
		return err
	}
	hour := engine.Time(clock.now().Add(time.Hour).UnixMilli())
	for i := range 3 {
		if err := ban(i, hour); err != nil {
			t.Fatal(err)
		}
	}
	if err := ban(3, hour); engine.AsError(err).Code != engine.CodeConflict {
		t.Errorf("one too many: %v", err)
	}
	if err := ban(2, 0); err != nil {
		t.Errorf("one that is there, changed: %v", err)
	}
	clock.forward(2 * time.Hour)
	if err := ban(4, 0); err != nil {
		t.Errorf("where two have ended: %v", err)
	}
	if list, err := n.Bans(engine.TheOperator); err != nil || len(list) != 2 || list[0].Network != "192.0.2.2/32" {
		t.Errorf("%+v, %v", list, err)
	}
}

func TestBanOfADeletedAccountHasNoReason(t *testing.T) {
	t.Parallel()
	n := openNode(t)
	ann, bob := n.AddUser("ann"), n.AddUser("bob")
	for _, who := range []*engine.Identity{ann, bob} {
		_, err := n.Ban(bg, engine.TheOperator, engine.Ban{User: who.User, Reason: "personal"})
		n.ok(err)
	}
	_, err := n.DeleteAccount(bg, engine.TheOperator, bob.User)
	n.ok(err)
	for _, when := range []string{"before", "after"} {
		if bans, err := n.Bans(engine.TheOperator); err != nil || len(bans) != 2 || bans[0].Reason != "personal" || bans[1].Reason != "" {
			t.Errorf("%s the erasure: %+v, %v", when, bans, err)
		}
		n.erase()
	}
}
