package e2e_test

import (
	"io"
	"net/http"
	"path/filepath"
	"strings"
	"testing"

	"github.com/klatch-chat/klatch/internal/testenv/natstest"
)

// neighbour returns a site with the same bucket, and its own NATS.
func (s *natsSite) neighbour() *natsSite {
	brokers := natstest.Start(s.t, 1)
	return &natsSite{s.t, brokers, brokers.URL(), s.bucket}
}

// request sends a request to the bucket, whose server checks no signature.
func (s *natsSite) request(method, path string) string {
	s.t.Helper()
	r, err := http.NewRequestWithContext(s.t.Context(), method, s.bucket+path, nil)
	mustSucceed(s.t, err)
	response, err := oneShot.Do(r)
	mustSucceed(s.t, err)
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	mustSucceed(s.t, err)
	return string(body)
}

// holds reports whether the bucket has an object whose name begins with a prefix.
func (s *natsSite) holds(prefix string) bool {
	return strings.Contains(s.request(http.MethodGet, "?prefix="+prefix), "<Key>")
}

// stuck starts an empty node, and waits until it reports that its stream is not the bucket's.
func (s *natsSite) stuck() *groupNode {
	n := s.node("")
	n.launch()
	n.awaitOutput("was deleted or rolled back", "cluster", "members")
	return n
}

// awaitOutput repeats a command until it prints a text.
func (n *groupNode) awaitOutput(want string, args ...string) {
	n.t.Helper()
	await(n.t, want, func() bool {
		stdout, stderr, _ := n.klatch(args...)
		return strings.Contains(stdout+stderr, want)
	})
}

// restored returns a new directory with a backup of the node.
func (n *groupNode) restored() (data string) {
	saved, data := filepath.Join(n.t.TempDir(), "backup"), filepath.Join(n.t.TempDir(), "data")
	n.mustKlatch("admin", "backup", saved)
	mustRun(n.t, "admin", "restore", saved, "--data", data)
	return data
}

// TestNATSStaging: staging is refused beside production, and recovers and erases while that is down.
// Production then gets its prefix back, with the file that staging never knew.
func TestNATSStaging(t *testing.T) {
	t.Parallel()
	s := newNATSSite(t)
	production, staging := s.start(""), s.neighbour()
	s.postFile(production, "green tea")
	staging.node(production.restored(), "--nats-stream", "staging").refusesToStart("a running installation uses this bucket prefix")
	production.stop()

	n := staging.stuck()
	n.mustKlatch("cluster", "recover", "--accept-loss")
	n.mustKlatch("admin", "erase")
	n.stop()

	n = s.stuck()
	n.mustKlatch("cluster", "recover", "--accept-loss")
	if got, err := bodies(rest(t, n.url(), "ada", "tea"), "tea"); err != nil || len(got) != 1 {
		t.Errorf("production has %q, %v", got, err)
	}
	s.wantFile("green tea", true)
}

// TestNATSWithoutBinding: the prefix of a release without bindings is protected too, and its own stream binds it.
func TestNATSWithoutBinding(t *testing.T) {
	t.Parallel()
	s := newNATSSite(t)
	production := s.start("")
	await(t, "the first sweep", func() bool { return s.holds("nodes/stream-klatch") })
	production.kill()
	s.request(http.MethodDelete, "/streams/klatch/binding")
	if _, stderr, err := s.neighbour().stuck().klatch("cluster", "recover", "--accept-loss"); err == nil || !strings.Contains(stderr, "uses this bucket prefix") {
		t.Errorf("recover on other servers: %v, %s", err, stderr)
	}
	if s.start(""); !s.holds("streams/klatch/binding") {
		t.Error("the upgraded node has written no binding")
	}
}

// TestNATSRollingUpgrade replaces a released node with this version and back, twice. Each erases a file.
func TestNATSRollingUpgrade(t *testing.T) {
	t.Parallel()
	s := newNATSSite(t)
	var previous *groupNode
	for _, binary := range []string{oldBinary(t), buildKlatch(t), oldBinary(t), buildKlatch(t)} {
		n := s.node("")
		n.binary = binary
		if n.start(); previous != nil {
			previous.stop()
		}
		n.ada().do(http.MethodDelete, s.postFile(n, "deleted"), nil)
		n.mustKlatch("admin", "erase")
		s.wantFile("deleted", false)
		previous = n
	}
}
