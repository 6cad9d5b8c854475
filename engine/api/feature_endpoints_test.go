package api

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/lib/ratelimit"
)

// Incoming webhooks stand for all endpoints.

func (c caller) webhook(room string) (made struct{ ID, Token, Path string }) {
	c.t.Helper()
	c.do("POST", "/admin/incoming-webhooks", map[string]any{"room": room}).want(201).into(&made)
	return made
}

func (n *node) deliver(t *testing.T, method, path, body string) *response {
	t.Helper()
	return n.anonymous(t).unchecked(httptest.NewRequest(method, path, strings.NewReader(body)))
}

func TestEndpointPostsAndHidesItsToken(t *testing.T) {
	t.Parallel()
	var log strings.Builder
	n := newNode(t, func(_ *engine.Config, c *Config) {
		c.BasePath, c.AccessLog, c.Logger = "/chat", true, slog.New(slog.NewTextHandler(&log, nil))
		c.Observe = func(o Observation) { log.WriteString("route=" + o.Route + "\n") }
	})
	admin, ann := n.admin(t), n.user(t, "ann")
	ann.room("cave", true)
	hook := admin.webhook("cave")
	const hello = `{"text":"hi","channel":"#cave","username":"Tool\u202e"}`
	for _, c := range []struct {
		method, path, body string
		status             int
	}{
		{"POST", hook.Path, hello, 200},
		{"POST", "/chat" + hook.Path + "/", hello, 200},
		{"POST", hook.Path, `{"text":"` + strings.Repeat("long ", 10_000) + `"}`, 200},
		{"POST", hook.Path, `{"text":"` + strings.Repeat("x", 1<<20) + `"}`, 413},
		{"POST", hook.Path, `{"ref":"main"}`, 422},
		{"POST", hook.Path, `{"text":"\u200b"}`, 422},
		{"POST", hook.Path, `{hi`, 400},
		{"GET", hook.Path, "", 405},
		{"POST", "/hooks/" + hook.ID, hello, 404},
		{"POST", hook.Path + "x", hello, 404},
		{"POST", "/" + hook.Path, hello, 404},
		{"POST", "/wrong" + hook.Path, hello, 404},
		{"DELETE", basePath + "/admin/incoming-webhooks/" + hook.Token, "", 401},
	} {
		a := n.deliver(t, c.method, c.path, c.body).want(c.status)
		if (string(a.body) == "ok") != (c.status == http.StatusOK) || strings.Contains(string(a.body), hook.Token) {
			t.Errorf("%s %s: %s", c.method, c.path, a.body)
		}
	}
	var page struct{ Items []engine.Message }
	ann.do("GET", "/rooms/cave/messages", nil).want(200).into(&page)
	if len(page.Items) != 3 || page.Items[0].Body != "hi" || !strings.HasSuffix(page.Items[2].Body, "(shortened from 49999 bytes)") {
		t.Fatalf("the room has %.300v", page.Items)
	}
	if a := ann.do("GET", "/rooms/cave/messages/"+page.Items[0].ID.String(), nil); !strings.Contains(string(a.body), `"data":{"klatch":{"sender":"Tool"}}`) {
		t.Errorf("the message: %s", a.body)
	}
	listed := admin.do("GET", "/admin/incoming-webhooks", nil).want(200)
	admin.do("DELETE", "/admin/incoming-webhooks/"+hook.ID, nil).want(204)
	admin.do("DELETE", "/admin/incoming-webhooks/"+hook.ID, nil).refused(404, engine.CodeNotFound)
	n.deliver(t, "POST", hook.Path, hello).want(404)
	if shown := log.String() + string(listed.body); strings.Contains(shown, hook.Token) || !strings.Contains(shown, "path=/hooks/(token)") || !strings.Contains(shown, "route=/hooks/{token}") {
		t.Errorf("the log, the metrics and the list:\n%s", shown)
	}
}

