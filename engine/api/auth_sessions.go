package api

import (
	"net/http"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/accounts"
)

// revokeSession ends a sign-in. If it is the caller's own, they are signed out.
func (s *server) revokeSession(r *request) (reply, error) {
	id, err := engine.ParseID(r.PathValue("session"))
	if err != nil {
		return reply{}, engine.ErrNotFound
	}
	receipt, err := accounts.RevokeSession(r.Context(), s.engine, r.who, id)
	return reply{status: http.StatusNoContent, receipt: receipt, signOut: id == r.who.Token}, err
}
