package e2e_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/klatch-chat/klatch/cluster"
	"github.com/klatch-chat/klatch/engine/client"
	"github.com/klatch-chat/klatch/internal/node/control"
	"github.com/klatch-chat/klatch/internal/testenv"
	"github.com/klatch-chat/klatch/internal/testenv/nodetest"
)

// postedFiles maps the URLs of files to their contents.
type postedFiles map[string][]byte

func seededBytes(seed, size int) []byte {
	b := make([]byte, size)
	_, _ = rand.NewChaCha8([32]byte{byte(seed)}).Read(b) // never fails
	return b
}

func postSeededFiles(t *testing.T, n *groupNode, count, size int) postedFiles {
	t.Helper()
	all := postedFiles{}
	for i := range count {
		content := seededBytes(i, size)
		m, _ := postFile(t, rest(t, n.url(), "ada", "tea"), fmt.Sprint(i, ".bin"), content)
		all[m.Attachments[0].URL] = content
	}
	return all
}

func (all postedFiles) expectOn(t *testing.T, n *groupNode) {
	t.Helper()
	for url, want := range all {
		if got, err := download(rest(t, n.url(), "ada", "tea"), url); err != nil || !bytes.Equal(got, want) {
			t.Errorf("%s: %d of %d bytes, %v", url, len(got), len(want), err)
		}
	}
}

// successorOf returns a new, empty node that will join a node. It is not started.
func successorOf(t *testing.T, seed *groupNode) *groupNode {
	t.Helper()
	n := &groupNode{t: t, binary: seed.binary, environ: seed.environ, data: filepath.Join(t.TempDir(), "data"), addr: freeAddress(t), ops: freeAddress(t), cluster: freeAddress(t)}
	n.args = []string{"--rate-limit", "off", "--memory", "32MiB", "--cluster-addr", n.cluster, "--join", seed.cluster}
	t.Cleanup(n.end)
	return n
}

// blockFiles makes a node unable to store files: the directories that it lacks become dangling links.
func blockFiles(t *testing.T, n *groupNode) (unblock func()) {
	t.Helper()
	dir := filepath.Join(n.data, "files", "content")
	err := os.MkdirAll(dir, 0o700)
	var links []string
	for i := range 256 {
		link := fmt.Sprintf("%s/%02x", dir, i)
		if _, missing := os.Stat(link); missing != nil {
			links, err = append(links, link), errors.Join(err, os.Symlink("nowhere", link))
		}
	}
	if err != nil {
		t.Fatal(err)
	}
	return func() {
		for _, link := range links {
			if err := os.Remove(link); err != nil {
				t.Fatal(err)
			}
		}
	}
}

func awaitLinks(g *group) {
	for _, n := range g.nodes {
		for _, other := range g.nodes {
			if n != other {
				n.awaitState(other, cluster.StateAlive)
			}
		}
	}
}

// postUpload posts an upload with its ID as the nonce.
func postUpload(t *testing.T, r client.REST, file client.File) (m client.Message, written client.Receipt, err error) {
	t.Helper()
	written, err = r.Write(t.Context(), http.MethodPost, "/rooms/tea/messages", map[string]any{"body": "", "nonce": file.ID, "attachments": []client.File{file}}, &m)
	return m, written, err
}

func mustUpload(t *testing.T, r client.REST, content []byte) client.File {
	t.Helper()
	file, err := r.Upload(t.Context(), "a.bin", bytes.NewReader(content))
	if err != nil {
		t.Fatal(err)
	}
	return file
}

var errRetry = &client.Error{Code: "unavailable"}

// TestFilesSurviveReplacement destroys each node as soon as its successor is ready. There are more
// files than the rate limit copies at once.
func TestFilesSurviveReplacement(t *testing.T) {
	testenv.Long(t, "copies large files between three nodes")
	t.Parallel()
	n := newGroup(t, buildKlatch(t), 1).nodes[0]
	files := postSeededFiles(t, n, 12, 4<<20)
	for range 2 {
		next := successorOf(t, n)
		next.start()
		n.kill()
		n = next
	}
	files.expectOn(t, n)
}

