// Package redistest runs a real Redis server on loopback for a test.
package redistest

import (
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/internal/testenv"
	"github.com/klatch-chat/klatch/internal/testenv/child"
)

// Server is a redis-server that stores nothing, and ends with its test.
type Server struct {
	Addr string // stays the same after a restart

	command []string
	dir     string
	process *child.Process
}

// Start starts a server with further arguments, in which PORT stands for its port. It skips
// the test as [testenv.Tool] does.
func Start(t testing.TB, args ...string) *Server {
	t.Helper()
	program := testenv.Tool(t, "redis-server")
	addrs, err := child.FreeAddrs(1)
	if err != nil {
		t.Fatal(err)
	}
	s := &Server{Addr: addrs[0], dir: t.TempDir()}
	_, port, _ := net.SplitHostPort(s.Addr)
	s.command = []string{program, "--bind", "127.0.0.1", "--port", port, "--save", ""}
	for _, arg := range args {
		s.command = append(s.command, strings.ReplaceAll(arg, "PORT", port))
	}
	t.Cleanup(s.Kill)
	if err := s.Restart(); err != nil {
		t.Fatal(err)
	}
	return s
}

// Kill ends the server, if it runs.
func (s *Server) Kill() {
	if s.process != nil {
		s.process.Kill()
	}
}

// Signal sends a signal to the server.
func (s *Server) Signal(signal os.Signal) error { return s.process.Signal(signal) }

// Restart kills the server, starts it again, and waits until it accepts connections.
func (s *Server) Restart() (err error) {
	s.Kill()
	cmd := exec.Command(s.command[0], s.command[1:]...)
	cmd.Dir = s.dir
	if s.process, err = child.Start(cmd, filepath.Join(s.dir, "log"), nil); err != nil {
		return err
	}
	for deadline := time.Now().Add(time.Minute); time.Now().Before(deadline); time.Sleep(5 * time.Millisecond) {
		if err := s.process.Exited(); err != nil {
			return err
		}
		var conn net.Conn
		if conn, err = net.Dial("tcp", s.Addr); err == nil {
			return conn.Close()
		}
	}
	return err
}
