package engine_test

import (
	"errors"
	"fmt"
	"net/netip"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/accounts"
	"github.com/klatch-chat/klatch/internal/features/bans"
	"github.com/klatch-chat/klatch/internal/testenv/enginetest"
)

// I9: bans are there again when the node is opened again, and where its snapshot is installed.
func TestI9BansSurvive(t *testing.T) {
	t.Parallel()
	fs := vfs.NewMem()
	n := openNodeOn(t, fs)
	ann := n.AddUser("ann")
	for _, ban := range []engine.Ban{{User: ann.User}, {Network: "203.0.113.0/24"}, {Network: "192.0.2.0/24"}} {
		r, err := bans.Ban(bg, n.Engine, engine.TheOperator, ban)
		ok(t, r, err)
	}
	r, err := bans.Unban(bg, n.Engine, engine.TheOperator, engine.Ban{Network: "192.0.2.0/24"})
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
		if list, err := bans.List(node.Engine, engine.TheOperator); err != nil || len(list) != 2 || !inside || lifted {
			t.Errorf("%+v, %v, inside %v, lifted %v", list, err, inside, lifted)
		}
		if _, err := accounts.Sessions(bg, node.Engine, ann); !errors.Is(err, engine.ErrForbidden) {
			t.Errorf("the user: %v", err)
		}
	}
}

// I6: there are so many bans and no more; those that have ended make room.
func TestI6TooManyBans(t *testing.T) {
	t.Parallel()
	clock := enginetest.NewClock()
	n := openNode(t, func(c *engine.Config) { c.Now = clock.Now })
	n.LimitBans(3)
	ban := func(i int, until engine.Time) error {
		_, err := bans.Ban(bg, n.Engine, engine.TheOperator, engine.Ban{Network: fmt.Sprintf("192.0.2.%d", i), Until: until})
		return err
	}
	hour := engine.Time(clock.Now().Add(time.Hour).UnixMilli())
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
	clock.Forward(2 * time.Hour)
	if err := ban(4, 0); err != nil {
		t.Errorf("where two have ended: %v", err)
	}
	if list, err := bans.List(n.Engine, engine.TheOperator); err != nil || len(list) != 2 || list[0].Network != "192.0.2.2/32" {
		t.Errorf("%+v, %v", list, err)
	}
}
