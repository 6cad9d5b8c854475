//go:build linux

package deploy

import (
	"encoding/json"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/internal/testenv"
)

// service is a service in the output of docker-compose config.
type service struct {
	Image, User string
	Command     []string
	Environment map[string]string
	Volumes     []struct{ Type, Source, Target string }
	Ports       []struct {
		Target   int
		Protocol string
	}
	ReadOnly bool     `json:"read_only"`
	CapDrop  []string `json:"cap_drop"`
	Grace    string   `json:"stop_grace_period"`
}

func composeConfig(t *testing.T, setup string, env ...string) *exec.Cmd {
	cmd := exec.Command(deployTool(t, "docker-compose"), "--env-file", os.DevNull, "--file", filepath.Join(files, "compose", setup, "compose.yaml"), "config", "--format", "json")
	cmd.Env = append(env, "HOME="+t.TempDir())
	return cmd
}

func services(t *testing.T, setup string) map[string]service {
	t.Helper()
	var project struct{ Services map[string]service }
	check(t, json.Unmarshal(output(t, composeConfig(t, setup, "KLATCH_CLUSTER_KEY="+clusterKey)), &project))
	return project.Services
}

func (s service) spec(t *testing.T) spec {
	c := image(t)
	if s.Command != nil {
		c.args = s.Command
	}
	maps.Copy(c.env, s.Environment)
	for _, v := range s.Volumes {
		c.volumes = append(c.volumes, v.Target)
	}
	return c
}

func (s service) grace(t *testing.T) time.Duration {
	d, err := time.ParseDuration(s.Grace)
	check(t, err)
	return d
}

// drainTime is the longest that a node takes to stop.
const drainTime = 10 * time.Second

func TestComposeFiles(t *testing.T) {
	t.Parallel()
	dependOnFiles(t)
	for _, setup := range []string{"single", "cluster"} {
		volumes := map[string]bool{}
		for name, s := range services(t, setup) {
			if !s.ReadOnly || !slices.Contains(s.CapDrop, "ALL") || s.User == "root" || s.User == "0" {
				t.Errorf("%s/%s has needless privileges: %+v", setup, name, s)
			}
			if s.Image != "klatch" {
				continue
			}
			if s.grace(t) <= drainTime {
				t.Errorf("%s/%s is killed after %s", setup, name, s.Grace)
			}
			if len(s.Volumes) != 1 || s.Volumes[0].Target != s.spec(t).env["KLATCH_DATA"] || volumes[s.Volumes[0].Source] {
				t.Fatalf("%s/%s has no volume of its own for its data: %+v", setup, name, s.Volumes)
			}
			volumes[s.Volumes[0].Source] = true
			if setup == "cluster" && len(s.Ports) > 0 {
				t.Errorf("%s trusts X-Forwarded-For from private networks, and publishes a port", name)
			}
		}
	}
	if out, err := composeConfig(t, "cluster").CombinedOutput(); err == nil || !strings.Contains(string(out), "klatch cluster key") {
		t.Errorf("without a key: %v\n%s", err, out)
	}
}

func TestComposeSingle(t *testing.T) {
	deployTool(t, "docker-compose")
	box := enterSandbox(t)
	if box == nil {
		return
	}
	s := services(t, "single")["klatch"]
	node := box.start("klatch", s.spec(t))
	node.awaitHealth()
	ada := firstUser(node, node.url(s.Ports[0].Target))
	ada.post(node.url(s.Ports[0].Target), "before a restart")
	node.stop(s.grace(t))

	node = box.start("klatch", s.spec(t))
	node.awaitHealth()
	ada.findsAll(node.url(s.Ports[0].Target))
}

func TestComposeCluster(t *testing.T) {
	haproxy := testenv.Tool(t, "haproxy")
	deployTool(t, "docker-compose")
	box := enterSandbox(t)
	if box == nil {
		return
	}
	all := services(t, "cluster")
	// The balancer starts first, while no name resolves. It is the machine's, not the image's.
	config, err := os.ReadFile(all["balancer"].Volumes[0].Source)
	check(t, err)
	check(t, os.WriteFile(box.path("haproxy.cfg"), config, 0o644))
	balancer := box.create("balancer", "balancer")
	balancer.launch(exec.Command(box.nsenter, "--net="+balancer.netns, "--wd="+box.dir, "--setuid=99", "--setgid=99",
		haproxy, "-db", "-f", "haproxy.cfg"))
	port := all["balancer"].Ports[0].Target
	url := balancer.url(port)

	var nodes []*container
	for _, name := range []string{"node1", "node2", "node3"} {
		nodes = append(nodes, box.start(name, all[name].spec(t)))
	}
	for _, n := range nodes {
		n.awaitHealth()
		n.awaitMembers(3, 0)
	}
	balancer.awaitOK(port, "/readyz")
	ada := firstUser(nodes[0], url)

	// In the end every node has another address, and the balancer must have followed.
	for i, n := range nodes {
		n.stop(all[n.name].grace(t))
		ada.post(url, "without "+n.name)
		nodes[i] = box.start(n.name, n.spec)
		nodes[i].awaitHealth()
	}
	ada.findsAll(url)
	nodes[0].awaitMembers(3, 0)
}
