package api

import (
	"net/http"
	"strings"

	"github.com/klatch-chat/klatch/engine"
)

// profileChange is a change of your account. Absent fields stay as they are.
type profileChange struct {
	DisplayName     *string `json:"display_name,omitempty" schema:"maxLength=100"`
	Password        *string `json:"password,omitempty" schema:"minLength=8,maxLength=256"`
	CurrentPassword string  `json:"current_password,omitempty"` // required with password
}

// me is your account, with a new token after a change of the password.
type me struct {
	engine.User
	Token string `json:"token,omitempty"`
}

// userView returns the view of an account.
func (s *server) userView(id engine.ID) view {
	return view{key: string(id[:]), shared: true, read: func(bool) (reading, error) {
		marks := s.mark(engine.About(engine.AboutUser, id, engine.ID{}))
		u, err := s.engine.Store().User(id)
		return reading{body: u, marks: marks}, err
	}}
}

func (s *server) viewMe(r *request) (view, error) { return s.userView(r.who.User), nil }

func (s *server) viewUser(r *request) (view, error) {
	u, err := s.engine.FindUserOf(r.who, r.PathValue("user"))
	return s.userView(u.ID), err
}

func (s *server) updateMe(r *request) (reply, error) {
	b, err := decode[profileChange](r)
	if err == nil && b.Password != nil {
		err = s.limits().changePassword(r.who.User) // so that a stolen token does not help to guess the password
	}
	if err != nil {
		return reply{}, err
	}
	u, token, receipt, err := s.engine.UpdateMe(r.Context(), r.who, engine.ProfileChange{
		DisplayName: b.DisplayName, Password: b.Password, CurrentPassword: b.CurrentPassword, Agent: r.UserAgent(),
	})
	return reply{status: http.StatusOK, body: me{u, token}, receipt: receipt, signIn: token}, err
}

// findUsers finds users by name, or looks up several by ID.
func (s *server) findUsers(r *request) (reply, error) {
	q, err := r.parameters()
	if err != nil {
		return reply{}, err
	}
	var users []engine.User
	switch {
	case q.Has("ids") == q.Has("search"):
		err = fieldError("search", "required", "give either search or ids")
	case q.Has("ids"):
		users, err = s.usersOf(r, strings.Split(q.Get("ids"), ","))
	default:
		n, lerr := limit(q)
		switch err = lerr; {
		case err != nil:
		case q.Has("member_of"):
			users, err = s.membersNamed(r, q.Get("member_of"), q.Get("search"), n)
		default:
			users, err = s.engine.FindPeopleOf(r.who, q.Get("search"), n)
		}
	}
	return reply{status: http.StatusOK, body: userList(newList(users, ""))}, err
}

func (s *server) membersNamed(r *request, room, text string, n int) ([]engine.User, error) {
	id, err := s.engine.FindRoomOf(r.who, room)
	if err != nil {
		return nil, unknownIn("member_of", err)
	}
	return s.engine.MembersNamed(r.who, id, text, n)
}

func (s *server) usersOf(r *request, refs []string) ([]engine.User, error) {
	if len(refs) > maxUsersNamed {
		return nil, fieldError("ids", "too_long", "too many users in the request")
	}
	ids := make([]engine.ID, 0, len(refs))
	for _, ref := range refs {
		id, err := engine.ParseID(ref)
		if err != nil {
			return nil, fieldError("ids", "malformed", "ids must be a comma-separated list of user ids")
		}
		ids = append(ids, id)
	}
	return s.engine.KnownUsers(r.who, ids)
}
