package node

import (
	"fmt"
	"slices"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/testenv"
)

// No operation walks the past. Two stores have the same present, but in one of them the accounts that call, and the
// room that they call about, have a much longer past. Every row must cost the same in both.
const (
	costYoung = 150 // days: enough to fill a page, and a count of unread messages
	costOld   = 600
	// costAging is how many more keys a row may read in the old store. One for every other day is too much.
	costAging = 150
)

// costsPast are the operations that search the past for a user's messages. TestQueryCosts bounds each call.
var costsPast = map[string]bool{"adminListMessages": true, "adminPurge": true, "adminBanAndPurge": true, "adminPurgeNewcomers": true}

// fillPast adds days on which everything was read, ended or taken back.
func (w *costWorld) fillPast(f *costFill) {
	room, callers := w.rooms[0], []engine.ID{w.id["ann"], w.id["bob"], w.id["root"]}
	record := func(room, user engine.ID, p engine.RecordSet) { f.add(engine.KindRecordSet, room, user, &p) }
	undone := func(room, user engine.ID, p engine.RecordSet) {
		record(room, user, p)
		p.Value = ""
		record(room, user, p)
	}
	for day := range w.size.days {
		other, former := costUser(1000+day), costID(7, day)
		f.add(engine.KindMemberSet, room, other, &engine.MemberSet{Role: engine.RoleMember})
		f.add(engine.KindRoomCreated, former, other, &engine.RoomCreated{Name: fmt.Sprint("the-project-", day), Private: true})
		left := f.add(engine.KindPosted, former, other, &engine.Posted{Body: "welcome", Mentions: callers})
		f.add(engine.KindPosted, former, other, &engine.Posted{Body: "never read", ReplyTo: left, ThreadOnly: true, Mentions: callers})
		root := f.add(engine.KindPosted, room, callers[day%2], &engine.Posted{Body: "Tea?\n- yes\n- no", Data: `{"klatch":{"poll":"single"}}`, Everyone: true, Nonce: fmt.Sprint(day)})
		reply := f.add(engine.KindPosted, room, other, &engine.Posted{Body: "an answer", ReplyTo: root, ThreadOnly: true, Mentions: callers})
		mistake := f.add(engine.KindPosted, room, other, &engine.Posted{Body: "a mistake", Mentions: callers})
		f.add(engine.KindDeleted, room, other, &engine.Deleted{Message: mistake})
		undone(room, engine.ID{}, engine.RecordSet{Type: "message.pin", Message: root, Value: "{}"})
		thread := room.String() + "/" + root.String()
		for _, user := range callers {
			w.react(f, room, root, user)
			record(room, engine.ID{}, engine.RecordSet{Type: "message.poll", Message: root, Key: user.String(), Value: "{}"})
			record(engine.ID{}, user, engine.RecordSet{Type: engine.RecordThreadFollow, Key: thread, Value: "true"})
			record(engine.ID{}, user, engine.RecordSet{Type: engine.RecordThreadRead, Key: thread, Value: `"` + reply.String() + `"`})
			record(engine.ID{}, user, engine.RecordSet{Type: "notify.muted", Key: former.String(), Value: "true"})
			undone(engine.ID{}, user, engine.RecordSet{Type: "user.saved", Key: root.String(), Value: "{}"})
			undone(engine.ID{}, user, engine.RecordSet{Type: "seen.conversation", Key: thread, Value: "{}"})
			f.add(engine.KindRead, room, user, &engine.Read{Message: mistake})
			f.add(engine.KindMemberSet, former, user, &engine.MemberSet{Role: engine.RoleMember})
			f.add(engine.KindMemberSet, former, user, &engine.MemberSet{})
		}
		f.add(engine.KindMemberSet, room, other, &engine.MemberSet{})
	}
}

