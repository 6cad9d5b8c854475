package e2e_test

import (
	"crypto/rand"
	"encoding/json"
	"fmt"
	"math"
	"net/http"
	"os"
	"path"
	"slices"
	"strings"
	"testing"

	"github.com/klatch-chat/klatch/cluster"
	"github.com/klatch-chat/klatch/engine/client"
	"github.com/klatch-chat/klatch/internal/features/erasure"
	"github.com/klatch-chat/klatch/internal/testenv"
)

// inFormat1 makes v0.7.0 create an installation in format 1. This version only warns of the variable.
const inFormat1 = "KLATCH_STORE_FORMAT=1"

func (n *groupNode) retention() (r erasure.Retention) {
	n.t.Helper()
	mustSucceed(n.t, json.Unmarshal([]byte(n.mustKlatch("admin", "retention", "show", "--json")), &r))
	return r
}

// wantRetentionOff checks what the node reports, and that it refuses an owner's retention.
func (n *groupNode) wantRetentionOff() {
	n.t.Helper()
	if n.retention().Enabled {
		n.t.Fatalf("%s has enabled retention", n.addr)
	}
	var room client.Room
	ada := n.ada()
	made, err := ada.Write(n.t.Context(), http.MethodPost, "/rooms", client.NewRoom{Name: "room-" + strings.ToLower(rand.Text())}, &room)
	mustSucceed(n.t, err)
	ada.After = made.Position
	err = ada.Do(n.t.Context(), http.MethodPut, "/rooms/"+room.ID+"/retention", jsonObject{"keep_s": 3600, "confirm": true}, nil)
	if err == nil || !strings.Contains(err.Error(), "retention is not enabled") {
		n.t.Fatalf("an owner sets a retention on %s: %v", n.addr, err)
	}
}

// awaitFormat first waits for the room tea, which the first account has made. Retention must be off.
func (n *groupNode) awaitFormat(want int) {
	n.t.Helper()
	n.awaitOutput("tea", "admin", "room", "list")
	await(n.t, fmt.Sprintf("format %d on %s", want, n.addr), func() bool {
		r := n.retention()
		if r.Enabled {
			n.t.Fatalf("%s has enabled retention", n.addr)
		}
		return r.StoreFormat == want
	})
}

func (g *group) awaitFormat(want int) {
	g.t.Helper()
	for _, n := range g.nodes {
		n.awaitFormat(want)
	}
}

// readPosts posts five messages, stores a marker for each, and returns the last ID.
func (c chatter) readPosts() (id string) {
	for range 5 {
		id = path.Base(c.post("tea", "hi"))
		c.do(http.MethodPut, "/rooms/tea/read", map[string]string{"id": id})
	}
	return id
}

func (n *groupNode) wantMarkers(count int, last string) {
	n.t.Helper()
	lines := slices.DeleteFunc(strings.Split(n.mustKlatch("admin", "export"), "\n"), func(l string) bool { return !strings.Contains(l, `"read_marked"`) })
	if len(lines) != count || !strings.Contains(lines[count-1], last) {
		n.t.Errorf("%s should have %d markers up to %s: %q", n.addr, count, last, lines)
	}
	n.mustKlatch("admin", "check")
}

// eachKindOfCluster runs a test by gossip and on NATS. add returns an empty node that has not started.
func eachKindOfCluster(t *testing.T, test func(t *testing.T, add func(args ...string) *groupNode)) {
	testenv.Long(t, "starts clusters")
	t.Parallel()
	t.Run("gossip", func(t *testing.T) {
		g := &group{t: t, binary: buildKlatch(t)}
		test(t, g.add)
	})
	t.Run("NATS", func(t *testing.T) {
		s := newNATSSite(t)
		test(t, func(args ...string) *groupNode { return s.node("", args...) })
	})
}

// TestNewClusterDropsMarkers: nodes that start together have format 2 without any step. Superseded markers also
// leave a member that was killed and away.
func TestNewClusterDropsMarkers(t *testing.T) {
	eachKindOfCluster(t, func(t *testing.T, add func(...string) *groupNode) {
		nodes := []*groupNode{add(), add(), add()}
		for _, n := range nodes {
			n.launch()
		}
		for _, n := range nodes {
			await(t, "readiness", n.ready)
		}
		a, away := nodes[1], nodes[2]
		// A node is ready after its first link. Until it has heard from a member, that member counts as down.
		await(t, "contact with all members", func() bool {
			return len(slices.DeleteFunc(a.members(), func(m cluster.Member) bool { return !m.Reachable() })) == len(nodes)
		})
		ada := a.ada()
		ada.readPosts()
		for _, n := range nodes {
			n.awaitFormat(2)
		}
		away.kill()
		last := ada.readPosts()
		_, _, _ = a.klatch("admin", "erase") // it may report the member as away
		a.awaitErased(2)
		away.start()
		away.awaitErased(3)
		for _, n := range nodes {
			n.wantMarkers(1, last)
		}
	})
}

