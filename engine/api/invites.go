package api

import (
	"net/http"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/invites"
)

// inviteToCheck is an invitation with which somebody is about to register.
type inviteToCheck struct {
	Invite string `json:"invite" schema:"minLength=1"` // its code or token
}

// validInvite is an invitation that can be used now.
type validInvite struct {
	Setup bool `json:"setup"` // it is for the first administrator
}

func (s *server) checkInvite(r *request, b inviteToCheck) (reply, error) {
	setup, err := invites.CheckInvite(r.Context(), s.engine, b.Invite)
	return reply{status: http.StatusOK, body: validInvite{setup}, receipt: engine.Receipt{Position: s.engine.Position()}}, err
}
