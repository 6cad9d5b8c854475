package node

import (
	"fmt"
	"net/http"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/rooms"
	"github.com/klatch-chat/klatch/internal/testenv"
)

// No write works for each member of a room, or for each old thread. Two stores have the same present, but one has
// four times the members and four times the past. Every write must cost the same in both, together with whatever
// the node does in the minute after it.
var (
	costFew  = costSize{rooms: 20, messages: 4_000, members: 1_250, days: costYoung}
	costMany = costSize{rooms: 20, messages: 4_000, members: 5_000, days: costOld}
)

const (
	costLater    = time.Minute
	costAttempts = 4
	// costMoreBytes is how much more a write may add to the write-ahead log in the large store: a few keys.
	costMoreBytes = 2 << 10
)

// growingWrites are the rows that cost more in the large store, and why.
var growingWrites = map[string]string{
	"adminUpdateRoom, archive the hall": costWhyArchive,
	"adminUpdateRoom, reopen the hall":  costWhyArchive,
}

const costWhyArchive = "the room moves in each member's index of rooms; only administrators can do that"

// costDirectThreads is the number of threads in the direct room of Bob and Dave, in the old store.
const costDirectThreads = 2_000

// fillThreads adds a direct room with many threads. The hall gets old threads with @room, and one in which every
// member has replied.
func (w *costWorld) fillThreads(f *costFill) {
	if w.size.days == 0 {
		return
	}
	bob, dave := w.id["bob"], w.id["dave"]
	w.direct, _ = rooms.DirectRoomID([]engine.ID{bob, dave})
	members := []engine.MemberRole{{User: bob, Role: engine.RoleMember}, {User: dave, Role: engine.RoleMember}}
	f.add(engine.KindRoomCreated, w.direct, bob, &engine.RoomCreated{Private: true, Direct: true, Members: members})
	for range costDirectThreads * w.size.days / costOld {
		root := f.add(engine.KindPosted, w.direct, bob, &engine.Posted{Body: "a question"})
		f.add(engine.KindPosted, w.direct, dave, &engine.Posted{Body: "an answer", ReplyTo: root})
	}
	for range w.size.days {
		root := f.add(engine.KindPosted, w.hall, costUser(0), &engine.Posted{Body: "news"})
		f.add(engine.KindPosted, w.hall, costUser(0), &engine.Posted{Body: "@room", ReplyTo: root, Everyone: true})
	}
	w.debate = f.add(engine.KindPosted, w.hall, bob, &engine.Posted{Body: "say hello"})
	for i := range w.size.members {
		f.add(engine.KindPosted, w.hall, costUser(i), &engine.Posted{Body: "hello", ReplyTo: w.debate, ThreadOnly: true})
	}
}

// directWrites are the writes in a direct room with many threads.
func (w *costWorld) directWrites() []costRow {
	const what = "a direct room with many threads"
	room := "/rooms/" + w.direct.String()
	open := w.call("openDirectRoom", what, http.StatusOK, "POST", costPath("/rooms/direct"), func(int) any {
		return costBody{"users": []string{"dave"}}
	})
	leave := w.call("leaveRoom", what, http.StatusNoContent, "POST", costPath(room+"/leave"), nil)
	post := w.call("postMessage", what, http.StatusCreated, "POST", costPath(room+"/messages"), func(int) any {
		return costBody{"body": "hello"}
	})
	return []costRow{leave.after(open), open.after(leave.after(open)), post}
}

