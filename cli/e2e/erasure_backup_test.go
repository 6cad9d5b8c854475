package e2e_test

import (
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/klatch-chat/klatch/internal/node/control"
	"github.com/klatch-chat/klatch/internal/testenv"
	"github.com/klatch-chat/klatch/storage/backup"
)

func TestErasureWithBackupsAndExports(t *testing.T) {
	t.Parallel()
	testenv.Long(t, "runs a node and many commands")
	n := newGroup(t, buildKlatch(t), 1).nodes[0]
	account := `{"username":"ada","password":"correct horse","invite":"` + n.setupInvite() + `"}`
	admin := requester{n, requester{node: n}.do("POST", "/register", account)["token"]}
	post := func(content string) string {
		body := `{"attachments":[{"id":"` + admin.upload("file.txt", content) + `"}]}`
		return "/rooms/general/messages/" + admin.do("POST", "/rooms/general/messages", body)["id"]
	}
	awaitStatus := func(text string) {
		t.Helper()
		await(t, "the status "+text, func() bool {
			out, _, _ := n.klatch("admin", "erase", "--status") // it exits with 1 until the node is done
			return strings.Contains(out, text)
		})
	}
	node, dir := control.NewClient(n.data, 0), t.TempDir()

	// The backup stalls in its first file, which does not fit into the socket.
	first, second := post(strings.Repeat("large ", 500_000)), post("second")
	stream, err := node.Backup(t.Context(), control.BackupRequest{})
	mustSucceed(t, err)
	defer stream.Body.Close()
	start, err := io.ReadAll(io.LimitReader(stream.Body, 1<<20))
	mustSucceed(t, err)
	admin.do("DELETE", first, "")
	admin.do("DELETE", second, "")
	admin.do("POST", "/admin/erasure", "")
	awaitStatus("a backup or export is copying")
	sum, err := backup.Verify(t.Context(), backup.OpenTar(io.MultiReader(strings.NewReader(string(start)), stream.Body)), nil)
	if err != nil || sum.Missing+len(sum.Deleted) > 0 {
		t.Errorf("the backup lacks %v and %v, %v", sum.Lacks(), sum.Deleted, err)
	}
	awaitStatus(" done ")

	export, err := node.Open(t.Context(), http.MethodPost, "/files/keep", nil)
	mustSucceed(t, err)
	admin.do("POST", "/admin/erasure", "")
	awaitStatus("a backup or export is copying")
	mustSucceed(t, export.Body.Close())
	awaitStatus(" done ")

	n.mustKlatch("admin", "room", "hold", "general")
	admin.do("DELETE", post("evidence"), "")
	n.mustKlatch("admin", "export", "--everything", filepath.Join(dir, "chat.jsonl"))
	saved, err := filepath.Glob(filepath.Join(dir, "chat.files", "*"))
	if err != nil || len(saved) != 1 {
		t.Fatalf("the export has the files %v, %v", saved, err)
	}
	if content, err := os.ReadFile(saved[0]); err != nil || string(content) != "evidence" {
		t.Errorf("the held file has %q, %v", content, err)
	}

	admin.do("POST", "/rooms/general/messages", `{"body":"old"}`)
	n.mustKlatch("admin", "backup", filepath.Join(dir, "backup"))
	restore := func(name string) string {
		return n.mustKlatch("admin", "restore", filepath.Join(dir, "backup"), "--room", "general", "--as", name, "--json")
	}
	admin.do("PUT", "/admin/retention", `{"keep_s":86400,"confirm":true}`)
	if said := restore("kept"); strings.Contains(said, "expires_before") {
		t.Errorf("a warning for recent messages: %s", said)
	}
	admin.do("PUT", "/admin/retention", `{"keep_s":1,"confirm":true}`)
	await(t, "the first copy expiring", func() bool {
		return !strings.Contains(n.mustKlatch("admin", "message", "list", "--room", "kept", "--json"), `"old"`)
	})
	if said := restore("expired"); !strings.Contains(said, "expires_before") {
		t.Errorf("no warning: %s", said)
	}
}
