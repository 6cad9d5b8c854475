package rooms_test

import (
	"errors"
	"testing"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/rooms"
	"github.com/klatch-chat/klatch/internal/testenv/enginetest"
)

// Nobody can find out that there is a private room of some name: not by a refusal, not by a
// suffix, and not by a notice. Its members go on finding it by name.
func TestI9PrivateNames(t *testing.T) {
	t.Parallel()
	n := enginetest.OpenAPI(t)
	ann, bob := n.AddUser("ann"), n.AddUser("bob")
	create := func(who *engine.Identity, private bool) (engine.RoomView, error) {
		r, _, err := rooms.CreateRoom(t.Context(), n.Engine, who, rooms.NewRoom{Name: "secret", Private: private})
		return r, err
	}
	secret, err := create(ann, true)
	if err != nil {
		t.Fatal(err)
	}
	if r, err := create(ann, true); !errors.Is(err, &engine.Error{Code: engine.CodeConflict}) {
		t.Errorf("ann has two rooms of one name: %+v, %v", r, err)
	}
	public, err := create(bob, false)
	if err != nil || public.Name != "secret" {
		t.Fatalf("bob is told of the private room: %+v, %v", public, err)
	}
	hidden, err := create(n.AddUser("eve"), true)
	if err == nil {
		t.Errorf("a private room took the name of a public one: %+v", hidden)
	}
	if r, err := n.Room(ann, secret.ID); err != nil || r.Name != "secret" {
		t.Errorf("the private room is %+v, %v", r, err)
	}
	for who, want := range map[*engine.Identity]engine.ID{ann: secret.ID, bob: public.ID, n.AddUser("zoe"): public.ID} {
		if id, err := n.FindRoomOf(who, "secret"); err != nil || id != want {
			t.Errorf("a user finds %s, want %s: %v", id, want, err)
		}
	}
	open := false
	if _, _, err := rooms.UpdateRoom(t.Context(), n.Engine, ann, secret.ID, engine.RoomChange{Private: &open}); !errors.Is(err, &engine.Error{Code: engine.CodeConflict}) {
		t.Errorf("a public room with the name of another: %v", err)
	}
	if list, err := n.Storage.Conflicts(10); err != nil || len(list) != 0 {
		t.Errorf("conflicts: %+v, %v", list, err)
	}
}
