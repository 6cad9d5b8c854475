package api

import (
	"net/http"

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

func (s *server) updateMe(r *request, b profileChange) (reply, error) {
	if b.Password != nil { // so that a stolen token does not help to guess the password
		if err := s.limits().changePassword(r.who.User); err != nil {
			return reply{}, err
		}
	}
	u, token, receipt, err := s.engine.UpdateMe(r.Context(), r.who, engine.ProfileChange{
		DisplayName: b.DisplayName, Password: b.Password, CurrentPassword: b.CurrentPassword, Agent: r.UserAgent(),
	})
	return reply{status: http.StatusOK, body: me{u, token}, receipt: receipt, signIn: token}, err
}
