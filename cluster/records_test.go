package cluster

import (
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/klatch-chat/klatch/engine"
)

// Records, secret ones too, reach a node that was away and one that is new. A record that is set
// while another node deletes its message ends on all of them.
func TestRecordsInACluster(t *testing.T) {
	notes := engine.RecordType[string]{Name: "test.note", Secret: true}
	set := func(n *node, o engine.RecordOwner, value string) {
		t.Helper()
		if _, err := n.Update(t.Context(), func(u *engine.Update) error { return notes.Set(u, o, "", value) }); err != nil {
			t.Fatal(err)
		}
	}
	a := openNode(t, vfs.NewMem(), engine.DurableLocal)
	b := openNode(t, vfs.NewMem(), engine.DurableLocal, a)
	ann := a.AddUser("ann")
	room := engine.RecordOwner{Room: a.AddRoom("tea", ann)}
	m, _, err := a.Post(t.Context(), ann, engine.NewMessage{Room: room.Room, Body: "hi"})
	if err != nil {
		t.Fatal(err)
	}
	converge(t, a, b)

	b.Stop()
	set(a, engine.RecordOwner{Room: room.Room, Message: m.ID}, "of the message")
	set(a, room, "of the room")
	a.Stop()
	b = openNode(t, b.fs, engine.DurableLocal)
	if _, err := b.Delete(t.Context(), ann, room.Room, m.ID); err != nil {
		t.Fatal(err)
	}
	a = openNode(t, a.fs, engine.DurableLocal, b)
	c := openNode(t, vfs.NewMem(), engine.DurableLocal, b)
	converge(t, a, b, c)
	for i, n := range []*node{a, b, c} {
		if list, err := notes.List(n.store, room); err != nil || len(list) != 1 || list[0].Owner != room || list[0].Value != "of the room" {
			t.Errorf("node %d has %+v, %v", i, list, err)
		}
	}
}
