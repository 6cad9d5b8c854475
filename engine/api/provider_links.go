package api

import (
	"net/http"

	"github.com/klatch-chat/klatch/engine"
)

// These operations manage which identity at the provider opens which account.

func (s *server) showOwnLink(r *request) (reply, error) {
	link, err := s.engine.MyProviderLink(r.who)
	return reply{status: http.StatusOK, body: link}, err
}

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

func (s *server) showLink(r *request, user engine.ID) (reply, error) {
	link, err := s.engine.ProviderLinkOf(r.who, user)
	return reply{status: http.StatusOK, body: link}, err
}

func (s *server) linkAccount(r *request, user engine.ID) (reply, error) {
	link, err := decode[engine.ProviderLink](r)
	if err != nil {
		return reply{}, err
	}
	return done(s.engine.LinkAccount(r.Context(), r.who, user, link))
}

func (s *server) unlinkAccount(r *request, user engine.ID) (reply, error) {
	return done(s.engine.UnlinkAccount(r.Context(), r.who, user))
}

func (s *server) listMoves(r *request) (reply, error) {
	moves, err := s.engine.ProviderMoves(r.who)
	return reply{status: http.StatusOK, body: providerMoveList(newList(moves, ""))}, err
}

func (s *server) addMove(r *request) (reply, error) {
	move, err := decode[engine.ProviderMove](r)
	if err != nil {
		return reply{}, err
	}
	return done(s.engine.MoveProvider(r.Context(), r.who, move))
}

func (s *server) removeMove(r *request) (reply, error) {
	q, err := r.parameters()
	if err != nil {
		return reply{}, err
	}
	return done(s.engine.RemoveProviderMove(r.Context(), r.who, q.Get("from")))
}
