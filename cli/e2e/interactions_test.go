package e2e_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	standardwebhooks "github.com/standard-webhooks/standard-webhooks/libraries/go"

	"github.com/klatch-chat/klatch/engine/client"
	"github.com/klatch-chat/klatch/internal/testenv"
)

var question = json.RawMessage(`{"body":"Tea?","data":{"klatch":{"buttons":[{"label":"Yes","value":"yes"}]}}}`)

// listenAs connects a bot that answers with a name and the user's subject, and counts its interactions.
func listenAs(n *groupNode, token, name string, count *atomic.Int32) *client.Client {
	c, err := client.Dial(n.t.Context(), client.Config{URL: n.url(), Token: token, OnInteraction: func(_ *client.Client, i client.Interaction) (string, error) {
		count.Add(1)
		return name + ":" + i.User.Subject, nil
	}})
	mustSucceed(n.t, err)
	n.t.Cleanup(func() { _ = c.Close() })
	_, err = c.Ping(n.t.Context()) // it follows the frame listen
	mustSucceed(n.t, err)
	return c
}

// pressYes returns the ID of a press, and its answer or the code of its failure.
func pressYes(t *testing.T, as client.REST, m client.Message, nonce string) (id, result string) {
	t.Helper()
	var answer struct{ ID, Body string }
	err := as.Do(t.Context(), "POST", "/rooms/"+m.Room+"/messages/"+m.ID+"/press", map[string]string{"value": "yes", "nonce": nonce}, &answer)
	if refusal, ok := errors.AsType[*client.Error](err); ok && len(refusal.Fields) > 0 {
		return "", refusal.Fields[0].Code
	}
	mustSucceed(t, err)
	return answer.ID, answer.Body
}

// A press reaches one of two replicas on other nodes, and the second when the first one's node is killed.
func TestInteractionsAcrossNodes(t *testing.T) {
	testenv.Long(t, "starts two clusters")
	t.Parallel()
	for name, start := range map[string]func(*testing.T) *group{
		"gossip": func(t *testing.T) *group {
			g := newGroup(t, buildKlatch(t), 3)
			awaitLinks(g)
			return g
		},
		"NATS": func(t *testing.T) *group { return newNATSSite(t).group(3) },
	} {
		t.Run(name, func(t *testing.T) {
			nodes := start(t).nodes
			a := nodes[0]
			ada := rest(t, a.url(), "ada", "tea")
			mustSucceed(t, ada.Do(t.Context(), "GET", "/me", nil, nil))
			a.mustKlatch("admin", "user", "add", "--bot", "robot")
			a.mustKlatch("admin", "room", "role", "tea", "robot", "member")
			bot := client.REST{URL: a.url(), Token: strings.TrimSpace(a.mustKlatch("admin", "token", "add", "--quiet", "robot")), HTTP: oneShot}
			var m client.Message
			mustSucceed(t, bot.Do(t.Context(), "POST", "/rooms/tea/messages", question, &m))
			var received atomic.Int32
			for _, n := range nodes[1:] {
				bot.URL = n.url()
				await(t, "the message", func() bool { return bot.Do(t.Context(), "GET", "/rooms/tea/messages/"+m.ID, nil, nil) == nil })
				listenAs(n, bot.Token, "robot", &received)
			}
			var attempts int32
			press := func(nonce string) (id string) {
				await(t, "an answer without the subject", func() bool { // notices between nodes may be lost
					var result string
					id, result = pressYes(t, ada, m, nonce)
					attempts++
					return result == "robot:"
				})
				return id
			}
			for i := range 20 {
				press(fmt.Sprint(i))
			}
			nodes[1].kill()
			first := press("last")
			if ada.URL = nodes[2].url(); press("last") != first {
				t.Error("the repeat on another node has another id")
			}
			if n := received.Load(); n > attempts {
				t.Errorf("the replicas received %d interactions for %d attempts", n, attempts)
			}
		})
	}
}

