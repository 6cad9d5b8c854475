package core_test

import (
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
		{with, "@channel @channel", false, member},
		{with, "@room @channel", true, member},
	} {
		if m := n.AddPost(ann, c.room, c.body); m.Everyone != c.everyone || !slices.Equal(m.Mentions, c.mentions) {
			t.Errorf("%q mentions %v, everyone: %v", c.body, m.Mentions, m.Everyone)
		}
	}
}