// TestFilesMissingOnNewNode adds a node that cannot store files at first. It is not ready, everything
// says why, and the node with the only copies refuses to leave. Then the handover succeeds.
func TestFilesMissingOnNewNode(t *testing.T) {
	testenv.Long(t, "starts a cluster")
	t.Parallel()
	first := newGroup(t, buildKlatch(t), 1).nodes[0]
	files := postSeededFiles(t, first, 12, 100_000)
	second := successorOf(t, first)
	unblock := blockFiles(t, second)
	second.launch()
	first.awaitState(second, cluster.StateAlive)
	if out, errs, err := first.klatch("cluster", "leave"); err == nil || !strings.Contains(errs, "12 of its files") {
		t.Fatalf("cluster leave: %v\n%s%s", err, out, errs)
	}
	lacksAll := regexp.MustCompile(`(?m) alive .* 12$`)
	await(t, "12 under FILES_MISSING", func() bool {
		out, _, _ := first.klatch("cluster", "members")
		return lacksAll.MatchString(out)
	})
	var text string
	if nodetest.Call(t, http.MethodGet, "http://"+second.ops+"/metrics", "", nil, &text); !strings.Contains(text, "\nklatch_cluster_files_missing 12\n") {
		t.Error("the metric does not count 12 files")
	}
	if status := nodetest.Call(t, http.MethodGet, second.url()+"/readyz", "", nil, &text); status != http.StatusServiceUnavailable || !strings.Contains(text, "12") {
		t.Errorf("/readyz returns %d: %s", status, text)
	}

	unblock()
	if out, errs, err := first.klatch("cluster", "leave"); err != nil {
		t.Fatalf("cluster leave: %v\n%s%s", err, out, errs)
	}
	first.awaitEnd()
	files.expectOn(t, second)
	await(t, "readiness", second.ready)
}

// TestLeaveReportsProgress reads the stream that cluster leave shows.
func TestLeaveReportsProgress(t *testing.T) {
	t.Parallel()
	first := newGroup(t, buildKlatch(t), 2).nodes[0]
	postSeededFiles(t, first, 3, 1000)
	response, err := control.NewClient(first.data, 0).Open(t.Context(), http.MethodPost, "/cluster/leave?progress", nil)
	mustSucceed(t, err)
	var line control.StreamLine
	mustSucceed(t, json.NewDecoder(response.Body).Decode(&line))
	if line.Progress == nil || line.Progress.Total != 3 {
		t.Errorf("the first line is %+v", line)
	}
	_, err = io.Copy(io.Discard, response.Body)
	mustSucceed(t, errors.Join(err, response.Body.Close()))
	first.awaitEnd()
}

// TestSeededNodeWaitsForFiles starts a new node with the files of an earlier day. It must not be ready
// without the later ones, or its operator destroys the next node.
func TestSeededNodeWaitsForFiles(t *testing.T) {
	testenv.Long(t, "starts several clusters")
	t.Parallel()
	first := newGroup(t, buildKlatch(t), 1).nodes[0]
	postFile(t, rest(t, first.url(), "ada", "tea"), "early.txt", []byte("early"))
	saved, export := filepath.Join(t.TempDir(), "backup"), filepath.Join(t.TempDir(), "chat.jsonl")
	mustRun(t, "admin", "backup", saved, "--data", first.data)
	mustRun(t, "admin", "export", export, "--everything", "--data", first.data)
	files := postSeededFiles(t, first, 3, 1000)
	for name, seed := range map[string]func(t *testing.T, n *groupNode){
		"restore": func(t *testing.T, n *groupNode) { mustRun(t, "admin", "restore", saved, "--data", n.data) },
		"import":  func(t *testing.T, n *groupNode) { mustRun(t, "admin", "import", export, "--data", n.data) },
		"restore and a trial run": func(t *testing.T, n *groupNode) {
			mustRun(t, "admin", "restore", saved, "--data", n.data)
			_, stop := startNode(t, n.data, values{})
			mustSucceed(t, stop())
		},
		"a volume with files": func(t *testing.T, n *groupNode) {
			path := storedAt(n.data, "early")
			mustSucceed(t, errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, []byte("early"), 0o600)))
		},
	} {
		t.Run(name, func(t *testing.T) {
			n := successorOf(t, first)
			seed(t, n)
			unblock := blockFiles(t, n)
			n.launch()
			await(t, "a failed copy", func() bool { return strings.Contains(n.said.String(), "could not copy all missing files") })
			await(t, "the end of its start", func() bool { return strings.Contains(n.said.String(), "web client") })
			if n.ready() {
				t.Fatal("the node is ready without 3 of 4 files")
			}
			unblock()
			await(t, "readiness", n.ready)
			if got := filesIn(t, n.data); len(got) != len(files)+1 {
				t.Errorf("the node is ready with %d of 4 files", len(got))
			}
			n.stop()
		})
	}
}

