package api

import (
	"errors"
	"fmt"
	"net/http"

	"github.com/klatch-chat/klatch/engine"
)

// newRoom is a new room, with a name, a title or both.
//
//schema:minProperties=1
type newRoom struct {
	Name    string `json:"name,omitempty" schema:"Name"`
	Title   string `json:"title,omitempty" schema:"maxLength=100"` // what people call the room, in any script; the name is derived from it unless it is given
	Topic   string `json:"topic,omitempty" schema:"maxLength=1000"`
	Private bool   `json:"private,omitempty"`

	Data engine.AppData `json:"data,omitempty"` // an app's own: any JSON value of at most 4 KiB
}

// roomChange is a change of a room. Absent fields stay as they are.
type roomChange struct {
	Name    *string `json:"name,omitempty" schema:"Name"`
	Title   *string `json:"title,omitempty" schema:"maxLength=100"` // replaces a name that was derived from the old title; a new name alone removes the title
	Topic   *string `json:"topic,omitempty" schema:"maxLength=1000"`
	Private *bool   `json:"private,omitempty"`

	Data engine.AppData `json:"data,omitempty"` // an app's own: any JSON value of at most 4 KiB; null removes it
}

// directRoom is the other users of a direct room.
type directRoom struct {
	Users []string `json:"users" schema:"Ref,minItems=1,maxItems=15"`
}

// room adapts a function that needs the room in the path to a route. The engine decides
// whether the caller may see the room.
func room(do func(*server, *request, engine.ID) (reply, error)) func(*server, *request) (reply, error) {
	return func(s *server, r *request) (reply, error) {
		id, err := s.engine.FindRoomOf(r.who, r.PathValue("room"))
		if err != nil {
			return reply{}, err
		}
		return do(s, r, id)
	}
}

// roomView is room for views.
func roomView(do func(*server, *request, engine.Room) (view, error)) viewOf {
	return func(s *server, r *request) (view, error) {
		id, err := s.engine.FindRoomOf(r.who, r.PathValue("room"))
		if err != nil {
			return view{}, err
		}
		room, err := s.engine.Readable(r.who, id)
		if err != nil {
			return view{}, err
		}
		return do(s, r, room)
	}
}

func (s *server) viewRooms(r *request) (view, error) {
	q, err := r.parameters()
	if err != nil {
		return view{}, err
	}
	switch q.Get("filter") {
	case "", "joined":
		return s.viewJoined(r)
	case "public":
		return s.viewPublic(r)
	}
	return view{}, fieldError("filter", "unknown", "filter must be joined or public")
}

func (s *server) viewJoined(r *request) (view, error) {
	after, n, err := r.idListRange()
	return view{key: fmt.Sprint("joined ", after, n), read: func(plain bool) (reading, error) {
		marks, err := s.markJoined(r.who.User, after, n, plain)
		if err != nil {
			return reading{}, err
		}
		return s.readJoined(r.who, after, n, marks)
	}}, err
}

// markJoined returns the versions of a user's list of rooms, and of the rooms in it.
func (s *server) markJoined(user, after engine.ID, n int, plain bool) ([]engine.Mark, error) {
	if plain {
		return nil, nil
	}
	marks := s.mark(engine.About(engine.AboutRoomsOf, user, engine.ID{}))
	ms, err := s.engine.Store().RoomsOf(user, after, n+1)
	for _, m := range ms {
		marks = append(marks, s.markRoom(m.Room, user)...)
	}
	return marks, err
}

func (s *server) readJoined(who *engine.Identity, after engine.ID, n int, marks []engine.Mark) (reading, error) {
	rooms, next, err := fitted(n, func(n int) ([]engine.RoomView, engine.ID, error) { return s.engine.JoinedRooms(who.User, after, n) })
	if err != nil {
		return reading{}, err
	}
	cursor := ""
	if !next.IsZero() {
		cursor = next.String()
	}
	return reading{body: roomList(newList(rooms, cursor)), links: listLink("", n, cursor), marks: marks}, nil
}

func (s *server) viewPublic(r *request) (view, error) {
	after, n, err := r.listRange()
	return view{key: fmt.Sprint("public ", n, " ", after), read: func(plain bool) (reading, error) {
		marks, err := s.markPublic(r.who.User, after, n, plain)
		if err != nil {
			return reading{}, err
		}
		return s.readPublic(r.who, after, n, marks)
	}}, err
}

