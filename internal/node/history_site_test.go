package node

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/push"
	"github.com/klatch-chat/klatch/internal/testenv/enginetest"
	"github.com/klatch-chat/klatch/internal/testenv/pushservice"
	"github.com/klatch-chat/klatch/internal/testenv/rig"
)

// historyOrigin is never looked up (RFC 6761, 6.4), although messages link to it and links get previews.
const historyOrigin = "https://chat.invalid"

// historySite is an installation, in a simulation or in real time.
type historySite struct {
	t      *testing.T
	nodes  []*node
	seen   sightings
	after  string // the position of the last write
	admin  *historyUser
	linked string // URL of the only site with previews. A page's title is its path

	// From startSenders.
	receiver *heldReceiver
	push     *pushservice.Service
	pushKey  string
	mail     *enginetest.Mailbox // of the first node
	webhook  string              // ID of the administrator's
}

func openHistorySite(t *testing.T, nodes int) *historySite {
	s := &historySite{t: t, seen: sightings{}, receiver: &heldReceiver{}}
	s.linked = rig.Serve(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		fmt.Fprintf(w, "<title>%s</title>", r.URL.Path)
	})).URL
	flags := values{
		"public-url": historyOrigin, "memory": "32MiB", "rate-limit": "off", "registration": "open", "app-mode": "off",
		"auth-jwt-secret": staleSecret, "notify-delay": "0s",
		"push-allow": "loopback", "outbound-allow": "loopback", "link-previews-allow": "loopback",
	}
	if nodes > 1 {
		flags["show-subjects"] = "on"
	}
	s.nodes = startCluster(t, nodes, flags)
	s.admin = &historyUser{name: "admin", admin: true}
	account := object{"username": "admin", "password": "correct horse admin", "invite": s.nodes[0].setup}
	s.admin.token = s.must(s.admin, "POST", "/register", account).text("token")
	s.admin.id = s.must(s.admin, "GET", "/me", nil).text("id")
	s.must(s.admin, "PUT", "/admin/link-previews", object{"enabled": true})
	_, err := s.engine(0).EnableExpiry(t.Context())
	succeed(t, err)
	s.converge()
	return s
}

// startSenders enables Web Push and mail, and adds the webhooks of an administrator and of the operator.
func (s *historySite) startSenders() {
	server := rig.Serve(s.t, s.receiver)
	s.t.Cleanup(s.receiver.release)
	s.push = pushservice.New(server.URL, func(err error) { s.t.Error(err) })
	s.receiver.push = s.push
	s.pushKey = s.must(s.admin, "POST", "/push/key", nil).text("public_key")
	s.mail = enginetest.OpenMailbox(s.t, s.engine(0))
	events := []string{"message", "reaction", "member", "room", "notification", "data", "report"}
	public := object{"url": server.URL + publicHook, "events": events, "concurrency": 1}
	s.webhook = s.must(s.admin, "POST", "/admin/outgoing-webhooks", public).text("id")
	private := object{"url": server.URL + privateHook, "events": events, "private": true, "direct": true}
	operate(s.t, s.nodes[0], "POST", "/admin/outgoing-webhooks", private, http.StatusCreated)
	s.converge()
	s.awaitSenders()
}

// subscribe gives a user a device for pushes.
func (s *historySite) subscribe(u *historyUser) {
	u.device = s.push.Subscribe(s.pushKey)
	s.must(u, "PUT", "/me/push", object{"endpoint": u.device.Endpoint, "keys": u.device.Keys, "public_key": s.pushKey, "page_url": historyOrigin + "/"})
	s.converge()
}

func (s *historySite) engine(node int) *engine.Engine { return s.nodes[node].control.engine }

// converge waits until every node has published what any has.
func (s *historySite) converge() {
	var all engine.Position
	for i := range s.nodes {
		all = all.Merge(s.engine(i).Position())
	}
	for i := range s.nodes {
		await(s.t, "all events on every node", func() bool { return s.engine(i).WaitFor(s.t.Context(), all) == nil })
	}
	s.after = all.String()
}

// awaitSenders waits until both webhooks and Web Push have one owner, who has nothing left to send.
func (s *historySite) awaitSenders() {
	await(s.t, "an end of webhooks and pushes", func() bool {
		idle := 0
		for i, n := range s.nodes {
			for _, c := range engineStats(s.engine(i))().Consumers {
				if c.Owner && c.Lag > 0 {
					return false
				}
				if c.Owner && (strings.HasPrefix(c.Name, "webhook:") || strings.Contains(c.Name, "push")) {
					idle++
				}
			}
			if engine.Slot[push.Sender](n.control.engine).Load().Stats().Waiting > 0 {
				return false
			}
		}
		return idle == 3
	})
}

// rawBody is a request body that is not JSON.
type rawBody struct {
	contentType string
	data        []byte
}

// serve passes a request to a handler. That costs a fraction of a connection, and histories make very many.
func (s *historySite) serve(handler http.Handler, token, method, address string, body rawBody) *httptest.ResponseRecorder {
	r := httptest.NewRequest(method, historyOrigin+address, bytes.NewReader(body.data))
	r.Header.Set("Accept", "application/json, text/event-stream") // for MCP
	for name, value := range map[string]string{"Content-Type": body.contentType, "Klatch-After": s.after} {
		if value != "" {
			r.Header.Set(name, value)
		}
	}
	if token != "" {
		r.Header.Set("Authorization", "Bearer "+token)
	}
	w := httptest.NewRecorder()
	handler.ServeHTTP(w, r)
	return w
}

// call sends a request to the API that follows the last write. It reports whether the node accepted it.
func (s *historySite) call(node int, u *historyUser, method, path string, body any) (response []byte, ok bool) {
	raw, isRaw := body.(rawBody)
	if !isRaw && body != nil {
		raw.contentType = "application/json"
		raw.data, _ = json.Marshal(body)
	}
	w := s.serve(s.nodes[node].handler, u.token, method, "/api/v1"+path, raw)
	mayBeCopying := strings.Contains(path, "/files/")
	if w.Code >= 500 && !mayBeCopying || slices.Contains([]int{400, 405, 415}, w.Code) {
		s.t.Fatalf("%s %s returned %d: %s", method, path, w.Code, w.Body)
	}
	ok = w.Code < http.StatusMultipleChoices
	if ok && markerPattern.Match(raw.data) {
		id, _ := operationAt(method, path)
		s.seen[storedBy(id)]++
	}
	return w.Body.Bytes(), ok
}

// must is call for a request that the model need not know, and that must succeed.
func (s *historySite) must(u *historyUser, method, path string, body any) object {
	s.t.Helper()
	response, ok := s.call(0, u, method, path, body)
	if !ok {
		s.t.Fatalf("%s %s: %s", method, path, response)
	}
	return parseObject(response)
}