// GitHub does not repeat a request, so a large push waits for another one. Small requests do not.
func TestEndpointReadsOneLargeBodyAtATime(t *testing.T) {
	t.Parallel()
	n := newNode(t, nil)
	admin := n.admin(t)
	hook := admin.webhook("general")
	push := func(body io.Reader) *response {
		r := httptest.NewRequest("POST", hook.Path, body)
		r.Header.Set("X-GitHub-Event", "push")
		return n.anonymous(t).unchecked(r)
	}
	const start, end = `{"sender":{"login":"ada"},"ref":"refs/heads/main","commits":[{"added":["`, `"]}]}`
	path := strings.Repeat("x", 2*smallBody)

	var pushes sync.WaitGroup
	var writers []*io.PipeWriter
	for _, size := range []int{2 * smallBody, smallBody + 1} { // the second is read only so far
		body, w := io.Pipe()
		writers = append(writers, w)
		pushes.Go(func() { push(body).want(200) })
		_, err := io.WriteString(w, (start + path)[:size])
		must(t, err)
	}
	var overtook atomic.Bool
	pushes.Go(func() {
		_, _ = io.WriteString(writers[1], end)
		overtook.Store(true)
		_ = writers[1].Close()
	})
	n.deliver(t, "POST", hook.Path, `{"text":"hi"}`).want(200)
	if overtook.Load() {
		t.Error("two large bodies are read at once")
	}
	_, _ = io.WriteString(writers[0], end)
	_ = writers[0].Close()
	pushes.Wait()

	push(strings.NewReader(start + strings.Repeat(path, 13) + end)).want(413)
	var page struct{ Items []engine.Message }
	admin.do("GET", "/rooms/general/messages", nil).want(200).into(&page)
	if got := fmt.Sprint(page.Items); strings.Count(got, "ada pushed 1 commit to main") != 2 {
		t.Errorf("the room has %.1000s", got)
	}
}

func TestEndpointRates(t *testing.T) {
	t.Parallel()
	rate := ratelimit.Rate{PerSecond: 0.5, Burst: 3}
	n := newNode(t, func(_ *engine.Config, c *Config) { c.StrangerRate = rate })
	admin := n.admin(t)
	busy, quiet := admin.webhook("general"), admin.webhook("general")
	n.engine.Writes().SetRate(rate)
	const hello = `{"text":"hi"}`
	for range rate.Burst {
		n.deliver(t, "POST", busy.Path, hello).want(200)
		n.deliver(t, "POST", "/hooks/wrong", hello).want(404)
	}
	n.deliver(t, "POST", "/hooks/wrong-too", hello).want(429)
	if a := n.deliver(t, "POST", busy.Path, hello).want(503); a.Header.Get("Retry-After") != "2" {
		t.Errorf("Retry-After: %q", a.Header.Get("Retry-After"))
	}
	n.deliver(t, "POST", quiet.Path, hello).want(200) // with the same bot, from the same address
	n.clock.add(2 * time.Second)
	n.deliver(t, "POST", busy.Path, hello).want(200)
}

func TestEventsThatPostNothingHaveAWiderLimit(t *testing.T) {
	t.Parallel()
	n := newNode(t, nil)
	hook := n.admin(t).webhook("general")
	n.engine.Writes().SetRate(ratelimit.Rate{PerSecond: 0.001, Burst: 3})
	event := func(kind string) *response {
		r := httptest.NewRequest("POST", hook.Path, strings.NewReader(`{"action":"published","release":{"tag_name":"v2"}}`))
		r.Header.Set("X-GitHub-Event", kind)
		return n.anonymous(t).unchecked(r)
	}
	for range 3*requestsPerWrite - 1 {
		event("check_run").want(200)
	}
	event("release").want(200)
	event("check_run").want(503)
}

// aheadPeers have events that this node gets only when it asks for them.
type aheadPeers struct {
	*settledPeers
	arrive      func()
	unreachable bool
}

func (p *aheadPeers) Latest(context.Context) (engine.Position, bool) {
	if arrive := p.arrive; arrive != nil {
		p.arrive = nil
		arrive()
	}
	return engine.Position{}, !p.unreachable
}

func TestEndpointCatchesUp(t *testing.T) {
	t.Parallel()
	peers := &aheadPeers{settledPeers: newSettledPeers(engine.DurableOne)}
	n := newNode(t, func(c *engine.Config, _ *Config) { c.Peers = peers })
	admin := n.admin(t)
	hook := admin.webhook("general")
	records, server := engine.RecordType[any]{Name: "webhook.incoming"}, engine.RecordOwner{}
	record, _, err := records.Get(n.engine.Store(), server, hook.ID)
	must(t, err)
	const hello = `{"text":"hi"}`

	peers.arrive = func() { admin.do("DELETE", "/admin/incoming-webhooks/"+hook.ID, nil).want(204) }
	n.deliver(t, "POST", hook.Path, hello).want(404)
	peers.unreachable = true
	n.deliver(t, "POST", hook.Path, hello).want(503) // another node may have it
	peers.arrive = func() {
		_, err := n.engine.Update(t.Context(), func(u *engine.Update) error { return records.Set(u, server, hook.ID, record) })
		must(t, err)
	}
	n.deliver(t, "POST", hook.Path, hello).want(200)
}
