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
	"github.com/klatch-chat/klatch/internal/features/accounts"
	"github.com/klatch-chat/klatch/internal/features/rooms"
	"github.com/klatch-chat/klatch/internal/testenv/enginetest"
)

// namesakeRoom asks for the namesakes of one room.
type namesakeRoom struct {
	*enginetest.Team
	room engine.ID
}

func (x namesakeRoom) rename(who *engine.Identity, name string) {
	x.T.Helper()
	_, _, _, err := accounts.UpdateMe(x.T.Context(), x.Engine, who, accounts.ProfileChange{DisplayName: &name})
	x.Must(err)
}

func (x namesakeRoom) page(after string, names ...string) (l rooms.NamesakeList) {
	x.T.Helper()
	call := feature.Call{Who: x.Ann, Room: x.room, After: after, Query: url.Values{"name": names}}
	x.Must(json.Unmarshal([]byte(x.Do(call, "listNamesakes", "")), &l))
	return l
}

func (x namesakeRoom) lists(want []*engine.Identity, names ...string) {
	x.T.Helper()
	var got, ids []engine.ID
	for next := new(""); next != nil; {
		l := x.page(*next, names...)
		for _, u := range l.Items {
			got = append(got, u.ID)
		}
		next = l.Next
	}
	for _, who := range want {
		ids = append(ids, who.User)
	}
	slices.SortFunc(ids, engine.ID.Compare)
	if !slices.Equal(got, ids) {
		x.T.Errorf("the namesakes of %q are %v, want %v", names, got, ids)
	}
}

func TestNamesakes(t *testing.T) {
	x := namesakeRoom{Team: enginetest.NewTeam(t)}
	ada, mallory, outsider := x.AddUser("ada"), x.AddUser("mallory"), x.AddUser("outsider")
	x.room = x.AddRoom("hall", x.Ann, ada, mallory)
	x.rename(ada, "Ada Lovelace")
	x.rename(mallory, "Mallory") // like their own username
	x.rename(outsider, "Ada Lovelace")
	x.lists(nil)
	x.lists([]*engine.Identity{ada, mallory}, "ADA LOVELACE", "Ma11ory", "outsider")
	first := x.page("")
	if len(first.Members) != 3 || !slices.Contains(first.Members, ada.User) {
		t.Errorf("the members are %v", first.Members)
	}
	x.rename(outsider, "Аdа Lovelace")
	if x.page("").Version != first.Version {
		t.Error("the version reveals a change outside the room")
	}

	x.rename(mallory, "Ada") // a mention would pass for one of @ada
	x.lists([]*engine.Identity{ada, mallory})
	x.rename(mallory, "Mal")
	x.lists(nil)
	if x.page("").Version == first.Version {
		t.Error("a new name has kept the version")
	}

	x.Do(feature.Call{Who: outsider, Room: x.room}, "joinRoom", "")
	x.lists([]*engine.Identity{ada, outsider})
	x.Do(feature.Call{Who: outsider, Room: x.room}, "leaveRoom", "")
	x.lists(nil)

	for _, names := range [][]string{{""}, {strings.Repeat("a", 101)}, slices.Repeat([]string{"a"}, 21)} {
		x.Refused(feature.Call{Who: ada, Room: x.room, Query: url.Values{"name": names}}, "listNamesakes", "", engine.CodeInvalidField)
	}
	x.Do(feature.Call{Who: x.Ann, Room: x.room}, "updateRoom", `{"private":true}`)
	x.Refused(feature.Call{Who: outsider, Room: x.room}, "listNamesakes", "", engine.CodeNotFound)
}

func TestNamesakesInLargeRoom(t *testing.T) {
	x := namesakeRoom{Team: enginetest.NewTeam(t)}
	people := make([]*engine.Identity, engine.PresenceLimit+10)
	for i := range people {
		people[i] = x.AddUser(fmt.Sprint("user", i))
	}
	smiths := people[:engine.MaxPage+5]
	for _, who := range smiths {
		x.rename(who, "Smith")
	}
	x.room = x.AddRoom("hall", people...)
	x.lists(smiths)
	x.lists(smiths, "smlth", "Smith")
	if l := x.page(""); len(l.Items) > engine.MaxPage || l.Members != nil {
		t.Errorf("a page has %d items and %d members", len(l.Items), len(l.Members))
	}

	x.Do(feature.Call{Who: smiths[1], Room: x.room}, "leaveRoom", "")
	x.lists(slices.Concat(smiths[:1], smiths[2:]))
	x.rename(smiths[2], "Jones")
	x.Ahead.Add(int64(time.Second))
	x.lists(slices.Concat(smiths[:1], smiths[3:]))
}
