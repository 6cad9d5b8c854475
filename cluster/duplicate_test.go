package cluster

import (
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/klatch-chat/klatch/engine"
)

// copyScene is a cluster of two, and a copy of the disk of one of them.
type copyScene struct {
	t            *testing.T
	member, peer *node
	copied       vfs.FS
	ann          *engine.Identity
	room         engine.ID
}

// eachDialler runs a test with a member that dials its peer, and with one that is dialled.
func eachDialler(t *testing.T, test func(*testing.T, *copyScene)) {
	t.Parallel()
	for _, dials := range []bool{true, false} {
		t.Run(fmt.Sprint("dials=", dials), func(t *testing.T) {
			t.Parallel()
			s := &copyScene{t: t}
			s.member = s.open(vfs.NewCrashableMem(), "127.0.0.1:0")
			s.peer = s.open(vfs.NewCrashableMem(), "127.0.0.1:0", s.member.cluster.Addr())
			eventually(t, "linked", linked(s.member, s.peer))
			if (s.member.cluster.origin < s.peer.cluster.origin) != dials {
				s.member, s.peer = s.peer, s.member
			}
			s.ann = s.member.AddUser("ann")
			s.room = s.member.AddRoom("hall", s.ann)
			converge(t, s.member, s.peer)
			s.member.cluster.saveRoster()
			s.copied = s.member.fs.(*vfs.MemFS).CrashClone(vfs.CrashCloneCfg{})
			test(t, s)
		})
	}
}

func (s *copyScene) open(fs vfs.FS, address string, join ...string) *node {
	return openNodeWith(s.t, fs, func(c *Config) {
		c.Bind, c.Join = address, join
		c.duplicateAfter, c.startTimeout = time.Millisecond, 100*time.Millisecond
	})
}

// seen returns the member as its peer lists it.
func (s *copyScene) seen() Member { return s.peer.cluster.Members()[1] }

// wantMember checks that the peer has a node as the member, and receives its posts.
func (s *copyScene) wantMember(n *node, post string) {
	s.t.Helper()
	eventually(s.t, "the member is linked", linked(n, s.peer))
	n.post(s.ann, s.room, post)
	converge(s.t, n, s.peer)
	eventually(s.t, "the peer has the member's address", func() bool {
		seen := s.seen()
		s.peer.cluster.mu.Lock()
		defer s.peer.cluster.mu.Unlock()
		return seen.Address == n.cluster.Addr() && s.peer.cluster.roster[n.cluster.origin].Address == seen.Address
	})
}

// restartMember stops the member until its peer has noticed.
func (s *copyScene) restartMember() {
	s.t.Helper()
	address := s.member.cluster.Addr()
	s.member.stopInOrder()
	eventually(s.t, "the member is down", func() bool { return !s.peer.cluster.Reaches(s.member.cluster.origin) })
	if seen := s.seen(); seen.Address != address || seen.Reachable() {
		s.t.Errorf("while the member is down, its peer lists %+v", seen)
	}
	s.member = s.open(s.member.fs, address)
}

func TestCopyDoesNotReplaceItsMember(t *testing.T) {
	eachDialler(t, func(t *testing.T, s *copyScene) {
		clone := s.open(s.copied, "127.0.0.1:0")
		want := describeCopy(s.member.cluster.Addr(), clone.cluster.Addr())
		for _, n := range []*node{clone, s.member, s.peer} {
			eventually(t, "each node names both addresses", func() bool {
				return slices.ContainsFunc(n.cluster.Members(), func(m Member) bool { return m.Duplicate == want })
			})
		}
		eventually(t, "the copy refuses clients", clone.refuses("is a copy"))
		if _, _, err := clone.Post(t.Context(), s.ann, engine.NewMessage{Room: s.room, Body: "lost"}); !errors.Is(err, engine.ErrUnavailable) {
			t.Errorf("a post on the copy: %v", err)
		}
		s.wantMember(s.member, "beside the copy")
		s.restartMember()
		s.wantMember(s.member, "after the restart")

		// A peer that restarts has marked no copy.
		s.peer.stopInOrder()
		s.peer = s.open(s.peer.fs, s.peer.cluster.Addr())
		s.wantMember(s.member, "after the peer's restart")
	})
}

// A copy that cannot reach the member does not know what it is.
func TestPeerRefusesAnUnawareCopy(t *testing.T) {
	eachDialler(t, func(t *testing.T, s *copyScene) {
		clone := s.open(s.copied, "127.0.0.1:0")
		eventually(t, "the copy has found out", clone.refuses("is a copy"))
		clone.cluster.mu.Lock()
		clone.cluster.twin = twin{probing: true} // it never probes again
		clone.cluster.members = map[engine.Origin]*member{}
		clone.cluster.chooseRunLocked(s.peer.cluster.origin)
		clone.cluster.mu.Unlock()
		eventually(t, "the peer has marked the copy", func() bool { return s.seen().Duplicate != "" })
		s.restartMember()
		s.wantMember(s.member, "after the restart")
	})
}

func TestMemberMoves(t *testing.T) {
	eachDialler(t, func(t *testing.T, s *copyScene) {
		first := s.member.cluster.Addr()
		s.member.Stop() // gossip still has it as alive
		moved := s.open(s.copied, "127.0.0.1:0")
		s.wantMember(moved, "from the new address")

		// The directory that it left behind is now the copy.
		old := s.open(s.member.fs, first)
		eventually(t, "the old node refuses clients", old.refuses("is a copy"))
		s.wantMember(moved, "beside the old node")

		moved.stopInOrder()
		old.Stop()
		s.wantMember(s.open(old.fs, first), "from the first address")
	})
}
