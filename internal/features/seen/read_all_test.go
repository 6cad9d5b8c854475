package seen_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/seen"
	"github.com/klatch-chat/klatch/internal/testenv/enginetest"
)

func TestReadConversations(t *testing.T) {
	x := enginetest.NewTeam(t, seen.Feature)
	room := x.AddRoom("coffee", x.Ann, x.Bob)
	root, foreign := x.AddPost(x.Ann, room, "root"), x.AddPost(x.Bob, x.AddRoom("other", x.Bob), "not for ann")
	reply, _, err := x.Post(t.Context(), x.Bob, engine.NewMessage{Room: room, Body: "reply", ReplyTo: root.ID, ThreadOnly: true})
	x.Must(err)
	read := x.AddPost(x.Bob, room, "read")
	x.AddPost(x.Bob, room, "later")
	item := func(m engine.Message) string {
		return fmt.Sprintf(`{"room":"%s","id":"%s","thread":%t}`, m.Room, m.ID, m.ThreadOnly)
	}
	x.Do(enginetest.As(x.Ann), "readConversations", `{"items":[`+item(foreign)+","+item(read)+","+item(reply)+"]}")
	marker, err1 := x.ReadMarker(room, x.Ann.User)
	outside, err2 := x.ReadMarker(foreign.Room, x.Ann.User)
	thread, err3 := x.ThreadState(x.Ann, room, root.ID)
	x.Must(engine.FirstError(err1, err2, err3))
	if marker != read.ID || !outside.IsZero() || thread.LastRead != reply.ID {
		t.Errorf("the markers are %s, %s and %s: want %s, none and %s", marker, outside, thread.LastRead, read.ID, reply.ID)
	}
	x.Refused(enginetest.As(x.Ann), "readConversations", `{"items":[`+strings.Repeat(item(read)+",", 500)+item(read)+"]}", engine.CodeInvalidField)
}
