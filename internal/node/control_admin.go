package node

import (
	"errors"
	"net/http"
)

// openAdmin makes the socket serve the API's routes for administrators, at the same paths
// as on the public address. Clients of the socket need no token: only the operator can open
// it.
//
// The engine closes before the socket does. In between, reads still work, and writes are
// refused as unavailable.
func (h *controlHandler) openAdmin(door http.Handler) {
	h.api.Store(&door)
	close(h.opened)
}

// administer answers a request of the API. While the node starts, it waits: a command that follows the
// start of a node finds it.
func (h *controlHandler) administer(w http.ResponseWriter, r *http.Request) {
	if h.opened != nil {
		select {
		case <-h.opened:
		case <-r.Context().Done():
		}
	}
	door := h.api.Load()
	if door == nil {
		refuse(w, http.StatusServiceUnavailable, errors.New("this node has just started: try again in a few seconds"))
		return
	}
	(*door).ServeHTTP(w, r)
}
