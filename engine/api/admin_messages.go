package api

import (
	"net/http"
	"net/url"
	"time"

	"github.com/klatch-chat/klatch/engine"
)

// messageAlone adapts a function that needs a message, given only by its ID in the path, to
// a route.
func messageAlone(do func(*server, *request, engine.ID) (reply, error)) func(*server, *request) (reply, error) {
	return func(s *server, r *request) (reply, error) {
		id, err := engine.ParseID(r.PathValue("id"))
		if err != nil {
			return reply{}, engine.ErrNotFound
		}
		return do(s, r, id)
	}
}

var messagesQuery = []string{"message_user", "message_room", "since", "until", "limit", "after"}

func (s *server) listAdminMessages(r *request) (reply, error) {
	q, err := r.parameters()
	if err != nil {
		return reply{}, err
	}
	size, err := limit(q)
	if err != nil {
		return reply{}, err
	}
	var b purgeRequest
	if q.Has("user") {
		b.User = new(q.Get("user"))
	}
	if q.Has("room") {
		b.Room = new(q.Get("room"))
	}
	if b.After, err = timeParameter(q, "since"); err != nil {
		return reply{}, err
	}
	if b.Before, err = timeParameter(q, "until"); err != nil {
		return reply{}, err
	}
	f, err := s.purgeFilter(b)
	if err != nil {
		return reply{}, err
	}
	list, err := s.engine.AdminMessages(r.who, f, q.Get("after"), size)
	return reply{status: http.StatusOK, body: list}, err
}

// timeParameter returns a time in a query, or nil.
func timeParameter(q url.Values, name string) (*engine.Time, error) {
	if !q.Has(name) {
		return nil, nil
	}
	t, err := time.Parse(time.RFC3339Nano, q.Get(name))
	if err != nil {
		return nil, fieldError(name, "malformed", name+" must be a time such as 2026-01-31T12:00:00Z")
	}
	return new(engine.Time(t.UnixMilli())), nil
}

func (s *server) showAdminMessage(r *request, id engine.ID) (reply, error) {
	m, err := s.engine.AdminMessage(r.who, id)
	return reply{status: http.StatusOK, body: m}, err
}

// systemMessage is a message from the server or an app's backend.
type systemMessage struct {
	Body    string         `json:"body"`                                  // may be empty with stream
	Nonce   string         `json:"nonce,omitempty" schema:"maxLength=64"` // makes a repeat harmless: unique in the room within a day
	ReplyTo string         `json:"reply_to,omitempty" schema:"Id"`
	Data    engine.AppData `json:"data,omitempty"`   // an app's own: any JSON value of at most 4 KiB
	Stream  bool           `json:"stream,omitempty"` // any administrator may append to it, and finish it
}

func (s *server) postSystemMessage(r *request, room engine.ID) (reply, error) {
	b, err := decode[systemMessage](r)
	if err != nil {
		return reply{}, err
	}
	n := engine.NewMessage{Room: room, Body: b.Body, Nonce: b.Nonce, Data: string(b.Data), Stream: b.Stream}
	if n.ReplyTo, err = idField("reply_to", b.ReplyTo); err != nil {
		return reply{}, err
	}
	m, receipt, err := s.engine.PostSystem(r.Context(), r.who, n)
	return wrote(http.StatusCreated, m, receipt, err)
}

func (s *server) changeAdminMessage(r *request, id engine.ID) (reply, error) {
	b, err := decode[messageChange](r)
	if err != nil {
		return reply{}, err
	}
	return done(s.engine.AdminChangeMessage(r.Context(), r.who, id, engine.MessageChange(b)))
}

func (s *server) deleteAdminMessage(r *request, id engine.ID) (reply, error) {
	return done(s.engine.AdminDeleteMessage(r.Context(), r.who, id))
}
