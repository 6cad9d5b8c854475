package client

import (
	"cmp"
	"context"
	"crypto/tls"
	"net"
	"net/http"
	"time"
)

// Format is the encoding of frames.
type Format string

// The formats, by their subprotocols.
const (
	JSON Format = "klatch.v1.json"
	CBOR Format = "klatch.v1.cbor"
)

// Config configures a Client. URL and Token are required; everything else has a default.
type Config struct {
	// URL is the address of the node, such as https://example.org or https://example.org/chat, or
	// that of its WebSocket. The scheme is http, https, ws or wss. The client follows redirects
	// within the host.
	URL    string
	Token  string
	Format Format // JSON
	Cursor string // cursor of an earlier session, to resume it; "" starts a new one

	// DirectMarkersOnly opts out of the read markers of other users, except in direct rooms and
	// private rooms of up to four.
	DirectMarkersOnly bool

	// Watch limits presence, typing and profiles to what is on screen, and replaces the reactions and
	// votes of a crowd by totals. With nil, everything arrives.
	Watch *Watch

	// OnEvent receives everything except the replies to calls, in order. It may use every method of
	// Event.Client, including Close. The next callback waits until it returns.
	OnEvent func(Event)

	// OnDisconnect receives the reason why a connection ended, before the client reconnects.
	// Like OnEvent it may make calls, and never runs at the same time as another callback.
	OnDisconnect func(error)

	// OnInteraction makes a bot receive the presses of its buttons, and its slash commands. The answer is
	// Markdown that only that user sees, and may be empty. After an error or 10 seconds they see a failure.
	// Unlike other callbacks, each call has its own goroutine, for which Close does not wait.
	OnInteraction func(*Client, Interaction) (answer string, err error)

	Backoff          Backoff
	HandshakeTimeout time.Duration // for each attempt, until ready; default 10 s

	Header http.Header // of the handshake
	TLS    *tls.Config
	// Dialer opens the connection; default net.Dialer.
	Dialer func(ctx context.Context, network, addr string) (net.Conn, error)

	ReadBuffer int // bytes, default 1 KiB; frames may be larger
	ReadLimit  int // bytes of one frame, default 16 MiB
	MaxPending int // unanswered calls, default 1024; further ones fail with ErrTooMany
}

// Backoff says how long to wait before a reconnect: a random time up to Min, which doubles
// with each failed attempt, up to Max.
type Backoff struct {
	Min time.Duration // 250 ms
	Max time.Duration // 30 s
}

func (c Config) withDefaults() Config {
	c.Format = cmp.Or(c.Format, JSON)
	c.Backoff.Min = cmp.Or(c.Backoff.Min, 250*time.Millisecond)
	c.Backoff.Max = max(c.Backoff.Min, cmp.Or(c.Backoff.Max, 30*time.Second))
	c.HandshakeTimeout = cmp.Or(c.HandshakeTimeout, 10*time.Second)
	c.ReadBuffer = cmp.Or(c.ReadBuffer, 1<<10)
	c.ReadLimit = cmp.Or(c.ReadLimit, 16<<20)
	c.MaxPending = cmp.Or(c.MaxPending, 1024)
	if c.OnEvent == nil {
		c.OnEvent = func(Event) {}
	}
	if c.OnDisconnect == nil {
		c.OnDisconnect = func(error) {}
	}
	if c.Dialer == nil {
		c.Dialer = (&net.Dialer{}).DialContext
	}
	return c
}