// TestUpgradeWaitsForAMember: a cluster of format 1 switches when its missing member is forgotten, and then
// drops its old markers.
func TestUpgradeWaitsForAMember(t *testing.T) {
	t.Parallel()
	g := &group{t: t, binary: oldBinary(t)}
	for range 3 {
		n := g.add()
		n.environ = append(n.environ, inFormat1)
		n.start()
	}
	awaitLinks(g)
	last := g.nodes[0].ada().readPosts()
	g.awaitFormat(1)
	members := g.nodes[2].members()
	gone := members[slices.IndexFunc(members, func(m cluster.Member) bool { return m.State == cluster.StateSelf })].Node
	g.nodes[2].kill()
	g.nodes = g.nodes[:2]
	for _, n := range g.nodes {
		n.stop()
		n.binary = buildKlatch(t)
		n.start()
		awaitLinks(g)
	}
	a, b := g.nodes[0], g.nodes[1]
	_, _, _ = a.klatch("admin", "erase") // it reports the member as away
	a.awaitErased(2)
	a.wantMarkers(5, last)
	if r := b.retention(); r.StoreFormat != 1 || len(r.BlockedBy) != 1 || r.BlockedBy[0].ID != gone {
		t.Fatalf("without %s: %+v", gone, r)
	}

	await(t, "the member's removal", func() bool {
		_, _, err := a.klatch("cluster", "leave", "--node", gone)
		return err == nil
	})
	g.awaitFormat(2)
	a.mustKlatch("admin", "erase")
	a.awaitErased(2)
	for _, n := range g.nodes {
		n.wantMarkers(1, last)
		n.wantRetentionOff()
	}
}

// TestUpgradeOfFormat1WithKills: wherever the first start is killed, retention is off in both versions.
func TestUpgradeOfFormat1WithKills(t *testing.T) {
	t.Parallel()
	old, today := oldBinary(t), buildKlatch(t)
	original := plainNode(t, old, "")
	original.environ = append(original.environ, inFormat1)
	original.start()
	original.ada().readPosts()
	original.awaitFormat(1)
	original.stop()
	for _, polls := range []int{10, 20, 40, 80, math.MaxInt} {
		n := plainNode(t, today, "")
		mustSucceed(t, os.CopyFS(n.data, os.DirFS(original.data)))
		n.killWhen(func() bool {
			polls--
			return polls == 0 || n.hasLogged("switched to format 2")
		})
		for _, binary := range []string{old, today} {
			n.binary = binary
			n.start()
			n.wantRetentionOff()
			if format := n.retention().StoreFormat; binary == today && format != 2 {
				t.Errorf("the node is ready in format %d", format)
			}
			n.kill()
		}
		n.mustKlatch("admin", "check")
	}
}

// TestUpgradeByRestore: a node that is restored from the continuous backup runs in format 2, whichever format
// the backup has. The backup passes over dropped markers.
func TestUpgradeByRestore(t *testing.T) {
	t.Parallel()
	for _, format := range []int{1, 2} {
		bucket, _ := faultyBucket(t)
		n := backedUpNode(t, bucket)
		if format == 1 {
			n.binary = oldBinary(t)
			n.environ = append(n.environ, inFormat1)
		}
		n.start()
		n.ada().readPosts()
		n.awaitBackup() // it ends at a marker
		last := n.ada().readPosts()
		n.mustKlatch("admin", "erase")
		n.kill()
		n.start()
		n.awaitBackup()
		n.awaitFormat(format)
		destroy(t, n)
		n.binary = buildKlatch(t)
		n.mustKlatch("admin", "restore", bucket)
		n.start()
		n.awaitFormat(2)
		n.mustKlatch("admin", "erase")
		n.wantMarkers(1, last)
	}
}

// TestFirstAccountDuringUpgrade: a new cluster starts in format 2, also beside the other version.
func TestFirstAccountDuringUpgrade(t *testing.T) {
	t.Parallel()
	g := newGroup(t, oldBinary(t), 1)
	old, n := g.nodes[0], g.add()
	n.binary = buildKlatch(t)
	n.start()
	n.ada().post("tea", "hi")
	g.awaitFormat(2)
	await(t, "the message on the older node", func() bool {
		got, _ := bodies(old.ada().REST, "tea")
		return slices.Contains(got, "hi")
	})
}

func TestImportStartsInFormat2(t *testing.T) {
	testenv.Long(t, "runs a node")
	t.Parallel()
	n := newGroup(t, buildKlatch(t), 1).nodes[0]
	n.importChat(t.TempDir(), discordStaff(t, "one"))
	n.ada().post("tea", "hi")
	n.awaitFormat(2)
}
