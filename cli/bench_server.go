package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strconv"

	"github.com/klatch-chat/klatch/bench"
	"github.com/klatch-chat/klatch/internal/node"
)

// ownServer is a server that klatch bench starts.
type ownServer struct {
	*bench.Server
	said   *tail // the end of its log
	stderr io.Writer
}

// spareConnections are allowed in addition to the users. The scenario storm has one more in
// each room, and a client that reconnects may briefly have two.
const spareConnections = 1024

// startOwnServer starts this program with a new data directory.
func startOwnServer(ctx context.Context, stderr io.Writer, cfg bench.Config, tls bool) (*ownServer, error) {
	connections := cfg.Users + cfg.Rooms
	if err := enoughDescriptors(connections); err != nil {
		return nil, err
	}
	self, err := os.Executable()
	if err != nil {
		return nil, err
	}
	data, err := os.MkdirTemp("", "klatch-bench-")
	if err != nil {
		return nil, err
	}
	s := &ownServer{said: &tail{}, stderr: stderr}
	s.Server, err = bench.StartServer(ctx, bench.ServerConfig{Binary: self, Data: data, TLS: tls, Stderr: s.said, Args: []string{
		"--max-connections", strconv.Itoa(connections + spareConnections),
		"--max-user-connections", "0", "--max-address-connections", "0",
	}})
	if err != nil {
		if ctx.Err() == nil {
			s.said.print(stderr)
		}
		return nil, errors.Join(err, os.RemoveAll(data))
	}
	return s, nil
}

// enoughDescriptors returns an error if the limit of open files is too low. The server and
// the load generator both need one for each connection.
func enoughDescriptors(connections int) error {
	limit, err := node.RaiseDescriptors()
	if err != nil {
		return err
	}
	if n := node.ConnectionsFor(limit); n < connections {
		return fmt.Errorf("%d connections need more open files than the %d that a process may have here: raise the hard limit (ulimit -Hn), or use --users %d",
			connections, limit, n-n/20)
	}
	return nil
}

// stop ends the server and removes its data. It prints the log only if the server or the
// run has failed.
func (s *ownServer) stop(ctx context.Context, run error) error {
	err := s.Stop()
	if err != nil {
		err = fmt.Errorf("the benchmark's server: %w", err)
	}
	if (err != nil || run != nil) && ctx.Err() == nil {
		s.said.print(s.stderr)
	}
	return errors.Join(err, os.RemoveAll(s.Data))
}
