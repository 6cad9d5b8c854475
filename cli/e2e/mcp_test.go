package e2e_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/klatch-chat/klatch/internal/testenv"
)

// TestMCPClient runs the official TypeScript client with a token for one room, and with a read-only one.
func TestMCPClient(t *testing.T) {
	testenv.Tool(t, "npm")
	t.Parallel()
	dir := t.TempDir()
	for _, name := range []string{"package.json", "package-lock.json", "agent.mjs"} {
		copyFile(t, filepath.Join(dir, name), filepath.Join("testdata", "mcp", name))
	}
	npmInstall(t, dir)
	n := newGroup(t, buildKlatch(t), 1).nodes[0]
	n.mustKlatch("admin", "user", "add", "--bot", "agent")
	for _, room := range []string{"staff", "tea"} {
		_, err := post(rest(t, n.url(), "ada", room), room, posting{Body: "oolong in " + room + "?"})
		mustSucceed(t, err)
		n.mustKlatch("admin", "room", "role", room, "agent", "member")
	}
	token := func(limit string) string {
		return strings.TrimSpace(n.mustKlatch("admin", "token", "add", "--quiet", limit, "agent"))
	}
	agent := exec.CommandContext(t.Context(), "node", filepath.Join(dir, "agent.mjs"))
	agent.Env = append(os.Environ(), "MCP_URL="+n.url()+"/api/v1/mcp", "WRITER="+token("--room=tea"), "READER="+token("--read-only"))
	if out, err := agent.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	wantBodies(t, rest(t, n.url(), "ada", "tea"), "oolong in tea?", "Yes.")
	if list := n.mustKlatch("admin", "token", "list", "agent"); !strings.Contains(list, "(read-only)") || !strings.Contains(list, "(room:") {
		t.Errorf("the list lacks the scopes:\n%s", list)
	}
}
