package node

import (
	"context"
	"errors"
	"net/http"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/node/control"
)

// health answers klatch health.
func (h *controlHandler) health(w http.ResponseWriter, r *http.Request) {
	ctx, cancel := context.WithTimeout(r.Context(), control.HealthTimeout/2)
	defer cancel()
	switch {
	case h.api.Load() == nil: // a script that waits for the node uses it next
		refuse(w, http.StatusServiceUnavailable, errors.New("this node is not ready: it has just started"))
	case h.engine.Alive(ctx) != nil:
		refuse(w, http.StatusServiceUnavailable, errors.New("this node hangs: it does not commit"))
	default:
		if err := h.engine.Readiness(); err != nil {
			refuse(w, http.StatusServiceUnavailable, errors.New("this node is not ready: "+engine.AsError(err).Message))
			return
		}
		w.WriteHeader(http.StatusNoContent)
	}
}
