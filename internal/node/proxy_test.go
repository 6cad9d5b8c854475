package node

import (
	"context"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/email"
	"github.com/klatch-chat/klatch/internal/testenv/pushservice"
)

// Every HTTP client of a node asks the proxy. Its names never resolve, and the proxy connects to nothing.
func TestEveryClientUsesTheProxy(t *testing.T) {
	var asked sync.Map
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodConnect && r.Header.Get("Proxy-Authorization") != "" {
			asked.Store(r.RequestURI, true)
		}
		w.WriteHeader(http.StatusForbidden)
	}))
	t.Cleanup(proxy.Close)
	expect := func(name string) {
		t.Helper()
		await(t, "a tunnel for "+name, func() bool {
			_, ok := asked.LoadAndDelete(name + ".invalid:443")
			return ok
		})
	}
	withProxy := func(flags values) values {
		flags["outbound-proxy"] = strings.Replace(proxy.URL, "//", "//ann:hunter2@", 1)
		flags["outbound-proxy-resolves"] = "on"
		return flags
	}

	x := examine(t, t.TempDir(), withProxy(values{
		"public-url": "https://chat.invalid", "registration": "open", "notify-delay": "1ms",
		"app-mode": "off", "auth-jwks": "https://keys.invalid/", "auth-issuer": "https://keys.invalid", "auth-audience": "chat",
		"before-post-url": "https://check.invalid/", "before-post-secret": strings.Repeat("c2Vj", 11), "before-post-failure": "allow",
		"oidc-issuer": "https://id.invalid", "oidc-client-id": "x", "oidc-client-secret": "x",
		"smtp":        "smtp://chat%40example.org:x@" + proxy.Listener.Addr().String() + "?tls=off&client_id=x&token_url=https://token.invalid/", // no mail gets beyond the token
		"livekit-url": "https://calls.invalid", "livekit-secret": strings.Repeat("s", 32),
	})).signUp()
	expect("keys")

	x.diagnosis.ask(t.Context(), x.now)
	expect("id") // the probe
	expect("calls")
	if _, _, err := x.provider.(*identityProvider).Provider.Start(t.Context(), "https://chat.invalid/"); err == nil {
		t.Error("a sign-in starts without a provider")
	}
	expect("id")

	_ = engine.Slot[email.Mailer](x.control.engine).Load().Send(t.Context(), email.Message{To: "ada@example.org"})
	expect("token")

	x.must("POST", "/admin/outgoing-webhooks", object{"url": "https://hook.invalid/"})
	x.must("PUT", "/admin/link-previews", object{"enabled": true})
	id := x.must("POST", "/rooms/tea/messages", object{"body": "https://link.invalid/"}).text("id")
	x.call("GET", "/rooms/tea/messages/"+id+"/link-preview", nil)
	expect("check")
	expect("hook")
	expect("link")

	key := x.must("POST", "/push/key", nil).text("public_key")
	await(t, "the sender", func() bool { return strings.Contains(scrape(t, x.node), `push"} 1`) })
	x.must("PUT", "/me/push", object{"endpoint": "https://push.invalid/1", "keys": pushservice.Start(t).Subscribe(key).Keys, "public_key": key, "page_url": "https://chat.invalid/"})
	bob, _ := register(t, x.node, "bob", "")
	direct := x.must("POST", "/rooms/direct", object{"users": []string{"bob"}}).text("id") // bob is a newcomer
	x.token = bob.Token
	x.must("POST", "/rooms/"+direct+"/messages", object{"body": "hello"})
	expect("push")

	t.Setenv("AWS_ACCESS_KEY_ID", "x")
	t.Setenv("AWS_SECRET_ACCESS_KEY", "x")
	c, err := load(withProxy(values{
		"data": t.TempDir(), "files-bucket": "https://files.invalid/chat", "backup-bucket": "https://backup.invalid/chat",
		"acme-domain": "chat.invalid", "acme-directory": "https://acme.invalid/",
	}), nil)
	if err != nil {
		t.Fatal(err)
	}
	certificates := openACME(c, silent)
	_, err = certificates.manager.Client.Discover(t.Context())
	certificates.cancel()
	expect("acme")
	if text := err.Error(); !strings.Contains(text, "the outbound proxy") || strings.Contains(text, "hunter2") {
		t.Errorf("the error is %q", text)
	}

	ctx, cancel := context.WithCancel(t.Context())
	var opening sync.WaitGroup
	opening.Go(func() { _, _ = openBucket(ctx, c, "self", silent) })
	opening.Go(func() { _, _ = openBackup(ctx, c) })
	defer opening.Wait()
	defer cancel()
	expect("files")
	expect("backup")
}
