package api

import (
	"errors"
	"net/http"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/engine/internal/cookie"
)

// after returns the position that a request's answer must cover (I8); zero for none. A
// malformed header is an error, because a program sent it. A malformed cookie is removed,
// because the user could not do anything about it. For the same reason the cookie counts
// only as far as this node can come to cover it: the browser may have it from a server that
// was there before, or from another one on the same host.
func (s *server) after(w http.ResponseWriter, r *request) (engine.Position, error) {
	if p, given, err := s.afterHeader(r); given {
		return p, err
	}
	if r.signed {
		return s.signedPosition(r), nil
	}
	c, err := cookie.Find(r.Request, afterCookie)
	if err != nil {
		return engine.Position{}, nil
	}
	p, err := s.engine.ParseCursor(c.Value)
	if err != nil {
		s.setCookie(w, r, http.Cookie{Name: afterCookie, MaxAge: -1})
	}
	return s.engine.Attainable(p), nil
}

func (s *server) afterHeader(r *request) (p engine.Position, given bool, err error) {
	values := r.Header.Values(afterKey)
	if len(values) == 0 {
		return p, false, nil
	}
	if p, err = s.engine.ParseCursor(values[0]); errors.Is(err, engine.ErrNotCaughtUp) {
		return engine.Position{}, true, err
	}
	if err != nil || len(values) > 1 {
		return engine.Position{}, true, fieldError(afterKey, "malformed", "Klatch-After must be the unchanged Klatch-Position of one response")
	}
	return p, true, nil
}
