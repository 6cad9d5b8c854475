package engine_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/klatch-chat/klatch/engine"
)

func TestMentionOfChannel(t *testing.T) {
	t.Parallel()
	n := openNode(t)
	ann, channel := n.AddUser("ann"), n.AddUser("channel")
	without, with := n.AddRoom("without", ann), n.AddRoom("with", ann, channel)
	member := []engine.ID{channel.User}
	for _, c := range []struct {
		room     engine.ID
		body     string
		everyone bool
		mentions []engine.ID
	}{
		{without, "lunch, @Channel!", true, nil},
		{without, "`@channel` @channels", false, nil},
		{with, "@channel @channel", true, member},
		{with, "@room @channel", true, member},
	} {
		if m := n.AddPost(ann, c.room, c.body); m.Everyone != c.everyone || !slices.Equal(m.Mentions, c.mentions) {
			t.Errorf("%q mentions %v, everyone: %v", c.body, m.Mentions, m.Everyone)
		}
	}
}

// Many names are filtered together first, which must not change who is mentioned, or in what order.
func TestMentionsAmongUnknownNames(t *testing.T) {
	t.Parallel()
	n := openNode(t)
	ann, anne, zoe := n.AddUser("ann"), n.AddUser("anne"), n.AddUser("zoe")
	n.AddUser("outsider")
	room := n.AddRoom("room-1", ann, anne, zoe)
	body := "@zoe @an @outsider @ann~00000 @anne @zzz @channel @Ann @zoe"
	for i := range 900 {
		body += fmt.Sprintf(" @%c%d", 'a'+i%26, i)
	}
	m := n.AddPost(ann, room, body)
	if want := []engine.ID{zoe.User, anne.User, ann.User}; !m.Everyone || !slices.Equal(m.Mentions, want) {
		t.Errorf("mentions %v, want %v; everyone: %v", m.Mentions, want, m.Everyone)
	}
}
