package operations

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"time"

	"github.com/klatch-chat/klatch/bench"
	"github.com/klatch-chat/klatch/internal/lib/retry"
	"github.com/klatch-chat/klatch/internal/node/control"
)

const (
	// A node is idle when it has used less than idleShare of a core for a pause, and no thread waits.
	idleShare = 0.02
	// callPause follows a call. If the node works during it, the longer jobPause applies.
	callPause  = 5 * time.Millisecond
	jobPause   = 50 * time.Millisecond
	startPause = 500 * time.Millisecond

	jobTimeout = 3 * time.Minute
)

// node is a process that serves a copy of a store.
type node struct {
	*run
	store           *store
	meetingURL      string // or "" for LiveKit
	server          *bench.Server
	public, control *http.Client
	sockets         map[session]*socket
	generated       int // makes names and files unique
	members, teams  int // how many the rows have used
	failures        int // rows that exceeded their expected counts
}

func (r *run) startNode(ctx context.Context, s *store, meetingURL string) (*node, error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	data, err := os.MkdirTemp(r.dir, "node-")
	if err != nil {
		return nil, err
	}
	if err := bench.CloneStore(s.data, data); err != nil {
		return nil, err
	}
	n := &node{
		run: r, store: s, meetingURL: meetingURL, generated: s.generated, sockets: map[session]*socket{},
		public: &http.Client{Transport: &http.Transport{DisableCompression: true}}, control: &control.NewClient(data, 0).HTTP,
	}
	if err := n.start(ctx, data); err != nil {
		return nil, err
	}
	return n, nil
}

// start returns when a new process is ready and idle.
func (n *node) start(ctx context.Context, data string) error {
	env := []string{"GODEBUG=memprofilerate=0"} // see memStatsPath
	if n.config.Untimed {
		env = append(env, "GOMAXPROCS=1") // pools and workers follow the number of cores
	}
	flags := append(n.services.flags(n.meetingURL), "--registration", "open", "--memory", "512MiB")
	server, err := bench.StartServer(ctx, bench.ServerConfig{Binary: n.config.Binary, Data: data, Args: flags, Env: env, Stderr: n.config.Log})
	if err != nil {
		return err
	}
	n.server = server
	if err := server.AwaitReady(ctx); err != nil {
		return errors.Join(err, server.Kill())
	}
	if err := n.awaitIdle(ctx, n.config.pause(startPause)); err != nil {
		return errors.Join(err, server.Kill())
	}
	return nil
}

// restart replaces the node's process, which empties its caches.
func (n *node) restart(ctx context.Context) error {
	n.disconnect()
	if err := n.server.Kill(); err != nil {
		return err
	}
	return n.start(ctx, n.server.Data)
}

func (n *node) stop() error {
	n.disconnect()
	return n.server.Stop()
}

func (n *node) remove() error {
	n.disconnect()
	return errors.Join(n.server.Kill(), os.RemoveAll(n.server.Data))
}

func (n *node) disconnect() {
	n.closeSockets()
	n.public.CloseIdleConnections()
	n.control.CloseIdleConnections()
}

// awaitIdle returns when the node has been idle for a pause.
func (n *node) awaitIdle(ctx context.Context, pause time.Duration) error {
	// Every response is followed by a little work.
	const aftermath = 300 * time.Microsecond
	for deadline := time.Now().Add(jobTimeout); time.Now().Before(deadline); {
		used, err := n.cpuDuring(func() error { return retry.Sleep(ctx, pause) })
		if err != nil {
			return err
		}
		if used > aftermath+time.Duration(idleShare*float64(pause)) {
			pause = max(pause, n.config.pause(jobPause))
		} else if !n.server.Busy() {
			return nil
		}
	}
	return fmt.Errorf("the node is still busy after %s", jobTimeout)
}

// cpuDuring returns the CPU that the node uses while f runs. f may restart the node.
func (n *node) cpuDuring(f func() error) (time.Duration, error) {
	pid := n.server.PID()
	before, err := n.server.CPU()
	if err != nil {
		return 0, err
	}
	if err := f(); err != nil {
		return 0, err
	}
	after, err := n.server.CPU()
	if err != nil {
		return 0, err
	}
	if n.server.PID() != pid {
		return after, nil
	}
	return after - before, nil
}
