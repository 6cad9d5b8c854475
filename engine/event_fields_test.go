package engine_test

import (
	"reflect"
	"testing"

	"github.com/klatch-chat/klatch/engine"
)

// releasedFields is how many fields each released kind of event has. A node of that release
// ignores further ones when it derives its views, and nobody derives them again after its
// upgrade. What is new about an event is therefore a new kind: nodes keep events of kinds that
// they do not know, and derive them once they do.
//
// Posts and edits are not here: the store keeps their content as it came.
var releasedFields = map[engine.Kind]int{
	1:  1, // NodeKey
	2:  6, // UserCreated
	3:  4, // UserUpdated
	4:  2, // TokenRevoked
	5:  3, // TokenIssued
	6:  3, // AccountSet
	7:  4, // UserBanned
	8:  5, // NetBanned
	9:  5, // Invited
	10: 5, // RoomCreated
	11: 4, // RoomUpdated
	12: 1, // RoomDeleted
	13: 2, // MemberSet
	14: 2, // RoomArchived
	22: 1, // Deleted
	23: 3, // Reacted
	24: 1, // Read
}

func TestI3ReleasedKindsKeepTheirFields(t *testing.T) {
	t.Parallel()
	for kind, want := range releasedFields {
		payload := reflect.TypeOf(engine.NewPayload(kind)).Elem()
		if got := payload.NumField(); got != want {
			t.Errorf("%s has %d fields, and had %d when it was released: make a new kind of event for what is new", payload.Name(), got, want)
		}
	}
}