// The Go client sends the version that it has.
func TestPressOfChangedMessage(t *testing.T) {
	t.Parallel()
	n := newGroup(t, buildKlatch(t), 1).nodes[0]
	ada := rest(t, n.url(), "ada", "tea")
	mustSucceed(t, ada.Do(t.Context(), "GET", "/me", nil, nil))
	n.mustKlatch("admin", "user", "add", "--bot", "robot")
	n.mustKlatch("admin", "room", "role", "tea", "robot", "member")
	bot := client.REST{URL: n.url(), Token: strings.TrimSpace(n.mustKlatch("admin", "token", "add", "--quiet", "robot")), HTTP: oneShot}
	listenAs(n, bot.Token, "robot", new(atomic.Int32))
	var old, changed client.Message
	dearer := map[string]any{"klatch": map[string]any{"buttons": []map[string]string{{"label": "Yes, for 90", "value": "yes"}}}}
	mustSucceed(t, bot.Do(t.Context(), "POST", "/rooms/tea/messages", question, &old))
	mustSucceed(t, bot.Do(t.Context(), "PATCH", "/rooms/tea/messages/"+old.ID, map[string]any{"data": dearer}, &changed))
	if answer, err := ada.Press(t.Context(), changed, "yes", ""); answer != "robot:" {
		t.Errorf("a press of the current version returned %q, %v", answer, err)
	}
	_, err := ada.Press(t.Context(), old, "yes", "")
	if refusal, ok := errors.AsType[*client.Error](err); !ok || refusal.Code != "conflict" || refusal.Fields[0].Code != "stale" {
		t.Errorf("a press of the old version returned %v", err)
	}
}

// The presses of a system message reach the backend's socket, or a webhook that covers the room.
func TestInteractionsOfBackend(t *testing.T) {
	t.Parallel()
	n := newGroup(t, buildKlatch(t), 1, "--app-mode", "on", "--outbound-allow", "loopback").nodes[0]
	admin := func(args ...string) string {
		return strings.TrimSpace(n.mustKlatch(append([]string{"admin"}, args...)...))
	}
	ada := rest(t, n.url(), "ada", "key:tea")
	mustSucceed(t, ada.Do(t.Context(), "GET", "/me", nil, nil))
	admin("user", "add", "--bot", "--role", "admin", "backend")
	backend := client.REST{URL: n.url(), Token: admin("token", "add", "--quiet", "--backend", "backend"), HTTP: oneShot}
	listenAs(n, admin("token", "add", "--quiet", "backend"), "ordinary token", new(atomic.Int32))
	listenAs(n, backend.Token, "socket", new(atomic.Int32))

	var verifier atomic.Pointer[standardwebhooks.Webhook]
	receiver := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		var got struct {
			Type string
			Data client.Interaction
		}
		if err := errors.Join(verifier.Load().Verify(body, r.Header), json.Unmarshal(body, &got)); err != nil || got.Type != "interaction" || got.Data.ID != r.Header.Get("Webhook-Id") {
			t.Errorf("%s: %v", body, err)
		}
		switch r.URL.Path {
		case "/broken":
			w.WriteHeader(http.StatusInternalServerError)
		case "/plain":
			fmt.Fprint(w, "OK")
		default:
			fmt.Fprintf(w, `{"body":"webhook:%s in %s"}`, got.Data.User.Subject, got.Data.RoomKey)
		}
	}))
	defer receiver.Close()
	var hook struct{ ID, Secret string }
	mustSucceed(t, json.Unmarshal([]byte(admin("outgoing-webhook", "add", "--json", "--for-bot", "system", "--direct", receiver.URL)), &hook))
	v, err := standardwebhooks.NewWebhook(hook.Secret)
	mustSucceed(t, err)
	verifier.Store(v)

	var m client.Message
	mustSucceed(t, backend.Do(t.Context(), "POST", "/admin/rooms/key:tea/messages", question, &m))
	for _, step := range [][2]string{
		{"--private=false", "socket:ada"}, {"--private", "webhook:ada in tea"},
		{"--to=" + receiver.URL + "/plain", ""}, {"--to=" + receiver.URL + "/broken", "failed"}, {"--paused", "socket:ada"},
	} {
		admin("outgoing-webhook", "set", step[0], hook.ID)
		for range 4 {
			if _, got := pressYes(t, ada, m, ""); got != step[1] {
				t.Errorf("after %s: %q, want %q", step[0], got, step[1])
			}
		}
	}
}
