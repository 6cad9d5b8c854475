package node

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/http/httputil"
	"strings"
	"sync"
	"time"

	"github.com/klatch-chat/klatch/cluster"
	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/node/listen"
)

// peers are the nodes that a forwarder can reach. *cluster.Cluster implements it.
type peers interface {
	// Reaches reports whether a node is a live peer.
	Reaches(engine.Origin) bool
	// Dial opens a byte stream to a peer. Errors match cluster.ErrTooManyTunnels.
	Dial(context.Context, engine.Origin) (net.Conn, error)
}

// forwardFunc answers a request with the response of another node, if it can.
type forwardFunc func(w http.ResponseWriter, r *http.Request, node string) bool

// forwarder sends requests for a session or an upload that another node owns to that node,
// through the cluster's tunnels, and streams the response back. It forwards WebSockets too.
//
//   - The owner receives the client's address as this node determined it (fromPeers).
//   - A request is sent once. net/http would repeat a failed poll on another connection,
//     but the owner may already have removed messages from its queue for the first
//     response, and the repeated poll would skip them.
//   - A request that came through a tunnel is not forwarded again.
//   - Clients that do not read are disconnected, so that none keeps a tunnel occupied.
//
// The cluster's limit of tunnels also limits the forwarded requests.
type forwarder struct {
	peers     peers
	log       *slog.Logger
	transport *http.Transport
	proxy     httputil.ReverseProxy // a template; each request uses a copy

	ctx    context.Context // of all forwarded requests; ends with close
	cancel context.CancelFunc

	mu      sync.Mutex
	closing bool
	active  sync.WaitGroup // Add only under mu, and never once closing
}

// Idle tunnels are kept for the next poll. They close before the owner would close them: a
// request that is sent at that moment would be lost.
const (
	idleTunnelsEach = 64
	idleTunnels     = 256
	idleTunnelTime  = listen.IdleTimeout / 4
)

func newForwarder(p peers, log *slog.Logger) *forwarder {
	f := &forwarder{peers: p, log: log}
	f.ctx, f.cancel = context.WithCancel(context.Background())
	f.transport = &http.Transport{
		DialContext:            f.dial,
		DisableCompression:     true,
		MaxIdleConnsPerHost:    idleTunnelsEach,
		MaxIdleConns:           idleTunnels,
		IdleConnTimeout:        idleTunnelTime,
		ResponseHeaderTimeout:  listen.WriteTimeout,
		ExpectContinueTimeout:  time.Second,
		MaxResponseHeaderBytes: listen.MaxHeader,
		ReadBufferSize:         forwardBuffer,
		WriteBufferSize:        forwardBuffer,
	}
	f.proxy = httputil.ReverseProxy{
		Transport: f.transport, FlushInterval: -1, ErrorHandler: f.fail,
		ErrorLog: slog.NewLogLogger(log.Handler(), slog.LevelDebug),
	}
	return f
}

func (f *forwarder) dial(ctx context.Context, _, addr string) (net.Conn, error) {
	host, _, _ := net.SplitHostPort(addr)
	owner, err := engine.ParseOrigin(host)
	if err != nil {
		return nil, err
	}
	return f.peers.Dial(ctx, owner)
}

// forward answers a request with the response of the node that owns its session or upload. It
// returns false and answers nothing if that node is not a live peer, or if the request was
// forwarded before. It is for engineio.Config.Forward and api.Config.Forward.
func (f *forwarder) forward(w http.ResponseWriter, r *http.Request, node string) bool {
	owner, err := engine.ParseOrigin(node)
	if err != nil || isForwarded(r) || !f.peers.Reaches(owner) || !f.enter() {
		return false
	}
	defer f.active.Done()
	ctx, cancel := context.WithCancel(r.Context())
	defer cancel()
	defer context.AfterFunc(f.ctx, cancel)()

	proxy := f.proxy
	proxy.Rewrite = func(p *httputil.ProxyRequest) { address(p, owner) }
	proxy.ModifyResponse = func(answer *http.Response) error {
		// The owner's headers replace those that are set already.
		for name := range answer.Header {
			w.Header().Del(name)
		}
		return nil
	}
	proxy.ServeHTTP(&forwardWriter{ResponseWriter: w, ctx: ctx}, r.WithContext(ctx))
	return true
}

