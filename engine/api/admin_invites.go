package api

import (
	"net/http"

	"github.com/klatch-chat/klatch/engine"
)

// newInvitation is what an invitation is for.
type newInvitation struct {
	Admin     bool   `json:"admin,omitempty"`                                // the account becomes an administrator
	Note      string `json:"note,omitempty"`                                 // a reminder for administrators
	ExpiresIn int64  `json:"expires_in_s,omitempty" schema:"minimum=0"`      // seconds from now; absent or 0: a week
	Uses      int    `json:"uses,omitempty" schema:"minimum=0,maximum=1000"` // how many people may use it; absent or 0: one. An invitation for an administrator is for one
}

// madeInvitation is a token for one registration, which no later call returns, and its invitation.
type madeInvitation struct {
	invite
	Invitation engine.Invitation `json:"invitation"`
}

func (s *server) listInvitations(r *request) (reply, error) {
	items, err := s.engine.Invites(r.who)
	return reply{status: http.StatusOK, body: invitationList(newList(items, ""))}, err
}

func (s *server) addInvitation(r *request) (reply, error) {
	b, err := decodeOptional[newInvitation](r)
	if err != nil {
		return reply{}, err
	}
	lifetime, err := lifetimeField("expires_in_s", b.ExpiresIn)
	if err != nil {
		return reply{}, err
	}
	token, i, receipt, err := s.engine.Invite(r.Context(), r.who, engine.NewInvite{Admin: b.Admin, Note: b.Note, Lifetime: lifetime, Uses: b.Uses})
	return wrote(http.StatusCreated, madeInvitation{invite{token, i.ExpiresAt, i.Code}, i}, receipt, err)
}

func (s *server) revokeInvitation(r *request) (reply, error) {
	id, err := engine.ParseID(r.PathValue("invite"))
	if err != nil {
		return reply{}, engine.ErrNotFound
	}
	return done(s.engine.RevokeInvite(r.Context(), r.who, id))
}
