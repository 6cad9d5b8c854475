package groups_test

import (
	"encoding/json"
	"net/url"
	"strings"
	"testing"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/features/rooms"
	"github.com/klatch-chat/klatch/internal/testenv/enginetest"
)

func TestAddingAgainKeepsTheGrant(t *testing.T) {
	x := newTeam(t)
	again := func(who *engine.Identity, op, input string) {
		t.Helper()
		x.grant("design", `"add":["cyd"]`)
		x.Do(enginetest.Naming(who, "cyd"), op, input)
		x.set("design", `"remove":["cyd"]`)
		if role, err := x.Store().Role(x.Tea, x.Cyd.User); err != nil || role != engine.RoleNone {
			t.Fatalf("after %s %s cyd stays as a %s: %v", op, input, role, err)
		}
	}
	again(x.Ann, "setMember", `{"role":"member"}`)
	again(x.Ann, "setMember", `{"role":"moderator"}`)
	again(x.Root, "adminSetMember", `{"role":"member"}`)
	again(x.Cyd, "joinRoom", "")
	again(x.Root, "adminAddEveryone", "{}")
}

func TestPermanentMembership(t *testing.T) {
	x := newTeam(t)
	x.grant("design", `"add":["cyd","root"]`)
	x.Succeeds(rooms.Leave(t.Context(), x.Engine, x.Root, x.Tea))
	x.Refused(enginetest.Naming(x.Root, "root"), "adminKeepMember", "", engine.CodeConflict)
	x.Do(enginetest.Naming(x.Root, "cyd"), "adminKeepMember", "")
	x.has("ann bob cyd")
	x.Do(x.about("design"), "adminDeleteGroup", "")
	x.has("ann bob cyd")
}

func TestListsShowGrants(t *testing.T) {
	x := newTeam(t)
	shows := func(want string) {
		t.Helper()
		for i, text := range []string{
			x.Do(enginetest.As(x.Ann), "listMembers", ""),
			x.Do(feature.Call{Who: x.Ann, Query: url.Values{"sorted": {"true"}}}, "listMembers", ""),
			x.Do(enginetest.As(x.Root), "adminListMembers", ""),
		} {
			var list rooms.MemberList
			var got []string
			x.Must(json.Unmarshal([]byte(text), &list))
			for _, m := range list.Items {
				if m.Group != "" {
					got = append(got, m.Username+"@"+m.Group)
				}
			}
			if strings.Join(got, " ") != want {
				t.Errorf("list %d shows %v, want %q", i, got, want)
			}
		}
	}
	shows("")
	x.grant("sales", `"add":["bob","cyd"]`) // bob was there before
	shows("cyd@sales")
	x.grant("design", `"add":["cyd"]`)
	shows("cyd@design")
	x.set("design", `"remove":["cyd"]`)
	shows("cyd@sales")

	x.Do(x.Managing(x.Bob.User), "adminChangeUser", `{"role":"guest"}`)
	call := x.about("sales")
	call.Who, call.Admin, call.Query = x.Bob, false, url.Values{"user": {x.Cyd.User.String()}}
	x.Refused(call, "getGroup", "", engine.CodeNotFound)
	for _, op := range []string{"listMembers", "listGroupNames", "listJoinedGroups"} {
		x.Shows(call, op, "sales", false)
	}
	call.Who = x.Ann
	x.Shows(call, "listJoinedGroups", "sales", true)
	x.Shows(call, "listJoinedGroups", "design", false)

	x.Do(enginetest.Naming(x.Root, "cyd"), "adminKeepMember", "")
	shows("")
}
