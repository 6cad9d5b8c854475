package api

import (
	"net/http"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/accounts"
	"github.com/klatch-chat/klatch/internal/lib/turns"
)

// login is a sign-in.
type login struct {
	Username string `json:"username"`
	Password string `json:"password"`
}

// signedIn is an account and a token for it. The token is also in the cookie klatch_session, whose
// name has the port of the URL.
type signedIn struct {
	User  engine.User `json:"user"`
	Token string      `json:"token" schema:"minLength=1"`
}

// login stores no write of the client (see engine.SignIn), but its answer has a position: a
// node that has not received the account yet would refuse the token.
func (s *server) login(r *request, b login) (reply, error) {
	if err := s.limits().signIn(b.Username); err != nil {
		return reply{}, err
	}
	u, token, err := accounts.Login(turns.As(r.Context(), r.requestInfo.limitedAs()), s.engine, b.Username, b.Password, r.UserAgent())
	s.signIns.count(err)
	return reply{status: http.StatusOK, body: signedIn{u, token}, receipt: engine.Receipt{Position: s.engine.Position()}, signIn: token}, err
}

func (s *server) logout(r *request) (reply, error) {
	receipt, err := accounts.Logout(r.Context(), s.engine, r.who)
	return reply{status: http.StatusNoContent, receipt: receipt, signOut: true}, err
}

// newPassword is a new password.
type newPassword struct {
	Token    string `json:"token"` // from a link that an administrator has made
	Password string `json:"password" schema:"minLength=8,maxLength=256"`
}

func (s *server) setPassword(r *request, b newPassword) (reply, error) {
	u, token, receipt, err := accounts.SetPassword(r.Context(), s.engine, b.Token, b.Password, r.UserAgent())
	return reply{status: http.StatusOK, body: signedIn{u, token}, receipt: receipt, signIn: token}, err
}
