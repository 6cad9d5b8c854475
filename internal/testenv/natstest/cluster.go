package natstest

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/klatch-chat/klatch/internal/lib/retry"
	"github.com/klatch-chat/klatch/internal/testenv/child"
)

// Server says where one nats-server runs. Addresses are HOST:PORT.
type Server struct {
	Client, Route, Monitor string // it listens on these

	// The remaining fields are for a server on a simulated network.

	Routes    []string // how it reaches the other servers; by default their Route
	Advertise string   // the route address that it announces; with one, it announces none to clients
	Start     func(*exec.Cmd) error
	Dial      func(ctx context.Context, network, addr string) (net.Conn, error) // reaches Monitor
}

// Loopback returns n servers on free ports of 127.0.0.1.
func Loopback(n int) ([]Server, error) {
	addrs, err := child.FreeAddrs(3 * n)
	if err != nil {
		return nil, err
	}
	servers := make([]Server, n)
	for i := range servers {
		servers[i] = Server{Client: addrs[3*i], Route: addrs[3*i+1], Monitor: addrs[3*i+2]}
	}
	return servers, nil
}

// Options describes a cluster.
type Options struct {
	Dir     string // holds a directory for each server; existing data is used
	Servers []Server
	// Config is appended to each server's configuration file. A key that is already there is
	// replaced as a whole: "jetstream {}" restores the default sync interval.
	Config []string
}

// Cluster is one or more servers. Its methods may be called concurrently, but those that
// change a server only for different servers.
type Cluster struct {
	options Options
	binary  string
	servers []state
}

type state struct {
	process atomic.Pointer[child.Process] // nil after Kill
	paused  atomic.Bool
}

// timeout bounds every wait for a server.
const timeout = time.Minute

// Open starts the servers, and returns when JetStream is usable.
func Open(ctx context.Context, o Options) (*Cluster, error) {
	binary, err := Binary()
	if err != nil {
		return nil, err
	}
	c := &Cluster{options: o, binary: binary, servers: make([]state, len(o.Servers))}
	for i := 0; i < len(o.Servers) && err == nil; i++ {
		err = c.launch(i)
	}
	if err == nil {
		err = c.Wait(ctx)
	}
	if err != nil {
		c.Stop()
		return nil, err
	}
	return c, nil
}

// URLs returns the URL of each server.
func (c *Cluster) URLs() (urls []string) {
	for _, s := range c.options.Servers {
		urls = append(urls, "nats://"+s.Client)
	}
	return urls
}

// URL returns all URLs, separated by commas, for --nats and nats.Connect.
func (c *Cluster) URL() string { return strings.Join(c.URLs(), ",") }

// Log returns the path of the log of server i.
func (c *Cluster) Log(i int) string { return filepath.Join(c.dir(i), "log") }

// Data returns the directory of the streams of server i.
func (c *Cluster) Data(i int) string { return filepath.Join(c.dir(i), "jetstream") }

// Process returns the process of server i, or nil after [Cluster.Kill].
func (c *Cluster) Process(i int) *child.Process { return c.servers[i].process.Load() }

func (c *Cluster) dir(i int) string { return filepath.Join(c.options.Dir, name(i)) }

func name(i int) string { return fmt.Sprintf("nats%d", i) }

func (c *Cluster) config(i int) string {
	s := c.options.Servers[i]
	lines := []string{
		"server_name: " + name(i),
		fmt.Sprintf("listen: %q", s.Client),
		fmt.Sprintf("http: %q", s.Monitor),
		"jetstream { sync_interval: always }",
	}
	if len(c.servers) > 1 {
		lines = append(lines, "cluster {", "name: test", fmt.Sprintf("listen: %q", s.Route))
		if s.Advertise != "" {
			lines = append(lines, fmt.Sprintf("advertise: %q", s.Advertise), "no_advertise: true")
		}
		routes := s.Routes
		for j, other := range c.options.Servers {
			if s.Routes == nil && j != i {
				routes = append(routes, other.Route)
			}
		}
		lines = append(lines, `routes: ["nats://`+strings.Join(routes, `", "nats://`)+`"]`, "}")
	}
	return strings.Join(append(lines, c.options.Config...), "\n") + "\n"
}

func (c *Cluster) launch(i int) error {
	if c.Process(i) != nil {
		return fmt.Errorf("nats-server %d runs already", i)
	}
	file := filepath.Join(c.dir(i), "nats.conf")
	if err := os.MkdirAll(c.dir(i), 0o700); err != nil {
		return err
	}
	if err := os.WriteFile(file, []byte(c.config(i)), 0o600); err != nil {
		return err
	}
	cmd := exec.Command(c.binary, "--config", file, "--jetstream", "--store_dir", c.dir(i))
	p, err := child.Start(cmd, c.Log(i), c.options.Servers[i].Start)
	if err != nil {
		return fmt.Errorf("start nats-server %d: %w", i, err)
	}
	c.servers[i].process.Store(p)
	return nil
}

