package api

import (
	"net/http"
	"time"

	"github.com/klatch-chat/klatch/engine"
)

// newToken is what a bot's token is for.
type newToken struct {
	Label     string `json:"label,omitempty"`                           // shown as the session's agent
	ExpiresIn int64  `json:"expires_in_s,omitempty" schema:"minimum=0"` // seconds from now, at most ten years; absent or 0: one year
	// Rate gives the token a limit of its own, in place of the account's: this many requests and
	// frames a second on each node, and twice as many at once.
	Rate float64 `json:"rate,omitempty" schema:"minimum=0,maximum=100000"`
}

// issuedToken is a token, which no later call returns, and its session.
type issuedToken struct {
	Token   string        `json:"token" schema:"minLength=1"`
	Session engine.SignIn `json:"session"`
}

func (s *server) listSessionsOf(r *request, user engine.ID) (reply, error) {
	items, err := s.engine.SessionsOf(r.who, user)
	return reply{status: http.StatusOK, body: sessionList(newList(items, ""))}, err
}

func (s *server) revokeSessionsOf(r *request, user engine.ID) (reply, error) {
	return done(s.engine.RevokeSessionsOf(r.Context(), r.who, user))
}

func (s *server) revokeSessionOf(r *request, user engine.ID) (reply, error) {
	id, err := engine.ParseID(r.PathValue("session"))
	if err != nil {
		return reply{}, engine.ErrNotFound
	}
	return done(s.engine.RevokeSessionOf(r.Context(), r.who, user, id))
}

func (s *server) issueToken(r *request, user engine.ID) (reply, error) {
	b, err := decodeOptional[newToken](r)
	if err != nil {
		return reply{}, err
	}
	lifetime, err := lifetimeField("expires_in_s", b.ExpiresIn)
	if err != nil {
		return reply{}, err
	}
	token, session, receipt, err := s.engine.IssueBotToken(r.Context(), r.who, user, engine.BotToken{Label: b.Label, Lifetime: lifetime, Rate: b.Rate})
	return wrote(http.StatusCreated, issuedToken{token, session}, receipt, err)
}

// mostSeconds is more than the engine accepts, and does not overflow a Duration.
const mostSeconds = 1 << 32

// lifetimeField reads a number of seconds. Zero means the engine's default.
func lifetimeField(field string, seconds int64) (time.Duration, error) {
	if seconds < 0 || seconds > mostSeconds {
		return 0, fieldError(field, "malformed", field+" must be a number of seconds from now")
	}
	return time.Duration(seconds) * time.Second, nil
}
