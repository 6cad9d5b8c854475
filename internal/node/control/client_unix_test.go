//go:build unix

package control

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// hold is another process: it locks a directory, says so, and keeps it until its input ends.
func hold(t *testing.T, data string) {
	lock, err := vfs.Default.Lock(filepath.Join(data, "LOCK"))
	if err != nil {
		t.Fatal(err)
	}
	defer lock.Close()
	fmt.Println("held")
	_, _ = io.Copy(io.Discard, os.Stdin)
}

// TestClientWaitsForStart: while another process holds a directory, a command waits for its socket.
func TestClientWaitsForStart(t *testing.T) {
	if held := os.Getenv("HELD"); held != "" {
		hold(t, held)
		return
	}
	data := t.TempDir()
	if runs, err := NewClient(data, 0).Runs(t.Context()); runs || err != nil {
		t.Fatalf("nobody uses the directory: %v, %v", runs, err)
	}
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	node := exec.Command(self, "-test.run", "TestClientWaitsForStart")
	node.Env = append(os.Environ(), "HELD="+data)
	out, err := node.StdoutPipe()
	if err == nil {
		_, err = node.StdinPipe() // it ends with this process
	}
	if err == nil {
		err = node.Start()
	}
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = node.Process.Kill(); _ = node.Wait() }()
	if _, err := out.Read(make([]byte, 1)); err != nil { // it holds the lock
		t.Fatal(err)
	}
	if err := NewClient(data, 0).Unreached(context.DeadlineExceeded); !errors.Is(err, errStarting) {
		t.Errorf("a request that ran out of time while it waited: %v", err)
	}
	answer := make(chan bool, 1)
	notices, notice := io.Pipe()
	go func() {
		c := NewClient(data, 0)
		c.Notices = notice
		runs, err := c.Runs(t.Context())
		_ = notice.Close()
		answer <- runs && err == nil
	}()
	if line, _ := bufio.NewReader(notices).ReadString('\n'); !strings.Contains(line, "waiting for the process") {
		t.Fatalf("the command does not say that it waits: %q", line)
	}
	l, err := net.Listen("unix", filepath.Join(data, SocketName))
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	if !<-answer {
		t.Error("the command does not find the node that has started")
	}
}