// markPublic is markJoined for public rooms.
func (s *server) markPublic(user engine.ID, after string, n int, plain bool) ([]engine.Mark, error) {
	if plain {
		return nil, nil
	}
	// In app mode the list depends on whether the user is an administrator.
	marks := s.mark(engine.About(engine.AboutPublic, engine.ID{}, engine.ID{}), engine.About(engine.AboutUser, user, engine.ID{}))
	listed, _, err := s.engine.Store().PublicRooms(after, n)
	for i := range listed {
		marks = append(marks, s.markRoom(listed[i].ID, user)...)
	}
	return marks, err
}

func (s *server) readPublic(who *engine.Identity, after string, n int, marks []engine.Mark) (reading, error) {
	rooms, next, err := fitted(n, func(n int) ([]engine.RoomView, string, error) { return s.engine.PublicRooms(who, after, n) })
	if err != nil {
		return reading{}, err
	}
	return reading{body: roomList(newList(rooms, next)), links: listLink("filter=public&", n, next), marks: marks}, nil
}

// markRoom returns the versions of what one user sees of a room.
func (s *server) markRoom(room, user engine.ID) []engine.Mark {
	return s.mark(
		engine.About(engine.AboutRoom, room, engine.ID{}), engine.About(engine.AboutRole, room, user),
		engine.About(engine.AboutContent, room, engine.ID{}), engine.About(engine.AboutMarker, room, user))
}

// inbox is a page of a user's rooms, latest activity first.
type inbox struct {
	Items []engine.InboxEntry `json:"items"`
	Next  *string             `json:"next" schema:"Cursor"`
	Users []engine.User       `json:"users,omitempty"` // who wrote the last messages, each once
}

func (s *server) showInbox(r *request) (reply, error) {
	after, n, err := r.listRange()
	if err != nil {
		return reply{}, err
	}
	entries, next, err := s.engine.Inbox(r.Context(), r.who, after, n)
	if err != nil {
		return reply{}, err
	}
	page := newList(entries, next)
	users, err := s.authorsOfInbox(r.who, entries)
	return reply{status: http.StatusOK, body: inbox{page.Items, page.Next, users}, links: listLink("", n, next)}, err
}

func (s *server) createRoom(r *request) (reply, error) {
	b, err := decode[newRoom](r)
	if err != nil {
		return reply{}, err
	}
	v, receipt, err := s.engine.CreateRoom(r.Context(), r.who, engine.NewRoom{Name: b.Name, Topic: b.Topic, Private: b.Private, Title: b.Title, Data: b.Data})
	return wrote(http.StatusCreated, v, receipt, err)
}

// maxUsersNamed bounds the lookups of one request. The engine decides how many users a
// direct room may have.
const maxUsersNamed = 100

func (s *server) openDirectRoom(r *request) (reply, error) {
	b, err := decode[directRoom](r)
	if err != nil {
		return reply{}, err
	}
	if len(b.Users) > maxUsersNamed {
		return reply{}, fieldError("users", "too_long", "too many users in the request")
	}
	users := make([]engine.ID, 0, len(b.Users))
	for _, ref := range b.Users {
		u, err := s.engine.FindInvitee(r.who, ref)
		if errors.Is(err, engine.ErrNotFound) {
			err = fieldError("users", "unknown", "users contains an unknown user")
		}
		if err != nil {
			return reply{}, err
		}
		users = append(users, u.ID)
	}
	v, receipt, err := s.engine.DirectRoom(r.Context(), r.who, users)
	return wrote(http.StatusOK, v, receipt, err)
}

func (s *server) viewRoom(r *request, room engine.Room) (view, error) {
	return view{key: string(room.ID[:]), read: func(bool) (reading, error) {
		marks := s.markRoom(room.ID, r.who.User)
		v, err := s.engine.Room(r.who, room.ID)
		return reading{body: v, marks: marks}, err
	}}, nil
}

func (s *server) updateRoom(r *request, room engine.ID) (reply, error) {
	b, err := decode[roomChange](r)
	if err != nil {
		return reply{}, err
	}
	v, receipt, err := s.engine.UpdateRoom(r.Context(), r.who, room, engine.RoomChange{Name: b.Name, Topic: b.Topic, Private: b.Private, Title: b.Title, Data: b.Data})
	return wrote(http.StatusOK, v, receipt, err)
}

func (s *server) deleteRoom(r *request, room engine.ID) (reply, error) {
	return done(s.engine.DeleteRoom(r.Context(), r.who, room))
}

func (s *server) joinRoom(r *request, room engine.ID) (reply, error) {
	v, receipt, err := s.engine.Join(r.Context(), r.who, room)
	return wrote(http.StatusOK, v, receipt, err)
}

func (s *server) leaveRoom(r *request, room engine.ID) (reply, error) {
	return done(s.engine.Leave(r.Context(), r.who, room))
}
