package digest

import (
	"context"
	"slices"
	"strings"

	"github.com/klatch-chat/klatch/internal/core"
	"github.com/klatch-chat/klatch/internal/features/calls"
	"github.com/klatch-chat/klatch/internal/features/notify"
	"github.com/klatch-chat/klatch/internal/features/seen"
)

const (
	maxListed  = 20
	maxPerRoom = 5  // so that one conversation does not hide the others
	maxRead    = 50 // messages of a room
	maxExcerpt = 300
)

// missed returns the list of a digest, for the messages from since to before until; "" if there are none.
func (s *sweep) missed(ctx context.Context, user core.ID, since, until core.Time) (string, error) {
	var found []*notify.Subject
	err := s.EachRoomOf(ctx, user, func(m core.Membership) error {
		more, err := s.missedIn(m.Room, user, since, until)
		found = append(found, more...)
		slices.SortFunc(found, func(a, b *notify.Subject) int { return a.Message.Compare(b.Message) })
		found = found[max(0, len(found)-maxListed):]
		return core.IgnoreNotFound(err) // deleted after the list was read
	})
	var list strings.Builder
	for _, m := range found {
		entry, failed := s.entry(&core.Identity{User: user}, m)
		err = core.FirstError(err, failed)
		list.WriteString(entry)
	}
	return list.String(), err
}

func (s *sweep) missedIn(id, user core.ID, since, until core.Time) (found []*notify.Subject, _ error) {
	if last, err := s.Store().Last(id); err != nil || last.Time() < since {
		return nil, err
	}
	room, err := s.Store().Room(id)
	if err != nil {
		return nil, err
	}
	reader, err := s.NewThreadReader(user, room)
	if err != nil {
		return nil, err
	}
	ids, err := candidates(&reader, since, until)
	if err != nil || len(ids) == 0 {
		return nil, err
	}
	saw, err := seen.Load(s.Store(), user)
	for i := 0; err == nil && i < len(ids) && len(found) < maxPerRoom; i++ {
		var m *notify.Subject
		var reason notify.Reason
		if m, err = s.rule.Load(notify.News{Room: id, Message: ids[i], At: ids[i].Time()}); err == nil && m != nil {
			m.Thread, m.ThreadOnly, m.Reminder = m.Content.ReplyTo, m.Content.ThreadOnly, true
			reason, err = s.decide(m, user)
		}
		if reason != "" && saw.IsUnread(&reader, &m.Content, core.ID{}) { // the rule knows only the markers
			found = append(found, m)
		}
	}
	return found, err
}

// decide is the rule, except that it says which calls were missed. It leaves out an answered call between two.
func (s *sweep) decide(m *notify.Subject, user core.ID) (notify.Reason, error) {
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

// candidates returns the messages of a direct room, or the user's mentions in another, newest first.
func candidates(r *core.ThreadReader, since, until core.Time) (ids []core.ID, err error) {
	before := core.MakeID(core.StampAt(until.Std()), 0)
	if r.Room.Direct {
		var page core.Page
		page, err = r.Engine.Store().History(r.Room.ID, core.Range{Before: before, Limit: maxRead}, r.User)
		for _, m := range page.Items {
			ids = append(ids, m.ID)
		}
	} else {
		err = r.Mentions(before, func(message, _ core.ID) bool {
			ids = append(ids, message)
			return message.Time() >= since && len(ids) < maxRead
		})
	}
	ids = slices.DeleteFunc(ids, func(id core.ID) bool { return id.Time() < since || id.Origin().Imported() })
	slices.SortFunc(ids, func(a, b core.ID) int { return b.Compare(a) })
	return slices.Compact(ids), err
}
