package api

import (
	"net/http"

	"github.com/klatch-chat/klatch/engine"
)

// roleChange is a role to give.
type roleChange struct {
	Role string `json:"role" schema:"RoleInRoom"`
}

func (s *server) listMembers(r *request, room engine.ID) (reply, error) {
	after, n, err := r.idListRange()
	if err != nil {
		return reply{}, err
	}
	members, more, err := fitted(n, func(n int) ([]engine.Member, bool, error) { return s.engine.Members(r.who, room, after, n) })
	if err != nil {
		return reply{}, err
	}
	next := ""
	if more {
		next = members[len(members)-1].ID.String()
	}
	return reply{status: http.StatusOK, body: memberList(newList(members, next)), links: listLink("", n, next)}, nil
}

func (s *server) setMember(r *request, room engine.ID) (reply, error) {
	role, err := roleBody(r)
	if err != nil {
		return reply{}, err
	}
	u, err := s.engine.FindInvitee(r.who, r.PathValue("user"))
	if err != nil {
		return reply{}, err
	}
	return done(s.engine.SetMember(r.Context(), r.who, room, u.ID, role))
}

// roleBody reads the role from a request's body.
func roleBody(r *request) (role engine.Role, err error) {
	b, err := decode[roleChange](r)
	if err == nil {
		err = role.UnmarshalText([]byte(b.Role))
	}
	return role, err
}

func (s *server) removeMember(r *request, room engine.ID) (reply, error) {
	u, err := s.engine.FindInvitee(r.who, r.PathValue("user"))
	if err != nil {
		return reply{}, err
	}
	return done(s.engine.RemoveMember(r.Context(), r.who, room, u.ID))
}
