// Command runnats runs stateless klatch on one machine, for make run-nats: three nats-server
// processes, an S3 server and two nodes, all on loopback. The S3 server is part of this process,
// and accepts any credentials. The state stays in a directory for the next run.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/johannesboyne/gofakes3"
	"github.com/johannesboyne/gofakes3/backend/s3afero"

	"github.com/klatch-chat/klatch/internal/testenv/child"
	"github.com/klatch-chat/klatch/internal/testenv/natstest"
	"github.com/klatch-chat/klatch/internal/testenv/s3test"
)

const (
	startTimeout = 2 * time.Minute
	stopTimeout  = 30 * time.Second
)

// layout says what runs where.
type layout struct {
	klatch, dir string
	nodes       [2]struct{ addr, ops string }
	brokers     [3]natstest.Server
	s3          string
}

func main() {
	klatch := flag.String("klatch", "bin/klatch", "`BINARY` of the nodes")
	dir := flag.String("dir", "klatch-nats", "`DIRECTORY` for all state and logs")
	offset := flag.Int("offset", 0, "`NUMBER` that is added to every port")
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM, syscall.SIGHUP)
	defer stop()
	l := newLayout(*klatch, *dir, func(port int) string { return fmt.Sprintf("127.0.0.1:%d", port+*offset) })
	if err := l.run(ctx, os.Stdout); err != nil && ctx.Err() == nil {
		fmt.Fprintln(os.Stderr, "run-nats:", err)
		os.Exit(1)
	}
}

// newLayout starts from the default port of each server; addr turns one into an address.
func newLayout(klatch, dir string, addr func(port int) string) *layout {
	l := &layout{klatch: klatch, dir: dir, s3: addr(9000)}
	for i := range l.nodes {
		l.nodes[i].addr, l.nodes[i].ops = addr(8080+2*i), addr(8081+2*i)
	}
	for i := range l.brokers {
		l.brokers[i] = natstest.Server{Client: addr(4222 + i), Route: addr(6222 + i), Monitor: addr(8222 + i)}
	}
	return l
}

// run starts everything, prints the addresses, and stops everything when ctx ends.
func (l *layout) run(ctx context.Context, out io.Writer) error {
	if err := l.checkPorts(); err != nil {
		return err
	}
	lock, err := l.lock()
	if err != nil {
		return err
	}
	defer lock.Close()
	s3, err := l.serveBucket()
	if err != nil {
		return fmt.Errorf("start the S3 server: %w", err)
	}
	defer s3.Close()
	brokers, err := natstest.Open(ctx, natstest.Options{Dir: l.dir, Servers: l.brokers[:]})
	if err != nil {
		return err
	}
	defer stopAll(brokers.Process(0), brokers.Process(1), brokers.Process(2))

	var nodes []*child.Process
	defer func() { stopAll(nodes...) }() // before the brokers, which receive their last writes
	bucket := "http://" + l.s3 + "/" + s3test.Bucket
	for i := range l.nodes {
		p, err := l.startNode(i, "--nats", brokers.URL(), "--files-bucket", bucket)
		if err != nil {
			return err
		}
		nodes = append(nodes, p)
		if err := awaitReady(ctx, p, l.nodes[i].addr); err != nil {
			return fmt.Errorf("node %d: %w", i, err)
		}
	}

	for i, p := range nodes {
		fmt.Fprintf(out, "http://%s klatch node %d, process %d, metrics on http://%s/metrics\n", l.nodes[i].addr, i, p.PID(), l.nodes[i].ops)
	}
	for i, url := range brokers.URLs() {
		fmt.Fprintf(out, "%s nats-server %d, process %d, monitoring on http://%s\n", url, i, brokers.Process(i).PID(), l.brokers[i].Monitor)
	}
	fmt.Fprintf(out, "%s S3 bucket, for any credentials\n", bucket)
	fmt.Fprint(out, l.setupLink())
	fmt.Fprintf(out, "Try: %s cluster members --data %s\n", l.klatch, l.nodeFile(0, "data"))
	fmt.Fprintf(out, "State and logs are in %s; remove it to start afresh. Ctrl-C stops everything.\n", l.dir)
	<-ctx.Done()
	return nil
}

