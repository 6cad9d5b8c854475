//go:build linux

package deploy

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/cluster"
	"github.com/klatch-chat/klatch/internal/testenv"
	"github.com/klatch-chat/klatch/internal/testenv/child"
)

const timeout = 90 * time.Second

var web = &http.Client{Timeout: 15 * time.Second, Transport: &http.Transport{DisableKeepAlives: true}}

// await repeats try until it succeeds.
func await(t *testing.T, what string, try func() error) {
	t.Helper()
	var err error
	if !testenv.Poll(timeout, func() bool { err = try(); return err == nil }) {
		t.Fatalf("%s: %v", what, err)
	}
}

// container has an address and a process. Its volumes are those of earlier containers of its name.
type container struct {
	*sandbox
	spec
	name, host string // host is its name in DNS; empty: none
	netns      string
	addr       netip.Addr
	process    *child.Process
}

// create gives a container its address, which its spec may need.
func (s *sandbox) create(name, host string) *container {
	c := &container{sandbox: s, name: name, host: host}
	c.netns, c.addr = s.connect()
	return c
}

// start runs a container that others find by its name, as in Compose.
func (s *sandbox) start(name string, what spec) *container {
	c := s.create(name, name)
	c.run(what)
	return c
}

// run starts klatch in the container.
func (c *container) run(s spec) {
	t := c.t
	c.spec = s
	if _, err := os.Stat(c.path(c.name, "klatch")); err != nil {
		for _, dir := range []string{"etc", "proc"} {
			check(t, os.MkdirAll(c.path(c.name, dir), 0o755))
		}
		check(t, os.Link(c.path("klatch.bin"), c.path(c.name, "klatch")))
		check(t, os.Link(c.path("resolv.conf"), c.path(c.name, "etc", "resolv.conf")))
		check(t, syscall.Mount("proc", c.path(c.name, "proc"), "proc", 0, ""))
	}
	gid, err := strconv.Atoi(s.gid)
	check(t, err)
	for _, volume := range s.volumes {
		// Like a formatted disk with fsGroup: it belongs to root, and is not empty.
		dir := c.path(c.name, volume)
		check(t, os.MkdirAll(dir, 0o755))
		check(t, os.MkdirAll(filepath.Join(dir, "lost+found"), 0o700))
		check(t, os.Chown(dir, 0, gid))
		check(t, os.Chmod(dir, 0o775|os.ModeSetgid))
	}
	c.launch(c.command(slices.Concat(s.entrypoint, s.args)...))
}

func (c *container) launch(cmd *exec.Cmd) {
	if c.host != "" {
		c.names.Store(c.host+".", c.addr)
	}
	process, err := child.Start(cmd, c.netns+".log", nil)
	check(c.t, err)
	c.process = process
	c.t.Cleanup(func() {
		if process.Kill(); c.t.Failed() {
			c.t.Logf("%s at %s:\n%s", c.name, c.addr, c.log())
		}
	})
}

func (c *container) log() string { return child.Tail(c.netns + ".log") }

// command returns a command that runs inside the container, as with docker exec.
func (c *container) command(args ...string) *exec.Cmd {
	root := c.path(c.name)
	cmd := exec.Command(c.nsenter, append([]string{"--net=" + c.netns, "--root=" + root, "--wd=" + root, "--setuid=" + c.uid, "--setgid=" + c.gid}, args...)...)
	for name, value := range c.env {
		cmd.Env = append(cmd.Env, name+"="+value)
	}
	return cmd
}

func (c *container) klatch(args ...string) []byte {
	c.t.Helper()
	return output(c.t, c.command(slices.Concat(c.entrypoint, args)...))
}

// stop sends SIGTERM. The process must exit with 0 within grace; zero is the engines' default.
func (c *container) stop(grace time.Duration) {
	c.t.Helper()
	c.process.Stop(cmp.Or(grace, 10*time.Second))
	if err := c.process.Exited(); !strings.HasPrefix(err.Error(), "exit status 0;") {
		c.t.Errorf("%s did not stop in order: %v", c.name, err)
	}
	c.disconnect()
}

// disconnect makes the container's name and address vanish.
func (c *container) disconnect() {
	c.names.Delete(c.host + ".")
	c.configure(c.netns, "link set eth0 down")
}

func (c *container) deleteVolumes() {
	for _, volume := range c.volumes {
		check(c.t, os.RemoveAll(c.path(c.name, volume)))
	}
}

func (c *container) url(port int) string { return fmt.Sprintf("http://%s:%d", c.addr, port) }

// get returns an error unless the response is 200.
func (c *container) get(port int, path string) error {
	c.t.Helper()
	if err := c.process.Exited(); err != nil {
		c.t.Fatalf("%s ended: %v", c.name, err)
	}
	resp, err := web.Get(c.url(port) + path)
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	if resp.StatusCode != http.StatusOK {
		return fmt.Errorf("GET %s: %s", path, resp.Status)
	}
	return nil
}

func (c *container) awaitOK(port int, path string) {
	c.t.Helper()
	await(c.t, c.name, func() error { return c.get(port, path) })
}

// awaitHealth waits until the image's HEALTHCHECK passes.
func (c *container) awaitHealth() {
	c.t.Helper()
	await(c.t, "the health of "+c.name, func() error {
		if out, err := c.command(c.health...).CombinedOutput(); err != nil {
			return fmt.Errorf("%w: %s", err, out)
		}
		return nil
	})
}

// awaitMembers waits until the node lists this many running members, and this many others,
// which it returns.
func (c *container) awaitMembers(running, others int) (stopped []cluster.Member) {
	c.t.Helper()
	await(c.t, "the members of "+c.name, func() error {
		var list struct{ Items []cluster.Member }
		check(c.t, json.Unmarshal(c.klatch("cluster", "members", "--json"), &list))
		up := 0
		stopped = nil
		for _, m := range list.Items {
			switch m.State {
			case cluster.StateSelf, cluster.StateAlive:
				up++
			case cluster.StateLeft, cluster.StateDead:
				stopped = append(stopped, m)
			}
		}
		if up != running || len(stopped) != others || len(list.Items) != running+others {
			return fmt.Errorf("want %d running and %d stopped: %+v", running, others, list.Items)
		}
		return nil
	})
	return stopped
}

// logged returns an error unless the end of the container's log has a text.
func (c *container) logged(text string) error {
	if !strings.Contains(c.log(), text) {
		return fmt.Errorf("the log does not have %q", text)
	}
	return nil
}