// address changes the client's request into one for the owner. httputil drops
// X-Forwarded-For: this node has evaluated it, and the owner must not do so again.
func address(p *httputil.ProxyRequest, owner engine.Origin) {
	p.Out.URL.Scheme, p.Out.URL.Host = "http", owner.String()
	for _, name := range []string{"Forwarded", "X-Forwarded-Host", "X-Forwarded-Proto"} {
		if said, ok := p.In.Header[name]; ok {
			p.Out.Header[name] = said
		}
	}
	if p.In.TLS != nil {
		p.Out.Header.Set("X-Forwarded-Proto", "https")
	}
	p.Out.Header.Del("Klatch-Retry") // no other node can answer for the owner
	p.Out.Header.Set(clientHeader, p.In.RemoteAddr)
	if p.Out.Body == nil {
		p.Out.Body = sentOnce{}
	}
}

// sentOnce is an empty body that net/http does not recognise as empty. It therefore does
// not send the request again.
type sentOnce struct{}

func (sentOnce) Read([]byte) (int, error) { return 0, io.EOF }
func (sentOnce) Close() error             { return nil }

// Engine.IO's own message for an unknown session. Its clients then open a new one at once.
const sessionUnknown = `{"code":1,"message":"Session ID unknown"}`

// fail answers if the owner did not. The client has to open a new session: the lost
// response may have contained messages.
func (f *forwarder) fail(w http.ResponseWriter, r *http.Request, err error) {
	f.log.Debug("could not forward a request", "request", r.Header.Get("X-Request-Id"), "node", r.URL.Host, "err", err)
	if errors.Is(err, cluster.ErrTooManyTunnels) {
		w.Header().Set("Retry-After", "5")
		http.Error(w, "this node has reached its limit of tunnels to other nodes", http.StatusServiceUnavailable)
		return
	}
	if strings.HasPrefix(r.URL.Path, uploading) {
		w.Header().Set("Retry-After", "2")
		http.Error(w, "the node that has the first part of this upload does not respond", http.StatusServiceUnavailable)
		return
	}
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(http.StatusBadRequest)
	_, _ = io.WriteString(w, sessionUnknown) // the client may have gone
}

func (f *forwarder) enter() bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	if !f.closing {
		f.active.Add(1)
	}
	return !f.closing
}

// close ends forwarded requests, and waits for them until ctx ends.
func (f *forwarder) close(ctx context.Context) {
	f.mu.Lock()
	f.closing = true
	f.mu.Unlock()
	f.cancel()
	done := make(chan struct{})
	go func() { defer close(done); f.active.Wait() }()
	select {
	case <-done:
	case <-ctx.Done(): // the remaining ones end with the server that received them
	}
	f.transport.CloseIdleConnections()
}

// clientHeader tells the owner the client's address as the first node determined it. It is
// only valid in a tunnel; on the public address clients can write anything there.
const clientHeader = "Klatch-Client"

// What belongs to one node: the sessions of Socket.IO, and files on their way.
const (
	longPolls = "/socket.io/"
	uploading = "/api/v1/uploads/"
)

type forwardedKey struct{}

func isForwarded(r *http.Request) bool { return r.Context().Value(forwardedKey{}) != nil }

// fromPeers handles requests that other nodes have forwarded: those of long-polling and
// WebSocket sessions, and parts of uploads. The client's address is the one that the first node determined, which
// has already evaluated the headers of proxies.
func fromPeers(h http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !strings.HasPrefix(r.URL.Path, longPolls) && !strings.HasPrefix(r.URL.Path, uploading) {
			http.NotFound(w, r)
			return
		}
		r = r.WithContext(context.WithValue(r.Context(), forwardedKey{}, true))
		r.RemoteAddr = r.Header.Get(clientHeader)
		r.Header.Del(clientHeader)
		h.ServeHTTP(w, r)
	})
}
