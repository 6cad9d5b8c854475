package backup

import (
	"slices"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/klatch-chat/klatch/engine"
)

// A copy with a name is subject to the server's retention, unless it has its own by then.
func TestRetentionPrecedesTheNameOfACopy(t *testing.T) {
	n := openNode(t, vfs.NewMem(), "data")
	who := n.AddUser("ann")
	room := n.AddRoom("hall", who)
	_, err := n.Update(t.Context(), func(u *engine.Update) error {
		return engine.RecordType[int]{Name: "retention"}.Set(u, engine.RecordOwner{Room: room}, "", 1)
	})
	noError(t, err)
	var kinds []engine.Kind
	noError(t, RoomCopy{Room: room, Name: "copy", Origin: 7, Now: time.Now}.Events(t.Context(), n.store, func(e *engine.Event) error {
		kinds = append(kinds, e.Kind)
		return nil
	}))
	if want := []engine.Kind{engine.KindRoomCreated, engine.KindRecordSet, engine.KindRoomUpdated, engine.KindMemberSet}; !slices.Equal(kinds, want) {
		t.Errorf("the events are %v, want %v", kinds, want)
	}
}
