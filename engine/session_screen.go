package engine

import (
	"slices"

	"github.com/klatch-chat/klatch/internal/lib/pagesize"
)

// A program needs every event. A screen needs the present state of what it shows, so its client has two options:
//
//   - It bounds the replay. Past the bound its session starts now, exactly like one without a cursor.
//   - It names its open room. If Ready is long, the news of that room precedes it. That is only a copy, and no
//     cursor claims it: the replay repeats the events, and a client that has not resumed reads the page again.
//
// Rejected: a Ready with some rooms, and the others later. Clients take a room that Ready lacks as one that the
// user has left, and its counts are the baseline for all later events.

const (
	longRoomList  = 100      // rooms, which take about as many bytes as two pages of history
	frameOverhead = 200      // bytes of an event's frame beside its payload
	silentEvents  = 256      // records without a frame that a bounded replay may pass
	firstMessages = 50       // of FirstRoom
	firstBytes    = 64 << 10 // likewise; no budget counts them
)

// screenConn is an optional interface of Conn.
type screenConn interface {
	// Screen returns the options, which are zero if the client lacks them. It is called before Ready.
	Screen() (maxReplay int, firstRoom ID)
	// SendAhead queues a frame before Ready.
	SendAhead(frame []byte)
}

// FirstRoom precedes a ready of more than 100 rooms, if hello names one of them as first_room.
type FirstRoom struct {
	Type    string    `json:"type"` // first_room
	User    User      `json:"user"`
	Room    RoomView  `json:"room"`
	Resumed bool      `json:"resumed"`         // in place of items, the room's missed messages and their changes follow, and again after ready
	Items   []Message `json:"items,omitempty"` // the newest messages, without thread_only replies and those of blocked users
	Prev    *ID       `json:"prev"`            // null unless there are older ones
	Users   []User    `json:"users,omitempty"` // their authors
}

// boundReplay moves the start of a session to now if it has missed more than its client wants. now is older than
// the session's rooms. The size is an estimate: encoding the frames would cost as much as the replay.
func (e *Engine) boundReplay(s *Session, r *resumption, now Position) error {
	if !r.resumed || r.maxReplay == 0 {
		return nil
	}
	missed, fits, _ := e.recent.missed(s.identity.User, s.start, r.made, r.from, e.Position(), r.maxReplay/frameOverhead+silentEvents, s.replayFilter())
	for i, sum := 0, 0; fits && i < len(missed); i++ {
		size, err := e.replayedSize(missed[i].indexedEvent)
		if err != nil {
			return err
		}
		sum += size
		fits = sum <= r.maxReplay
	}
	if r.resumed = fits; !fits {
		r.from = now
	}
	return nil
}

func (e *Engine) replayedSize(at indexedEvent) (int, error) {
	if at.kind == KindRead || at.kind == KindReacted {
		return frameOverhead, nil
	}
	ev, err := e.logged(at)
	if err != nil {
		return 0, err
	}
	switch p := ev.Payload.(type) {
	case *Edited:
		return frameOverhead + 2*len(ev.Data), nil // a replayed post has the new text too
	case *RecordSet:
		if p.Message.IsZero() && e.recordNotice(p.Type).make == nil {
			return 0, nil
		}
	}
	return frameOverhead + len(ev.Data), nil
}

// sendFirstRoom sends what precedes Ready.
func (e *Engine) sendFirstRoom(s *Session, r *resumption, ready *Ready) error {
	at := slices.Index(s.start, r.firstRoom)
	if at < 0 || len(ready.Rooms) <= longRoomList || s.identity.scope.Limited() {
		return nil
	}
	conn := s.conn.(screenConn)
	first := &FirstRoom{Type: "first_room", User: ready.User, Room: ready.Rooms[at], Resumed: r.resumed}
	if !r.resumed && e.addNewest(s, first) != nil {
		return nil // the client's own read reports why
	}
	conn.SendAhead(s.wire.Encode(first))
	if !r.resumed {
		return nil
	}
	missed, _, _ := e.recent.missed(s.identity.User, []ID{r.firstRoom}, r.made, r.from, e.Position(), firstBytes/frameOverhead, s.replayFilter())
	ahead := &resumption{named: map[ID]bool{}}
	for i, sent := 0, 0; i < len(missed) && sent < firstBytes; i++ {
		if !slices.Contains([]Kind{KindPosted, KindEdited, KindDeleted, KindReacted}, missed[i].kind) {
			continue
		}
		told, _, err := e.replayEvent(s, ahead, missed[i])
		if err != nil {
			return err
		}
		for _, n := range told {
			frame := s.wire.Encode(n)
			conn.SendAhead(frame)
			sent += len(frame)
		}
	}
	return nil
}

// addNewest leaves out blocked users, because a new client learns of them only after Ready.
func (e *Engine) addNewest(s *Session, first *FirstRoom) error {
	page, err := e.History(s.identity, first.Room.ID, Range{Limit: firstMessages, Collapsed: true})
	if err != nil {
		return err
	}
	var authors []ID
	size := 0
	first.Prev = page.Prev
	for i, m := range slices.Backward(page.Items) {
		if size += pagesize.Of(&m); size > firstBytes && len(first.Items) > 0 {
			first.Prev = &page.Items[i+1].ID
			break
		}
		if !s.blocks.Has(m.User) {
			first.Items, authors = append(first.Items, m), append(authors, m.User)
		}
	}
	slices.Reverse(first.Items)
	slices.SortFunc(authors, ID.Compare)
	first.Users, err = e.UsersIn(s.identity, first.Room.ID, slices.Compact(authors))
	return err
}
