package storage

import (
	"testing"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/klatch-chat/klatch/engine"
)

// TestJoinIsSeenWhole reads as a request does while the batch of a join is being synced. A list that has the
// room must not come with the members and the unread count from before.
func TestJoinIsSeenWhole(t *testing.T) {
	t.Parallel()
	c, room, goer := newScribe(t, vfs.NewMem()), engine.ID{1}, engine.ID{2}
	c.add(engine.KindRoomCreated, room, ann, &engine.RoomCreated{Name: "tea"})
	last := c.post(room, &engine.Posted{Body: "before"})
	c.commit()
	must(c.s.Room(room))
	must(c.s.Unread(room, goer))
	c.s.cache.wait()

	c.add(engine.KindMemberSet, room, goer, &engine.MemberSet{Role: engine.RoleMember})
	c.add(engine.KindRead, room, goer, &engine.Read{Message: last})
	tx := c.tx.(*Tx)
	defer tx.Discard()
	noError(t, tx.seal())
	defer tx.announce()()
	noError(t, c.s.db.Apply(tx.batch, pebble.NoSync))

	rooms, r, unread := must(c.s.RoomsOf(goer, engine.ID{}, 10)), must(c.s.Room(room)), must(c.s.Unread(room, goer))
	if len(rooms) != 1 || r.Members != 1 || unread.Messages != 0 {
		t.Errorf("in %v, which has %d members and %d unread messages", rooms, r.Members, unread.Messages)
	}
}

// TestThreadMarkerIsSeenWhole: a client that finds a thread's new marker in its activity does not ask again. So
// the mentions in that response must not be judged by the cached, older marker.
func TestThreadMarkerIsSeenWhole(t *testing.T) {
	t.Parallel()
	c, room := newScribe(t, vfs.NewMem()), engine.ID{1}
	root := c.post(room, &engine.Posted{Body: "root"})
	reply := c.post(room, &engine.Posted{Body: "reply", ReplyTo: root})
	c.commit()
	marker := engine.RecordSet{Type: engine.RecordThreadRead, Key: room.String() + "/" + root.String(), Value: `"` + reply.String() + `"`}
	if _, err := c.s.Record(ann, engine.ID{}, marker.Type, marker.Key); err == nil {
		t.Fatal("the thread has a marker already")
	}

	c.add(engine.KindRecordSet, engine.ID{}, ann, &marker)
	tx := c.tx.(*Tx)
	defer tx.Discard()
	noError(t, tx.seal())
	defer tx.announce()()
	noError(t, c.s.db.Apply(tx.batch, pebble.NoSync))

	if got, err := c.s.Record(ann, engine.ID{}, marker.Type, marker.Key); got.Value != marker.Value {
		t.Errorf("the marker is %q, %v", got.Value, err)
	}
}