// TestFilesPassThrough uses a node that cannot store files: it serves them all the same, and does not
// count as a copy.
func TestFilesPassThrough(t *testing.T) {
	t.Parallel()
	g := newGroup(t, buildKlatch(t), 2)
	awaitLinks(g)
	blockFiles(t, g.nodes[1])
	content := seededBytes(1, 9<<20) // more than one range between nodes
	m, written := postFile(t, rest(t, g.nodes[0].url(), "ada", "tea"), "a.bin", content)
	if written.Durability != "local" {
		t.Errorf("a file on one disk is acknowledged as %q", written.Durability)
	}
	ada := rest(t, g.nodes[1].url(), "ada", "tea")
	ada.After = written.Position
	if got, err := download(ada, m.Attachments[0].URL); err != nil || !bytes.Equal(got, content) {
		t.Errorf("%d of %d bytes, %v", len(got), len(content), err)
	}
	if _, _, err := postUpload(t, ada, mustUpload(t, rest(t, g.nodes[0].url(), "ada", "tea"), []byte("another"))); err != nil {
		t.Errorf("posting the upload of another node: %v", err)
	}
}

// TestFilesUnderMajority refuses files and avatars that only one node can store, and loses that node
// right after it has acknowledged one.
func TestFilesUnderMajority(t *testing.T) {
	testenv.Long(t, "starts a cluster")
	t.Parallel()
	g := newGroup(t, buildKlatch(t), 3, "--write-concern", "majority")
	awaitLinks(g)
	a, b := g.nodes[0], g.nodes[1]
	unblock := blockFiles(t, b)
	blockFiles(t, g.nodes[2])
	ada, content := rest(t, a.url(), "ada", "tea"), seededBytes(2, 20<<20)
	file := mustUpload(t, ada, content)
	if _, written, err := postUpload(t, ada, file); !errors.Is(err, errRetry) {
		t.Errorf("a file on one disk of three: %+v, %v", written, err)
	}
	request, err := http.NewRequestWithContext(t.Context(), http.MethodPut, a.url()+"/api/v1/me/avatar", bytes.NewReader(nodetest.Picture(t, 64, 64)))
	if err != nil {
		t.Fatal(err)
	}
	request.Header.Set("Authorization", "Bearer "+ada.Token)
	if got, err := oneShot.Do(request); err != nil || got.Body.Close() != nil || got.StatusCode != http.StatusServiceUnavailable {
		t.Errorf("an avatar on one disk of three: %+v, %v", got, err)
	}

	unblock()
	m, written, err := postUpload(t, ada, file)
	a.kill()
	if err != nil || written.Durability != "majority" {
		t.Fatalf("%+v, %v", written, err)
	}
	ada.URL, ada.After = b.url(), written.Position
	await(t, "the message on another node", func() bool { _, err := bodies(ada, "tea"); return err == nil })
	postedFiles{m.Attachments[0].URL: content}.expectOn(t, b)
}

