package digest

import (
	"errors"
	"slices"

	"github.com/klatch-chat/klatch/engine"
)

// maxRead is the most messages that a digest reads of each kind in a room: direct messages, mentions of the
// user, mentions of everyone, and replies. So a flood of one kind hides nothing of another.
const maxRead = engine.UnreadLimit

// candidates are the messages of a room that a user may have missed.
type candidates struct {
	ids   []engine.ID
	cutAt []engine.ID // the oldest of each kind that has more than maxRead
}

// add adds the newest messages of one kind.
func (c *candidates) add(ids []engine.ID) {
	slices.SortFunc(ids, func(a, b engine.ID) int { return b.Compare(a) })
	if len(ids) > maxRead {
		ids = ids[:maxRead]
		c.cutAt = append(c.cutAt, ids[maxRead-1])
	}
	c.ids = append(c.ids, ids...)
}

func (s *search) candidatesIn(r *engine.ThreadReader) (candidates, error) {
	var c candidates
	for _, kind := range []func(*engine.ThreadReader) ([]engine.ID, error){s.directMessages, s.mentionsOfUser, s.mentionsOfEveryone, s.replies} {
		ids, err := kind(r)
		if err != nil {
			return candidates{}, err
		}
		c.add(slices.DeleteFunc(ids, func(id engine.ID) bool { return id.Time() < s.since || id.Origin().Imported() }))
	}
	slices.SortFunc(c.ids, engine.ID.Compare)
	c.ids = slices.Compact(c.ids)
	return c, nil
}

// end returns the first ID that is too new.
func (s *search) end() engine.ID { return engine.MakeID(engine.StampAt(s.until.Std()), 0) }

func (s *search) directMessages(r *engine.ThreadReader) ([]engine.ID, error) {
	if !r.Room.Direct {
		return nil, nil
	}
	page, err := s.Store().History(r.Room.ID, engine.Range{Before: s.end(), Limit: maxRead + 1}, r.User)
	if err != nil {
		return nil, err
	}
	var ids []engine.ID
	for _, m := range page.Items {
		ids = append(ids, m.ID)
	}
	return ids, nil
}

func (s *search) mentionsOfUser(r *engine.ThreadReader) ([]engine.ID, error) {
	return s.mentionsOf(r.User, r.Room.ID)
}

func (s *search) mentionsOfEveryone(r *engine.ThreadReader) ([]engine.ID, error) {
	if !r.Everyone {
		return nil, nil
	}
	return s.mentionsOf(engine.ID{}, r.Room.ID)
}

func (s *search) mentionsOf(user, room engine.ID) ([]engine.ID, error) {
	var ids []engine.ID
	err := s.Store().MentionsExcept(s.blocked, user, room, s.end(), func(message, _ engine.ID) bool {
		ids = append(ids, message)
		return message.Time() >= s.since && len(ids) <= maxRead
	})
	return ids, err
}

// replies returns the unread replies in the threads that the user follows.
func (s *search) replies(r *engine.ThreadReader) ([]engine.ID, error) {
	roots, err := s.threadsIn(r)
	if err != nil {
		return nil, err
	}
	var ids []engine.ID
	for _, root := range roots {
		unread, err := s.repliesTo(r, root)
		if err != nil {
			return nil, err
		}
		ids = append(ids, unread...)
		slices.SortFunc(ids, func(a, b engine.ID) int { return b.Compare(a) })
		ids = ids[:min(len(ids), maxRead+1)]
	}
	return ids, nil
}

func (s *search) repliesTo(r *engine.ThreadReader, root engine.ID) ([]engine.ID, error) {
	last, read, err := r.IsRead(root)
	if err != nil || read || last.Time() < s.since {
		return nil, err
	}
	scan, err := r.Scan(root)
	if err != nil || !scan.Following {
		return nil, err
	}
	var ids []engine.ID
	steps := 0
	err = r.Replies(root, func(reply engine.Reply) bool {
		if reply.ID.Time() < s.until && !s.blocked.Has(reply.User) && r.IsUnread(reply.ID, reply.ThreadOnly, scan.Seen) {
			ids = append(ids, reply.ID)
		}
		steps++
		return reply.ID.Time() >= s.since && len(ids) <= maxRead && steps < engine.UnreadReplySteps
	})
	return ids, err
}

// threadsIn returns at least those threads of the user that have new replies.
func (s *search) threadsIn(r *engine.ThreadReader) ([]engine.ID, error) {
	if s.threads == nil {
		return r.OwnThreads()
	}
	roots := s.threads[r.Room.ID]
	slices.SortFunc(roots, engine.ID.Compare)
	return slices.Compact(roots), nil
}

// findThreads asks the activity index, so that a sweep does not read every thread that a user was ever in.
func (s *search) findThreads(rooms []engine.ID) error {
	index := s.ActivityIndex()
	if index == nil {
		return nil
	}
	threads := map[engine.ID][]engine.ID{}
	err := index.Scan(s.user.ID, rooms, s.blocked, engine.ID{0xFF}, func(room int, e engine.IndexedActivity) bool {
		if !e.Pending && e.Message.Time() < s.since {
			return false
		}
		if !e.Root.IsZero() {
			threads[rooms[room]] = append(threads[rooms[room]], e.Root)
		}
		return true
	})
	if errors.Is(err, errors.ErrUnsupported) {
		return nil
	}
	s.threads = threads
	return err
}
