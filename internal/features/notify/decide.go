package notify

import (
	"context"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/features/seen"
)

// Reason is why a user is notified. The empty one means that they are not.
type Reason string

// The reasons. A user has the first that applies.
const (
	Urgent  Reason = "urgent" // an urgent ask, in a room in which they allow those
	Mention Reason = "mention"
	Reply   Reason = "reply"   // in a thread that they follow
	Direct  Reason = "direct"  // any message of a direct room
	Message Reason = "message" // any message of a room with the level "all"
)

// Decide returns why a message is owed to a user now, if it is. Whether it is postponed is another question.
func (r *Rule) Decide(s *Subject, user engine.ID) (Reason, error) {
	if s.Repeat {
		return r.decideRepeat(s, user)
	}
	if s.isPaged(user) {
		return "", nil
	}
	paused, err := r.isPaused(s, user)
	if err != nil || paused {
		return "", err
	}
	wanted, err := wishOf(r.engine, user, s.InRoom)
	if err != nil || wanted.level == levelNothing {
		return "", err
	}
	m, room := s.Content, s.InRoom
	if s.stream != nil && s.stream.readers[user] {
		m.ID = s.stream.event
	}
	if wanted.muted || wanted.level != levelAll {
		room.Direct = false // its members follow every thread, but only those that they have joined may notify
	}
	c, err := seen.ConcernOf(r.engine, user, room, &m)
	if err != nil {
		return "", err
	}
	switch {
	case !c.Unread || wanted.muted && !c.Following:
		return "", nil
	case c.Mentioned:
		return Mention, nil
	case c.Following:
		return Reply, nil
	case wanted.level != levelAll || s.ThreadOnly || !s.Thread.IsZero() && isAside(&s.Content):
		return "", nil
	case s.InRoom.Direct:
		return Direct, nil
	}
	return Message, nil
}

// isPaused reports whether a pause covers a message.
func (r *Rule) isPaused(s *Subject, user engine.ID) (bool, error) {
	until, _, err := pauses.Get(r.engine.Store(), ofUser(user), "")
	if err != nil {
		return false, err
	}
	if s.Reminder {
		return until.Std().After(r.engine.Now()), nil
	}
	return until > s.At, nil
}

// isAside reports whether an earlier client has marked a reply for its thread.
func isAside(m *engine.Message) bool {
	return (&engine.Posted{ReplyTo: m.ReplyTo, Data: string(m.Data)}).Aside()
}

// wish is what a user wants of a room now. In their quiet hours the level is "nothing".
type wish struct {
	level string
	muted bool
}

func wishOf(e *engine.Engine, user engine.ID, room engine.Room) (wish, error) {
	store, owner, key := e.Store(), ofUser(user), room.ID.String()
	all, _, err := settings.Get(store, owner, "")
	if err != nil {
		return wish{}, err
	}
	level, _, err := levels.Get(store, owner, key)
	if err != nil {
		return wish{}, err
	}
	muted, _, err := mutes.Get(store, owner, key)
	if err != nil {
		return wish{}, err
	}
	switch {
	case all.QuietHours.covers(e.Now()):
		level = levelNothing
	case level != "":
	case room.Direct && all.Level != levelNothing:
		level = levelAll
	case all.Level != "":
		level = all.Level
	case e.AppMode():
		level = levelAll
	default:
		level = levelMentions
	}
	return wish{level, muted}, nil
}

// MayRing reports whether a call in a direct room may disturb a user now. It does not if they block the
// caller, have paused notifications, have silenced the room, or have quiet hours.
func MayRing(e *engine.Engine, user, caller engine.ID, room engine.Room) (bool, error) {
	blocked, err := e.BlocksOf(user)
	if err != nil || blocked.Has(caller) {
		return false, err
	}
	until, _, err := pauses.Get(e.Store(), ofUser(user), "")
	if err != nil || until.Std().After(e.Now()) {
		return false, err
	}
	wanted, err := wishOf(e, user, room)
	if err != nil {
		return false, err
	}
	return !wanted.muted && wanted.level != levelNothing, nil
}

// SilencedBy lists the settings that silence a user now: pause, quiet_hours and level.
func SilencedBy(e *engine.Engine, user engine.ID) ([]string, error) {
	until, _, err := pauses.Get(e.Store(), ofUser(user), "")
	if err != nil {
		return nil, err
	}
	all, _, err := settings.Get(e.Store(), ofUser(user), "")
	if err != nil {
		return nil, err
	}
	causes := []string{}
	if until.Std().After(e.Now()) {
		causes = append(causes, "pause")
	}
	if all.QuietHours.covers(e.Now()) {
		causes = append(causes, "quiet_hours")
	}
	if all.Level == levelNothing {
		causes = append(causes, "level")
	}
	return causes, nil
}

// MessageNotification says whether a message notifies the caller.
type MessageNotification struct {
	// Reason is absent if the message does not notify, also because the caller has seen it.
	Reason string `json:"reason,omitempty" schema:"enum=mention|reply|direct|message"`
}

func notificationOf(_ context.Context, c *feature.Call, _ feature.None) (MessageNotification, error) {
	m, err := c.ReadMessage()
	if err != nil {
		return MessageNotification{}, err
	}
	rule := Rule{engine: c.Engine}
	subject, err := rule.Load(News{Room: m.Room, Message: m.ID, At: m.At, Thread: m.ReplyTo, ThreadOnly: m.ThreadOnly})
	if err != nil || subject == nil {
		return MessageNotification{}, err
	}
	subject.Reminder = true
	reason, err := rule.Decide(subject, c.Who.User)
	return MessageNotification{string(reason)}, err
}
