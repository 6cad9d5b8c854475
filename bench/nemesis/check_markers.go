package nemesis

import "fmt"

// markers checks the read markers that nodes show, have in their logs, and have in their backups.
// One that got no ack may be lost. Nodes that disagree at the end are found by differing.
func (c *checker) markers() {
	sent := map[[2]string]bool{}
	for r, writes := range c.writes {
		if r.kind != Mark {
			continue
		}
		for _, w := range writes {
			sent[[2]string{c.markerKey(r), w.Value}] = true
		}
	}
	wasSent := func(where, key, id string) {
		if id != "" && !sent[[2]string{key, id}] {
			c.v.charge(Invented, "%s has the marker %s at %s, which nobody sent", where, key, id)
		}
	}
	allSent := func(where string, marks map[string]string) {
		for key, id := range marks {
			wasSent(where, key, id)
		}
	}
	for _, o := range c.h.Ops {
		if o.Kind == Read && o.Outcome == Done && o.Of != nil && o.Of.Kind == Mark && o.Saw != missing {
			wasSent(fmt.Sprintf("node %d at %s", o.Node, o.Start), c.markerKey(registerOf(o.Of)), o.Saw)
		}
	}
	for _, n := range c.a.Nodes {
		allSent(fmt.Sprintf("node %d", n.Node), n.Marks)
	}
	for _, v := range c.a.markers {
		allSent(fmt.Sprintf("node %d", v.node), v.shown)
		for key, ids := range v.logged {
			for _, id := range ids {
				wasSent(fmt.Sprintf("the log of node %d", v.node), key, id)
			}
			if v.shown[key] < v.stored(key) {
				c.v.charge(Lost, "node %d has stored the marker %s at %s, and shows it at %q", v.node, key, v.stored(key), v.shown[key])
			}
		}
	}
	for _, b := range c.h.backups {
		if b.restored != nil {
			allSent(fmt.Sprintf("the backup at %s", b.start), b.restored.Marks)
			c.markersOfBackup(b)
		}
	}
}

// markersOfBackup checks that the markers in a backup, which were stored then, did not move back.
// They may be lost with a disk: storing a marker without an ack waits for no peer.
func (c *checker) markersOfBackup(b backup) {
	for _, v := range c.a.markers {
		for key, id := range b.restored.Marks {
			if !c.wiped && !b.quiet && v.stored(key) < id {
				c.v.charge(Lost, "the backup at %s has the marker %s at %s, and node %d has stored %q", b.start, key, id, v.node, v.stored(key))
			}
		}
	}
}

func (c *checker) markerKey(r register) string { return r.subject + "/" + c.h.Users[r.client] }

// mark checks that every node shows, and has stored, a marker at or after each one that is done.
func (c *checker) mark(r register, writes []*Op) {
	key := c.markerKey(r)
	for _, w := range writes {
		if w.Outcome != Done {
			continue
		}
		for _, n := range c.a.Nodes {
			if n.Marks[key] < w.Value {
				c.lost(w, "node %d has the marker at %s", n.Node, n.Marks[key])
				return
			}
		}
		for _, v := range c.a.markers {
			if w.End <= v.start && v.stored(key) < w.Value {
				c.lost(w, "node %d has stored the marker at %q", v.node, v.stored(key))
				return
			}
		}
	}
}
