package outgoing

import (
	"errors"
	"slices"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/appusers"
	"github.com/klatch-chat/klatch/internal/features/moderation"
	"github.com/klatch-chat/klatch/internal/features/notify"
	"github.com/klatch-chat/klatch/internal/features/polls"
)

const (
	messagePosted   = "message.posted"
	messageEdited   = "message.edited"
	messageDeleted  = "message.deleted"
	messageStarted  = "message.started"
	messageFinished = "message.finished"
	reactionAdded   = "reaction.added"
	reactionRemoved = "reaction.removed"
	memberJoined    = "member.joined"
	memberLeft      = "member.left"
	roomCreated     = "room.created"
	roomUpdated     = "room.updated"
	roomDeleted     = "room.deleted"
	notificationDue = "notification.due"
	messageData     = "data.message_changed"
	roomData        = "data.room_changed"
	reportCreated   = "report.created"
	askAnswered     = "ask.answered"
	askWithdrawn    = "ask.withdrawn"
)

// eventTypes lists the types that a webhook can select, with the kinds of log events that cause them.
// A webhook stores its types by name, so it never receives one that is added here later.
var eventTypes = []struct {
	name  string
	kinds []engine.Kind
}{
	{messagePosted, []engine.Kind{engine.KindPosted}},
	{messageEdited, []engine.Kind{engine.KindEdited}},
	{messageDeleted, []engine.Kind{engine.KindDeleted}},
	{messageStarted, []engine.Kind{engine.KindPosted}},
	{messageFinished, []engine.Kind{engine.KindEdited}},
	{reactionAdded, []engine.Kind{engine.KindReacted}},
	{reactionRemoved, []engine.Kind{engine.KindReacted}},
	{memberJoined, []engine.Kind{engine.KindMemberSet}},
	{memberLeft, []engine.Kind{engine.KindMemberSet}},
	{roomCreated, []engine.Kind{engine.KindRoomCreated}},
	{roomUpdated, []engine.Kind{engine.KindRoomUpdated, engine.KindRoomDetails, engine.KindRoomArchived}},
	{roomDeleted, []engine.Kind{engine.KindRoomDeleted}},
	{notificationDue, notify.Kinds},
	{messageData, []engine.Kind{engine.KindRecordSet}},
	{roomData, []engine.Kind{engine.KindRecordSet}},
	{reportCreated, []engine.Kind{engine.KindRecordSet}},
	{askAnswered, []engine.Kind{engine.KindRecordSet}},
	{askWithdrawn, []engine.Kind{engine.KindRecordSet}},
}

// optionalTypes are sent only to webhooks that ask for them.
var optionalTypes = []string{notificationDue, messageData, roomData, reportCreated, askAnswered, askWithdrawn}

// payload is the body of a request.
type payload struct {
	Type      string      `json:"type"`
	Timestamp engine.Time `json:"timestamp"` // of the event
	Data      payloadData `json:"data"`
}

type payloadData struct {
	Room    *room       `json:"room,omitempty"`
	Message any         `json:"message,omitempty"` // an engine.Message or a draft
	Author  *user       `json:"author,omitempty"`  // of Message
	User    *user       `json:"user,omitempty"`    // the member, or the user who acted
	Emoji   string      `json:"emoji,omitempty"`
	Role    engine.Role `json:"role,omitempty"`
	Reason  string      `json:"reason,omitempty"` // of a report

	Recipients []recipient `json:"recipients,omitempty"`
	Reminder   bool        `json:"reminder,omitempty"` // the recipients owe an answer to the message

	Answer string     `json:"answer,omitempty"`
	Void   bool       `json:"void,omitempty"` // the answer was given to an earlier text
	Ask    *polls.Ask `json:"ask,omitempty"`
}

type room struct {
	engine.Room
	Key       string      `json:"key,omitempty"`
	MemberIDs []engine.ID `json:"member_ids,omitempty"` // of a direct room
}

type user struct {
	engine.User
	Subject string `json:"sub,omitempty"`
	appusers.UserData
}

