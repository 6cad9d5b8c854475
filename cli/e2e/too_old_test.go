package e2e_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/klatch-chat/klatch/cluster"
	"github.com/klatch-chat/klatch/internal/testenv"
	"github.com/klatch-chat/klatch/internal/testenv/released"
)

const tooOldRemedy = "stop all nodes, then upgrade them"

// tooOldBinary returns the newest release that cannot be a peer. No release differs less from one that can.
func tooOldBinary(t *testing.T) string {
	t.Helper()
	testenv.Tool(t, "git") // skips the test where no release can be built
	i := slices.IndexFunc(released.All, func(r released.Release) bool { return r.Version == "v0.6.0" })
	return released.All[i].Binary(t)
}

// One member is upgraded while the other still runs. It gets no link, and its remedy works.
func TestTooOldMember(t *testing.T) {
	t.Parallel()
	today := buildKlatch(t)
	g := newGroup(t, tooOldBinary(t), 2)
	old, upgraded := g.nodes[0], g.nodes[1]
	awaitLinks(g)
	upgraded.stop()
	_, err := post(rest(t, old.url(), "ada", "tea"), "tea", posting{Body: "meanwhile"})
	mustSucceed(t, err)

	upgraded.binary = today
	upgraded.launch()
	await(t, "the remedy in the log", func() bool { return strings.Contains(upgraded.said.String(), tooOldRemedy) })
	upgraded.awaitOutput(tooOldRemedy, "cluster", "members")
	if upgraded.ready() {
		t.Error("the upgraded node serves data that it knows to be old")
	}

	upgraded.stop()
	old.stop()
	old.binary = today
	old.start()
	upgraded.start()
	upgraded.awaitState(old, cluster.StateAlive)
	wantBodies(t, rest(t, upgraded.url(), "ada", "tea"), "meanwhile")
}

func TestTooOldNodeCannotJoin(t *testing.T) {
	t.Parallel()
	g := newGroup(t, buildKlatch(t), 1)
	member, old := g.nodes[0], g.add()
	old.binary = tooOldBinary(t)
	old.launch()
	await(t, "the remedy in the log", func() bool { return strings.Contains(member.said.String(), tooOldRemedy) })
	if members := member.members(); len(members) != 1 || old.ready() {
		t.Errorf("the old node has joined: %+v", members)
	}
}

func TestTooOldNodeOnNATS(t *testing.T) {
	t.Parallel()
	s := newNATSSite(t)
	old, next := s.node(""), s.node("")
	old.binary = tooOldBinary(t)
	old.start()
	_, err := post(rest(t, old.url(), "ada", "tea"), "tea", posting{Body: "before"})
	mustSucceed(t, err)

	next.refusesToStart(tooOldRemedy)
	old.stop()
	next.start()
	wantBodies(t, rest(t, next.url(), "ada", "tea"), "before")
}
