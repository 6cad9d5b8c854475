package e2e_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"

	"github.com/klatch-chat/klatch/internal/testenv"
)

// TestBotsPage runs docs/build/bots.md and docs/build/webhooks.md with Alertmanager, Apprise and @slack/webhook.
func TestBotsPage(t *testing.T) {
	for _, tool := range []string{"npm", "curl", "prometheus-alertmanager", "apprise"} {
		testenv.Tool(t, tool)
	}
	dir := t.TempDir()
	for _, name := range []string{"package.json", "package-lock.json"} {
		copyFile(t, filepath.Join(dir, name), filepath.Join("testdata", "bots", name))
	}
	npmInstall(t, dir)
	testscript.Run(t, testscript.Params{Dir: "testdata/bots", Cmds: scriptCommands, Setup: func(env *testscript.Env) error {
		env.Setenv("PATH", programPath(t, env.Getenv("PATH")))
		return os.Symlink(filepath.Join(dir, "node_modules"), filepath.Join(env.WorkDir, "node_modules"))
	}})
}

// A webhook works on another node as soon as it is created, and not once it is revoked.
func TestIncomingWebhookOnEveryNode(t *testing.T) {
	testenv.Long(t, "starts two clusters")
	t.Parallel()
	for name, start := range map[string]func(*testing.T) *group{
		"gossip": func(t *testing.T) *group { return newGroup(t, buildKlatch(t), 2) },
		"NATS":   func(t *testing.T) *group { return newNATSSite(t).group(2) },
	} {
		t.Run(name, func(t *testing.T) {
			g := start(t)
			a, b := g.nodes[0], g.nodes[1]
			ada := rest(t, b.url(), "ada", "tea")
			_, err := post(ada, "tea", posting{Body: "first"})
			mustSucceed(t, err)
			want := []string{"first"}
			create := func() (hook struct{ ID, Path string }) {
				mustSucceed(t, json.Unmarshal([]byte(a.mustKlatch("admin", "incoming-webhook", "add", "--json", "tea")), &hook))
				return hook
			}
			deliver := func(path string, status int) {
				t.Helper()
				text := fmt.Sprint("alert ", len(want))
				r, err := http.NewRequest("POST", b.url()+path, strings.NewReader(`{"text":"`+text+`"}`))
				mustSucceed(t, err)
				r.Close = true
				response, err := http.DefaultClient.Do(r)
				mustSucceed(t, err)
				if response.Body.Close(); response.StatusCode != status {
					t.Fatalf("%s: %s, want %d", text, response.Status, status)
				}
				if status == http.StatusOK {
					want = append(want, text)
				}
			}
			revoked, kept := create(), create()
			deliver(kept.Path, http.StatusOK)
			deliver(revoked.Path, http.StatusOK)
			a.mustKlatch("admin", "incoming-webhook", "revoke", revoked.ID)
			deliver(revoked.Path, http.StatusNotFound)

			b.kill()
			b.start()
			deliver(kept.Path, http.StatusOK)
			wantBodies(t, ada, want...)
		})
	}
}
