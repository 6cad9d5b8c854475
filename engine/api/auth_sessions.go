package api

import (
	"net/http"

	"github.com/klatch-chat/klatch/engine"
)

// listSessions has no view, because its answer depends on the time and on the caller's
// token.
func (s *server) listSessions(r *request) (reply, error) {
	items, err := s.engine.Sessions(r.Context(), r.who)
	return reply{status: http.StatusOK, body: sessionList(newList(items, ""))}, err
}

// revokeSession ends a sign-in. If it is the caller's own, they are signed out.
func (s *server) revokeSession(r *request) (reply, error) {
	id, err := engine.ParseID(r.PathValue("session"))
	if err != nil {
		return reply{}, engine.ErrNotFound
	}
	receipt, err := s.engine.RevokeSession(r.Context(), r.who, id)
	return reply{status: http.StatusNoContent, receipt: receipt, signOut: id == r.who.Token}, err
}

func (s *server) revokeOthers(r *request) (reply, error) {
	return done(s.engine.RevokeOthers(r.Context(), r.who))
}
