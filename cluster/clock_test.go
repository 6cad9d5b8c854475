package cluster

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/storage"
)

// offset makes a node's clock, that of its events included, differ by an amount.
func offset(by time.Duration) func(*Config) {
	return func(c *Config) { c.Now = func() time.Time { return time.Now().Add(by) } }
}

// TestClockAhead: a node whose clock is a day ahead gets no link, is named as the reason, and
// dates nobody's messages.
func TestClockAhead(t *testing.T) {
	a := openNode(t, vfs.NewMem(), engine.DurableOne)
	ann := a.AddUser("ann")
	room := a.AddRoom("hall", ann)
	for _, body := range many("before", newcomerEvents) {
		a.post(ann, room, body)
	}
	wrong := openNodeWith(t, vfs.NewMem(), func(c *Config) {
		offset(24 * time.Hour)(c)
		c.Join, c.startTimeout = []string{a.cluster.Addr()}, 100*time.Millisecond
	})
	eventually(t, "the wrong clock is named", func() bool {
		for _, m := range a.cluster.Members() {
			if strings.Contains(m.Problem, "synchronize the clocks") && m.Node == wrong.cluster.Node() {
				return a.cluster.Stats().Unlinked == 1
			}
		}
		return false
	})
	a.post(ann, room, "after")
	if ahead := time.Until(a.Newest().Time().Std()); ahead > time.Second {
		t.Errorf("new messages are dated %s ahead", ahead)
	}
	if len(a.cluster.allLinks()) != 0 {
		t.Error("linked")
	}
}

// TestClockSetBack: a node that ends without a word and returns with its clock set back is
// linked again, once its previous run counts as dead.
func TestClockSetBack(t *testing.T) {
	t.Parallel()
	a := openNode(t, vfs.NewMem(), engine.DurableOne)
	b := openNode(t, vfs.NewMem(), engine.DurableOne, a)
	eventually(t, "linked", linked(a, b))
	ann := a.AddUser("ann")
	room := a.AddRoom("hall", ann)
	a.post(ann, room, "one")
	converge(t, a, b)
	lower, upper := a, b
	if b.cluster.origin < a.cluster.origin {
		lower, upper = b, a
	}
	upper.Stop()
	back := openNodeWith(t, upper.fs, func(c *Config) {
		offset(-time.Hour)(c)
		c.Join = []string{lower.cluster.Addr()}
	})
	eventually(t, "linked again", linked(lower, back))
	back.post(ann, room, "two")
	converge(t, lower, back)
}

// TestAlone: a node with data whose --join does not answer says that it is alone until it finds
// somebody.
func TestAlone(t *testing.T) {
	a := openNode(t, vfs.NewMem(), engine.DurableOne)
	a.AddUser("ann")
	a.Stop()
	a = openNodeWith(t, a.fs, func(c *Config) {
		c.Join, c.startTimeout = []string{"127.0.0.1:1"}, 100*time.Millisecond
	})
	if !a.Alone() || !a.cluster.Stats().Alone || a.cluster.Members()[0].Problem == "" {
		t.Error("a node that finds no member does not say so")
	}
	if a.cluster.Expects(99) {
		t.Error("a node that works alone waits for events of a stranger")
	}
	b := openNode(t, vfs.NewMem(), engine.DurableOne, a)
	eventually(t, "linked", linked(a, b))
	if a.Alone() || b.Alone() || a.cluster.Members()[0].Problem != "" {
		t.Error("still alone")
	}
}

// TestNewNodeRefusesNobody: a new node that has not met the others yet may not know a token that
// they know, so it does not say that the token is wrong.
func TestNewNodeRefusesNobody(t *testing.T) {
	for _, join := range [][]string{nil, {"127.0.0.1:1"}} {
		store, err := storage.Open("data", storage.Options{FS: vfs.NewMem(), Memory: 8 << 20})
		if err != nil {
			t.Fatal(err)
		}
		c, err := New(Config{Store: store, Bind: "127.0.0.1:0", Key: testKey, Logger: logger(t, store.Origin()), Join: join})
		if err != nil {
			t.Fatal(err)
		}
		if c.Expects(99) != (join != nil) {
			t.Errorf("with --join %q it expects others: %v", join, c.Expects(99))
		}
		if err := errors.Join(c.Close(), store.Close()); err != nil {
			t.Error(err)
		}
	}
}

func TestDefaultInterface(t *testing.T) {
	const table = `Iface	Destination	Gateway 	Flags	RefCnt	Use	Metric	Mask		MTU	Window	IRTT
eth1	0000A8C0	00000000	0001	0	0	0	00FFFFFF	0	0	0
eth0	00000000	010011AC	0003	0	0	0	00000000	0	0	0
`
	if got := defaultInterface(strings.NewReader(table)); got != "eth0" {
		t.Errorf("the default route leaves by %q", got)
	}
	if got := defaultInterface(strings.NewReader("")); got != "" {
		t.Errorf("without routes: %q", got)
	}
}

// TestPeerClocks: a node follows its machine's clock if most others have the new time, also if it
// refuses them a link for it.
func TestPeerClocks(t *testing.T) {
	now, hour := time.Now(), time.Hour
	for name, x := range map[string]struct {
		ahead       []time.Duration
		same, known bool
	}{
		"nobody": {}, "neither time": {ahead: []time.Duration{-hour}},
		"the old one": {[]time.Duration{0, 0, hour}, false, true}, "the new one": {[]time.Duration{hour, 0, hour}, true, true},
		"as many": {[]time.Duration{hour, 0}, false, true}, "one is wrong by a day": {[]time.Duration{hour, 24 * hour}, true, true},
	} {
		var c Cluster
		for i, ahead := range x.ahead {
			c.clocks.Note(engine.Origin(i+1), now.UnixMicro(), ahead)
		}
		if same, known := c.Confirms(now.Add(hour), now); same != x.same || known != x.known {
			t.Errorf("%s: %v, %v", name, same, known)
		}
	}
}

// TestJoinDatedAhead: a new node joins a cluster whose later events are dated ahead, though they do
// not fit into one frame.
func TestJoinDatedAhead(t *testing.T) {
	disk := vfs.NewMem()
	a := openNode(t, disk, engine.DurableOne)
	ann := a.AddUser("ann")
	room := a.AddRoom("hall", ann)
	for range 50 {
		if _, _, err := a.Post(t.Context(), ann, engine.NewMessage{Room: room, Body: strings.Repeat("before ", 1500)}); err != nil {
			t.Fatal(err)
		}
	}
	a.Stop()
	ahead := openNodeWith(t, disk, offset(24*time.Hour))
	ahead.post(ann, room, "after")
	ahead.Stop()
	a = openNode(t, disk, engine.DurableOne)
	b := openNode(t, vfs.NewMem(), engine.DurableOne, a)
	converge(t, a, b)
}
