package child

import (
	"bufio"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"
)

// TestDiesWithParent kills a copy of this test that has started a process.
func TestDiesWithParent(t *testing.T) {
	if log := os.Getenv("CHILD_TEST_LOG"); log != "" {
		cmd := exec.Command("sleep", "600")
		p, err := Start(cmd, log, nil)
		if err != nil {
			t.Fatal(err)
		}
		fmt.Println(p.PID())
		<-p.done
		return
	}
	parent := exec.Command(os.Args[0], "-test.run=^TestDiesWithParent$")
	parent.Env = append(os.Environ(), "CHILD_TEST_LOG="+filepath.Join(t.TempDir(), "log"))
	out, err := parent.StdoutPipe()
	if err == nil {
		err = parent.Start()
	}
	if err != nil {
		t.Fatal(err)
	}
	var pid int
	_, err = fmt.Fscanln(bufio.NewReader(out), &pid)
	_ = parent.Process.Kill()
	if _ = parent.Wait(); err != nil {
		t.Fatal(err)
	}
	for deadline := time.Now().Add(time.Minute); state(pid) != "" && state(pid) != "Z"; time.Sleep(5 * time.Millisecond) {
		if time.Now().After(deadline) {
			_ = syscall.Kill(pid, syscall.SIGKILL)
			t.Fatal("the process outlives its parent")
		}
	}
}

func TestPauseAndStop(t *testing.T) {
	p, err := Start(exec.Command("sleep", "600"), filepath.Join(t.TempDir(), "log"), nil)
	if err != nil {
		t.Fatal(err)
	}
	if err := p.Pause(); err != nil || state(p.PID()) != "T" {
		t.Errorf("after Pause the state is %q: %v", state(p.PID()), err)
	}
	p.Stop(time.Millisecond) // SIGTERM has no effect on a paused process
	if err := p.Exited(); err == nil || !strings.Contains(err.Error(), "signal") {
		t.Errorf("after Stop: %v", err)
	}
}

// state returns the letter of proc_pid_stat(5), or "" if there is no such process.
func state(pid int) string {
	stat, _ := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	_, rest, _ := strings.Cut(string(stat), ") ")
	return rest[:min(1, len(rest))]
}
