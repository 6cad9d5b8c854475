package core_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"

	"github.com/klatch-chat/klatch/engine"
)

// inbox reads all pages.
func (n *node) inbox(who *engine.Identity, limit int) (all []engine.InboxEntry) {
	n.t.Helper()
	for after := ""; ; {
		page, next, err := n.Inbox(n.t.Context(), who, after, limit)
		n.ok(err)
		if all, after = append(all, page...), next; next == "" {
			return all
		}
	}
}

// The inbox is compared with a plain list of what was posted, deleted and read.
func TestInboxModel(t *testing.T) {
	t.Parallel()
	n, rng := openNode(t), rand.New(rand.NewPCG(1, 2))
	ann, bob := n.AddUser("ann"), n.AddUser("bob")
	type room struct {
		id       engine.ID
		messages []engine.Message
		bobRead  engine.ID
		annRead  engine.ID
	}
	rooms := make([]*room, 12)
	for i := range rooms {
		rooms[i] = &room{id: n.AddRoom(fmt.Sprint("room", i), ann, bob)}
		_, _, err := n.UpdateRoom(t.Context(), ann, rooms[i].id, engine.RoomChange{Private: new(true)})
		n.ok(err)
		if i%2 == 0 {
			n.bot(fmt.Sprint("robot", i), rooms[i].id)
		}
		rooms[i].messages = []engine.Message{n.AddPost(bob, rooms[i].id, "first")}
	}
	for step := range 300 {
		r := rooms[rng.IntN(len(rooms))]
		m := &r.messages[max(0, len(r.messages)-1-rng.IntN(3))]
		var err error
		switch op := rng.IntN(6); {
		case op < 3:
			r.messages = append(r.messages, n.AddPost([]*engine.Identity{ann, bob, bob}[op], r.id, fmt.Sprint(step)))
		case op == 3 && !m.Deleted:
			_, err = n.Delete(t.Context(), ann, r.id, m.ID)
			m.Deleted = true
		case op == 4:
			_, err = n.MarkRead(t.Context(), bob, r.id, m.ID)
			r.bobRead = slices.MaxFunc([]engine.ID{r.bobRead, m.ID}, engine.ID.Compare)
		case op == 5:
			_, err = n.MarkRead(t.Context(), ann, r.id, m.ID)
			r.annRead = slices.MaxFunc([]engine.ID{r.annRead, m.ID}, engine.ID.Compare)
		}
		n.ok(err)

		slices.SortFunc(rooms, func(a, b *room) int {
			return b.messages[len(b.messages)-1].ID.Compare(a.messages[len(a.messages)-1].ID)
		})
		var got, want []string
		for _, r := range rooms {
			preview, unread := "", 0
			for _, m := range r.messages {
				if !m.Deleted {
					if preview = m.Body; m.User == bob.User && m.ID.Compare(r.annRead) > 0 {
						unread++
					}
				}
			}
			want = append(want, fmt.Sprint(r.id, preview, unread, bob.User, r.bobRead))
		}
		for _, e := range n.inbox(ann, 1+rng.IntN(13)) {
			preview := ""
			if e.LastMessage != nil {
				preview = e.LastMessage.Body
			}
			got = append(got, fmt.Sprint(e.ID, preview, e.Unread, e.Partner.ID, e.PartnerRead))
		}
		if !slices.Equal(got, want) {
			t.Fatalf("step %d:\n got %q\nwant %q", step, got, want)
		}
	}
}

func TestInboxOfDirectAndEmptyRooms(t *testing.T) {
	t.Parallel()
	n := openNode(t)
	ann, bob, cat := n.AddUser("ann"), n.AddUser("bob"), n.AddUser("cat")
	public := n.AddRoom("public", ann, bob)
	pair, _, err := n.DirectRoom(t.Context(), ann, []engine.ID{bob.User})
	n.ok(err)
	group, _, err := n.DirectRoom(t.Context(), ann, []engine.ID{bob.User, cat.User})
	n.ok(err)
	m := n.AddPost(ann, pair.ID, "hello")
	reader := n.connect(bob, "")
	n.ok(reader.session.MarkRead(pair.ID, m.ID)) // not stored yet

	list := n.inbox(ann, 1)
	at := func(room engine.ID) engine.InboxEntry {
		return list[slices.IndexFunc(list, func(e engine.InboxEntry) bool { return e.ID == room })]
	}
	if e := list[0]; len(list) != 3 || e.ID != pair.ID || e.Partner.Username != "bob" || e.PartnerRead != m.ID || e.ActiveAt != m.At {
		t.Errorf("first of %d: %+v", len(list), e)
	}
	if e := at(group.ID); e.Partner != nil || len(e.Others) != 2 || e.LastMessage != nil || e.ActiveAt == 0 {
		t.Errorf("the group: %+v", e)
	}
	if e := at(public); e.Partner != nil || e.Others != nil {
		t.Errorf("the public room: %+v", e)
	}
	_, _, err = n.Inbox(t.Context(), ann, "AAAA", 10)
	n.refusedAs(err, engine.CodeInvalidField, "after malformed")
}

// Clients add the messages after last to unread, so it must count exactly those up to last.
func TestUnreadCountsUpToLast(t *testing.T) {
	t.Parallel()
	n := openNode(t)
	ann, bob := n.AddUser("ann"), n.AddUser("bob")
	room := n.AddRoom("lobby", ann, bob)
	var posted []engine.ID
	var posting sync.WaitGroup
	posting.Go(func() {
		for range engine.UnreadLimit - 1 {
			posted = append(posted, n.AddPost(bob, room, "@ann").ID)
		}
	})
	seen := map[engine.Last][2]int{}
	for v := (engine.RoomView{}); v.Unread < engine.UnreadLimit-1 && !t.Failed(); {
		var err error
		n.store.InvalidateMarker(room, ann.User) // the count is read anew, while last is cached
		if v, err = n.Room(ann, room); err != nil {
			t.Error(err)
		} else if v.Last != nil {
			seen[*v.Last] = [2]int{max(seen[*v.Last][0], v.Unread), max(seen[*v.Last][1], v.Mentions)}
		}
	}
	posting.Wait()
	for last, counts := range seen {
		if want := slices.Index(posted, last.ID) + 1; counts != [2]int{want, want} {
			t.Errorf("counts %v with message %d as the last", counts, want)
		}
	}
}
