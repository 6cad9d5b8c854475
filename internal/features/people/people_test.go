package people_test

import (
	"fmt"
	"testing"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/people"
	"github.com/klatch-chat/klatch/internal/testenv/enginetest"
)

func TestMembersNamedInRoomsOfBothSizes(t *testing.T) {
	n := enginetest.Open(t, engine.Config{})
	var all []*engine.Identity
	for i := range engine.PresenceLimit + 50 {
		all = append(all, n.AddUser(fmt.Sprintf("person%03d", i)))
	}
	sonja := n.AddUser("sonja")
	for name, members := range map[string][]*engine.Identity{"small": all[40:45:45], "large": all[40:]} {
		room := n.AddRoom(name, append(members, sonja)...)
		for text, want := range map[string]string{"p": "[person040 person041]", "son": "[sonja person040]", "person044": "[person044]", "person001": "[]"} {
			found, err := people.MembersNamed(n.Engine, sonja, room, text, 2)
			var names []string
			for _, u := range found {
				names = append(names, u.Username)
			}
			if err != nil || fmt.Sprint(names) != want {
				t.Errorf("%q in the %s room: %v, %v; want %s", text, name, names, err, want)
			}
		}
	}
}
