package notify

import (
	"errors"
	"slices"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/later"
	"github.com/klatch-chat/klatch/internal/features/polls"
	"github.com/klatch-chat/klatch/internal/features/seen"
	"github.com/klatch-chat/klatch/internal/text/eventline"
)

// Kinds lists the kinds of events that Candidates accepts.
var Kinds = []engine.Kind{engine.KindPosted, engine.KindEdited, engine.KindRecordSet}

// News is a message that may notify.
type News struct {
	Room, Message engine.ID
	At            engine.Time // when it was posted, or its stream ended

	Thread     engine.ID // the root, if it is a reply
	ThreadOnly bool
	Call       bool // it is the line of a call
	Repeat     bool // it is a reminder of an ask
	Urgent     bool // of an urgent one

	stream *streamEnd // nil unless it is the end of a stream
}

// IsPrompt reports whether news has its own notification, which waits for no reader and cannot be postponed.
func (n News) IsPrompt() bool { return n.Call || n.Urgent }

// streamEnd has the users whose marker had passed a streamed message when it ended. They have not read
// its whole text, so for them the message counts from the event that ended it.
type streamEnd struct {
	event   engine.ID
	readers map[engine.ID]bool
}

// Rule decides who is notified. It is safe for concurrent use.
type Rule struct {
	engine    *engine.Engine
	delay     time.Duration
	listeners listenerCache
	stop      func()
}

// Config configures the rule that the senders of a node share.
type Config struct {
	Delay time.Duration // how long a message waits for its readers
}

func startService(e *engine.Engine, config Config) (stop func() error, err error) {
	engine.Slot[Rule](e).Store(NewRule(e, config.Delay))
	return func() error { return engine.Slot[Rule](e).Swap(nil).Close() }, nil
}

// RuleOf returns the rule that the senders of an engine share.
func RuleOf(e *engine.Engine) (*Rule, error) {
	if r := engine.Slot[Rule](e).Load(); r != nil {
		return r, nil
	}
	return nil, errors.New("the feature notify has not started")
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
	if n.Urgent {
		return 0
	}
	return min(r.delay, time.Until(n.At.Std().Add(r.delay)))
}

// Audience has at least the users whom news notifies.
type Audience struct {
	Users []engine.ID // in order

	named, crowd, inThread []engine.ID
	everyone               bool
}

// Rank says how likely news is to notify a user, without reading anything about them.
type Rank int

// The ranks, least likely first.
const (
	member Rank = iota
	inThread
	withEveryone
	Named
)

// Rank returns the rank of one of the users.
func (a *Audience) Rank(user engine.ID) Rank {
	_, found := slices.BinarySearchFunc(a.inThread, user, engine.ID.Compare)
	switch {
	case slices.Contains(a.named, user):
		return Named
	case a.everyone || engine.HasID(a.crowd, user):
		return withEveryone
	case found:
		return inThread
	}
	return member
}

// Candidates returns the news of an event, and its audience.
func (r *Rule) Candidates(ev *engine.Event) (n News, a Audience, err error) {
	n = News{Room: ev.Room, Message: ev.ID(), At: ev.Stamp.Time()}
	var m engine.Message
	switch p := ev.Payload.(type) {
	case *engine.Posted:
		if p.Stream {
			return n, Audience{}, nil
		}
		n.Call = eventline.Of(p.Body, p.Data) == "call"
		m = engine.Message{User: ev.User, ReplyTo: p.ReplyTo, ThreadOnly: p.ThreadOnly, Everyone: p.Everyone}
		m.Data = p.AppData()
		engine.SetMentions(&m, p.Mentions)
	case *engine.Edited:
		if n.Message = p.Message; p.End == "" {
			return n, Audience{}, nil
		}
		m, err = r.engine.Store().Message(n.Room, n.Message, engine.ID{})
	case *engine.RecordSet:
		if !polls.IsReminder(p) {
			return n, Audience{}, nil
		}
		return r.reminderCandidates(ev, p.Message)
	default:
		return n, Audience{}, nil
	}
	if n.Thread, n.ThreadOnly = m.ReplyTo, m.ThreadOnly; err == nil {
		a, err = r.audience(n.Room, &m)
	}
	if errors.Is(err, engine.ErrNotFound) {
		return n, Audience{}, nil // deleted since
	}
	slices.SortFunc(a.Users, engine.ID.Compare)
	a.Users = slices.DeleteFunc(slices.Compact(a.Users), func(id engine.ID) bool { return id == m.User || id.IsZero() })
	if err == nil && polls.LooksLikeAsk(m) {
		a.Users, err = r.withoutPaged(n, a.Users)
	}
	if err == nil && ev.Kind == engine.KindEdited {
		n.stream, err = r.endOf(ev, &m, a.Users)
	}
	return n, a, err
}

// endOf reads the markers when the end is handled. If that is late, it may notify a user who has read
// the whole text, but never misses one who has not.
func (r *Rule) endOf(ev *engine.Event, m *engine.Message, users []engine.ID) (*streamEnd, error) {
	end := &streamEnd{ev.ID(), map[engine.ID]bool{}}
	room, err := r.engine.Store().Room(ev.Room)
	for i := 0; err == nil && i < len(users); i++ {
		var c engine.Concern
		if c, err = seen.ConcernOf(r.engine, users[i], room, m); !c.Unread {
			end.readers[users[i]] = true
		}
	}
	if errors.Is(err, engine.ErrNotFound) {
		err = nil // Load finds that the room is deleted
	}
	return end, err
}

func (r *Rule) audience(id engine.ID, m *engine.Message) (a Audience, err error) {
	store := r.engine.Store()
	room, err1 := store.Room(id)
	ofRoom, err2 := r.listeners.of(id)
	ofServer, err3 := r.listeners.of(engine.ID{})
	if !m.ReplyTo.IsZero() {
		a.inThread, err = store.ThreadUsers(id, m.ReplyTo)
	}
	if err = errors.Join(err, err1, err2, err3); err != nil {
		return a, err
	}
	if a.named, a.crowd, a.everyone = m.Mentions, m.AllMentions, m.Everyone; m.ThreadOnly {
		ofRoom, ofServer = nil, nil
	}
	if m.Everyone || room.Direct || r.engine.AppMode() && !m.ThreadOnly || len(ofRoom)+len(ofServer) > room.Members {
		a.Users, err = engine.AllMemberIDs(store, id)
	} else {
		a.Users = slices.Concat(m.Mentions, m.AllMentions, ofRoom, ofServer, a.inThread)
	}
	return a, err
}

// Subject is news as it is now.
type Subject struct {
	News
	InRoom  engine.Room
	Content engine.Message

	// Reminder ignores a pause that has ended: only seeing the message counts.
	Reminder bool

	ask *polls.AskState // nil for other messages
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
	if err != nil {
		return nil, err
	}
	s.ask, err = polls.AskOf(r.engine, s.Content)
	if err != nil {
		return nil, err
	}
	s.Content.Body = later.WithNote(store, s.Content)
	return s, nil
}
