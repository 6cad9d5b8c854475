package feature

import (
	"context"
	"net/http"
	"regexp"

	"github.com/klatch-chat/klatch/engine"
)

// Endpoint is a URL to which another program posts in a format of its own. The token at the end of
// the path stands for one of the feature's objects, and replaces a sign-in. engine/api limits the
// rate of each object and of wrong tokens, catches up with the other nodes, and responds with "ok".
// An endpoint has no caller, and so no Access.
type Endpoint struct {
	Prefix  string         // of the path, with a slash at both ends
	Token   *regexp.Regexp // finds a token in any path, so that logs never have one
	MaxBody int64
	// Page, if set, redirects a GET to the page, with this and the token as the fragment.
	Page string
	// Find returns the object of a token. The error matches engine.ErrNotFound if there is none.
	Find  func(e *engine.Engine, token string) (engine.ID, error)
	Serve func(ctx context.Context, e *engine.Engine, object engine.ID, header http.Header, body []byte) error
}
