package details_test

import (
	"testing"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/details"
	"github.com/klatch-chat/klatch/internal/testenv/enginetest"
)

func TestLimitedTokensGetDetailsOfTheirRooms(t *testing.T) {
	n := enginetest.Open(t, engine.Config{})
	ann := n.AddUser("ann")
	tea, other := n.AddRoom("tea", ann), n.AddRoom("other", ann)
	quoted := n.AddPost(ann, other, "elsewhere")
	poll, _, err := n.Post(t.Context(), ann, engine.NewMessage{Room: tea, Body: "Tea?\n- yes\n- no", Data: `{"klatch":{"poll":"single"}}`})
	if err != nil {
		t.Fatal(err)
	}
	page := []*engine.Outline{{ID: poll.ID, HasData: true, HasLink: true, Links: []engine.MessageRef{{Room: other, Message: quoted.ID}}}}
	for scope, quotes := range map[*engine.TokenScope]int{nil: 1, {ReadOnly: true}: 1, {Rooms: []engine.ID{tea}}: 0} {
		token := engine.Claims{User: ann.User, Scope: scope}
		got, err := details.Read(n.Engine, token.Identity(), tea, page)
		if err != nil || len(got.Polls) != 1 || !got.PreviewsOff || len(got.Quotes) != quotes {
			t.Errorf("%+v: %+v, %v", scope, got, err)
		}
	}
}
