package feature

import (
	"net/http"
	"net/netip"
)

// Tunnel is a GET route that passes another program's protocol through, and may become a WebSocket. It is
// not in the API's reference. engine/api authenticates the caller, applies Access and the rate limit of
// writes, finds {room}, and refuses an upgrade from a page of another origin.
//
// Each refusal has the status 403, also that of an unknown room or token: to the client of such a protocol,
// 404 means an older server.
type Tunnel struct {
	Path   string // below /api/v1
	Access Access
	// Serve checks the caller's rights in the room. It writes the response, unless it returns an error. If it
	// hijacks the connection, it returns without waiting for its end.
	Serve func(w http.ResponseWriter, r *http.Request, c *Call, client netip.Addr) error
}
