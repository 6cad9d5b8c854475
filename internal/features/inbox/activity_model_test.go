package inbox_test

import (
	"encoding/json"
	"flag"
	"fmt"
	"math/rand/v2"
	"reflect"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/inbox"
	"github.com/klatch-chat/klatch/internal/testenv/enginetest"
	"github.com/klatch-chat/klatch/storage"
)

var activitySeeds = flag.Uint64("activity.seeds", 4, "histories of TestActivityAgainstTheScan")

// history writes events as two other nodes and an import would, and delivers them in any order.
type history struct {
	*enginetest.Node
	t     testing.TB
	rng   *rand.Rand
	stamp engine.Stamp
	seqs  [3]uint64
	sent  [3][]*engine.Event // and not delivered yet

	crowds bool // many threads have @room, or too many participants

	users []*engine.Identity
	rooms []engine.ID // the first is direct
	posts []engine.Message
}

var origins = [3]engine.Origin{7, 9, 0x696d7074<<32 | 1}

func newHistory(t testing.TB, seed uint64, opts storage.Options) *history {
	h := &history{Node: enginetest.New(t, "", opts).Start(engine.Config{}), t: t, rng: rand.New(rand.NewPCG(seed, 1)), stamp: engine.StampAt(time.Now().Add(-time.Hour))}
	var members []engine.MemberRole
	for i := range 4 {
		h.users = append(h.users, h.AddUser(fmt.Sprint("user", i)))
		members = append(members, engine.MemberRole{User: h.users[i].User, Role: engine.RoleMember})
	}
	for i := range 3 {
		h.rooms = append(h.rooms, engine.ID{1, byte(i)})
		h.add(engine.KindRoomCreated, h.rooms[i], h.users[0].User, &engine.RoomCreated{Name: fmt.Sprint("room", i), Direct: i == 0, Members: members[:2+i]})
	}
	return h
}

func (h *history) chance(percent int) bool { return h.rng.IntN(100) < percent }

func (h *history) anyUser() engine.ID { return h.users[h.rng.IntN(len(h.users))].User }

func (h *history) add(kind engine.Kind, room, user engine.ID, payload any) engine.ID {
	o := h.rng.IntN(21) / 10
	data, err := h.Storage.EncodePayload(payload)
	h.Must(err)
	h.seqs[o]++
	h.stamp += 1 << 16
	e := &engine.Event{Origin: origins[o], Seq: h.seqs[o], Stamp: h.stamp, Kind: kind, Room: room, User: user, Data: data}
	h.sent[o] = append(h.sent[o], e)
	return e.ID()
}

// deliver applies the events of each origin with some probability.
func (h *history) deliver(percent int) {
	for _, o := range h.rng.Perm(len(origins)) {
		for due := h.chance(percent); due && len(h.sent[o]) > 0; {
			n := 1 + h.rng.IntN(min(500, len(h.sent[o])))
			h.Succeeds(h.Apply(h.t.Context(), h.sent[o][:n]))
			h.sent[o] = h.sent[o][n:]
		}
	}
}

func (h *history) post(room, user engine.ID, p engine.Posted) engine.ID {
	p.Body = "hello"
	id := h.add(engine.KindPosted, room, user, &p)
	h.posts = append(h.posts, engine.Message{ID: id, Room: room, User: user, ReplyTo: p.ReplyTo})
	return id
}

func (h *history) record(user engine.ID, typ string, room, root engine.ID, value any) {
	p := &engine.RecordSet{Type: typ, Key: room.String()}
	if !root.IsZero() {
		p.Key += "/" + root.String()
	}
	if value != nil {
		text, err := json.Marshal(value)
		h.Must(err)
		p.Value = string(text)
	}
	h.add(engine.KindRecordSet, engine.ID{}, user, p)
}

