package moderation_test

import (
	"testing"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/moderation"
	"github.com/klatch-chat/klatch/internal/features/pins"
	"github.com/klatch-chat/klatch/internal/testenv/enginetest"
)

func TestMembersManage(t *testing.T) {
	x := enginetest.NewTeam(t, moderation.Feature, pins.Feature)
	bob := enginetest.Naming(x.Bob, "cyd")
	bob.Message = x.AddPost(x.Ann, x.Tea, "hi").ID
	calls := map[string]string{"pinMessage": "", "updateRoom": `{"topic":"new"}`, "setMember": `{"role":"member"}`}
	x.Do(enginetest.As(x.Ann), "setRoomRules", `{"members_manage":true}`)
	x.Refused(enginetest.As(x.Cyd), "updateRoom", `{"topic":"new"}`, engine.CodeForbidden)
	for id, input := range calls {
		x.Do(bob, id, input)
	}
	x.Shows(bob, "getRoomRights", `"add_members","set_topic"`, true)
	x.Refused(enginetest.Naming(x.Bob, "ann"), "setMember", `{"role":"member"}`, engine.CodeForbidden)
	for id, input := range map[string]string{"removeMember": "", "updateRoom": `{"topic":"a","private":true}`, "setMember": `{"role":"moderator"}`, "setRoomRules": `{}`} {
		x.Refused(bob, id, input, engine.CodeForbidden)
	}
	for _, rules := range []string{`{"announcement":true}`, `{"announcement":false,"members_manage":false}`} {
		x.Do(enginetest.As(x.Ann), "setRoomRules", rules)
		for id, input := range calls {
			x.Refused(bob, id, input, engine.CodeForbidden)
		}
	}
}
