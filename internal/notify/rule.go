package notify

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
)

// activeAt is when a user last reported activity.
var activeAt = engine.RecordType[engine.Time]{Name: "notify.active" + engine.RecordMaximum}

func reportActive(ctx context.Context, c *feature.Call, none feature.None) (feature.None, error) {
	return none, c.Update(ctx, func(u *engine.Update) error { return activeAt.Set(u, ofUser(c.Who.User), "", u.Now()) })
}

// Kinds lists the kinds of events that NewsOf accepts.
var Kinds = []engine.Kind{engine.KindPosted, engine.KindEdited}

// News is a message that may notify.
type News struct {
	Room, Message engine.ID
	At            engine.Time // when it was posted, or its stream ended

	Thread     engine.ID // the root, if it is a reply
	ThreadOnly bool
}

// Reason is why a user is notified. The empty one means that they are not.
type Reason string

// The reasons. A user has the first that applies.
const (
	Mention Reason = "mention"
	Reply   Reason = "reply"   // in a thread that they follow
	Direct  Reason = "direct"  // any message of a direct room
	Message Reason = "message" // any message of a room with the level "all"
)

// Rule decides who is notified. It is safe for concurrent use.
type Rule struct {
	engine    *engine.Engine
	delay     time.Duration
	listeners listenerCache
	stop      func()
}

// NewRule returns the rule of an engine. delay is how long a message waits for its readers.
func NewRule(e *engine.Engine, delay time.Duration) *Rule {
	r := &Rule{engine: e, delay: delay, listeners: listenerCache{store: e.Store(), rooms: map[engine.ID][]engine.ID{}}}
	r.listeners.changed, r.stop = listeners.Watch(e)
	return r
}

// Close releases the rule.
func (r *Rule) Close() error {
	r.stop()
	return nil
}

// Delay returns how long a message waits for its readers.
func (r *Rule) Delay() time.Duration { return r.delay }

// Wait returns how long it is until Decide may be called. A node whose clock is ahead adds nothing.
func (r *Rule) Wait(n News) time.Duration {
	return min(r.delay, time.Until(n.At.Std().Add(r.delay)))
}

// Candidates returns the news of an event and, in order of ID, at least the users whom it notifies.
func (r *Rule) Candidates(ev *engine.Event) (n News, users []engine.ID, err error) {
	n = News{Room: ev.Room, Message: ev.ID(), At: ev.Stamp.Time()}
	var m engine.Message
	switch p := ev.Payload.(type) {
	case *engine.Posted:
		if p.Stream {
			return n, nil, nil
		}
		m = engine.Message{User: ev.User, ReplyTo: p.ReplyTo, ThreadOnly: p.ThreadOnly, Mentions: p.Mentions, Everyone: p.Everyone}
	case *engine.Edited:
		if n.Message = p.Message; p.End == "" {
			return n, nil, nil
		}
		m, err = r.engine.Store().Message(n.Room, n.Message, engine.ID{})
	default:
		return n, nil, nil
	}
	if n.Thread, n.ThreadOnly = m.ReplyTo, m.ThreadOnly; err == nil {
		users, err = r.candidates(n.Room, &m)
	}
	if errors.Is(err, engine.ErrNotFound) {
		return n, nil, nil // deleted since
	}
	slices.SortFunc(users, engine.ID.Compare)
	return n, slices.DeleteFunc(slices.Compact(users), func(id engine.ID) bool { return id == m.User }), err
}

func (r *Rule) candidates(id engine.ID, m *engine.Message) ([]engine.ID, error) {
	store := r.engine.Store()
	room, err1 := store.Room(id)
	ofRoom, err2 := r.listeners.of(id)
	ofServer, err3 := r.listeners.of(engine.ID{})
	if err := errors.Join(err1, err2, err3); err != nil {
		return nil, err
	}
	if m.ThreadOnly {
		ofRoom, ofServer = nil, nil
	}
	if m.Everyone || room.Direct || len(ofRoom)+len(ofServer) > room.Members {
		return members(store, id)
	}
	var inThread []engine.ID
	var err error
	if threads, ok := store.(engine.Threads); ok && !m.ReplyTo.IsZero() {
		inThread, err = threads.ThreadUsers(id, m.ReplyTo)
	}
	return slices.DeleteFunc(slices.Concat(m.Mentions, ofRoom, ofServer, inThread), engine.ID.IsZero), err
}

func members(store engine.Store, room engine.ID) (users []engine.ID, err error) {
	const pageSize = 200
	for after := (engine.ID{}); ; after = users[len(users)-1] {
		page, err := store.Members(room, after, pageSize)
		for _, m := range page {
			users = append(users, m.ID)
		}
		if err != nil || len(page) < pageSize {
			return users, err
		}
	}
}

// Subject is news as it is now.
type Subject struct {
	News
	InRoom  engine.Room
	Content engine.Message
}

// Load reads the present state of news. It returns nil if the message or its room has been deleted.
func (r *Rule) Load(n News) (*Subject, error) {
	s, store := &Subject{News: n}, r.engine.Store()
	var err error
	if s.InRoom, err = store.Room(n.Room); err == nil {
		s.Content, err = store.Message(n.Room, n.Message, engine.ID{})
	}
	if errors.Is(err, engine.ErrNotFound) || err == nil && s.Content.Deleted {
		return nil, nil
	}
	return s, err
}

// Decide returns why a user is notified now, if they are.
func (r *Rule) Decide(s *Subject, user engine.ID) (Reason, error) {
	c, err := r.engine.ConcernOf(user, s.InRoom, &s.Content)
	if err != nil || !c.Unread {
		return "", err
	}
	level, err := r.levelNow(s, user)
	switch {
	case err != nil || level == levelNothing:
		return "", err
	case c.Mentioned:
		return Mention, nil
	case c.Following:
		return Reply, nil
	case level != levelAll || s.ThreadOnly || !s.Thread.IsZero() && isAside(&s.Content):
		return "", nil
	case s.InRoom.Direct:
		return Direct, nil
	}
	return Message, nil
}

// isAside reports whether an earlier client has marked a reply for its thread.
func isAside(m *engine.Message) bool {
	return (&engine.Posted{ReplyTo: m.ReplyTo, Data: string(m.Data)}).Aside()
}

// levelNow returns a user's level for a room, or "nothing" if they are not to be disturbed.
func (r *Rule) levelNow(s *Subject, user engine.ID) (string, error) {
	store, owner, key := r.engine.Store(), ofUser(user), s.Room.String()
	all, _, err1 := settings.Get(store, owner, "")
	level, _, err2 := levels.Get(store, owner, key)
	muted, _, err3 := mutes.Get(store, owner, key)
	active, _, err4 := activeAt.Get(store, owner, "")
	switch err := errors.Join(err1, err2, err3, err4); {
	case err != nil || muted || active > s.At || all.QuietHours.covers(time.Now()):
		return levelNothing, err
	case level != "":
		return level, nil
	case s.InRoom.Direct && all.Level != levelNothing:
		return levelAll, nil
	case all.Level != "":
		return all.Level, nil
	}
	return levelMentions, nil
}
