package rooms_test

import (
	"encoding/json"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/features/rooms"
	"github.com/klatch-chat/klatch/internal/testenv/enginetest"
)

func TestSortedMembers(t *testing.T) {
	x := enginetest.NewTeam(t)
	for _, size := range []int{20, engine.PresenceLimit + 200} {
		people, names := make([]*engine.Identity, size), make([]string, size)
		for i := size - 1; i >= 0; i-- { // against the order of IDs
			names[i] = fmt.Sprintf("user%d-%03d", size, i)
			people[i] = x.AddUser(names[i])
		}
		room := x.AddRoom(fmt.Sprint("room", size), people...)
		call := func(who *engine.Identity, search, after string) feature.Call {
			return feature.Call{Who: who, Room: room, After: after, Query: url.Values{"sorted": {"true"}, "search": {search}}}
		}
		lists := func(who *engine.Identity, search string, want ...[]string) {
			t.Helper()
			var got []string
			for next := new(""); next != nil; {
				var page rooms.MemberList
				x.Must(json.Unmarshal([]byte(x.Do(call(who, search, *next), "listMembers", "")), &page))
				for _, m := range page.Items {
					got = append(got, m.Username)
				}
				next = page.Next
			}
			if !slices.Equal(got, slices.Concat(want...)) {
				t.Errorf("%d members, search %q: got %q, want %q", size, search, got, want)
			}
		}
		online := size * 5 / 6 // in the large room, more than a page
		for _, who := range people[size-online:] {
			x.AddClient(who)
		}
		lists(people[0], "", names[size-online:], names[:size-online])
		lists(x.Ann, "", names) // an outsider learns no presence from the order
		lists(people[0], "003 ÚSER", names[3:4])
		x.Succeeds(rooms.Leave(t.Context(), x.Engine, people[3], room))
		lists(people[0], "003")
		x.Do(feature.Call{Who: x.Ann, Room: room}, "joinRoom", "")
		x.Ahead.Add(int64(time.Second))
		lists(people[0], "ann", []string{"ann"})
		x.Refused(call(x.Ann, "", "?"), "listMembers", "", engine.CodeInvalidField)
		x.Refused(call(x.Ann, strings.Repeat("a", 101), ""), "listMembers", "", engine.CodeInvalidField)
	}
}
