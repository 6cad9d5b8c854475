package client

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/lxzan/gws"
)

// connectFirst is connect for Dial. If the URL's path is not the WebSocket, it takes it for the
// node's base path.
func (c *Client) connectFirst() (*link, error) {
	l, err := c.connect(c.url)
	var first, second *handshakeError
	if !errors.As(err, &first) || strings.HasSuffix(c.url.Path, endpoint) {
		return l, err
	}
	c.url = below(*c.url, endpoint)
	l, err = c.connect(c.url)
	if errors.As(err, &second) && second.status == http.StatusNotFound && first.status >= 400 && first.status != http.StatusNotFound {
		return nil, first
	}
	return l, err
}

const maxRedirects = 5

// connect opens a connection, up to the WebSocket handshake.
func (c *Client) connect(u *url.URL) (*link, error) {
	ctx, cancel := context.WithTimeout(c.ctx, c.cfg.HandshakeTimeout)
	defer cancel()
	for redirects := 0; ; redirects++ {
		l, err := c.handshake(ctx, u)
		var refused *handshakeError
		if !errors.As(err, &refused) || redirects == maxRedirects {
			return l, err
		}
		if u = redirectOf(u, refused); u == nil {
			return nil, err
		}
	}
}

func (c *Client) handshake(ctx context.Context, u *url.URL) (*link, error) {
	raw, err := c.dial(ctx, u)
	if err != nil {
		return nil, err
	}
	stop := context.AfterFunc(ctx, func() { _ = raw.Close() })
	defer stop()
	l := &link{client: c, sent: c.callbacks.resumeCursor(), born: time.Now()}
	conn, resp, err := gws.NewClientFromConn(l, c.option(u), raw)
	if err != nil {
		return nil, handshakeFailed(resp, err)
	}
	l.conn = conn
	return l, c.adopt(l)
}

// adopt makes l the present link, unless the client has been closed.
func (c *Client) adopt(l *link) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.err != nil {
		l.cut()
		return c.err
	}
	c.link = l
	return nil
}

func (c *Client) dial(ctx context.Context, u *url.URL) (net.Conn, error) {
	raw, err := c.cfg.Dialer(ctx, "tcp", address(u))
	if err != nil || u.Scheme == "ws" {
		return raw, err
	}
	config := c.cfg.TLS.Clone()
	if config == nil {
		config = &tls.Config{}
	}
	config.ServerName = cmp.Or(config.ServerName, u.Hostname())
	t := tls.Client(raw, config)
	if err := t.HandshakeContext(ctx); err != nil {
		_ = raw.Close()
		return nil, err
	}
	return t, nil
}

func (c *Client) option(u *url.URL) *gws.ClientOption {
	header := c.cfg.Header.Clone()
	if header == nil {
		header = http.Header{}
	}
	header.Set("Sec-WebSocket-Protocol", string(c.cfg.Format))
	return &gws.ClientOption{
		Addr:               u.String(),
		RequestHeader:      header,
		HandshakeTimeout:   c.cfg.HandshakeTimeout,
		ReadBufferSize:     c.cfg.ReadBuffer,
		ReadMaxPayloadSize: c.cfg.ReadLimit,
		ParallelGolimit:    1,
		NewSession:         func() gws.SessionStorage { return nil },
	}
}

func handshakeFailed(resp *http.Response, err error) error {
	if resp == nil {
		return err
	}
	e := &handshakeError{status: resp.StatusCode, location: resp.Header.Get("Location"), err: err}
	body, _ := io.ReadAll(io.LimitReader(resp.Body, 4<<10)) // what had arrived when gws closed the connection
	if refusal, ok := problem(resp, body).(*Error); ok {
		e.err = refusal
	} else if e.location != "" {
		e.err = fmt.Errorf("redirected to %s: use that address if you trust it", e.location)
	}
	if s, atoiErr := strconv.Atoi(resp.Header.Get("Retry-After")); atoiErr == nil && s > 0 {
		e.retryAfter = min(time.Duration(s)*time.Second, time.Hour)
	}
	return e
}
