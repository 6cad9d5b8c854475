package listen

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"net"
	"net/http"
	"syscall"
	"time"

	"github.com/klatch-chat/klatch/engine/socket"
	"github.com/klatch-chat/klatch/internal/lib/network"
)

// The timeouts of HTTP connections. None applies to hijacked ones, for which package socket
// has its own. WriteTimeout is longer than any long poll.
const (
	HeaderTimeout = 10 * time.Second
	BodyTimeout   = time.Minute
	WriteTimeout  = 2 * time.Minute
	IdleTimeout   = 2 * time.Minute
	MaxHeader     = 64 << 10
)

// Listener is an address and the HTTP server behind it.
type Listener struct {
	net    net.Listener
	server *http.Server
	tls    bool
	failed chan error // receives the error of Serve unless Stop ended it, then closes
	queue  *queue     // nil: http.Server accepts from the kernel
}

// Open opens the address that a flag gives; Start begins to answer.
func Open(flag, addr string) (*Listener, error) {
	l, err := network.Listen(net.ListenConfig{}, "tcp", addr)
	switch {
	case errors.Is(err, syscall.EADDRINUSE):
		return nil, fmt.Errorf("%s is already in use by another process: stop that or choose another %s", addr, flag)
	case errors.Is(err, syscall.EADDRNOTAVAIL):
		return nil, fmt.Errorf("%s is not an address of this machine: choose another %s", addr, flag)
	case errors.Is(err, fs.ErrPermission):
		return nil, fmt.Errorf("not allowed to listen on %s: ports below 1024 are privileged; choose another %s, or run klatch with the capability CAP_NET_BIND_SERVICE, as klatch.service does", addr, flag)
	case err != nil:
		return nil, fmt.Errorf("%s: %w", flag, err)
	}
	return &Listener{net: l, failed: make(chan error, 1)}, nil
}

// On is for a socket that another program has opened.
func On(l net.Listener) *Listener {
	return &Listener{net: l, failed: make(chan error, 1)}
}

// NewServer returns a server with these timeouts, which speaks TLS if conf is not nil.
func NewServer(h http.Handler, conf *tls.Config, log *slog.Logger) *http.Server {
	return &http.Server{
		Handler:           h,
		TLSConfig:         conf,
		ReadHeaderTimeout: HeaderTimeout,
		ReadTimeout:       BodyTimeout,
		WriteTimeout:      WriteTimeout,
		IdleTimeout:       IdleTimeout,
		MaxHeaderBytes:    MaxHeader,
		ErrorLog:          slog.NewLogLogger(log.Handler(), slog.LevelDebug), // any client can cause these
	}
}

// Queue puts an Queue between the address and a server that will be started.
func (l *Listener) Queue(server *http.Server, bounds Bounds, log *slog.Logger) {
	l.net = limitUnsent(l.net)
	if server.TLSConfig != nil {
		l.net = socket.UnderTLS(l.net) // below the queue, which recognises a connection by what is below TLS
		server.TLSConfig = server.TLSConfig.Clone()
		server.TLSConfig.GetConfigForClient = socket.PaceHandshakes(newHandshakeGate())
	}
	l.queue = newQueue(l.net, bounds, server.TLSConfig != nil, log)
	l.net, server.ConnState = l.queue, l.queue.connState
}

// Stats returns the figures of the queue, which there must be.
func (l *Listener) Stats() Stats { return l.queue.stats() }

// Start answers requests until stop.
func (l *Listener) Start(server *http.Server) {
	l.server, l.tls = server, server.TLSConfig != nil
	go func() {
		defer close(l.failed)
		if err := l.serve(); !errors.Is(err, http.ErrServerClosed) {
			l.failed <- fmt.Errorf("serve on %s: %w", l.net.Addr(), err)
		}
	}()
}

func (l *Listener) serve() error {
	if l.tls {
		return l.server.ServeTLS(l.net, "", "")
	}
	return l.server.Serve(l.net)
}

// Stop accepts no new connections and waits for running requests until ctx ends, then
// aborts them. It may be called before Start, and more than once.
func (l *Listener) Stop(ctx context.Context) {
	if l.server == nil {
		l.net.Close()
		return
	}
	if err := l.server.Shutdown(ctx); err != nil {
		l.server.Close()
	}
	<-l.failed
}

// Failed receives an error if the listener breaks, and closes when it has ended.
func (l *Listener) Failed() <-chan error { return l.failed }

// Addr returns the address.
func (l *Listener) Addr() *net.TCPAddr { return l.net.Addr().(*net.TCPAddr) }

// URL returns the listener's URL for a browser on this machine.
func (l *Listener) URL() string {
	scheme := "http"
	if l.tls {
		scheme = "https"
	}
	addr := l.Addr()
	host := addr.IP.String()
	if addr.IP.IsUnspecified() {
		host = "localhost"
	}
	return fmt.Sprintf("%s://%s", scheme, net.JoinHostPort(host, fmt.Sprint(addr.Port)))
}
