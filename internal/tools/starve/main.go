//go:build unix

// Starve runs a test binary as an overloaded machine would, without loading the machine: it
// pauses the process again and again for 50 to 300 ms, while the clock continues.
// A test that fails under it depends on a short real timeout.
//
//	go build -o bin/starve ./internal/tools/starve
//	go test -exec "$PWD/bin/starve" ./engine/client
//
// Processes that the test starts are not paused. There is no seed, because the same pauses
// would interrupt other instructions in each run. Repeat a test with -count instead.
package main

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"os/signal"
	"syscall"
	"time"
)

const (
	minRun, maxRun     = time.Millisecond, 200 * time.Millisecond
	minPause, maxPause = 50 * time.Millisecond, 300 * time.Millisecond
)

func main() {
	if len(os.Args) < 2 {
		fmt.Fprintln(os.Stderr, "usage: starve COMMAND [ARGUMENT...]")
		os.Exit(2)
	}
	cmd := exec.Command(os.Args[1], os.Args[2:]...)
	cmd.Stdin, cmd.Stdout, cmd.Stderr = os.Stdin, os.Stdout, os.Stderr
	err := starve(cmd)
	if exit, ok := errors.AsType[*exec.ExitError](err); ok && exit.Exited() {
		os.Exit(exit.ExitCode())
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "starve:", err)
		os.Exit(1)
	}
}

// starve runs cmd with pauses. It forwards signals between two pauses, so that an interrupt
// leaves no stopped process behind.
func starve(cmd *exec.Cmd) error {
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, syscall.SIGHUP, syscall.SIGINT, syscall.SIGQUIT, syscall.SIGTERM)
	defer signal.Stop(signals)
	if err := cmd.Start(); err != nil {
		return err
	}
	done := make(chan error, 1)
	go func() { done <- cmd.Wait() }()
	for {
		// Signal fails only if the process has ended, which done reports.
		select {
		case err := <-done:
			return err
		case s := <-signals:
			_ = cmd.Process.Signal(s)
		case <-time.After(minRun + rand.N(maxRun-minRun)):
			_ = cmd.Process.Signal(syscall.SIGSTOP)
			time.Sleep(minPause + rand.N(maxPause-minPause))
			_ = cmd.Process.Signal(syscall.SIGCONT)
		}
	}
}