// Start starts a killed server again, and returns when it accepts connections.
func (c *Cluster) Start(ctx context.Context, i int) error {
	if err := c.launch(i); err != nil {
		return err
	}
	return c.poll(ctx, func(ctx context.Context) error { return c.Monitor(ctx, i, "/healthz?js-server-only=true", nil) })
}

// Kill ends server i with SIGKILL, also a paused one. Its data stays.
func (c *Cluster) Kill(i int) {
	if p := c.servers[i].process.Swap(nil); p != nil {
		p.Kill()
	}
	c.servers[i].paused.Store(false)
}

// Stop kills all servers.
func (c *Cluster) Stop() {
	for i := range c.servers {
		c.Kill(i)
	}
}

// Pause stops server i with SIGSTOP, and returns when all its threads have stopped.
func (c *Cluster) Pause(i int) error {
	p := c.Process(i)
	if p == nil || c.servers[i].paused.Swap(true) {
		return fmt.Errorf("nats-server %d does not run", i)
	}
	return p.Pause()
}

// Resume continues server i with SIGCONT.
func (c *Cluster) Resume(i int) error {
	p := c.Process(i)
	if p == nil {
		return fmt.Errorf("nats-server %d does not run", i)
	}
	c.servers[i].paused.Store(false)
	return p.Signal(syscall.SIGCONT)
}

// Leader returns the server that leads a stream of a cluster.
func (c *Cluster) Leader(ctx context.Context, stream string) (int, error) {
	for i := range c.servers {
		if c.Process(i) == nil || c.servers[i].paused.Load() {
			continue
		}
		var info struct {
			Accounts []struct {
				Streams []struct {
					Name    string
					Cluster struct{ Leader string }
				} `json:"stream_detail"`
			} `json:"account_details"`
		}
		if err := c.Monitor(ctx, i, "/jsz?streams=true", &info); err != nil {
			return 0, err
		}
		for _, account := range info.Accounts {
			for _, s := range account.Streams {
				if s.Name == stream && s.Cluster.Leader == name(i) {
					return i, nil
				}
			}
		}
	}
	return 0, fmt.Errorf("the stream %s has no leader", stream)
}

// Wait returns when every server that is not killed or paused is current with all its streams,
// and one of them leads the others. They must be a majority.
func (c *Cluster) Wait(ctx context.Context) error { return c.poll(ctx, c.usable) }

func (c *Cluster) usable(ctx context.Context) error {
	running, current := 0, 0
	for i := range c.servers {
		if c.Process(i) == nil || c.servers[i].paused.Load() {
			continue
		}
		running++
		if err := c.Monitor(ctx, i, "/healthz", nil); err != nil || len(c.servers) == 1 {
			return err
		}
		var info struct {
			Meta struct {
				Leader   string
				Replicas []struct {
					Name    string
					Current bool
				}
			} `json:"meta_cluster"`
		}
		if err := c.Monitor(ctx, i, "/jsz", &info); err != nil {
			return err
		}
		if info.Meta.Leader != name(i) {
			continue
		}
		// The leader places replicas only on servers that it knows by name.
		current = 1
		for _, r := range info.Meta.Replicas {
			if r.Current && strings.HasPrefix(r.Name, "nats") {
				current++
			}
		}
	}
	if current < running || running <= len(c.servers)/2 {
		return fmt.Errorf("JetStream is not usable: %d of %d servers run, and %d are current", running, len(c.servers), current)
	}
	return nil
}

// poll repeats check until it succeeds, a server exits, or the time is over.
func (c *Cluster) poll(ctx context.Context, check func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	var last error
	for {
		if err := c.Exited(); err != nil {
			return err
		}
		err := check(ctx)
		if err == nil {
			return nil
		}
		if last == nil || ctx.Err() == nil {
			last = err
		}
		if err := retry.Sleep(ctx, 25*time.Millisecond); err != nil {
			return fmt.Errorf("%w: %w", err, last)
		}
	}
}

// Exited returns an error if a server has ended by itself.
func (c *Cluster) Exited() error {
	for i := range c.servers {
		if p := c.Process(i); p != nil {
			if err := p.Exited(); err != nil && c.Process(i) == p {
				return fmt.Errorf("nats-server %d ended: %w", i, err)
			}
		}
	}
	return nil
}

// Monitor requests a path such as /jsz from the monitoring port of server i, and decodes the
// JSON response into v unless it is nil.
func (c *Cluster) Monitor(ctx context.Context, i int, path string, v any) error {
	s := c.options.Servers[i]
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+s.Monitor+path, nil)
	if err != nil {
		return err
	}
	client := http.Client{Timeout: 5 * time.Second, Transport: &http.Transport{DialContext: s.Dial, DisableKeepAlives: true}}
	resp, err := client.Do(req)
	if err != nil {
		return fmt.Errorf("nats-server %d: %w", i, err)
	}
	defer resp.Body.Close()
	body, err := io.ReadAll(resp.Body)
	switch {
	case err != nil:
		return fmt.Errorf("nats-server %d: %w", i, err)
	case resp.StatusCode != http.StatusOK:
		return fmt.Errorf("nats-server %d: %s returns %d: %s", i, path, resp.StatusCode, body)
	case v == nil:
		return nil
	}
	return json.Unmarshal(body, v)
}
