package storage

import (
	"bytes"
	"errors"
	"fmt"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/klatch-chat/klatch/engine"
)

// expire removes a room's messages up to a stamp as the engine does, and returns how many.
func (c *scribe) expire(room engine.ID, before engine.Stamp) (removed int) {
	for more := true; more; {
		c.commit()
		step, err := c.s.NextExpiry(room, engine.MakeID(before, 0), 64)
		noError(c.t, err)
		if more, removed = step.More, removed+step.Messages; step.Messages > 0 {
			c.add(engine.KindExpired, room, engine.ID{}, &step.Expired)
		}
	}
	c.commit()
	return removed
}

func (c *scribe) readThread(root, reply engine.ID) *engine.RecordSet {
	p := &engine.RecordSet{Type: engine.RecordThreadRead, Key: lobby.String() + "/" + root.String(), Value: `"` + reply.String() + `"`}
	c.add(engine.KindRecordSet, engine.ID{}, ann, p)
	return p
}

func TestThreadMarkerGoesWithItsReply(t *testing.T) {
	t.Parallel()
	c := newScribe(t, vfs.NewMem())
	c.add(engine.KindRoomCreated, lobby, ann, &engine.RoomCreated{Name: "lobby"})
	root := c.post(lobby, &engine.Posted{Body: "why?"})
	first, second := c.post(lobby, &engine.Posted{ReplyTo: root}), c.post(lobby, &engine.Posted{ReplyTo: root})
	marker := c.readThread(root, second)
	c.expire(lobby, second.Stamp())
	c.erase()
	if _, err := c.s.Record(ann, engine.ID{}, marker.Type, marker.Key); err != nil {
		t.Errorf("while its reply is there: %v", err)
	}
	c.expire(lobby, c.stamp)
	order := engine.MakeID(c.stamp, 7)
	c.readThread(root, first) // it loses, and the order does not cover it
	c.commit()
	_, err := c.s.Erase(t.Context(), order, nil)
	noError(t, err)
	_, err = c.s.Record(ann, engine.ID{}, marker.Type, marker.Key)
	if r := runCheck(t, c.s); !errors.Is(err, engine.ErrNotFound) || !r.OK() {
		t.Errorf("afterwards: %v, %+v", err, r.Findings)
	}
}

// Nothing is left of a period's messages, threads, reactions and read markers, in views or log.
func TestExpiryGivesKeysBack(t *testing.T) {
	t.Parallel()
	c := newScribe(t, vfs.NewMem())
	c.add(engine.KindRoomCreated, lobby, ann, &engine.RoomCreated{Name: "lobby"})
	keys := func() (n int) {
		noError(t, c.s.scan(nil, func(key, []byte) error { n++; return nil }))
		return n
	}
	var counts []int
	for period := range 3 {
		word := fmt.Sprint("zqperiod", string(rune('a'+period)))
		for i := range 15 {
			root := c.post(lobby, &engine.Posted{Body: word, Nonce: fmt.Sprint(period, i), Mentions: []engine.ID{gone}})
			c.add(engine.KindAttached, lobby, ann, &engine.Attached{Message: root, Files: []engine.StoredFile{{Hash: engine.FileHash{1}, Size: 5}}})
			reply := c.add(engine.KindPosted, lobby, gone, &engine.Posted{Body: word, ReplyTo: root, ThreadOnly: i%2 == 0})
			c.readThread(root, reply)
			c.add(engine.KindEdited, lobby, ann, &engine.Edited{Message: root, Body: word})
			c.add(engine.KindReacted, lobby, gone, &engine.Reacted{Message: root, Emoji: "x"})
			c.add(engine.KindRecordSet, lobby, engine.ID{}, &engine.RecordSet{Type: "pin", Message: root, Value: word})
			c.add(engine.KindRead, lobby, gone, &engine.Read{Message: root})
		}
		c.commit()
		if n, size, err := c.s.CountBefore(t.Context(), lobby, c.stamp.Time()); n != 30 || size != 75 || err != nil {
			t.Errorf("%d messages with %d bytes would go: %v", n, size, err)
		}
		if removed := c.expire(lobby, c.stamp-30<<16-3<<16) + c.expire(lobby, c.stamp); removed != 30 {
			t.Errorf("%d messages have expired", removed)
		}
		if file := exportOf(t, c.s, ExportOptions{}); bytes.Contains(file, []byte(word)) {
			t.Errorf("an export has expired text:\n%s", file)
		}
		c.erase()
		c.wantGone(word)
		counts = append(counts, keys())
	}
	if r := runCheck(t, c.s); !r.OK() || counts[2] != counts[0] {
		t.Errorf("keys after each period: %v; %+v", counts, r.Findings)
	}
}

// A run of skipped events does not hide the loss of the entry before it.
func TestCheckFindsAGapBeforeSkippedEvents(t *testing.T) {
	t.Parallel()
	c := newScribe(t, vfs.NewMem())
	c.add(engine.KindRoomCreated, lobby, ann, &engine.RoomCreated{Name: "lobby"})
	c.add(engine.KindNodeKey, engine.ID{}, engine.ID{}, &engine.NodeKey{})
	c.chatter()
	c.expire(lobby, c.stamp+1)
	c.erase()
	noError(t, c.s.db.Delete(logKey(7, 2), nil))
	if r := runCheck(t, c.s); r.Counts[CodeLogGap] != 1 {
		t.Errorf("findings: %+v", r.Findings)
	}
	for _, err := range c.s.Events(7, 1, 5) {
		if !errors.Is(err, errLogGap) {
			t.Errorf("reading the log: %v", err)
		}
	}
}
