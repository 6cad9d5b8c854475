package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"syscall"

	"github.com/klatch-chat/klatch/bench"
)

// contender is a server that can be started, time after time.
type contender struct {
	name  string
	about string
	tools []string // whose versions matter to it
	does  loads
	start func(r *running, ctx context.Context) error
}

// loads are what a contender can be put under.
type loads struct {
	chat    bool // messages to the room's clients
	pages   bool // pages of messages over HTTP
	tls     bool // chat over TLS
	stored  bool // a store that has messages already
	readers bool // clients like klatch's page
}

// contenders are all servers, in the order of the tables.
var contenders = []contender{
	{"klatch", "every message stored and synced before anybody gets it", []string{"klatch", "wrk"}, loads{chat: true, pages: true, tls: true, stored: true, readers: true}, (*running).klatch},
	{"baseline", "another klatch, given with --baseline", []string{"baseline"}, loads{chat: true, tls: true, stored: true, readers: true}, (*running).baseline},
	{"uwebsockets", "uWebSockets (C++) as Bun ships it, one thread, in memory", []string{"bun"}, loads{chat: true, tls: true}, (*running).uWebSockets},
	{"klatch-socketio", "the same klatch, to clients of Socket.IO", []string{"klatch"}, loads{chat: true, tls: true, stored: true}, (*running).klatchSocketIO},
	{"klatch-gossip", "three nodes of klatch with gossip and the write concern majority", []string{"klatch"}, loads{chat: true}, (*running).klatchGossip},
	{"klatch-nats", "three stateless nodes of klatch, and three NATS servers that sync every write", []string{"klatch", "nats"}, loads{chat: true}, (*running).klatchNATS},
	{"centrifuge", "a chat on the Centrifuge library, in memory", []string{"centrifuge"}, loads{chat: true}, (*running).centrifuge},
	{"centrifuge-synced", "the same, each message written to a file and synced first", []string{"centrifuge"}, loads{chat: true}, (*running).centrifugeSynced},
	{"socketio", "Socket.IO, one process, in memory", []string{"socket.io", "node"}, loads{chat: true}, (*running).socketIO},
	{"socketio-redis", "Socket.IO, two processes with the Redis adapter, in memory", []string{"socket.io", "node", "redis-server"}, loads{chat: true}, (*running).socketIORedis},
	{"socketio-redis3", "the same with three processes", []string{"socket.io", "node", "redis-server"}, loads{chat: true}, (*running).socketIORedis3},
	{"socketio-pg", "Socket.IO, one process, each message committed by PostgreSQL first", []string{"socket.io", "node", "postgres"}, loads{chat: true}, (*running).socketIOPostgres},
	{"nats", "NATS over WebSocket, in memory", []string{"nats"}, loads{chat: true}, (*running).nats},
	{"jetstream", "NATS over WebSocket: a stream syncs each message, and then republishes it", []string{"nats"}, loads{chat: true}, (*running).jetStream},
	{"bare", "one write(2) for each delivery and nothing else", nil, loads{chat: true}, (*running).bare},
	{"floor", "the minimal durable server: one thread reads all ready sockets, syncs once, and writes", nil, loads{chat: true}, (*running).floor},
	{"express", "Express, a process for each core, PostgreSQL, and answers kept in Redis", []string{"express", "compression", "node", "redis-server", "postgres", "wrk"}, loads{pages: true}, (*running).express},
}

// files is where the contenders come from, and how they are started.
type files struct {
	klatch      string // binary
	baseline    string // likewise, to compare with; may be empty
	socketIO    string // directory of server.mjs and its node_modules
	express     string // likewise
	uWebSockets string // directory of server.ts and its node_modules

	tls   bool
	data  string // a directory that outlives the run; empty: a new one
	store string // a directory that a new one begins as a copy of; empty: none
}

// running is a contender that has been started.
type running struct {
	house *house
	files files
	dir   string // its data

	urls     []string
	protocol bench.Protocol // of chat
	secret   []byte         // of the tokens that pages are asked for with
	pids     []int          // all its processes
	server   *bench.Server  // if it is klatch
	stops    []func() error // in the order of starting
}

// run starts a contender on new data, or on f.data.
func (c contender) run(ctx context.Context, h *house, f files) (*running, error) {
	r := &running{house: h, files: f, dir: f.data}
	if r.dir == "" {
		dir, err := h.room(c.name)
		if err != nil {
			return nil, err
		}
		r.dir, r.stops = dir, []func() error{func() error { return os.RemoveAll(dir) }}
	}
	if f.store != "" {
		if err := copyStore(r.dir, f.store); err != nil {
			return nil, errors.Join(err, r.stop())
		}
	}
	if err := c.start(r, ctx); err != nil {
		return nil, errors.Join(err, r.stop())
	}
	return r, nil
}

