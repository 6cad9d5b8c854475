package inbox_test

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/inbox"
	"github.com/klatch-chat/klatch/internal/features/people"
	"github.com/klatch-chat/klatch/internal/features/rooms"
	"github.com/klatch-chat/klatch/internal/testenv/enginetest"
)

// readInbox reads all pages.
func readInbox(n *enginetest.API, who *engine.Identity, limit int) (all []inbox.InboxEntry) {
	n.T.Helper()
	for after := ""; ; {
		page, next, err := inbox.List(n.T.Context(), n.Engine, who, inbox.Filter{}, after, limit)
		n.Must(err)
		if all, after = append(all, page...), next; next == "" {
			return all
		}
	}
}

// The inbox is compared with a plain list of what was posted, deleted and read.
func TestInboxModel(t *testing.T) {
	t.Parallel()
	n, rng := enginetest.OpenAPI(t), rand.New(rand.NewPCG(1, 2))
	ann, bob := n.AddUser("ann"), n.AddUser("bob")
	type room struct {
		id       engine.ID
		messages []engine.Message
		bobRead  engine.ID
		annRead  engine.ID
	}
	all := make([]*room, 12)
	for i := range all {
		all[i] = &room{id: n.AddRoom(fmt.Sprint("room", i), ann, bob)}
		_, _, err := rooms.UpdateRoom(t.Context(), n.Engine, ann, all[i].id, engine.RoomChange{Private: new(true)})
		n.Must(err)
		if i%2 == 0 {
			n.AddBot(fmt.Sprint("robot", i), all[i].id)
		}
		all[i].messages = []engine.Message{n.AddPost(bob, all[i].id, "first")}
	}
	for step := range 300 {
		r := all[rng.IntN(len(all))]
		m := &r.messages[max(0, len(r.messages)-1-rng.IntN(3))]
		var err error
		switch op := rng.IntN(6); {
		case op < 3:
			r.messages = append(r.messages, n.AddPost([]*engine.Identity{ann, bob, bob}[op], r.id, fmt.Sprint(step)))
		case op == 3 && !m.Deleted:
			_, err = n.Delete(t.Context(), ann, r.id, m.ID)
			m.Deleted = true
		case op == 4:
			_, err = n.MoveMarker(t.Context(), bob, r.id, m.ID, false)
			r.bobRead = slices.MaxFunc([]engine.ID{r.bobRead, m.ID}, engine.ID.Compare)
		case op == 5:
			_, err = n.MoveMarker(t.Context(), ann, r.id, m.ID, false)
			r.annRead = slices.MaxFunc([]engine.ID{r.annRead, m.ID}, engine.ID.Compare)
		}
		n.Must(err)

		slices.SortFunc(all, func(a, b *room) int {
			return b.messages[len(b.messages)-1].ID.Compare(a.messages[len(a.messages)-1].ID)
		})
		var got, want []string
		for _, r := range all {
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
		for _, e := range readInbox(n, ann, 1+rng.IntN(13)) {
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
	n := enginetest.OpenAPI(t)
	ann, bob, cat := n.AddUser("ann"), n.AddUser("bob"), n.AddUser("cat")
	public := n.AddRoom("public", ann, bob)
	pair, _, err := rooms.DirectRoom(t.Context(), n.Engine, ann, []engine.ID{bob.User})
	n.Must(err)
	group, _, err := rooms.DirectRoom(t.Context(), n.Engine, ann, []engine.ID{bob.User, cat.User})
	n.Must(err)
	m := n.AddPost(ann, pair.ID, "hello")
	reader := n.AddClient(bob)
	n.Must(reader.Session.MoveMarkerSoon(pair.ID, m.ID, false)) // not stored yet

	list := readInbox(n, ann, 1)
	at := func(room engine.ID) inbox.InboxEntry {
		return list[slices.IndexFunc(list, func(e inbox.InboxEntry) bool { return e.ID == room })]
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
	_, _, err = inbox.List(t.Context(), n.Engine, ann, inbox.Filter{}, "AAAA", 10)
	enginetest.Refusal(t, err, engine.CodeInvalidField)
	if got := engine.AsError(err).Fields; !slices.Equal(got, []engine.FieldError{{Field: "after", Code: "malformed"}}) {
		t.Errorf("the refusal names %v", got)
	}
}

func TestInboxLeavesOutBlockedUsers(t *testing.T) {
	t.Parallel()
	n := enginetest.OpenAPI(t)
	ann, bob, eve := n.AddUser("ann"), n.AddUser("bob"), n.AddUser("eve")
	lobby, other := n.AddRoom("lobby", ann, bob, eve), n.AddRoom("other", ann, bob)
	old, newer, spam := n.AddPost(ann, lobby, "old"), n.AddPost(ann, other, "newer"), n.AddPost(eve, lobby, "spam")
	want := func(messages ...engine.Message) {
		t.Helper()
		entries := slices.DeleteFunc(readInbox(n, bob, 1), func(e inbox.InboxEntry) bool { return e.Default })
		if !slices.EqualFunc(entries, messages, func(e inbox.InboxEntry, m engine.Message) bool {
			return e.LastMessage.ID == m.ID && e.ActiveAt == m.At
		}) {
			t.Errorf("the inbox has %+v, want %+v", entries, messages)
		}
	}
	for range 2 {
		want(spam, newer)
		n.Succeeds(people.Block(t.Context(), n.Engine, bob, eve.User, true))
		want(newer, old)
		n.Succeeds(people.Block(t.Context(), n.Engine, bob, eve.User, false))
	}
}

// Control characters take six bytes in JSON, so the size of a text says too little.
func TestInboxPageIsBoundedInBytes(t *testing.T) {
	t.Parallel()
	n := enginetest.OpenAPI(t)
	ann, bob := n.AddUser("ann"), n.AddUser("bob")
	for _, name := range strings.Fields("aa bb cc dd ee ff gg hh ii jj") {
		n.AddPost(ann, n.AddRoom(name, ann, bob), "x"+strings.Repeat("\x01", 16_000))
	}
	all := 0
	for after, more := "", true; more; more = after != "" {
		entries, next, err := inbox.List(t.Context(), n.Engine, bob, inbox.Filter{}, after, 50)
		text, _ := json.Marshal(entries)
		if n.Must(err); len(text) > 400<<10 {
			t.Fatalf("a page has %d bytes", len(text))
		}
		all, after = all+len(slices.DeleteFunc(entries, func(e inbox.InboxEntry) bool { return e.Default })), next
	}
	if all != 10 {
		t.Errorf("the pages have %d rooms, want 10", all)
	}
}
