package feature

import (
	"context"
	"net/http"
	"net/url"
	"regexp"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/lib/ratelimit"
)

// Endpoint is a URL to which another program posts in a format of its own. The token at the end of
// the path stands for one of the feature's objects, and replaces a sign-in. engine/api limits the
// requests of each object and of wrong tokens, catches up with the other nodes, and responds with "ok".
// That limit is wide, so Serve takes from Engine.Writes before it writes.
// An endpoint has no caller, and so no Access.
type Endpoint struct {
	Prefix  string         // of the path, with a slash at both ends
	Token   *regexp.Regexp // finds a token in any path, so that logs never have one
	MaxBody int64
	// Page, if set, redirects a GET to the page, with this and the token as the fragment.
	Page string
	// Find returns the object of a token. The error matches engine.ErrNotFound if there is none.
	Find  func(e *engine.Engine, token string) (engine.ID, error)
	Serve func(ctx context.Context, e *engine.Engine, object engine.ID, r Delivery) error
}

// Delivery is a request to an Endpoint.
type Delivery struct {
	Header http.Header
	Query  url.Values
	Body   []byte
}

// Throttle returns nil, or the error of an endpoint whose rate limit has refused a request. That has the status
// 503, because Alertmanager drops a notification after 429.
func Throttle(g ratelimit.Grant) error {
	if g.OK {
		return nil
	}
	return &engine.Error{Code: engine.CodeUnavailable, Message: "too many requests with this token; wait before the next one", RetryAfter: g.Wait}
}
