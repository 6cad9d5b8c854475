package nemesis

import (
	"testing"
	"time"

	"github.com/klatch-chat/klatch/engine/client"
)

// Node 0 has acknowledged the deletion of ID4.
func TestCheckDeletedText(t *testing.T) {
	for _, c := range []struct {
		name, typ, body string
		node            int
		after           time.Duration // from the acknowledgement to the connection
		want            int
	}{
		{"the post", client.TypeMessage, "fourth", 0, time.Second, 1},
		{"an edit", client.TypeMessageEdited, "fourth", 0, time.Second, 1},
		{"no text", client.TypeMessage, "", 0, time.Second, 0},
		{"an earlier connection", client.TypeMessage, "fourth", 0, -time.Second, 0},
		{"another node", client.TypeMessage, "fourth", 1, time.Second, 0},
	} {
		s := newStory()
		s.h.Sessions[1].Told = []Told{
			{Type: client.TypeReady, Flag: true, node: c.node, dialed: s.remove.End + c.after},
			{Type: c.typ, Room: hall, ID: "ID4", Body: hash(c.body)},
		}
		if v := Check(&s.h, &s.a); v.Crimes[deletedText] != c.want {
			t.Errorf("%s: found %v, want %d: %q", c.name, v.Guilty(), c.want, v.Details)
		}
	}
}