func (h *history) step() {
	user, p := h.anyUser(), engine.Posted{Everyone: h.chance(3) || h.crowds && h.chance(15)}
	if h.chance(25) {
		p.Mentions = []engine.ID{h.anyUser()}
	}
	if h.crowds && h.chance(10) {
		for i := range 70 {
			p.Mentions = append(p.Mentions, engine.ID{byte(i%2) * 2, 0, byte(i), 1}) // before and after the users
		}
	}
	if h.chance(15) {
		p.Nonce = fmt.Sprint(len(h.posts) / 20) // a repeat is hidden
	}
	if len(h.posts) == 0 || h.chance(12) {
		h.post(h.rooms[h.rng.IntN(len(h.rooms))], user, p)
		return
	}
	m := h.posts[len(h.posts)-1-h.rng.IntN(1+h.rng.IntN(1+h.rng.IntN(len(h.posts))))]
	root := m.ReplyTo
	if root.IsZero() {
		root = m.ID
	}
	switch n := h.rng.IntN(100); {
	case n < 40:
		p.ReplyTo, p.ThreadOnly = root, h.chance(70)
		h.post(m.Room, user, p)
	case n < 42:
		h.record(user, engine.RecordJoined, m.Room, engine.ID{}, map[string]any{"joined": root.Time(), "changed": h.stamp.Time()})
	case n < 58:
		h.record(user, engine.RecordThreadRead, m.Room, root, m.ID)
	case n < 66:
		h.record(user, engine.RecordThreadFollow, m.Room, root, []any{true, false, nil}[n%3])
	case n < 74:
		h.add(engine.KindRead, m.Room, user, &engine.Read{Message: m.ID})
	case n < 80:
		h.add(engine.KindDeleted, m.Room, m.User, &engine.Deleted{Message: m.ID})
	case n < 86:
		h.add(engine.KindEdited, m.Room, m.User, &engine.Edited{Message: m.ID, Body: "edited", Mentions: p.Mentions, Everyone: p.Everyone})
	case n < 91:
		h.add(engine.KindMemberSet, m.Room, user, &engine.MemberSet{Role: engine.Role(h.rng.IntN(4))})
	case n < 93:
		h.add(engine.KindBlocked, engine.ID{}, h.users[1].User, &engine.Blocked{Target: h.users[2+n%2].User, Lifted: h.chance(40)})
	case n < 94:
		h.add(engine.KindRoomArchived, m.Room, user, &engine.RoomArchived{Archived: h.chance(50)})
	case n < 96:
		h.add(engine.KindExpired, m.Room, engine.ID{}, &engine.Expired{Before: h.posts[len(h.posts)/2].ID})
	case n < 97:
		h.record(user, engine.RoomMarks.Name, m.Room, engine.ID{}, m.ID)
	case n < 98:
		h.record(user, "seen.conversation", m.Room, engine.ID{}, map[string]any{"ranges": []any{map[string]any{"after": root, "through": m.ID}}})
	default:
		h.record(user, "seen.conversation", m.Room, root, map[string]any{"mark": root, "by_hand": h.chance(50)})
	}
}

// addCrowds adds threads that the index lists under their room: enough of them make readers move their cursors.
func (h *history) addCrowds(n int) {
	for range n {
		h.post(h.rooms[h.rng.IntN(len(h.rooms))], h.anyUser(), engine.Posted{})
		h.crowdReply(h.posts[len(h.posts)-1])
	}
}

func (h *history) crowdReply(root engine.Message) {
	h.post(root.Room, h.anyUser(), engine.Posted{ReplyTo: root.ID, ThreadOnly: h.chance(70), Everyone: true})
}

// stirCrowds changes many old threads, so that readers move their cursors again.
func (h *history) stirCrowds() {
	for _, m := range h.posts {
		switch {
		case m.ReplyTo.IsZero() && h.chance(30):
			h.crowdReply(m)
		case m.ReplyTo.IsZero() && h.chance(20):
			h.record(h.anyUser(), engine.RecordThreadFollow, m.Room, m.ID, h.chance(50))
		case !m.ReplyTo.IsZero() && h.chance(30):
			h.record(h.anyUser(), engine.RecordThreadRead, m.Room, m.ReplyTo, m.ID)
		case !m.ReplyTo.IsZero() && h.chance(5):
			h.add(engine.KindDeleted, m.Room, m.User, &engine.Deleted{Message: m.ID})
		}
	}
}

