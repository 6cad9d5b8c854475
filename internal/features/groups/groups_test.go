package groups_test

import (
	"slices"
	"testing"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/accounts"
	"github.com/klatch-chat/klatch/internal/testenv/enginetest"
)

func TestGroupMentions(t *testing.T) {
	x := enginetest.NewTeam(t)
	x.Do(enginetest.As(x.Root), "adminSetGroup", `{"name":"design","add":["bob","cyd"]}`)
	mentions := func(who *engine.Identity, body string, want ...engine.ID) {
		t.Helper()
		if got := x.AddPost(who, x.Tea, body).Mentions; !slices.Equal(got, want) {
			t.Errorf("%q mentions %v, want %v", body, got, want)
		}
	}
	mentions(x.Ann, "@Design and @bob", x.Bob.User) // cyd is not in the room
	mentions(x.Bob, "@a @b @c @d @e @f @g @h @i @design", x.Bob.User)
	mentions(x.Ann, "`@design`")
	x.Do(enginetest.As(x.Root), "adminChangeCommunity", `{"mention_everyone":"moderators"}`)
	mentions(x.Bob, "@design", x.Bob.User) // a small group is not many people
	mentions(x.Ann, "@design", x.Bob.User)
	x.Do(enginetest.As(x.Root), "adminSetGroup", `{"name":"design","remove":["bob"]}`)
	mentions(x.Ann, "@design")
	for _, name := range []string{"ann", "room", "channel"} {
		x.Refused(enginetest.As(x.Root), "adminSetGroup", `{"name":"`+name+`"}`, engine.CodeConflict)
	}
	if _, _, _, err := accounts.Register(t.Context(), x.Engine, accounts.Registering{Username: "design", Password: "correct horse"}); err == nil {
		t.Error("a user took the name of a group")
	}
}
