package nemesis

import (
	"maps"
	"strings"
)

// searched checks a search against the write that its position covers.
func (c *checker) searched(o *Op) {
	w := o.Of
	if o.Kind != search || o.Outcome != Done || !o.covers(w) || c.excused(w) || c.excused(w.post()) || c.replaced(w) {
		return
	}
	c.v.searches++
	if (o.Saw == missing) != (w.Kind == Delete) {
		c.v.charge(badSearch, "node %d found %s at %s, after the %s of message %s", o.Node, o.Saw, o.Start, w.Kind, w.Message)
	}
}

// indexed checks that a search for commonWord finds exactly the messages that have it.
func (c *checker) indexed(name string, n *NodeAnswers) {
	if n.found == nil {
		return
	}
	extra := maps.Clone(n.found)
	for _, list := range n.Rooms {
		for _, m := range list {
			if m.Deleted || !strings.HasPrefix(m.Body, commonWord) {
				continue
			}
			if delete(extra, m.ID); !n.found[m.ID] {
				c.v.charge(badSearch, "%s does not find message %s", name, m.ID)
			}
		}
	}
	for id := range extra {
		c.v.charge(badSearch, "%s finds message %s, which is deleted or does not match", name, id)
	}
}
