package systemd

import (
	"context"
	"fmt"
	"log/slog"
	"strconv"
	"sync"
	"time"
)

// WatchdogInterval returns how long the manager waits for a sign of life before it restarts
// the service; 0 is no watchdog.
func WatchdogInterval(getenv func(string) string, pid int) (time.Duration, error) {
	text := getenv("WATCHDOG_USEC")
	if text == "" {
		return 0, nil
	}
	if of := getenv("WATCHDOG_PID"); of != "" && of != strconv.Itoa(pid) {
		return 0, nil // for another process
	}
	usec, err := strconv.ParseInt(text, 10, 64)
	if err != nil || usec <= 0 || usec > int64(1000*time.Hour/time.Microsecond) {
		return 0, fmt.Errorf("WATCHDOG_USEC=%s is not a valid duration", text)
	}
	return time.Duration(usec) * time.Microsecond, nil
}

// Watch sends a sign of life at every half of the interval while healthy succeeds within a
// quarter of it. It sends nothing for an unhealthy service, which the manager then
// restarts. stop ends the goroutine and waits for it.
func (n *Notifier) Watch(interval time.Duration, healthy func(context.Context) error, log *slog.Logger) (stop func()) {
	if n == nil || interval <= 0 {
		return func() {}
	}
	ctx, cancel := context.WithCancel(context.Background())
	var worker sync.WaitGroup
	worker.Go(func() {
		beat := time.NewTicker(interval / 2)
		defer beat.Stop()
		for {
			select {
			case <-beat.C:
				n.beat(ctx, interval/4, healthy, log)
			case <-ctx.Done():
				return
			}
		}
	})
	return func() {
		cancel()
		worker.Wait()
	}
}

func (n *Notifier) beat(ctx context.Context, timeout time.Duration, healthy func(context.Context) error, log *slog.Logger) {
	look, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	if err := healthy(look); err != nil {
		if ctx.Err() == nil {
			log.Error("watchdog check failed: the service manager will restart this node", "err", err)
		}
		return
	}
	if err := n.alive(); err != nil && ctx.Err() == nil {
		log.Warn("cannot notify the service manager", "err", err)
	}
}
