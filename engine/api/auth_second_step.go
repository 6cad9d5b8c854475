package api

import (
	"errors"
	"net/http"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/engine/internal/cookie"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/features/accounts"
	"github.com/klatch-chat/klatch/internal/features/twofactor"
)

// ticketCookie takes a browser from the first step of a sign-in to the second. After the identity
// provider's redirect, the only other place would be the address.
const ticketCookie = "klatch_ticket"

// keepTicket returns the ticket of a sign-in that needs a second step, and sets its cookie. For other
// errors it returns "".
func (s *server) keepTicket(w http.ResponseWriter, r *http.Request, err error) string {
	next, ok := errors.AsType[*accounts.SecondStepError](err)
	if !ok {
		return ""
	}
	s.setCookie(w, &request{Request: r, requestInfo: infoOf(r)}, http.Cookie{Name: ticketCookie, Value: next.Ticket, MaxAge: int(accounts.TicketLifetime.Seconds())})
	return next.Ticket
}

// signInTicket continues a sign-in that needs a second factor.
type signInTicket struct {
	Ticket string `json:"ticket,omitempty"` // from the problem that the first step returned; browsers have it in a cookie
}

// secondStep has a code or a passkey. If the challenge had setup, it has a new factor.
type secondStep struct {
	signInTicket
	twofactor.NewFactor
}

// finishedSignIn is an account and a token for it. The token is also in the session's cookie.
type finishedSignIn struct {
	signedIn
	RecoveryCodes []string `json:"recovery_codes,omitempty"` // if the step has added a factor; no later call returns them
}

func (s *server) ticketCall(r *request, ticket string) (*feature.Call, accounts.Ticket, error) {
	if c, err := cookie.Find(r.Request, ticketCookie); err == nil && ticket == "" {
		if ticket = c.Value; !sameOrigin(r.Request) {
			return nil, accounts.Ticket{}, errForeignOrigin
		}
	}
	opened, err := accounts.OpenTicket(r.Context(), s.engine, ticket)
	if err != nil {
		return nil, accounts.Ticket{}, err
	}
	return &feature.Call{Engine: s.engine, Who: opened.Who, Client: r}, opened, nil
}

func (s *server) beginSecondStep(r *request, b signInTicket) (reply, error) {
	call, _, err := s.ticketCall(r, b.Ticket)
	if err != nil {
		return reply{}, err
	}
	challenge, err := twofactor.SignInChallenge(r.Context(), call)
	return wrote(http.StatusOK, challenge, call.Receipt, err)
}

func (s *server) finishSecondStep(r *request, b secondStep) (reply, error) {
	call, ticket, err := s.ticketCall(r, b.Ticket)
	if err != nil {
		return reply{}, err
	}
	var u engine.User
	codes, err := twofactor.FinishSignIn(r.Context(), call, ticket, b.NewFactor)
	if err == nil {
		u, err = s.engine.Store().User(call.Who.User)
	}
	return reply{status: http.StatusOK, body: finishedSignIn{signedIn{u, call.Session}, codes}, receipt: call.Receipt, signIn: call.Session}, err
}
