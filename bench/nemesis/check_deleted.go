package nemesis

import (
	"slices"

	"github.com/klatch-chat/klatch/engine/client"
)

// deletedText looks for text that a session received from a node which had acknowledged its deletion
// before the session connected. Of other nodes it is not known when they had the deletion.
func (c *checker) deletedText(s *Session) {
	deletions := map[string]*Op{}
	for _, o := range c.h.Ops {
		if m := c.messages[o.Message]; o.Kind == Delete && o.Outcome == Done && m != nil && m.Deleted {
			deletions[o.Message] = o
		}
	}
	var ready Told
	for _, t := range s.Told {
		if t.Type == client.TypeReady {
			ready = t
		}
		o := deletions[t.ID]
		if o == nil || o.Node != ready.node || o.End >= ready.dialed || t.Type != client.TypeMessage && t.Type != client.TypeMessageEdited {
			continue
		}
		// A node that has lost its disk lacks the deletion until the nodes agree again.
		if slices.ContainsFunc(c.h.Faults, func(f Struck) bool {
			return (f.Fault.wipes() || f.Fault.Trouble == Replace) && f.Start < t.At && f.Converged > ready.dialed
		}) {
			continue
		}
		if c.v.deletedReplays++; t.Body != hash("") {
			c.v.charge(deletedText, "client %d connected to node %d at %s and received the text of message %s, deleted there at %s", s.Client, o.Node, ready.dialed, t.ID, o.End)
		}
	}
}
