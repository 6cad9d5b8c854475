package oauth

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"io"
	"net/http"
	"net/url"
	"path"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/lib/lazyregexp"
)

// A client's ID is the URL of its metadata document, or the result of a registration. That is the registration
// itself: the name in base64 and a hash of each redirect URI, with dots between them. A sole URI follows in
// base64 after a tilde, because requests may omit it. The ID needs no signature: anybody may register anything.

const (
	maxName         = 60  // bytes
	maxRedirects    = 10  // of a registration
	maxSoleRedirect = 500 // bytes
	documentTimeout = 5 * time.Second
	registeredMark  = "mcp."
)

type client struct {
	name      string
	redirects []string // from redirectHash
	sole      string   // its redirect URI, if it has only one
}

func (c client) id() string {
	id := registeredMark + base64.RawURLEncoding.EncodeToString([]byte(c.name)) + "." + strings.Join(c.redirects, ".")
	if c.sole != "" {
		id += ".~" + base64.RawURLEncoding.EncodeToString([]byte(c.sole))
	}
	return id
}

// newClient returns a client, and those of its redirect URIs that MCP allows.
func newClient(name string, uris []string) (c client, allowed []string) {
	c.name = cleanName(name)
	for _, uri := range uris {
		if u := parseRedirect(uri); u != nil {
			c.redirects, allowed = append(c.redirects, redirectHash(uri, u)), append(allowed, uri)
		}
	}
	if len(allowed) == 1 && len(allowed[0]) <= maxSoleRedirect {
		c.sole = allowed[0]
	}
	return c, allowed
}

// cleanName removes what could rearrange the text around a name, such as line breaks and bidi controls.
func cleanName(name string) string {
	printable := slices.DeleteFunc([]rune(name), func(r rune) bool { return !unicode.IsPrint(r) })
	return strings.TrimSpace(feature.Clip(string(printable), maxName))
}

// plainRedirect admits only hosts that Go, a browser and a person read alike: ASCII, and no user before them.
var plainRedirect = lazyregexp.New(`^https?://([\w.-]{1,253}|\[::1\])(:\d{1,5})?([/?][^#\\ ]*)?$`)

// appRedirect admits the private-use schemes of installed apps (RFC 8252, 7.1). It has no character with which
// a URI could carry a script or another URI.
var appRedirect = lazyregexp.New(`^[a-z][a-z\d.-]{1,99}:(//[\w.-]{1,100}|/[\w.-]+)(/[\w./~-]*)?$`)

// browserSchemes belong to no app.
var browserSchemes = []string{"http", "https", "ws", "wss", "ftp", "file", "filesystem", "blob", "data", "javascript", "vbscript", "about", "view-source", "intent", "mailto"}

// parseRedirect returns nil unless a URI has https, or is on the user's own computer.
func parseRedirect(uri string) *url.URL {
	u, err := url.Parse(uri)
	if err == nil && (plainRedirect().MatchString(uri) && (u.Scheme == "https" || isLoopback(u)) || appRedirect().MatchString(uri) && isApp(u)) {
		return u
	}
	return nil
}

func isApp(u *url.URL) bool { return !slices.Contains(browserSchemes, u.Scheme) }

// shownHost returns where a redirect leads. An app can name any host, so its scheme comes first.
func shownHost(u *url.URL) string {
	if isApp(u) {
		return u.Scheme + "://" + strings.ToLower(u.Host)
	}
	return strings.ToLower(u.Hostname())
}

func isLoopback(u *url.URL) bool {
	return slices.Contains([]string{"localhost", "127.0.0.1", "::1"}, u.Hostname())
}

// redirectHash compares URIs exactly, except for the port on loopback (RFC 8252, 7.3).
func redirectHash(uri string, u *url.URL) string {
	if isLoopback(u) {
		uri = strings.Replace(uri, u.Host, u.Hostname(), 1)
	}
	return hash(uri).String()
}

func hash(text string) engine.ID { return engine.DerivedID("oauth", text) }

var (
	errClient = invalidRequest("client_id is neither a registration nor the https URL of a metadata document")
	// errDocument has no cause, which would describe the server's network to any user.
	errDocument = invalidRequest("the server cannot read a valid metadata document at client_id, which must be a public address")
)

func (s *Service) findClient(ctx context.Context, id string) (client, error) {
	if rest, registered := strings.CutPrefix(id, registeredMark); registered {
		rest, last, _ := strings.Cut(rest, ".~")
		parts := strings.Split(rest, ".")
		name, err1 := base64.RawURLEncoding.DecodeString(parts[0])
		sole, err2 := base64.RawURLEncoding.DecodeString(last)
		if err1 != nil || err2 != nil {
			return client{}, errClient
		}
		return client{cleanName(string(name)), parts[1:], string(sole)}, nil
	}
	u := parseRedirect(id)
	if u == nil || u.Scheme != "https" || path.Clean(u.Path) != strings.TrimSuffix(u.Path, "/") {
		return client{}, errClient
	}
	return s.fetchClient(ctx, id)
}

// fetchClient reads a metadata document (draft-ietf-oauth-client-id-metadata-document).
func (s *Service) fetchClient(ctx context.Context, id string) (client, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	requests := 0
	response, err := s.documents.Get(ctx, id, func(*url.URL) http.Header {
		if requests++; requests > 1 { // a redirect would let another host speak for this one
			cancel()
		}
		return http.Header{"Accept": {"application/json"}}
	}, documentTimeout)
	if err != nil {
		return client{}, errDocument
	}
	defer response.Close()
	var document struct {
		ID        string   `json:"client_id"`
		Name      string   `json:"client_name"`
		Redirects []string `json:"redirect_uris"`
	}
	err = json.NewDecoder(io.LimitReader(response, MaxRequest)).Decode(&document)
	if err != nil || requests > 1 || response.Status != http.StatusOK || document.ID != id || document.Name == "" {
		return client{}, errDocument
	}
	c, _ := newClient(document.Name, document.Redirects)
	return c, nil
}
