package storage

import (
	"reflect"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/klatch-chat/klatch/engine"
)

// Every page of a collapsed timeline has the expired roots of live replies, as the messages expire one by one.
func TestExpiredRootsHavePlaceholders(t *testing.T) {
	t.Parallel()
	s := openMem(t, vfs.NewMem())
	defer s.Close()
	w := newWriter(t, s)
	room, author := engine.ID{1}, engine.ID{2}
	var ids []engine.ID
	lastReply := map[engine.ID]int{}
	parents := []int{-1, -1, -1, -1, 2, -1, 0, 3, 0, -1}
	for i, parent := range parents {
		p := &engine.Posted{Body: "text"}
		if parent >= 0 {
			p.ReplyTo, p.ThreadOnly, lastReply[ids[parent]] = ids[parent], true, i
		}
		e := w.event(engine.KindPosted, room, author, p)
		w.append(e)
		ids = append(ids, e.ID())
	}
	for first := range ids {
		w.append(w.event(engine.KindExpired, room, engine.ID{}, &engine.Expired{Before: ids[first]}))
		var want, got []engine.ID
		for i, id := range ids {
			if parents[i] < 0 && max(i, lastReply[id]) >= first {
				want = append(want, id)
			}
		}
		all := must(s.History(room, engine.Range{Collapsed: true}, author)).Items
		for _, m := range all {
			got = append(got, m.ID)
			if expired := m.ID.Compare(ids[first]) < 0; expired != (m.Deleted && m.Body == "" && m.User.IsZero() && m.Thread != nil) {
				t.Errorf("%d have expired: %+v", first, m)
			}
		}
		if !reflect.DeepEqual(got, want) {
			t.Fatalf("%d have expired: %v, want %v", first, got, want)
		}
		for limit := 1; limit < 6; limit++ {
			checkCollapsed(t, s, room, limit, author)
			for _, id := range ids {
				for _, r := range []engine.Range{{Before: id}, {After: id}, {Around: id}} {
					r.Limit, r.Collapsed = limit, true
					if page, want := must(s.History(room, r, author)), pageOf(all, r); !reflect.DeepEqual(page, want) {
						t.Fatalf("%d have expired, %+v: %+v, want %+v", first, r, page, want)
					}
				}
			}
		}
	}
}
