package client

import (
	"cmp"
	"context"
	"crypto/tls"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"strings"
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
	// URL is the address of the node, such as https://example.org, or https://example.org/chat/
	// with a slash at the end. A path without that slash is the path of a WebSocket. The scheme
	// is http, https, ws or wss.
	URL    string
	Token  string
	Format Format // JSON
	Cursor string // cursor of an earlier session, to resume it; "" starts a new one

	// DirectMarkersOnly opts out of the read markers of other users, except in direct rooms.
	// Nodes of earlier versions ignore it.
	DirectMarkersOnly bool

	// OnEvent receives everything except the answers to calls. It runs on the goroutine that
	// reads the connection, and blocks further reading. So it must not wait for a call of the
	// same client, or for Close.
	OnEvent func(Event)

	// OnDisconnect receives the reason why a connection ended, before the client reconnects.
	// It runs on the same goroutine.
	OnDisconnect func(error)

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

const endpoint = "/api/v1/ws"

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

// socketURL returns the address of the WebSocket.
func (c Config) socketURL() (*url.URL, error) {
	u, err := url.Parse(c.URL)
	if err != nil {
		return nil, err
	}
	switch u.Scheme {
	case "http", "ws":
		u.Scheme = "ws"
	case "https", "wss":
		u.Scheme = "wss"
	default:
		return nil, fmt.Errorf("klatch: the URL %q is not of http, https, ws or wss", c.URL)
	}
	if u.Path == "" || strings.HasSuffix(u.Path, "/") {
		u.Path = strings.TrimSuffix(u.Path, "/") + endpoint
	}
	if c.DirectMarkersOnly {
		q := u.Query()
		q.Set("markers", "direct")
		u.RawQuery = q.Encode()
	}
	return u, nil
}

// address returns the host and port to dial.
func address(u *url.URL) string {
	port := u.Port()
	if port == "" {
		port = map[string]string{"ws": "80", "wss": "443"}[u.Scheme]
	}
	return net.JoinHostPort(u.Hostname(), port)
}
