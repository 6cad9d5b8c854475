package api

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"net/http"
	"net/netip"
	"strings"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/lib/ratelimit"
)

// Config configures the API. Engine is required; everything else has a default.
type Config struct {
	Engine  *engine.Engine
	Logger  *slog.Logger
	Now     func() time.Time
	Version string // of the program, for the OpenAPI document

	Realtime http.Handler // at /api/v1/ws
	SocketIO http.Handler // at /socket.io/
	Assets   fs.FS        // the built web client: index.html at /, every other file under its name

	// Files stores the files of messages; nil: there are none.
	Files Files
	// Forward forwards a request for an upload to the node that took its first part, and reports
	// whether that node answered; nil: there are no other nodes.
	Forward func(w http.ResponseWriter, r *http.Request, node string) bool
	// Provider signs in people who have no password here; nil: nobody.
	Provider IdentityProvider
	// Authenticate returns the user that the embedding program knows a request to be from, or nil.
	// It has priority over the session cookie and the same protection against other origins. An
	// error is logged, and the response is 503. Default: there is no such program.
	Authenticate func(*http.Request) (*engine.ExternalUser, error)
	// BasePath is the path under which a proxy passes requests on, such as /chat; empty:
	// none.
	BasePath string
	// PublicURL is the address at which people open the web client, such as https://example.org/chat.
	// Cookies, the origin check (also of Realtime and SocketIO) and the provider's redirect URI
	// follow it. Empty: they follow each request's Host and TLS.
	PublicURL string

	Tuning

	// SecureCookies marks cookies Secure even when the request does not show TLS.
	SecureCookies bool
	// HSTS makes every answer tell browsers to use only TLS from now on (RFC 6797). Set it
	// only if the server itself speaks TLS.
	HSTS bool
	// MaxBody bounds a request's body in bytes. Default: the size of the longest message in JSON.
	MaxBody int64
	// Memory is the size of the response cache in bytes; zero disables it.
	Memory int64
	// Observe, if set, is called after every answer, except those of Realtime and SocketIO.
	Observe func(Observation)
	// Figures, if set, returns the node's statistics, for GET /admin/stats.
	Figures func() NodeStats
}

// Tuning holds the settings that can change while a server runs.
type Tuning struct {
	// TrustedProxies are the proxies whose X-Forwarded-For and X-Forwarded-Proto the server
	// trusts. Realtime and SocketIO then see the client's address as RemoteAddr.
	TrustedProxies []netip.Prefix
	// CORSOrigins are the origins, as browsers write them, whose pages may call the API with a
	// token. Their cookies do not count. https://*.example.org stands for all subdomains.
	CORSOrigins []string
	// AccessLog logs every request at level info, and not only refused and failed ones.
	AccessLog bool
	// LoginRate bounds the sign-ins and registrations of one address, or of one IPv6 network
	// of 64 bits. Zero means no limit, also for the accounts that strangers create from one network.
	LoginRate ratelimit.Rate
	// AccountRate bounds the sign-ins to one username from all addresses, whether there is
	// such an account or not; zero means no limit.
	AccountRate ratelimit.Rate
	// ReadRate bounds the GETs of one user, and StrangerRate the requests of one address
	// without a valid token; zero means no limit. Unsafe requests have the engine's rate.
	ReadRate, StrangerRate ratelimit.Rate
}

// DefaultLoginRate lets people mistype their password, and slows down guessing.
var DefaultLoginRate = ratelimit.Rate{PerSecond: 5, Burst: 20}

// DefaultAccountRate allows 8,640 guesses a day to somebody who guesses from many
// addresses.
var DefaultAccountRate = ratelimit.Rate{PerSecond: 0.1, Burst: 20}

// DefaultStrangerRate lets a page with an expired cookie load, and makes guessing tokens
// slow.
var DefaultStrangerRate = ratelimit.Rate{PerSecond: 20, Burst: 100}

// ReadsPerWrite is the default ratio between the rates at which users may read and write.
const ReadsPerWrite = 10

// Observation describes an answered request.
type Observation struct {
	Route    string // the path in the route table, "assets", or "" if nothing was found
	Method   string // "other" for a method that HTTP does not define
	Status   int
	Duration time.Duration
	Bytes    int64 // size of the answer's body
}

func (c Config) withDefaults() (Config, error) {
	if c.Engine == nil {
		return c, errors.New("api: an Engine is required")
	}
	c.Logger = cmp.Or(c.Logger, slog.New(slog.DiscardHandler))
	if c.Now == nil {
		c.Now = time.Now
	}
	c.Version = cmp.Or(c.Version, "unknown")
	c.MaxBody = cmp.Or(c.MaxBody, 12<<10+6*int64(c.Engine.MaxMessage())) // JSON may write a byte as \u00XX
	if c.BasePath != "" && (c.BasePath[0] != '/' || !isClean(c.BasePath) || strings.HasSuffix(c.BasePath, "/")) {
		return c, fmt.Errorf("api: BasePath is %q: it must begin with a slash and not end with one", c.BasePath)
	}
	if c.MaxBody < 0 || c.Memory < 0 {
		return c, fmt.Errorf("api: MaxBody is %d and Memory %d", c.MaxBody, c.Memory)
	}
	return c, nil
}