// unfailing is an index that may not send its reader back to the scan of each room.
type unfailing struct {
	engine.ActivityIndex
	t testing.TB
}

func (x unfailing) Scan(user engine.ID, rooms []engine.ID, blocked engine.BlockSet, from engine.ID, yield func(int, engine.IndexedActivity) bool) error {
	err := x.ActivityIndex.Scan(user, rooms, blocked, from, yield)
	if err != nil {
		x.t.Errorf("the index gives up: %v", err)
	}
	return err
}

// compare reads the first pages of everybody's activity with the index and without it, and counts their entries.
func (h *history) compare(when string) (entries int) {
	h.t.Helper()
	index := h.ActivityIndex()
	if index == nil {
		h.t.Fatalf("%s there is no index", when)
	}
	index = unfailing{index, h.t}
	for i, who := range h.users {
		if h.chance(20) { // so that cursors lag by different amounts
			continue
		}
		o, limit, after := inbox.ActivityOptions{Brief: h.chance(50), OnlyOpen: h.chance(30)}, 1<<h.rng.IntN(7), new("")
		for page := 0; page < 3 && after != nil; page++ {
			got, err1 := inbox.SelectActivityWith(h.t.Context(), h.Engine, index, who, *after, limit, o)
			want, err2 := inbox.SelectActivityWith(h.t.Context(), h.Engine, nil, who, *after, limit, o)
			if h.Must(engine.FirstError(err1, err2)); !reflect.DeepEqual(got, want) {
				a, _ := json.Marshal(got)
				b, _ := json.Marshal(want)
				h.t.Fatalf("%s, user %d, page %d with limit %d and %+v:\n%s\nwant\n%s", when, i, page, limit, o, a, b)
			}
			entries, after = entries+len(got.Items), got.Next
		}
	}
	return entries
}

// The index gives the pages of the scan of each room, in any order of events, and after whatever rewrites the store.
func TestActivityAgainstTheScan(t *testing.T) {
	t.Parallel()
	for seed := range *activitySeeds {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			disk := vfs.NewCrashableMem()
			h, entries := newHistory(t, seed, storage.Options{FS: disk}), 0
			h.crowds = seed%2 == 1
			if seed%4 == 3 {
				h.addCrowds(40)
			}
			for round := range 60 {
				for range h.rng.IntN(16) {
					h.step()
				}
				if seed%4 == 3 && round%4 == 0 {
					h.stirCrowds()
				}
				switch h.deliver(50); round {
				case 20:
					h.Options.FS = disk.CrashClone(vfs.CrashCloneCfg{})
					h.Stop()
					h.Start(engine.Config{})
				case 40:
					h.Succeeds(h.Storage.Erase(t.Context(), engine.MakeID(h.stamp, 1), nil))
				case 50:
					h.Stop()
					h.Succeeds(storage.Rebuild(t.Context(), h.Dir, h.Options, storage.RebuildOptions{}))
					h.Start(engine.Config{})
				}
				entries += h.compare(fmt.Sprint("in round ", round))
			}
			if entries < 200 {
				t.Errorf("only %d entries were compared", entries)
			}
		})
	}
}

// The index has limits for the participants of a thread, its unread replies, and the entries that a reader skips.
func TestActivityBeyondTheLimitsOfItsIndex(t *testing.T) {
	t.Parallel()
	for name, flood := range map[string]func(h *history, i int, root engine.ID){
		"a crowd": func(h *history, i int, root engine.ID) {
			h.post(h.rooms[2], engine.ID{2, byte(i / 10)}, engine.Posted{ReplyTo: root, ThreadOnly: true})
		},
		"a long thread": func(h *history, i int, root engine.ID) {
			h.post(h.rooms[2], h.users[2].User, engine.Posted{ReplyTo: root, ThreadOnly: i < 50})
		},
		"a long thread after @room": func(h *history, i int, root engine.ID) {
			h.post(h.rooms[2], engine.ID{2}, engine.Posted{ReplyTo: root, ThreadOnly: true, Everyone: i == 50})
		},
		"threads in another room": func(h *history, i int, _ engine.ID) {
			if i%4 == 0 {
				reply := engine.Posted{ReplyTo: h.post(h.rooms[0], h.users[3].User, engine.Posted{})}
				h.post(h.rooms[0], h.users[3].User, reply)
			} else if i%16 == 1 {
				h.step()
			}
		},
		"mentions in another room": func(h *history, _ int, _ engine.ID) {
			h.post(h.rooms[0], h.users[0].User, engine.Posted{Mentions: []engine.ID{h.users[3].User}})
		},
	} {
		t.Run(name, func(t *testing.T) {
			h := newHistory(t, 1, storage.Options{})
			root := h.post(h.rooms[2], h.users[0].User, engine.Posted{})
			h.post(h.rooms[2], h.users[1].User, engine.Posted{ReplyTo: root, ThreadOnly: true, Mentions: []engine.ID{h.users[3].User}})
			for i := range 1400 {
				if i < 1100 {
					flood(h, i, root)
				} else {
					h.step()
				}
				if i%40 == 0 {
					h.deliver(90)
					h.compare(fmt.Sprint("at step ", i))
				}
			}
		})
	}
}

