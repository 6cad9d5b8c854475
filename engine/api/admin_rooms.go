package api

import (
	"errors"
	"net/http"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/jsonid"
)

// newAdminRoom is a new room, with a name, a title or a key. It needs an owner unless it has a key
// or the server is in app mode.
type newAdminRoom struct {
	Name    string     `json:"name,omitempty" schema:"Name"`
	Title   string     `json:"title,omitempty" schema:"maxLength=100"` // what people call the room, in any script; the name is derived from it unless it is given
	Topic   string     `json:"topic,omitempty" schema:"maxLength=1000"`
	Private *bool      `json:"private,omitempty"` // by default true with a key; always true in app mode
	Key     *jsonid.ID `json:"key,omitempty"`     // the backend's own identifier, of 1 to 255 characters. Repeating the request changes nothing
	Owner   string     `json:"owner,omitempty" schema:"Ref"`

	Data engine.AppData `json:"data,omitempty"` // an app's own: any JSON value of at most 4 KiB
}

// adminRoomChange is a change of a room. Absent fields stay as they are.
//
//schema:minProperties=1
type adminRoomChange struct {
	Archived *bool   `json:"archived,omitempty"` // members can read and leave the room, but not write
	Default  *bool   `json:"default,omitempty"`  // new accounts join the room; it must be public
	Name     *string `json:"name,omitempty" schema:"Name"`
	Title    *string `json:"title,omitempty" schema:"maxLength=100"` // replaces a name that was derived from the old title; a new name alone removes the title
	Topic    *string `json:"topic,omitempty" schema:"maxLength=1000"`

	Data engine.AppData `json:"data,omitempty"` // an app's own: any JSON value of at most 4 KiB; null removes it
}

// anyRoom is room for administrators, who can mean any room, also one that they are not in.
func anyRoom(do func(*server, *request, engine.ID) (reply, error)) func(*server, *request) (reply, error) {
	return func(s *server, r *request) (reply, error) {
		id, err := s.engine.FindRoom(r.PathValue("room"))
		if errors.Is(err, engine.ErrNotFound) {
			err = &engine.Error{Code: engine.CodeNotFound, Message: "there is no such room: name it by its id, its name, or key: and its key"}
		}
		if err != nil {
			return reply{}, err
		}
		return do(s, r, id)
	}
}

func (s *server) listAllRooms(r *request) (reply, error) {
	return filteredPage(r, s.engine.FilterRooms)
}

func (s *server) addAdminRoom(r *request) (reply, error) {
	b, err := decode[newAdminRoom](r)
	if err != nil {
		return reply{}, err
	}
	n := engine.NewRoom{Name: b.Name, Topic: b.Topic, Title: b.Title, Data: b.Data}
	if b.Key != nil {
		if n.Key, n.Private = string(*b.Key), true; n.Key == "" { // an unset variable must not create a room without a key
			return reply{}, fieldError("key", "required", "key is empty")
		}
	}
	if b.Private != nil {
		n.Private = *b.Private
	}
	var owner engine.User
	if b.Owner != "" {
		if owner, err = s.engine.FindUser(b.Owner); err != nil {
			return reply{}, unknownIn("owner", err)
		}
	} else if n.Key == "" && !s.engine.AppMode() {
		return reply{}, fieldError("owner", "required", "owner is missing: a user, who becomes the room's owner")
	}
	v, receipt, err := s.engine.AdminCreateRoom(r.Context(), r.who, owner.ID, n)
	return wrote(http.StatusCreated, v, receipt, err)
}

func (s *server) showAdminRoom(r *request, room engine.ID) (reply, error) {
	v, err := s.engine.AdminRoom(r.who, room)
	return reply{status: http.StatusOK, body: v}, err
}

func (s *server) changeAdminRoom(r *request, room engine.ID) (reply, error) {
	b, err := decode[adminRoomChange](r)
	if err != nil {
		return reply{}, err
	}
	if b == (adminRoomChange{}) {
		return reply{}, fieldError("archived", "required", "nothing to change: set name, title, topic, data, archived or default")
	}
	var receipt engine.Receipt
	if c := (engine.RoomChange{Name: b.Name, Title: b.Title, Topic: b.Topic, Data: b.Data}); c != (engine.RoomChange{}) {
		receipt, err = s.engine.AdminUpdateRoom(r.Context(), r.who, room, c)
	}
	if err == nil && b.Archived != nil {
		receipt, err = s.engine.ArchiveRoom(r.Context(), r.who, room, *b.Archived)
	}
	if err == nil && b.Default != nil {
		receipt, err = s.engine.SetDefaultRoom(r.Context(), r.who, room, *b.Default)
	}
	if err != nil {
		return reply{}, err
	}
	v, err := s.engine.AdminRoom(r.who, room)
	return wrote(http.StatusOK, v, receipt, err)
}

func (s *server) deleteAdminRoom(r *request, room engine.ID) (reply, error) {
	return done(s.engine.AdminDeleteRoom(r.Context(), r.who, room))
}
