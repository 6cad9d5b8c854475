package features_test

import (
	"testing"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/moderation"
	"github.com/klatch-chat/klatch/internal/features/saved"
	"github.com/klatch-chat/klatch/internal/features/welcome"
	"github.com/klatch-chat/klatch/internal/testenv/enginetest"
)

func TestAppModeHasNoCommunity(t *testing.T) {
	x := enginetest.NewTeam(t, moderation.Feature, saved.Feature, welcome.Feature)
	x.Do(enginetest.As(x.Root), "adminSetGroup", `{"name":"design","add":["bob"]}`)
	x.Do(enginetest.As(x.Ann), "setRoomRules", `{"members_manage":true}`)
	x.Stop()
	x.Start(engine.Config{AppMode: true})
	x.Shows(enginetest.As(x.Ann), "arrive", "room", false)
	x.Shows(enginetest.As(x.Ann), "listGroups", "design", false)
	x.Shows(enginetest.As(x.Ann), "listPeople", "user", false)
	for id, input := range map[string]string{"openNotes": "", "updateRoom": `{"topic":"a"}`, "changeProfile": `{"title":"a"}`} {
		x.Refused(enginetest.As(x.Bob), id, input, engine.CodeForbidden)
	}
	if m := x.AddPost(x.Ann, x.Tea, "@design"); len(m.Mentions) > 0 {
		t.Error("a group was mentioned")
	}
}