// fillCrowds adds threads that concern many, 1,000 of each kind in the old store. Carol has read those with many
// participants, and follows every other one. Dave has read those with @room.
func (w *costWorld) fillCrowds(f *costFill) {
	if w.size.days == 0 {
		return
	}
	crowd := []engine.ID{w.id["carol"]}
	for i := range 65 {
		crowd = append(crowd, costID(9, i))
	}
	for i, p := range []engine.Posted{{Mentions: crowd}, {Everyone: true}} {
		room, user := costID(8, i), w.id[[]string{"carol", "dave"}[i]]
		f.add(engine.KindRoomCreated, room, user, &engine.RoomCreated{Name: fmt.Sprint("crowds-", i), Private: true, Members: []engine.MemberRole{{User: user, Role: engine.RoleOwner}}})
		for j := range 1000 * w.size.days / costOld {
			p.Body, p.ThreadOnly, p.ReplyTo = "look", true, f.add(engine.KindPosted, room, crowd[1], &engine.Posted{Body: "news"})
			thread, reply := room.String()+"/"+p.ReplyTo.String(), f.add(engine.KindPosted, room, crowd[1], new(p))
			f.add(engine.KindRecordSet, engine.ID{}, user, &engine.RecordSet{Type: engine.RecordThreadRead, Key: thread, Value: `"` + reply.String() + `"`})
			if j%2 == 0 {
				f.add(engine.KindRecordSet, engine.ID{}, user, &engine.RecordSet{Type: engine.RecordThreadFollow, Key: thread, Value: "false"})
			}
		}
	}
}

// fillLeft adds a room that Carol has left, with her newest activity: in the old store 1,200 mentions, and as
// many threads that she has read.
func (w *costWorld) fillLeft(f *costFill) {
	if w.size.days == 0 {
		return
	}
	room, carol := costID(8, 2), w.id["carol"]
	f.add(engine.KindRoomCreated, room, carol, &engine.RoomCreated{Name: "left", Private: true, Members: []engine.MemberRole{{User: carol, Role: engine.RoleMember}}})
	for range 2 * w.size.days {
		root := f.add(engine.KindPosted, room, costUser(0), &engine.Posted{Body: "@carol", Mentions: []engine.ID{carol}})
		f.add(engine.KindPosted, room, carol, &engine.Posted{Body: "yes?", ReplyTo: root, ThreadOnly: true})
	}
	f.add(engine.KindMemberSet, room, carol, &engine.MemberSet{})
}

// pasts are the reads of the old room and its members that no other row makes.
func (w *costWorld) pasts() []costRow {
	room := "/rooms/" + w.rooms[0].String()
	return []costRow{
		w.getAs("bob", "getActivity", "of threads that were read", "/activity?limit=50"),
		w.getAs("carol", "getActivity", "of crowded threads that were read, and a room that was left", "/activity?limit=50"),
		w.getAs("dave", "getActivity", "of a room with old @room threads", "/activity?limit=50"),
		w.get("listMembers", "of a room that many have left", room+"/members"),
		w.get("listMessages", "collapsed, with details", room+"/messages?collapsed=true&details=true"),
	}
}

// agedNode is a node with some days of past, and the rows for it.
type agedNode struct {
	*costNode
	disk costDisk
	rows []costRow
}

func newAgedNode(t *testing.T, days int) *agedNode {
	size := costLarge
	size.days = days
	w := newCostWorld(t, costDisk{fs: vfs.NewMem(), memory: "8MiB", dir: "data"}, size)
	return &agedNode{w.disk.open(t), w.disk, slices.Concat(w.gets(), w.pasts(), w.writes())}
}

// costOf calls a row. Each attempt after the first starts with empty caches.
func (n *agedNode) costOf(row, attempt int) cost {
	if attempt > 0 {
		n.shut()
		n.costNode = n.disk.open(n.t)
	}
	call := n.rows[row].ask(n.costNode, attempt)
	n.rest(2)
	return n.measure(call)
}

func TestQueryCostsByAge(t *testing.T) {
	testenv.Long(t, "fills two stores with thousands of members")
	sequential(t)
	young, old := newAgedNode(t, costYoung), newAgedNode(t, costOld)
	for i, r := range old.rows {
		// The nodes may have cached different things, so a difference counts only if it outlasts restarts.
		// A first request for the activity also passes the large threads that are new to its user.
		for attempt := 0; !costsPast[r.op]; attempt++ {
			// Look-ups vary most: a request repeats them until the cache has taken their results.
			y, o := young.costOf(i, attempt), old.costOf(i, attempt)
			if o.steps <= y.steps+y.steps/10+costAging && o.seeks <= 2*y.seeks+costAging {
				break
			}
			if attempt == 3 {
				t.Errorf("%s: %d seeks and %d steps after %d days, but %d and %d after %d", r.name(), o.seeks, o.steps, costOld, y.seeks, y.steps, costYoung)
				break
			}
		}
	}
}
