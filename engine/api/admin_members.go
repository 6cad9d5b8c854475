package api

import (
	"errors"
	"net/http"

	"github.com/klatch-chat/klatch/engine"
)

func (s *server) listAdminMembers(r *request, room engine.ID) (reply, error) {
	return idPage(r, func(after engine.ID, n int) ([]engine.Member, engine.ID, error) {
		return s.engine.AdminMembers(r.who, room, after, n)
	})
}

func (s *server) setAdminMember(r *request, room engine.ID) (reply, error) {
	role, err := roleBody(r)
	if err != nil {
		return reply{}, err
	}
	if role == engine.RoleNone {
		return reply{}, fieldError("role", "required", "role must be owner, moderator or member")
	}
	return s.giveRole(r, room, role)
}

func (s *server) removeAdminMember(r *request, room engine.ID) (reply, error) {
	return s.giveRole(r, room, engine.RoleNone)
}

func (s *server) giveRole(r *request, room engine.ID, role engine.Role) (reply, error) {
	ref := r.PathValue("user")
	user, err := s.engine.UserID(ref)
	if err == nil && role != engine.RoleNone { // a removal may come before the user's first request
		_, err = s.engine.FindUser(ref)
	}
	if errors.Is(err, engine.ErrNotFound) {
		err = &engine.Error{Code: engine.CodeNotFound, Message: "there is no such user: name them by id, by username, or by sub: and their subject. POST /admin/users creates an account in advance"}
	}
	if err != nil {
		return reply{}, err
	}
	return done(s.engine.AdminSetMember(r.Context(), r.who, room, user, role))
}

// addEveryone is one step of adding all accounts to a room.
type addEveryone struct {
	Cursor engine.ID `json:"cursor,omitzero"` // next of the previous response
}

func (s *server) addEveryone(r *request, room engine.ID) (reply, error) {
	b, err := decodeOptional[addEveryone](r)
	if err != nil {
		return reply{}, err
	}
	step, receipt, err := s.engine.AddEveryone(r.Context(), r.who, room, b.Cursor)
	return wrote(http.StatusOK, step, receipt, err)
}
