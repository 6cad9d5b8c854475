package klatch

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"time"

	"github.com/klatch-chat/klatch/engine"
)

// EventType says what happened. Later versions may add types.
type EventType string

// The types of events, and the user that each concerns.
const (
	MessagePosted   EventType = "message_posted"   // the author
	MessageEdited   EventType = "message_edited"   // the author
	MessageDeleted  EventType = "message_deleted"  // the user who deleted it
	ReactionAdded   EventType = "reaction_added"   // the user who reacted
	ReactionRemoved EventType = "reaction_removed" // the user who had reacted
	MemberJoined    EventType = "member_joined"    // the member; also sent for a new role
	MemberLeft      EventType = "member_left"      // the former member
	RoomCreated     EventType = "room_created"     // its creator; no MemberJoined follows for its first members
	RoomDeleted     EventType = "room_deleted"     // nobody; Room has only its ID
	UserCreated     EventType = "user_created"     // the new user
)

// Event is something that has happened and is on disk. User, Room and Message describe the state when
// the hook runs, which may be newer than the event. Those that do not apply are zero.
type Event struct {
	ID      string // unique, and the same if the event is delivered again
	Type    EventType
	At      time.Time
	User    User
	Room    Room
	Message Message // of events about messages and reactions
	Emoji   string  // of events about reactions
}

var eventKinds = []engine.Kind{
	engine.KindPosted, engine.KindEdited, engine.KindDeleted, engine.KindReacted,
	engine.KindMemberSet, engine.KindRoomCreated, engine.KindRoomDeleted, engine.KindUserCreated,
}

var hookName = regexp.MustCompile(`^[A-Za-z0-9._-]{1,60}$`)

// AfterEvent calls hook for each event, at least once, until Close. klatch stores how far the hook of
// each name has come: it starts with the first call of AfterEvent with that name, and after a restart
// or a crash it continues there. In a cluster, call AfterEvent on every node; one of them runs it.
//
// The hook gets one event at a time, and never delays a post. After an error or a panic it gets the
// same event again, with a backoff of up to a minute, and later events of that node wait. Events
// whose message or room has been deleted since are skipped, except for the deletion.
//
// The hook must return when its context ends, and must not call Close.
func (c *Chat) AfterEvent(name string, hook func(context.Context, Event) error) error {
	if !hookName.MatchString(name) || hook == nil {
		return fmt.Errorf(`klatch: AfterEvent(%q) needs a function, and a name of 1 to 60 letters, digits and characters of "._-"`, name)
	}
	e := c.Engine()
	_, err := e.Consume(engine.Consumer{Name: "app:" + name, Kinds: eventKinds, Handle: func(ctx context.Context, logged *engine.Event) error {
		ev, err := eventOf(e, logged)
		if errors.Is(err, engine.ErrNotFound) {
			return nil
		}
		if err != nil {
			return err
		}
		return hook(ctx, ev)
	}})
	if err != nil {
		return fmt.Errorf("klatch: %w", err)
	}
	return nil
}

// eventOf describes an event of the log. It returns ErrNotFound if its subject has been deleted.
func eventOf(e *engine.Engine, logged *engine.Event) (Event, error) {
	ev := Event{ID: logged.ID().String(), At: logged.Stamp.Time().Std()}
	var message engine.ID
	switch p := logged.Payload.(type) {
	case *engine.Posted:
		ev.Type, message = MessagePosted, logged.ID()
	case *engine.Edited:
		ev.Type, message = MessageEdited, p.Message
	case *engine.Deleted:
		ev.Type, message = MessageDeleted, p.Message
	case *engine.Reacted:
		ev.Type, message, ev.Emoji = ReactionAdded, p.Message, p.Emoji
		if p.Remove {
			ev.Type = ReactionRemoved
		}
	case *engine.MemberSet:
		ev.Type = MemberJoined
		if p.Role == engine.RoleNone {
			ev.Type = MemberLeft
		}
	case *engine.RoomCreated:
		ev.Type = RoomCreated
	case *engine.RoomDeleted:
		ev.Type, ev.Room.ID = RoomDeleted, logged.Room.String()
		return ev, nil
	case *engine.UserCreated:
		ev.Type = UserCreated
	}
	d, err := e.Details(engine.Message{Room: logged.Room, User: logged.User})
	ev.User, ev.Room = userOf(d.Author), roomOf(d.InRoom, d.RoomKey)
	if err != nil || message.IsZero() {
		return ev, err
	}
	m, err := e.Store().Message(logged.Room, message, engine.ID{})
	switch {
	case errors.Is(err, engine.ErrNotFound) && ev.Type == MessageDeleted: // erased as well
		m = engine.Message{ID: message, Room: logged.Room}
	case err != nil:
		return ev, err
	case m.Deleted && ev.Type != MessageDeleted:
		return ev, engine.ErrNotFound
	}
	d, err = e.Details(m)
	ev.Message = messageOf(d)
	return ev, err
}
