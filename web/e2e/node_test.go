package e2e_test

import (
	"bytes"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/internal/testenv"
	"github.com/klatch-chat/klatch/internal/testenv/browsertest"
	"github.com/klatch-chat/klatch/internal/testenv/serve"
)

// patience is how long a condition may take to come true on a busy machine.
const patience = browsertest.Patience

// node is a klatch process that can be killed and started again in its place.
type node struct {
	data, addr    string
	cluster, join string   // the addresses of gossip and links, its own and that of a member; none for a node alone
	flags         []string // of klatch serve, beside those that every test needs
	process       *serve.Process
	greeting      serve.Greeting // of the last start
}

func startNode(t *testing.T) *node {
	t.Helper()
	n := newNode(t)
	n.start(t)
	return n
}

// startCluster starts nodes that all join the first.
func startCluster(t *testing.T, size int) []*node {
	t.Helper()
	var all []*node
	for range size {
		n := newNode(t)
		n.cluster = "127.0.0.1:0"
		if len(all) > 0 {
			n.join = all[0].cluster
		}
		n.start(t)
		all = append(all, n)
	}
	return all
}

func newNode(t *testing.T) *node {
	t.Helper()
	browsertest.Need(t)
	n := &node{data: t.TempDir(), addr: "127.0.0.1:0"}
	t.Cleanup(n.kill)
	return n
}

// start runs the node and reads where it serves from the first lines that it
// prints. In its place may be a connection for a moment, for the kernel gave the
// port and may give it again: then the node is started once more.
func (n *node) start(t *testing.T) {
	t.Helper()
	for deadline := time.Now().Add(patience); ; {
		var log bytes.Buffer
		cmd := serve.Command(testenv.Klatch(t), n.args()...)
		cmd.Stderr = &log
		var err error
		n.process, err = serve.Start(cmd)
		check(t, err)
		if n.greeting, err = n.process.Greeting(); err == nil {
			n.addr, n.cluster = strings.TrimPrefix(n.greeting.Public, "http://"), n.greeting.Cluster // the same at the next start
			return
		}
		if n.kill(); !strings.Contains(log.String(), "address already in use") || time.Now().After(deadline) {
			t.Fatalf("%v\n%s", err, &log)
		}
	}
}

func (n *node) args() []string {
	args := []string{"--addr", n.addr, "--ops-addr", "off", "--data", n.data, "--rate-limit", "off", "--memory", "32MiB"}
	args = append(args, n.flags...)
	if n.cluster != "" {
		args = append(args, "--cluster-addr", n.cluster)
	}
	if n.join != "" {
		args = append(args, "--join", n.join)
	}
	return args
}

// setupLink returns the link that makes the first administrator.
func (n *node) setupLink(t *testing.T) string {
	t.Helper()
	if n.greeting.SetupLink == "" {
		t.Fatalf("klatch serve printed no link that makes the first administrator:\n%s", n.greeting.Text)
	}
	return n.greeting.SetupLink
}

// setUp registers ada as the first administrator.
func (n *node) setUp(t *testing.T) *caller {
	t.Helper()
	_, invite, _ := strings.Cut(n.setupLink(t), "#invite=")
	c := newCaller(t, n.url())
	c.call("POST", "/register", map[string]string{"username": "ada", "password": password, "display_name": "Ada Lovelace", "invite": invite}, nil)
	return c
}

// kill is kill -9: nothing gets a chance to be tidied up.
func (n *node) kill() {
	if n.process != nil {
		n.process.Kill()
	}
}

// through is the link that makes the first administrator, by way of another address.
func through(t *testing.T, n *node, base string) string {
	t.Helper()
	link, err := url.Parse(n.setupLink(t))
	if err != nil {
		t.Fatal(err)
	}
	return base + "/#" + link.Fragment
}

func (n *node) url() string { return "http://" + n.addr }

func (n *node) login(t *testing.T, username, password string) *caller {
	t.Helper()
	return login(t, n.url(), username, password)
}

func (n *node) register(t *testing.T, username, display string) *caller {
	t.Helper()
	return register(t, n.url(), username, display)
}
