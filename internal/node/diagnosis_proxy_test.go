package node

import (
	"bufio"
	"context"
	"io"
	"net"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/internal/lib/outbound"
	"github.com/klatch-chat/klatch/internal/testenv/fakelivekit"
	"github.com/klatch-chat/klatch/internal/testenv/pushservice"
	"github.com/klatch-chat/klatch/internal/testenv/rig"
	"github.com/klatch-chat/klatch/internal/testenv/s3test"
)

// farHost never resolves, so only an outboundProxy leads to it.
const farHost = "far.invalid"

func far(url string) string { return strings.Replace(url, "127.0.0.1", farHost, 1) }

// outboundProxy connects each tunnel to its port on loopback.
type outboundProxy struct {
	url string

	mu      sync.Mutex
	outage  func(net.Conn)  // serves connections instead; nil: none
	running context.Context // ends with each change
	end     func()
}

func startOutboundProxy(t *testing.T) *outboundProxy {
	p := &outboundProxy{end: func() {}}
	p.setOutage(t, nil)
	p.url = "http://" + rig.ServeTCP(t, p.serve)
	return p
}

// setOutage also closes all connections.
func (p *outboundProxy) setOutage(t *testing.T, outage func(net.Conn)) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.end()
	p.outage = outage
	p.running, p.end = context.WithCancel(t.Context())
}

func (p *outboundProxy) serve(conn net.Conn) {
	p.mu.Lock()
	outage, running := p.outage, p.running
	p.mu.Unlock()
	defer context.AfterFunc(running, func() { conn.Close() })()
	if outage != nil {
		outage(conn)
		return
	}
	r, err := http.ReadRequest(bufio.NewReader(conn))
	if err != nil {
		return
	}
	server, err := rig.Dial(running, net.JoinHostPort("127.0.0.1", r.URL.Port()))
	if err != nil {
		return
	}
	defer server.Close()
	_, _ = io.WriteString(conn, "HTTP/1.1 200 OK\r\n\r\n")
	go func() {
		defer conn.Close()
		_, _ = io.Copy(conn, server)
	}()
	_, _ = io.Copy(server, conn)
}

// Whatever the outbound proxy makes fail must name it, and recover with it.
func TestRemedyOfTheOutboundProxy(t *testing.T) {
	s3test.Setenv(t)
	for name, outage := range map[string]func(net.Conn){
		"it hangs up":  func(net.Conn) {},
		"it is silent": func(conn net.Conn) { _, _ = io.Copy(io.Discard, conn) },
	} {
		t.Run(name, func(t *testing.T) {
			rig.Simulate(t, func(t *testing.T) { surviveProxyOutage(t, outage) })
		})
	}
}

func surviveProxyOutage(t *testing.T, outage func(net.Conn)) {
	proxy, hook, checker := startOutboundProxy(t), startReceiver(t), startReceiver(t)
	c := nodeConfig(t, t.TempDir(), values{
		"outbound-proxy": proxy.url, "outbound-proxy-resolves": "on",
		"before-post-url": far(checker.url), "before-post-secret": beforePostSecret, "before-post-failure": "allow",
		"oidc-issuer": startHabitProvider(t).URL, "oidc-client-id": "klatch", "oidc-client-secret": "secret",
		"livekit-url": far(rig.Serve(t, new(fakelivekit.Server)).URL), "livekit-secret": fakelivekit.Secret,
		"backup-bucket": far(rig.Serve(t, s3test.Handler()).URL) + "/chat",
	})
	c.OIDC.Issuer = far(c.OIDC.Issuer) // the flag would require TLS
	x := examineConfigured(t, c).signUp()
	x.must("POST", "/admin/outgoing-webhooks", object{"url": far(hook.url)})
	untrusted := rig.Serve(t, http.NotFoundHandler()) // an endpoint needs TLS, so only the way to it can recover
	_, notify := x.subscribe(pushservice.New(strings.Replace(far(untrusted.URL), "http", "https", 1), nil))
	names := []string{"webhook_failing", "before_post_failing", "provider_failing", "livekit_failing", "backup_failing"}
	x.lacks(names...)

	proxy.setOutage(t, outage)
	x.postStatus("during the outage")
	notify(x)
	x.pass(3 * time.Minute)
	for _, name := range append(names, "push_failing") {
		x.begins(name, "the outbound proxy")
		x.advises(name, outbound.ProxyAdvice)
	}
	output, _ := runAdmin(t, "calls", "check", "--data", x.diagnosis.config.Data)
	x.wantText("klatch admin calls check", output, "the outbound proxy")
	x.wantCalls(http.StatusBadGateway)
	x.wantSignOn(false)

	proxy.setOutage(t, nil)
	x.postStatus("checked again")
	x.pass(5 * time.Minute)
	x.lacks(append(names, "backup_late")...)
	x.wantText("the webhook's receiver", hook.bodies.String(), "during the outage")
	x.wantText("the before-post receiver", checker.bodies.String(), "checked again")
	x.wantText("push_failing", x.finds("push_failing"), "TLS handshake")
	x.wantCalls(http.StatusOK)
	x.wantSignOn(true)
}