// hallWrites are the writes in the room of many members, and in its large threads.
func (w *costWorld) hallWrites() []costRow {
	const messages = "/rooms/hall/messages"
	post := func(name string, body costBody) costCall {
		return costCall{method: "POST", path: messages, token: w.token[name], body: body, status: http.StatusCreated}
	}
	posted := func(n *costNode, name string, body costBody) engine.ID {
		var m engine.Message
		n.decode(post(name, body), &m)
		return m.ID
	}
	aside := func(root engine.ID, text string) costBody {
		return costBody{"body": text, "reply_to": root, "thread_only": true}
	}
	inNewThread := func(n *costNode, text string) costBody {
		return aside(posted(n, "bob", costBody{"body": "news"}), text)
	}
	on := func(method string, message engine.ID, rest string, status int, body any) costCall {
		return costCall{method: method, path: messages + "/" + message.String() + rest, token: w.token["bob"], body: body, status: status}
	}
	row := func(op, what string, ask func(n *costNode) costCall) costRow {
		return costRow{op: op, what: what, ask: func(n *costNode, _ int) costCall { return ask(n) }}
	}
	member := func(i int) string { return "/rooms/hall/members/" + costNamed(400)(i) }
	role := func(name string) func(int) any { return func(int) any { return costBody{"role": name} } }
	remove := w.call("removeMember", "of the hall", http.StatusNoContent, "DELETE", member, nil)
	add := w.call("setMember", "who returns to the hall", http.StatusNoContent, "PUT", member, role("member"))
	archive := func(what string, archived bool) costRow {
		r := w.rootCall("adminUpdateRoom", http.StatusOK, "PATCH", costPath("/rooms/hall"), func(int) any { return costBody{"archived": archived} })
		r.what = what
		return r
	}
	return []costRow{
		row("postMessage", "@room in the hall", func(*costNode) costCall { return post("bob", costBody{"body": "@room"}) }),
		row("postMessage", "@room in a reply", func(n *costNode) costCall { return post("bob", inNewThread(n, "@room")) }),
		row("editMessage", "that adds @room to a reply", func(n *costNode) costCall {
			return on("PATCH", posted(n, "bob", inNewThread(n, "look")), "", http.StatusOK, costBody{"body": "@room"})
		}),
		row("deleteMessage", "a reply with @room", func(n *costNode) costCall {
			return on("DELETE", posted(n, "bob", inNewThread(n, "@room")), "", http.StatusNoContent, nil)
		}),
		row("postMessage", "in a thread of all members", func(*costNode) costCall { return post("bob", aside(w.debate, "thanks")) }),
		row("deleteMessage", "in a thread of all members", func(n *costNode) costCall {
			return on("DELETE", posted(n, "bob", aside(w.debate, "oops")), "", http.StatusNoContent, nil)
		}),
		row("readThread", "of all members", func(n *costNode) costCall {
			return on("PUT", posted(n, "bob", aside(w.debate, "well")), "/read", http.StatusNoContent, nil)
		}),
		row("unfollowThread", "of all members", func(n *costNode) costCall {
			n.do(on("PUT", w.debate, "/follow", http.StatusNoContent, nil))
			return on("DELETE", w.debate, "/follow", http.StatusNoContent, nil)
		}),
		w.call("setMember", "another role in the hall", http.StatusNoContent, "PUT", member, role("moderator")),
		remove.after(add),
		add.after(remove.after(add)),
		w.call("updateRoom", "the hall's topic", http.StatusOK, "PATCH", costPath("/rooms/hall"), func(i int) any {
			return costBody{"topic": fmt.Sprint("topic ", i)}
		}),
		archive("archive the hall", true).after(archive("", false)),
		archive("reopen the hall", false).after(archive("", true)),
	}
}

// writeCost is what a write and its aftermath have cost, by Pebble's own counters.
type writeCost struct {
	bytes  uint64 // of the write-ahead log
	keys   uint64 // seeks and steps
	blocks uint64 // also those of the committer's look-ups, which keys lacks
}

func (c writeCost) String() string {
	return fmt.Sprintf("%d bytes written, %d keys and %d blocks read", c.bytes, c.keys, c.blocks)
}

func (c writeCost) exceeds(small writeCost) bool {
	return c.bytes > small.bytes+costMoreBytes || c.keys > 2*small.keys+costAging || c.blocks > 2*small.blocks+2*costAging
}

// measureWrite makes a write, and waits for what follows it.
func (n *costNode) measureWrite(r costRow, attempt int) writeCost {
	n.t.Helper()
	call := r.ask(n, attempt)
	synctest.Wait()
	before := n.store.Metrics()
	n.do(call)
	time.Sleep(costLater)
	after := n.store.Metrics()
	if after.LogWritten < before.LogWritten { // Pebble's counter can fall when it flushes a very large batch
		return n.measureWrite(r, attempt+costAttempts)
	}
	return writeCost{
		bytes:  after.LogWritten - before.LogWritten,
		keys:   after.Seeks + after.Steps - before.Seeks - before.Steps,
		blocks: uint64(after.BlocksRead - before.BlocksRead),
	}
}

func newWritingNode(t *testing.T, size costSize) (*costNode, []costRow) {
	w := newCostWorld(t, costDisk{fs: vfs.NewMem(), memory: "8MiB", dir: "data"}, size)
	return w.disk.open(t), slices.Concat(w.directWrites(), w.hallWrites(), w.writes())
}

func TestWriteCosts(t *testing.T) {
	testenv.Long(t, "fills two stores with thousands of members")
	sequential(t)
	synctest.Test(t, func(t *testing.T) {
		small, smallRows := newWritingNode(t, costFew)
		large, rows := newWritingNode(t, costMany)
		for i, r := range rows {
			if costsPast[r.op] {
				continue
			}
			// Caches and compactions differ between the nodes, so a difference counts only if it recurs.
			var few, many writeCost
			for attempt := range costAttempts {
				few = small.measureWrite(smallRows[i], attempt)
				many = large.measureWrite(r, attempt)
				if !many.exceeds(few) {
					break
				}
			}
			t.Logf("%s: %v", r.name(), many)
			why, expected := growingWrites[r.name()]
			if many.exceeds(few) && !expected {
				t.Errorf("%s: %v in the large store, but %v in the small one", r.name(), many, few)
			}
			if !many.exceeds(few) && expected {
				t.Errorf("%s no longer grows (%s): remove it from growingWrites", r.name(), why)
			}
		}
	})
}