// classify returns the payload of an event without its room, message and users, and the IDs of the
// message and of the user. The type is empty for events that no webhook sends.
func classify(ev *engine.Event) (p payload, message, user engine.ID) {
	p.Timestamp = ev.Stamp.Time()
	switch e := ev.Payload.(type) {
	case *engine.Posted:
		p.Type, message = messagePosted, ev.ID()
		if e.Stream {
			p.Type = messageStarted
		}
	case *engine.Edited:
		p.Type, message = messageEdited, e.Message
		if e.End != "" {
			p.Type = messageFinished
		}
	case *engine.Deleted:
		p.Type, message, user = messageDeleted, e.Message, ev.User
	case *engine.Reacted:
		p.Type, message, user, p.Data.Emoji = reactionAdded, e.Message, ev.User, e.Emoji
		if e.Remove {
			p.Type = reactionRemoved
		}
	case *engine.MemberSet:
		p.Type, user, p.Data.Role = memberJoined, ev.User, e.Role
		if e.Role == engine.RoleNone {
			p.Type = memberLeft
		}
	case *engine.RoomCreated:
		p.Type, user = roomCreated, ev.User
	case *engine.RoomUpdated:
		p.Type, user = roomUpdated, e.By
	case *engine.RoomDetails:
		p.Type, user = roomUpdated, e.By
	case *engine.RoomArchived:
		p.Type, user = roomUpdated, e.By
	case *engine.RoomDeleted:
		p.Type, user = roomDeleted, e.By
	case *engine.RecordSet:
		switch message, user = e.Message, moderation.Reporter(e); {
		case e.Type == engine.RecordMessageData:
			p.Type = messageData
		case e.Type == engine.RecordRoomData:
			p.Type = roomData
		case !user.IsZero():
			p.Type = reportCreated
		default:
			user, p.Type = classifyAnswer(e)
		}
	}
	return p, message, user
}

// classifyAnswer returns the user and the type of a record that is an answer to an ask.
func classifyAnswer(record *engine.RecordSet) (engine.ID, string) {
	user, withdrawn := polls.Answerer(record)
	switch {
	case user.IsZero():
		return user, ""
	case withdrawn:
		return user, askWithdrawn
	}
	return user, askAnswered
}

// payloadOf describes an event by the present state. It returns nil if the webhook does not send it.
func (w *webhook) payloadOf(e *engine.Engine, ev *engine.Event) (*payload, error) {
	p, messageID, userID := classify(ev)
	if !slices.Contains(w.Events, p.Type) {
		return nil, nil
	}
	r, deleted, err := roomOrRemains(e.Store(), ev.Room)
	if err != nil || !w.covers(r) || deleted && p.Type != roomDeleted {
		return nil, err
	}
	if p.Data.Room = (&room{Room: r}); !deleted {
		d, err := e.Details(engine.Message{Room: r.ID})
		if err != nil {
			return nil, err
		}
		if p.Data.Room, err = roomOf(e, d); err != nil {
			return nil, err
		}
	}
	if p.Data.User, err = userOf(e, userID); err != nil || messageID.IsZero() {
		return &p, err
	}
	m, err := e.Store().Message(r.ID, messageID, engine.ID{})
	missing := errors.Is(err, engine.ErrNotFound) // erased, or a hidden repeat of another post
	switch {
	case err != nil && !missing:
		return nil, err
	case p.Type == messageDeleted:
		m = engine.Message{ID: messageID, Room: r.ID, User: m.User, At: messageID.Time(), ReplyTo: m.ReplyTo, Deleted: true}
	case missing || m.Deleted || isOverruled(ev, m):
		return nil, nil
	case p.Type == askAnswered || p.Type == askWithdrawn:
		answer, ask, err := polls.AnswerIn(e, m, ev.Payload.(*engine.RecordSet))
		if err != nil {
			return nil, err
		}
		p.Data.Answer = answer.Name
		p.Data.Void = answer.Void
		p.Data.Ask = &ask
	case p.Type == reportCreated:
		var open bool
		if p.Data.Reason, open, err = moderation.ReportReason(e.Store(), &m, userID); err != nil || !open {
			return nil, err
		}
	}
	p.Data.Message = m
	p.Data.Author, err = userOf(e, m.User)
	return &p, err
}

// isOverruled reports whether an event interrupted a stream that has been finished since. The present
// text would make it a second copy of that event.
func isOverruled(ev *engine.Event, m engine.Message) bool {
	edit, ok := ev.Payload.(*engine.Edited)
	return ok && edit.End == engine.StreamInterrupted && m.Stream == engine.StreamFinished
}

// maxDirectMembers exceeds the size of any direct room.
const maxDirectMembers = 100

func roomOf(e *engine.Engine, d engine.MessageDetails) (*room, error) {
	r := &room{Room: d.InRoom, Key: d.RoomKey}
	if !r.Direct {
		return r, nil
	}
	members, err := e.Store().Members(r.ID, engine.ID{}, maxDirectMembers)
	for _, m := range members {
		r.MemberIDs = append(r.MemberIDs, m.ID)
	}
	return r, err
}

// userOf returns nil for the zero ID, and only the ID of an account that never reached this node.
func userOf(e *engine.Engine, id engine.ID) (*user, error) {
	if id.IsZero() {
		return nil, nil
	}
	d, err := e.Details(engine.Message{User: id})
	if errors.Is(err, engine.ErrNotFound) {
		return &user{User: engine.User{ID: id}}, nil
	}
	data, dataErr := appusers.DataOf(e.Store(), id)
	return &user{d.Author.User, d.Author.Subject, data}, engine.FirstError(err, dataErr)
}
