package engine

import (
	"errors"
	"slices"
	"strings"
	"testing"
)

// I9: the whole permission table, spelled out a second time as who gets what.
func TestPermissions(t *testing.T) {
	t.Parallel()
	const (
		ok = iota
		no // forbidden
		hidden
	)
	public, private, direct := Room{}, Room{Private: true}, Room{Private: true, Direct: true}
	// The columns: stranger, member, moderator, owner; then the same as a server administrator.
	for _, c := range []struct {
		act                     action
		public, private, direct [8]int
	}{
		{ActRead, [8]int{ok, ok, ok, ok, ok, ok, ok, ok}, [8]int{hidden, ok, ok, ok, hidden, ok, ok, ok}, [8]int{hidden, ok, ok, ok, hidden, ok, ok, ok}},
		{ActJoin, [8]int{ok, ok, ok, ok, ok, ok, ok, ok}, [8]int{hidden, ok, ok, ok, hidden, ok, ok, ok}, [8]int{hidden, no, no, no, hidden, no, no, no}},
		{ActLeave, [8]int{no, ok, ok, ok, no, ok, ok, ok}, [8]int{hidden, ok, ok, ok, hidden, ok, ok, ok}, [8]int{hidden, ok, ok, ok, hidden, ok, ok, ok}},
		{ActPost, [8]int{no, ok, ok, ok, no, ok, ok, ok}, [8]int{hidden, ok, ok, ok, hidden, ok, ok, ok}, [8]int{hidden, ok, ok, ok, hidden, ok, ok, ok}},
		{ActReply, [8]int{no, ok, ok, ok, no, ok, ok, ok}, [8]int{hidden, ok, ok, ok, hidden, ok, ok, ok}, [8]int{hidden, ok, ok, ok, hidden, ok, ok, ok}},
		{ActReact, [8]int{no, ok, ok, ok, no, ok, ok, ok}, [8]int{hidden, ok, ok, ok, hidden, ok, ok, ok}, [8]int{hidden, ok, ok, ok, hidden, ok, ok, ok}},
		{ActSignal, [8]int{no, ok, ok, ok, no, ok, ok, ok}, [8]int{hidden, ok, ok, ok, hidden, ok, ok, ok}, [8]int{hidden, ok, ok, ok, hidden, ok, ok, ok}},
		{ActEditOwn, [8]int{no, ok, ok, ok, no, ok, ok, ok}, [8]int{hidden, ok, ok, ok, hidden, ok, ok, ok}, [8]int{hidden, ok, ok, ok, hidden, ok, ok, ok}},
		{ActDeleteOwn, [8]int{no, ok, ok, ok, no, ok, ok, ok}, [8]int{hidden, ok, ok, ok, hidden, ok, ok, ok}, [8]int{hidden, ok, ok, ok, hidden, ok, ok, ok}},
		{ActDeleteOthers, [8]int{no, no, ok, ok, ok, ok, ok, ok}, [8]int{hidden, no, ok, ok, hidden, no, ok, ok}, [8]int{hidden, no, no, no, hidden, no, no, no}},
		{ActRename, [8]int{no, no, ok, ok, ok, ok, ok, ok}, [8]int{hidden, no, ok, ok, hidden, no, ok, ok}, [8]int{hidden, no, no, no, hidden, no, no, no}},
		{ActHide, [8]int{no, no, ok, ok, ok, ok, ok, ok}, [8]int{hidden, no, ok, ok, hidden, no, ok, ok}, [8]int{hidden, no, no, no, hidden, no, no, no}},
		{ActModerate, [8]int{no, no, ok, ok, ok, ok, ok, ok}, [8]int{hidden, no, ok, ok, hidden, no, ok, ok}, [8]int{hidden, no, no, no, hidden, no, no, no}},
		{ActOpen, [8]int{no, no, no, ok, no, no, no, ok}, [8]int{hidden, no, no, ok, hidden, no, no, ok}, [8]int{hidden, no, no, no, hidden, no, no, no}},
		{ActInvite, [8]int{no, no, ok, ok, ok, ok, ok, ok}, [8]int{hidden, no, ok, ok, hidden, no, ok, ok}, [8]int{hidden, no, no, no, hidden, no, no, no}},
		{ActPromote, [8]int{no, no, no, ok, ok, ok, ok, ok}, [8]int{hidden, no, no, ok, hidden, no, no, ok}, [8]int{hidden, no, no, no, hidden, no, no, no}},
		{ActRemove, [8]int{no, no, ok, ok, ok, ok, ok, ok}, [8]int{hidden, no, ok, ok, hidden, no, ok, ok}, [8]int{hidden, no, no, no, hidden, no, no, no}},
		{ActDeleteRoom, [8]int{no, no, no, ok, ok, ok, ok, ok}, [8]int{hidden, no, no, ok, hidden, no, no, ok}, [8]int{hidden, no, no, no, hidden, no, no, no}},
	} {
		for kind, want := range map[*Room][8]int{&public: c.public, &private: c.private, &direct: c.direct} {
			for i, w := range want {
				err := allow(c.act, *kind, Role(i%4), []Rank{RankMember, RankAdmin}[i/4])
				got := ok
				if errors.Is(err, ErrNotFound) {
					got = hidden
				} else if err != nil {
					got = no
				}
				if got != w {
					t.Errorf("action %d in %+v as %q, admin %v: %v", c.act, *kind, Role(i%4), i >= 4, err)
				}
			}
		}
	}
	for act := range permissions {
		may := slices.Contains([]action{ActRead, ActLeave, ActSignal, ActDeleteOwn, ActDeleteOthers, ActRemove, ActDeleteRoom}, act)
		err := allow(act, Room{Archived: true}, RoleOwner, RankAdmin)
		if (err == nil) != may || (!may && AsError(err).Code != CodeConflict) {
			t.Errorf("action %d in an archived room: %v", act, err)
		}
		if err := allow(act, Room{Private: true, Archived: true}, RoleNone, RankAdmin); !errors.Is(err, ErrNotFound) {
			t.Errorf("I9: action %d in a stranger's archived room: %v", act, err)
		}
	}
	if err := allow(ActPost, public, RoleNone, RankMember); !errors.Is(err, ErrForbidden) || !strings.Contains(err.Error(), "join") {
		t.Errorf("a stranger's post is refused without the remedy: %v", err)
	}
	if len(permissions) != 18 {
		t.Errorf("the table has %d actions, this test 18", len(permissions))
	}
}

// The rank of moderator adds five actions to a member's, and only in public rooms.
func TestPermissionsOfServerModerators(t *testing.T) {
	t.Parallel()
	added := []action{ActDeleteOthers, ActRename, ActInvite, ActRemove, ActModerate}
	for act := range permissions {
		for _, room := range []Room{{}, {Private: true}, {Private: true, Direct: true}} {
			for role := RoleNone; role <= RoleOwner; role++ {
				want := allow(act, room, role, RankMember)
				if !room.Private && slices.Contains(added, act) {
					want = nil
				}
				if got := allow(act, room, role, RankModerator); got != want {
					t.Errorf("action %d in %+v as %q: %v, want %v", act, room, role, got, want)
				}
			}
		}
	}
}
