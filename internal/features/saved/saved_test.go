package saved_test

import (
	"fmt"
	"testing"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/features/moderation"
	"github.com/klatch-chat/klatch/internal/features/saved"
	"github.com/klatch-chat/klatch/internal/testenv/enginetest"
)

func TestSavedMessages(t *testing.T) {
	x := enginetest.NewTeam(t, saved.Feature)
	for i := range 200 {
		x.Do(feature.Call{Who: x.Cyd, Message: x.AddPost(x.Ann, x.Tea, fmt.Sprint("recipe ", i)).ID}, "saveMessage", "")
	}
	x.Shows(enginetest.As(x.Cyd), "listSaved", "recipe 199", true)
	x.Shows(enginetest.As(x.Bob), "listSaved", "recipe", false)
	notes := x.IDIn(x.Do(enginetest.As(x.Cyd), "openNotes", ""))
	note := feature.Call{Who: x.Cyd, Room: notes, Message: x.AddPost(x.Cyd, notes, "milk").ID}
	x.Refused(note, "saveMessage", "", engine.CodeConflict)
	x.Do(enginetest.As(x.Ann), "updateRoom", `{"private":true}`)
	x.Shows(enginetest.As(x.Cyd), "listSaved", "recipe", false)
	x.Do(note, "saveMessage", "")
	x.Shows(enginetest.As(x.Cyd), "listSaved", "milk", true)
}

func TestNotesOpenAgain(t *testing.T) {
	x := enginetest.NewTeam(t, moderation.Feature, saved.Feature)
	first := x.IDIn(x.Do(enginetest.As(x.Ann), "openNotes", ""))
	x.Do(feature.Call{Who: x.Ann, Room: first}, "leaveRoom", "")
	x.Shows(enginetest.As(x.Ann), "openNotes", first.String(), true)
	x.AddPost(x.Ann, first, "back")
	x.Do(feature.Call{Who: x.Root, Room: first}, "adminDeleteRoom", "")
	second := x.IDIn(x.Do(enginetest.As(x.Ann), "openNotes", ""))
	x.AddPost(x.Ann, second, "anew")
	x.Shows(feature.Call{Who: x.Ann, Room: second}, "getRoomRights", `"alone":"notes"`, true)
}
