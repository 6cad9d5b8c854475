package api

import (
	"net/http"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/accounts"
)

// passwordReset asks for a password link.
type passwordReset struct {
	Email string `json:"email" schema:"maxLength=254"`
}

func (s *server) requestReset(_ *request, b passwordReset) (reply, error) {
	return reply{status: http.StatusNoContent, receipt: engine.Receipt{Position: s.engine.Position()}}, accounts.RequestReset(s.engine, b.Email)
}

// linkToCheck is a password link that somebody is about to use.
type linkToCheck struct {
	Token string `json:"token"`
}

// linkedAccount is the account whose password a link sets.
type linkedAccount struct {
	Username    string `json:"username" schema:"ShownName"`
	DisplayName string `json:"display_name,omitempty"`
}

func (s *server) checkPasswordLink(r *request, b linkToCheck) (reply, error) {
	u, err := accounts.UserOfLink(r.Context(), s.engine, b.Token)
	return reply{status: http.StatusOK, body: linkedAccount{u.Username, u.DisplayName}, receipt: engine.Receipt{Position: s.engine.Position()}}, err
}
