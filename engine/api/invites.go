package api

import (
	"net/http"

	"github.com/klatch-chat/klatch/engine"
)

// newInvite is what an invite is for.
type newInvite struct {
	Admin bool `json:"admin,omitempty"` // the account becomes an administrator
}

// invite is a token for one registration.
type invite struct {
	Invite    string      `json:"invite" schema:"minLength=1"`
	ExpiresAt engine.Time `json:"expires_at"`
	Code      string      `json:"code" schema:"minLength=1,optional"` // a short form of the token, for links
}

// inviteToCheck is an invitation with which somebody is about to register.
type inviteToCheck struct {
	Invite string `json:"invite" schema:"minLength=1"` // its code or token
}

// validInvite is an invitation that can be used now.
type validInvite struct {
	Setup bool `json:"setup"` // it is for the first administrator
}

func (s *server) checkInvite(r *request) (reply, error) {
	b, err := decode[inviteToCheck](r)
	if err != nil {
		return reply{}, err
	}
	setup, err := s.engine.CheckInvite(r.Context(), b.Invite)
	return reply{status: http.StatusOK, body: validInvite{setup}, receipt: engine.Receipt{Position: s.engine.Position()}}, err
}

func (s *server) createInvite(r *request) (reply, error) {
	b, err := decodeOptional[newInvite](r)
	if err != nil {
		return reply{}, err
	}
	token, made, receipt, err := s.engine.MakeInvite(r.Context(), r.who, b.Admin, "", 0)
	return wrote(http.StatusCreated, invite{token, made.ExpiresAt, made.Code}, receipt, err)
}