// stop ends what was started, the last first, and removes the data.
func (r *running) stop() error {
	var errs []error
	for _, stop := range slices.Backward(r.stops) {
		errs = append(errs, stop())
	}
	r.stops = nil
	return errors.Join(errs...)
}

// process starts one of the contender's processes (house.start).
func (r *running) process(ctx context.Context, cmd *exec.Cmd, sign string, end syscall.Signal) (*process, error) {
	p, err := r.house.start(ctx, cmd, sign, end)
	if err != nil {
		return nil, err
	}
	r.pids = append(r.pids, p.pid())
	r.stops = append(r.stops, p.stop)
	return p, nil
}

// listener starts a process that prints the http address where it listens.
func (r *running) listener(ctx context.Context, cmd *exec.Cmd) error {
	p, err := r.process(ctx, cmd, " on http", syscall.SIGTERM)
	if err != nil {
		return err
	}
	r.urls = append(r.urls, p.address())
	return nil
}

func (r *running) klatch(ctx context.Context) error { return r.klatchOf(ctx, r.files.klatch) }

func (r *running) baseline(ctx context.Context) error { return r.klatchOf(ctx, r.files.baseline) }

func (r *running) klatchOf(ctx context.Context, binary string) error {
	return r.klatchNode(ctx, bench.ServerConfig{Binary: binary, Data: r.dir, TLS: r.files.tls})
}

func (r *running) klatchNode(ctx context.Context, c bench.ServerConfig) error {
	var said tail
	c.Stderr = &said
	s, err := bench.StartServer(ctx, c)
	if err != nil {
		return fmt.Errorf("%w:\n%s", err, &said)
	}
	r.stops = append(r.stops, func() error { return errors.Join(s.Stop(), r.house.guard.forget(s.PID())) })
	r.urls, r.pids, r.protocol, r.secret = append(r.urls, s.URL), append(r.pids, s.PID()), bench.Klatch(s.Secret), s.Secret
	r.server = s
	return r.house.guard.watch(s.PID(), syscall.SIGTERM)
}

// restart restarts klatch on its data.
func (r *running) restart(ctx context.Context) (*bench.Server, error) {
	s, old := r.server, r.server.PID()
	if err := s.Restart(ctx); err != nil {
		return nil, err
	}
	r.urls, r.pids = []string{s.URL}, []int{s.PID()}
	return s, errors.Join(r.house.guard.forget(old), r.house.guard.watch(s.PID(), syscall.SIGTERM))
}

func (r *running) klatchSocketIO(ctx context.Context) error {
	if err := r.klatch(ctx); err != nil {
		return err
	}
	r.protocol = bench.KlatchSocketIO(r.secret)
	return nil
}

func (r *running) nats(ctx context.Context) error {
	r.protocol = nats{"rooms."}
	return r.self(ctx, "serve-nats")
}

func (r *running) jetStream(ctx context.Context) error {
	r.protocol = nats{"posts."}
	return r.self(ctx, "serve-jetstream")
}

func (r *running) centrifuge(ctx context.Context) error {
	r.protocol = centrifugeJSON{}
	return r.self(ctx, "serve-centrifuge")
}

func (r *running) centrifugeSynced(ctx context.Context) error {
	r.protocol = centrifugeJSON{}
	return r.self(ctx, "serve-centrifuge-synced")
}

func (r *running) bare(ctx context.Context) error {
	r.protocol = bare{}
	return r.self(ctx, "serve-bare")
}

func (r *running) floor(ctx context.Context) error {
	r.protocol = bare{}
	return r.self(ctx, "serve-floor")
}

// self starts this program in another role, in the directory of the contender's data.
func (r *running) self(ctx context.Context, role string) error {
	program, err := os.Executable()
	if err != nil {
		return err
	}
	cmd := exec.Command(program, role)
	cmd.Dir = r.dir
	return r.listener(ctx, cmd)
}

// chosen returns the contenders of these names, with commas between, or all that
// can run as f says.
func chosen(names string, f files) (list []contender, err error) {
	if names == "" {
		return slices.DeleteFunc(slices.Clone(contenders), func(c contender) bool {
			return c.name == "baseline" && f.baseline == "" || f.tls && !c.does.tls
		}), nil
	}
	for name := range strings.SplitSeq(names, ",") {
		i := slices.IndexFunc(contenders, func(c contender) bool { return c.name == name })
		switch {
		case i < 0:
			return nil, fmt.Errorf("there is no server %q; -h lists the servers", name)
		case name == "baseline" && f.baseline == "":
			return nil, errors.New("the server baseline needs --baseline with a binary or a commit")
		case f.tls && !contenders[i].does.tls:
			return nil, fmt.Errorf("the server %s is not set up for --tls", name)
		}
		list = append(list, contenders[i])
	}
	return list, nil
}
