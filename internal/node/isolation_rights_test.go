package node

import (
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/internal/testenv/rig"
)

// raidedTrio is a cluster of three with the moderator mona. Its last node can be cut off.
type raidedTrio struct {
	all        []*trioMember
	other, cut *trioMember
	mona       string // her token
}

// openRaidedTrio lets each of some newcomers post their name in the room tea.
func openRaidedTrio(t *testing.T, newcomers ...string) *raidedTrio {
	all := openTrio(t, func(m *trioMember) {
		m.wire = newClusterWire(t, m.flags["cluster-addr"])
		m.flags["cluster-advertise"] = m.wire.address
	})
	r := &raidedTrio{all: all, other: all[0], cut: all[2]}
	mona, _ := register(t, r.other.node, "mona", "")
	r.mona = mona.Token
	r.other.must("PATCH", "/admin/users/mona", object{"role": "moderator"})
	invite := r.other.must("POST", "/admin/invites", object{"public": true}).text("invite")
	for _, name := range newcomers {
		account, _ := register(t, r.other.node, name, invite)
		r.other.callAs(account.Token, "POST", "/rooms/tea/join", nil)
		r.other.callAs(account.Token, "POST", "/rooms/tea/messages", object{"body": name})
	}
	r.other.reaches(r.cut.examined, "before the cut")
	return r
}

// callAs sends a request that must succeed.
func (m *trioMember) callAs(token, method, path string, body any) object {
	m.t.Helper()
	return parseObject(m.caller(m.t).As(token).Do(method, path, body).OK().Body)
}

func (r *raidedTrio) awaitBackgroundWork() {
	for _, m := range r.all {
		m.awaitLinks(2)
	}
	time.Sleep(time.Minute) // fake time
}

// purgeInEachWay has mona ban and delete the newcomers one, two and three.
func (r *raidedTrio) purgeInEachWay(on *trioMember) {
	on.callAs(r.mona, "POST", "/admin/bans/purge", object{"user": "one"})
	on.callAs(r.mona, "POST", "/admin/newcomers/purge", object{"users": []string{"two"}})
	on.callAs(r.mona, "POST", "/rooms/tea/bans", object{"user": "three", "delete_messages": true})
}

func (m *trioMember) wantPostsOfNewcomers(when string, each int) {
	m.t.Helper()
	for _, name := range []string{"one", "two", "three"} {
		if got := m.count(name); got != each {
			m.t.Errorf("%s, a node shows %d posts of %s, want %d", when, got, name, each)
		}
	}
}

func TestIsolatedPurgeWaitsForAPeer(t *testing.T) {
	for name, c := range map[string]struct {
		elsewhere func(*raidedTrio)
		postsLeft int
	}{
		"nothing changes": {func(*raidedTrio) {}, 0},
		"demoted":         {func(r *raidedTrio) { r.other.must("PATCH", "/admin/users/mona", object{"role": "user"}) }, 1},
		"signed out":      {func(r *raidedTrio) { r.other.must("DELETE", "/admin/users/mona/sessions", nil) }, 1},
		"trusted": {func(r *raidedTrio) {
			r.other.must("POST", "/admin/newcomers/trust", object{"users": []string{"one", "two", "three"}})
		}, 1},
	} {
		runInSimulation(t, name, func(t *testing.T) {
			r := openRaidedTrio(t, "one", "two", "three")
			r.cut.wire.cut.Store(true)
			c.elsewhere(r)
			r.purgeInEachWay(r.cut)
			if got := r.cut.signInStatus("one"); got != http.StatusForbidden {
				t.Errorf("the sign-in of a banned newcomer returns %d", got)
			}
			time.Sleep(time.Minute) // fake time
			r.cut.wantPostsOfNewcomers("during the cut", 1)

			succeed(t, r.cut.stop())
			r.cut.wire.cut.Store(false)
			r.cut.examined = r.cut.startAgain(r.cut.flags)
			r.awaitBackgroundWork()
			for _, m := range r.all {
				m.wantPostsOfNewcomers("after the cut", c.postsLeft)
			}
		})
	}
}

func TestPurgeDeletesAtOnceWhereItMay(t *testing.T) {
	runInSimulation(t, "with one peer", func(t *testing.T) {
		r := openRaidedTrio(t, "one", "two", "three")
		r.cut.wire.cut.Store(true)
		r.purgeInEachWay(r.other)
		r.other.wantPostsOfNewcomers("after the requests", 0)
	})
	runInSimulation(t, "after serve-alone", func(t *testing.T) {
		r := openRaidedTrio(t, "one", "two", "three")
		r.cut.wire.cut.Store(true)
		r.cut.refusesPost("refused")
		succeed(t, r.cut.clusterRequest("serve-alone", object{}))
		r.purgeInEachWay(r.cut)
		r.cut.wantPostsOfNewcomers("after the requests", 0)
	})
	runInSimulation(t, "by the operator", func(t *testing.T) {
		r := openRaidedTrio(t, "one")
		r.cut.wire.cut.Store(true)
		r.cut.command("moderation", "ban-and-delete", "one", "--yes")
		if r.cut.count("one") != 0 {
			t.Error("the post is still there")
		}
	})
}

func TestRevocationsNameUnreachedMembers(t *testing.T) {
	rig.Simulate(t, func(t *testing.T) {
		r := openRaidedTrio(t, "one", "two", "three")
		r.cut.command("room", "publish", "tea", "--yes")
		wantNamed := func(on *trioMember, command string, want ...*trioMember) {
			t.Helper()
			output := on.command(strings.Fields(command)...)
			for _, m := range r.all {
				name := m.members.Node() + " (" + m.wire.address + ")"
				if strings.Contains(output, name) != slices.Contains(want, m) {
					t.Errorf("%s is wrong about %s: %s", command, name, output)
				}
			}
		}
		wantNamed(r.cut, "ban add one")

		r.cut.wire.cut.Store(true)
		wantNamed(r.other, "ban add two", r.cut)
		for _, command := range []string{"room unpublish tea --yes", "ban add three", "newcomer pause", "user disable one"} {
			wantNamed(r.cut, command, r.all[0], r.all[1])
		}

		response := r.cut.caller(t).As(r.mona).Do("PUT", "/admin/newcomers/pause", nil)
		want := r.all[0].members.Node() + ", " + r.all[1].members.Node()
		if got := response.Header.Get("Klatch-Unreached"); got != want {
			t.Errorf("a moderator is told %q, want only the IDs %q", got, want)
		}
	})
}
