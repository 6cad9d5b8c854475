package api

import (
	"encoding/json"
	"net/http"

	"github.com/klatch-chat/klatch/engine"
)

// newMessage is a message to post.
type newMessage struct {
	Body    string          `json:"body"`                                  // may be empty if there are attachments
	Nonce   string          `json:"nonce,omitempty" schema:"maxLength=64"` // makes a repeat harmless: unique for the user and room within a day. With another text or reply it is a conflict
	ReplyTo string          `json:"reply_to,omitempty" schema:"Id"`
	Data    json.RawMessage `json:"data,omitempty"` // an app's own: any JSON value of at most 4 KiB, which klatch returns with the message

	Attachments []newAttachment `json:"attachments,omitempty" schema:"maxItems=20"`
}

// newAttachment is an upload to show with a message.
type newAttachment struct {
	ID          string `json:"id" schema:"Id"`
	Description string `json:"description,omitempty" schema:"maxLength=1000"` // alternative text, for those who do not see the file
}

// uploadsOf returns the files of a post as the engine takes them.
func uploadsOf(list []newAttachment) (*[]engine.NewAttachment, error) {
	if len(list) == 0 {
		return nil, nil
	}
	files := make([]engine.NewAttachment, len(list))
	for i, f := range list {
		id, err := idField("attachments", f.ID)
		if err != nil {
			return nil, err
		}
		files[i] = engine.NewAttachment{Upload: id, Description: f.Description}
	}
	return &files, nil
}

// messageChange is a message's new body.
type messageChange struct {
	Body string `json:"body"` // may be empty if the message has attachments
}

// readMark is the newest message that has been read.
type readMark struct {
	ID string `json:"id" schema:"Id"`
}

// message is room for routes that also name a message.
func message(do func(s *server, r *request, room, id engine.ID) (reply, error)) func(*server, *request) (reply, error) {
	return room(func(s *server, r *request, room engine.ID) (reply, error) {
		id, err := engine.ParseID(r.PathValue("id"))
		if err != nil {
			return reply{}, engine.ErrNotFound // a path that names nothing
		}
		return do(s, r, room, id)
	})
}

func (s *server) postMessage(r *request, room engine.ID) (reply, error) {
	b, err := decode[newMessage](r)
	if err != nil {
		return reply{}, err
	}
	replyTo, err := idField("reply_to", b.ReplyTo)
	if err != nil {
		return reply{}, err
	}
	files, err := uploadsOf(b.Attachments)
	if err != nil {
		return reply{}, err
	}
	m, receipt, err := s.engine.Post(r.Context(), r.who, engine.NewMessage{Room: room, Body: b.Body, Nonce: b.Nonce, ReplyTo: replyTo, Data: string(b.Data), Attachments: files})
	return wrote(http.StatusCreated, m, receipt, err)
}

func (s *server) editMessage(r *request, room, id engine.ID) (reply, error) {
	b, err := decode[messageChange](r)
	if err != nil {
		return reply{}, err
	}
	m, receipt, err := s.engine.Edit(r.Context(), r.who, room, id, b.Body)
	return wrote(http.StatusOK, m, receipt, err)
}

func (s *server) deleteMessage(r *request, room, id engine.ID) (reply, error) {
	return done(s.engine.Delete(r.Context(), r.who, room, id))
}

func (s *server) listReactions(r *request, room, id engine.ID) (reply, error) {
	items, err := s.engine.Reactors(r.who, room, id)
	return reply{status: http.StatusOK, body: reactionList(newList(items, ""))}, err
}

func (s *server) addReaction(r *request, room, id engine.ID) (reply, error) {
	return done(s.engine.React(r.Context(), r.who, room, id, r.PathValue("emoji"), false))
}

func (s *server) removeReaction(r *request, room, id engine.ID) (reply, error) {
	return done(s.engine.React(r.Context(), r.who, room, id, r.PathValue("emoji"), true))
}

func (s *server) markRead(r *request, room engine.ID) (reply, error) {
	b, err := decode[readMark](r)
	if err != nil {
		return reply{}, err
	}
	id, err := idField("id", b.ID)
	if err == nil && id.IsZero() {
		err = fieldError("id", "required", "id is missing: send the id of the newest message that was read")
	}
	if err != nil {
		return reply{}, err
	}
	return done(s.engine.MarkRead(r.Context(), r.who, room, id))
}