// checkPorts fails before anything has started, and before a foreign server can pass for ours.
func (l *layout) checkPorts() error {
	addrs := []string{l.s3}
	for _, n := range l.nodes {
		addrs = append(addrs, n.addr, n.ops)
	}
	for _, b := range l.brokers {
		addrs = append(addrs, b.Client, b.Route, b.Monitor)
	}
	for _, addr := range addrs {
		listener, err := net.Listen("tcp", addr)
		if errors.Is(err, syscall.EADDRINUSE) {
			return fmt.Errorf("%s is in use: stop the program that has it, or move all ports with make run-nats PORT_OFFSET=100", addr)
		} else if err != nil {
			return err
		}
		_ = listener.Close()
	}
	return nil
}

// lock keeps a second run out of the directory: nats-server does not protect its store.
func (l *layout) lock() (*os.File, error) {
	if err := os.MkdirAll(l.dir, 0o700); err != nil {
		return nil, err
	}
	dir, err := os.Open(l.dir)
	if err != nil {
		return nil, err
	}
	if err := syscall.Flock(int(dir.Fd()), syscall.LOCK_EX|syscall.LOCK_NB); err != nil {
		_ = dir.Close()
		return nil, fmt.Errorf("another run uses %s: stop it first (%w)", l.dir, err)
	}
	return dir, nil
}

func (l *layout) serveBucket() (*http.Server, error) {
	fs, err := s3afero.FsPath(filepath.Join(l.dir, "s3"), s3afero.FsPathCreateAll)
	if err != nil {
		return nil, err
	}
	store, err := s3afero.MultiBucket(fs)
	if err != nil {
		return nil, err
	}
	if err := store.CreateBucket(s3test.Bucket); err != nil && !gofakes3.IsAlreadyExists(err) {
		return nil, err
	}
	listener, err := net.Listen("tcp", l.s3)
	if err != nil {
		return nil, err
	}
	server := &http.Server{Handler: gofakes3.New(store).Server()}
	go func() { _ = server.Serve(listener) }() // until Close
	return server, nil
}

func (l *layout) nodeFile(i int, name string) string {
	return filepath.Join(l.dir, fmt.Sprint("node", i), name)
}

// startNode empties the node's log, so that it has no setup link of an earlier run.
func (l *layout) startNode(i int, args ...string) (*child.Process, error) {
	log := l.nodeFile(i, "log")
	if err := errors.Join(os.MkdirAll(filepath.Dir(log), 0o700), os.RemoveAll(log)); err != nil {
		return nil, err
	}
	serve := []string{"serve", "--addr", l.nodes[i].addr, "--ops-addr", l.nodes[i].ops, "--data", l.nodeFile(i, "data")}
	cmd := exec.Command(l.klatch, append(serve, args...)...)
	cmd.Env = append(cmd.Environ(), s3test.Env()...)
	return child.Start(cmd, log, nil)
}

func awaitReady(ctx context.Context, p *child.Process, addr string) error {
	client := http.Client{Timeout: 5 * time.Second, Transport: &http.Transport{DisableKeepAlives: true}}
	for deadline := time.Now().Add(startTimeout); time.Now().Before(deadline); time.Sleep(50 * time.Millisecond) {
		if err := errors.Join(ctx.Err(), p.Exited()); err != nil {
			return err
		}
		if resp, err := client.Get("http://" + addr + "/readyz"); err == nil {
			if _ = resp.Body.Close(); resp.StatusCode == http.StatusOK {
				return nil
			}
		}
	}
	return fmt.Errorf("not ready after %s: see its log", startTimeout)
}

// setupLink returns the line that a node prints while there is no administrator, or "".
func (l *layout) setupLink() string {
	for i := range l.nodes {
		log, _ := os.ReadFile(l.nodeFile(i, "log"))
		for line := range strings.Lines(string(log)) {
			if strings.Contains(line, "/#invite=") {
				return line
			}
		}
	}
	return ""
}

func stopAll(processes ...*child.Process) {
	var all sync.WaitGroup
	for _, p := range processes {
		all.Go(func() { p.Stop(stopTimeout) })
	}
	all.Wait()
}