// @room means the members of its time, even if a node learns of them after their cursor has passed the thread.
func TestActivityAfterALateJoin(t *testing.T) {
	t.Parallel()
	h := newHistory(t, 1, storage.Options{})
	room, author, who := h.rooms[1], h.users[0].User, h.users[3]
	expect := func(when string, mentions int) {
		t.Helper()
		h.deliver(100)
		for range 2 { // before and after the cursor moves
			a, err := inbox.ListActivity(t.Context(), h.Engine, who, "", 1)
			if h.Must(err); len(a.Rooms) != min(1, mentions) || mentions > 0 && a.Rooms[0].Mentions != mentions {
				t.Fatalf("%s: %+v, want %d mentions", when, a.Rooms, mentions)
			}
		}
	}
	joined := h.stamp
	for range engine.UnreadLimit + 20 {
		h.post(room, author, engine.Posted{ReplyTo: h.post(room, author, engine.Posted{}), ThreadOnly: true, Everyone: true})
	}
	expect("before the join", 0)
	data, err := h.Storage.EncodePayload(&engine.MemberSet{Role: engine.RoleMember})
	h.Must(err)
	h.Succeeds(h.Apply(t.Context(), []*engine.Event{{Origin: 11, Seq: 1, Stamp: joined, Kind: engine.KindMemberSet, Room: room, User: who.User, Data: data}}))
	expect("after the join", engine.UnreadLimit)
	h.add(engine.KindMemberSet, room, who.User, &engine.MemberSet{Role: engine.RoleOwner})
	expect("after what seems a new join", 0)
	h.Must(h.ActivityIndex().Scan(who.User, h.rooms, nil, engine.ID{0xFF}, func(_ int, e engine.IndexedActivity) bool {
		t.Errorf("an entry is left: %+v", e)
		return false
	}))
	h.record(who.User, engine.RecordJoined, room, engine.ID{}, map[string]any{"joined": joined.Time(), "changed": h.stamp.Time()})
	expect("after it proves a change of role", engine.UnreadLimit)
}

// A member who returns to a direct room follows the threads that began while they were away.
func TestActivityAfterReopeningADirectRoom(t *testing.T) {
	t.Parallel()
	h := newHistory(t, 1, storage.Options{})
	room, author, who := h.rooms[0], h.users[0].User, h.users[1]
	h.add(engine.KindMemberSet, room, who.User, &engine.MemberSet{})
	h.deliver(100)
	h.post(room, author, engine.Posted{ReplyTo: h.post(room, author, engine.Posted{}), ThreadOnly: true})
	h.deliver(100)
	for want, role := range []engine.Role{engine.RoleNone, engine.RoleMember} {
		h.add(engine.KindMemberSet, room, who.User, &engine.MemberSet{Role: role})
		h.deliver(100)
		a, err := inbox.ListActivity(t.Context(), h.Engine, who, "", 10)
		h.Must(err)
		if len(a.Items) != want || len(a.Rooms) != want {
			t.Errorf("with the role %s: %d entries and %d rooms, want %d of each", role, len(a.Items), len(a.Rooms), want)
		}
	}
}
