package storage

import (
	"reflect"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/klatch-chat/klatch/engine"
)

// TestPageIsOfOneInstant commits while a page is being read. The page must not count a reply that it lacks.
func TestPageIsOfOneInstant(t *testing.T) {
	t.Parallel()
	c, room := newScribe(t, vfs.NewMem()), engine.ID{1}
	c.add(engine.KindRoomCreated, room, ann, &engine.RoomCreated{Name: "tea"})
	root, other := c.post(room, &engine.Posted{Body: "root"}), c.post(room, &engine.Posted{Body: "other"})
	c.post(room, &engine.Posted{Body: "reply", ReplyTo: root})
	c.commit()
	want := must(c.s.History(room, engine.Range{}, ann))

	it := must(c.s.messages(room))
	c.post(room, &engine.Posted{Body: "second reply", ReplyTo: root})
	c.post(room, &engine.Posted{Body: "first reply", ReplyTo: other})
	c.add(engine.KindRecordSet, room, ann, &engine.RecordSet{Type: engine.RecordMessageData, Message: other, Value: "1"})
	c.commit()
	got, err := c.s.page(&timeline{it: it, room: room}, instant{it}, engine.Range{}, ann)
	noError(t, done(it, err))
	if !reflect.DeepEqual(got, want) {
		t.Errorf("the page is %+v, want %+v", got, want)
	}
	if now := must(c.s.Message(room, other, ann)); now.Thread == nil || string(now.Data) != "1" {
		t.Errorf("afterwards the message is %+v", now)
	}
}
