package api

import (
	"net/http"

	"github.com/klatch-chat/klatch/engine"
)

// These operations link and unlink the caller's account. They share the limit on guesses of a password.

// linkTicket is valid for ten minutes, and only with the session that asked for it. The page sends
// it to /signin/start.
type linkTicket struct {
	Ticket string `json:"ticket" schema:"minLength=1"`
}

// currentPassword is proof that the caller knows the account's password.
type currentPassword struct {
	Password string `json:"current_password" schema:"maxLength=256"`
}

// currentPassword reads the caller's password, of which they have as few guesses as when they change it.
func (s *server) currentPassword(r *request) (string, error) {
	b, err := decode[currentPassword](r)
	if err != nil {
		return "", err
	}
	return b.Password, s.limits().changePassword(r.who.User)
}

func (s *server) beginLink(r *request) (reply, error) {
	password, err := s.currentPassword(r)
	if err != nil {
		return reply{}, err
	}
	ticket, err := s.engine.ProviderLinkTicket(r.who, password)
	return wrote(http.StatusCreated, linkTicket{ticket}, engine.Receipt{Position: s.engine.Position()}, err)
}

func (s *server) unlinkMe(r *request) (reply, error) {
	password, err := s.currentPassword(r)
	if err != nil {
		return reply{}, err
	}
	return done(s.engine.UnlinkMe(r.Context(), r.who, password))
}