// TestUploadOutlivesItsNode posts uploads on one node while the node that took them is stopped.
func TestUploadOutlivesItsNode(t *testing.T) {
	testenv.Long(t, "starts a cluster")
	t.Parallel()
	g := newGroup(t, buildKlatch(t), 2)
	awaitLinks(g)
	a, b := g.nodes[0], g.nodes[1]
	onA, onB := rest(t, a.url(), "ada", "tea"), rest(t, b.url(), "ada", "tea")
	unblock := blockFiles(t, b)
	uncopied := mustUpload(t, onA, []byte("only on a"))
	unblock()
	copied := mustUpload(t, onA, []byte("on both"))
	a.stop()

	if m, _, err := postUpload(t, onB, copied); err != nil {
		t.Errorf("a copied upload: %v", err)
	} else {
		postedFiles{m.Attachments[0].URL: []byte("on both")}.expectOn(t, b)
	}
	if _, _, err := postUpload(t, onB, uncopied); !errors.Is(err, errRetry) {
		t.Errorf("an upload whose node is away: %v", err)
	}
	a.start()
	awaitLinks(g)
	first, _, err := postUpload(t, onB, uncopied)
	if err != nil {
		t.Fatalf("after its node has returned: %v", err)
	}

	discarded := mustUpload(t, onA, []byte("never mind"))
	for _, file := range []client.File{uncopied, discarded} {
		if err := onA.Do(t.Context(), http.MethodDelete, "/uploads/"+file.ID, nil, nil); err != nil {
			t.Fatal(err)
		}
	}
	if again, _, err := postUpload(t, onB, uncopied); err != nil || again.ID != first.ID {
		t.Errorf("a repeated post whose upload has gone: %+v, %v", again, err)
	}
	err = onB.Do(t.Context(), http.MethodDelete, "/rooms/tea/messages/"+first.ID, nil, nil)
	for _, n := range g.nodes {
		err = errors.Join(err, os.RemoveAll(filepath.Join(n.data, "files", "content")))
	}
	if err != nil {
		t.Fatal(err)
	}
	if again, _, err := postUpload(t, onB, uncopied); err != nil || again.ID != first.ID || !again.Deleted {
		t.Errorf("a repeated post whose message and file have gone: %+v, %v", again, err)
	}
	if _, _, err := postUpload(t, onB, discarded); !errors.Is(err, &client.Error{Code: "invalid_field"}) {
		t.Errorf("a discarded upload: %v", err)
	}
}

// TestDamagedFileIsFetchedAgain truncates a file on one node, changes a byte of it, and then damages
// every copy.
func TestDamagedFileIsFetchedAgain(t *testing.T) {
	t.Parallel()
	g := newGroup(t, buildKlatch(t), 2)
	awaitLinks(g)
	a, b := g.nodes[0], g.nodes[1]
	files, content := postSeededFiles(t, a, 1, 5006), seededBytes(0, 5006)
	await(t, "a second copy", func() bool { return len(contents(t, b)) == 1 })
	name := contents(t, a)[0]
	damage := func(n *groupNode, with []byte) (path string) {
		path = filepath.Join(n.data, "files", "content", name[:2], name[2:])
		if err := os.WriteFile(path, with, 0o600); err != nil {
			t.Fatal(err)
		}
		return path
	}
	for _, damaged := range [][]byte{content[:100], slices.Concat([]byte{^content[0]}, content[1:])} {
		path := damage(a, damaged)
		files.expectOn(t, a)
		if got, err := os.ReadFile(path); err != nil || !bytes.Equal(got, content) {
			t.Errorf("the file on the disk is still damaged: %v", err)
		}
	}
	damage(a, content[:100])
	damage(b, content[:100])
	for url := range files {
		if got, err := download(rest(t, a.url(), "ada", "tea"), url); !errors.Is(err, errRetry) {
			t.Errorf("without a good copy: %d bytes, %v", len(got), err)
		}
	}
}
