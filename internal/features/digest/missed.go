package digest

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/calls"
	"github.com/klatch-chat/klatch/internal/features/notify"
	"github.com/klatch-chat/klatch/internal/features/seen"
	"github.com/klatch-chat/klatch/internal/text/mentions"
)

const (
	maxListed  = 20
	maxPerRoom = 5 // so that one conversation does not hide the others
)

// rank says how personal a message is. A digest lists the lowest ranks, and the newest within one.
type rank int

const (
	named rank = iota
	direct
	inGroup
	inThread
	withEveryone
)

// item is a missed message.
type item struct {
	*notify.Subject
	rank rank
}

// selection is what a digest says.
type selection struct {
	items   []item
	more    int  // missed messages that are not among the items
	atLeast bool // still more were not counted
}

// keep moves all but the best items to the count.
func (s *selection) keep(most int) {
	slices.SortFunc(s.items, func(a, b item) int {
		return cmp.Or(cmp.Compare(a.rank, b.rank), b.Message.Compare(a.Message))
	})
	if len(s.items) > most {
		s.more += len(s.items) - most
		s.items = s.items[:most]
	}
}

// sortForReading orders the items by rank, and then by time. Direct messages and mentions by name count
// as one rank, because a conversation may have both.
func (s *selection) sortForReading() {
	slices.SortFunc(s.items, func(a, b item) int {
		return cmp.Or(cmp.Compare(max(a.rank, direct), max(b.rank, direct)), a.Message.Compare(b.Message))
	})
}

// search finds what one user has missed from since to before until.
type search struct {
	*sweep
	user         engine.User
	since, until engine.Time

	saw     seen.Set
	blocked engine.BlockSet
	threads map[engine.ID][]engine.ID // by room; nil if the store has no index of them
}

func (s *search) missed(ctx context.Context) (selection, error) {
	rooms, err := s.activeRooms(ctx)
	if err != nil || len(rooms) == 0 {
		return selection{}, err
	}
	if s.saw, err = seen.Load(s.Store(), s.user.ID); err != nil {
		return selection{}, err
	}
	if s.blocked, err = s.BlocksOf(s.user.ID); err != nil {
		return selection{}, err
	}
	if err := s.findThreads(rooms); err != nil {
		return selection{}, err
	}
	var all selection
	for _, room := range rooms {
		found, err := s.missedIn(room)
		if err := engine.FirstError(engine.IgnoreNotFound(err), ctx.Err()); err != nil { // it may be deleted by now
			return selection{}, err
		}
		all.items = append(all.items, found.items...)
		all.more += found.more
		all.atLeast = all.atLeast || found.atLeast
		all.keep(maxListed)
	}
	all.sortForReading()
	return all, nil
}

// activeRooms returns the user's rooms that have new messages, in order.
func (s *search) activeRooms(ctx context.Context) ([]engine.ID, error) {
	var rooms []engine.ID
	err := s.EachRoomOf(ctx, s.user.ID, func(m engine.Membership) error {
		last, err := s.Store().Last(m.Room)
		if err == nil && last.Time() >= s.since {
			rooms = append(rooms, m.Room)
		}
		return engine.IgnoreNotFound(err)
	})
	slices.SortFunc(rooms, engine.ID.Compare)
	return rooms, err
}

func (s *search) missedIn(id engine.ID) (selection, error) {
	room, err := s.Store().Room(id)
	if err != nil {
		return selection{}, err
	}
	reader, err := s.NewThreadReader(s.user.ID, room)
	if err != nil {
		return selection{}, err
	}
	c, err := s.candidatesIn(&reader)
	if err != nil {
		return selection{}, err
	}
	var found selection
	for _, message := range c.ids {
		m, err := s.ifMissed(&reader, message)
		if err != nil {
			return selection{}, err
		}
		if m == nil {
			continue
		}
		found.items = append(found.items, item{m, s.rankOf(&reader, m)})
		found.atLeast = found.atLeast || slices.Contains(c.cutAt, message)
		found.keep(maxPerRoom)
	}
	return found, nil
}

// ifMissed returns a message if it would notify the user now, and otherwise nil.
func (s *search) ifMissed(r *engine.ThreadReader, id engine.ID) (*notify.Subject, error) {
	m, err := s.rule.Load(notify.News{Room: r.Room.ID, Message: id, At: id.Time()})
	if err != nil || m == nil {
		return nil, err
	}
	if !s.saw.IsUnread(r, &m.Content, engine.ID{}) { // the rule knows only the markers
		return nil, nil
	}
	m.Thread, m.ThreadOnly, m.Reminder = m.Content.ReplyTo, m.Content.ThreadOnly, true
	reason, err := s.decide(m, s.user.ID)
	if err != nil || reason == "" {
		return nil, err
	}
	return m, nil
}

// decide is the rule, except that it says which calls were missed. It leaves out an answered call between two.
func (s *sweep) decide(m *notify.Subject, user engine.ID) (notify.Reason, error) {
	if m.Content.Event == "call" {
		ring, err := calls.RingOf(s.Engine, &m.Content, user)
		if err != nil || ring == calls.Settled && m.InRoom.Members <= 2 {
			return "", err
		}
		if ring == calls.Missed {
			m.Content.Body = calls.MissedBody
		}
	}
	return s.rule.Decide(m, user)
}

func (s *search) rankOf(r *engine.ThreadReader, m *notify.Subject) rank {
	mentioned := engine.MentionsUser(&m.Content, s.user.ID)
	switch {
	case mentioned && (m.Content.Event != "" || s.isNamedIn(m.Content.Body)):
		return named
	case m.InRoom.Direct:
		return direct
	case mentioned:
		return inGroup
	case r.IsMentioned(&m.Content):
		return withEveryone
	}
	return inThread
}

// isNamedIn tells a mention by name from one through a group, which a message stores alike.
func (s *search) isNamedIn(body string) bool {
	return slices.ContainsFunc(mentions.Names(body), func(name string) bool { return strings.EqualFold(name, s.user.Username) })
}
