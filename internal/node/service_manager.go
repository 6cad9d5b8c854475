package node

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"os"
	"strings"
	"sync"
	"time"

	"github.com/coreos/go-systemd/v22/daemon"
	"github.com/coreos/go-systemd/v22/journal"
)

// serviceManager is systemd, or another service manager with its protocol, that started
// this process. All methods accept nil, which is none. Errors are only logged: the node
// works without the manager.
type serviceManager struct {
	sockets  inherited
	notify   func(state string) error // nil if the manager has no NOTIFY_SOCKET
	interval time.Duration            // of the watchdog; 0: none
	unwatch  func()                   // nil without a watchdog

	// Owned by the goroutine that waits for signals.
	ticker   *time.Ticker // nil until the node runs
	deadline time.Time    // of the start
	started  bool         // the manager has received READY=1
	status   string       // the last that it has received
}

const (
	// readyWait is how long the start lasts at most for a node that is not ready. It must end: the first
	// member of a cluster waits for others, which an operator starts only when systemctl has returned.
	readyWait = 10 * time.Second
	// statusEvery is how often the node compares its readiness with what the manager shows.
	statusEvery = time.Second
	// notifyTimeout limits the wait for a manager that does not read.
	notifyTimeout = time.Second
)

// openServiceManager reads what the manager expects, and takes the sockets that it has
// opened.
func openServiceManager() (*serviceManager, error) {
	interval, err := daemon.SdWatchdogEnabled(false)
	if err != nil {
		return nil, fmt.Errorf("read the service manager's watchdog: %w", err)
	}
	sockets, err := inheritSockets()
	if err != nil {
		return nil, err
	}
	m := &serviceManager{sockets: sockets, interval: interval}
	if os.Getenv("NOTIFY_SOCKET") != "" {
		m.notify = newNotifier()
	}
	return m, nil
}

// newNotifier returns a function that sends a state to the manager. daemon.SdNotify blocks while the
// manager does not read, which must not keep the node from stopping. At most one call stays blocked.
func newNotifier() func(state string) error {
	sending := make(chan struct{}, 1)
	return func(state string) error {
		timeout := time.After(notifyTimeout)
		select {
		case sending <- struct{}{}:
		case <-timeout:
			return os.ErrDeadlineExceeded
		}
		sent := make(chan error, 1)
		go func() {
			_, err := daemon.SdNotify(false, state)
			<-sending
			sent <- err
		}()
		select {
		case err := <-sent:
			return err
		case <-timeout:
			return os.ErrDeadlineExceeded
		}
	}
}

// send sends the lines of one message (sd_notify(3)).
func (m *serviceManager) send(log *slog.Logger, lines ...string) {
	if m.notify == nil {
		return
	}
	if err := m.notify(strings.Join(lines, "\n")); err != nil {
		log.Warn("cannot notify the service manager", "state", lines[0], "err", err)
	}
}

// statusLine sets the text that systemctl status shows.
func statusLine(status string) string { return "STATUS=" + strings.ReplaceAll(status, "\n", " ") }

func (m *serviceManager) starting(n *node, status string) {
	if m != nil {
		m.send(n.log, fmt.Sprintf("EXTEND_TIMEOUT_USEC=%d", startExtension.Microseconds()), statusLine(status))
	}
}

// running is called when the node has opened. The caller then calls report for each of the ticks.
func (m *serviceManager) running(n *node) {
	if m == nil || m.notify == nil {
		return
	}
	m.ticker = time.NewTicker(statusEvery)
	m.deadline = time.Now().Add(readyWait)
	m.report(n, time.Now())
	if m.interval > 0 {
		m.unwatch = m.watch(n.log, n.alive)
	}
}

func (m *serviceManager) ticks() <-chan time.Time {
	if m == nil || m.ticker == nil {
		return nil
	}
	return m.ticker.C
}

// report ends the start once the node is ready or readyWait is over, and keeps the status true.
func (m *serviceManager) report(n *node, now time.Time) {
	status, ready := n.serviceStatus()
	switch {
	case !m.started && (ready || !now.Before(m.deadline)):
		m.send(n.log, daemon.SdNotifyReady, statusLine(status))
		m.started = true
	case status == m.status:
	case m.started:
		m.send(n.log, statusLine(status))
	default:
		m.starting(n, status)
	}
	m.status = status
}

// serviceStatus agrees with /readyz.
func (n *node) serviceStatus() (status string, ready bool) {
	if err := n.control.engine.Readiness(); err != nil {
		return "not ready: " + causeText(err), false
	}
	return "serving on " + n.public.URL(), true
}

func (m *serviceManager) reloading(n *node, reload func()) {
	if m == nil {
		reload()
		return
	}
	m.send(n.log, daemon.SdNotifyReloading, strings.TrimSpace(daemon.SdNotifyMonotonicUsec()))
	reload()
	m.status, _ = n.serviceStatus()
	m.started = true
	m.send(n.log, daemon.SdNotifyReady, statusLine(m.status))
}

// watch notifies the watchdog at every half of its interval, if healthy succeeds within a quarter of it.
// Otherwise the manager restarts the node. stop ends the goroutine and waits for it.
func (m *serviceManager) watch(log *slog.Logger, healthy func(context.Context) error) (stop func()) {
	ctx, cancel := context.WithCancel(context.Background())
	var worker sync.WaitGroup
	worker.Go(func() {
		beat := time.NewTicker(m.interval / 2)
		defer beat.Stop()
		for {
			select {
			case <-beat.C:
			case <-ctx.Done():
				return
			}
			check, endCheck := context.WithTimeout(ctx, m.interval/4)
			err := healthy(check)
			endCheck()
			if err == nil {
				m.send(log, daemon.SdNotifyWatchdog)
			} else if ctx.Err() == nil {
				log.Error("watchdog check failed: the service manager will restart this node", "err", err)
			}
		}
	})
	return func() {
		cancel()
		worker.Wait()
	}
}

// stopping undoes running, and tells the manager that the node drains.
func (m *serviceManager) stopping(n *node) {
	if m == nil {
		return
	}
	if m.ticker != nil {
		m.ticker.Stop()
	}
	if m.unwatch != nil {
		m.unwatch()
	}
	m.send(n.log, daemon.SdNotifyStopping, statusLine("draining"))
}

// isJournal reports whether systemd's journal keeps what is written to out.
func isJournal(out io.Writer) bool {
	if out != os.Stdout {
		return false
	}
	is, _ := journal.StdoutIsJournalStream() // a malformed JOURNAL_STREAM is not from systemd
	return is
}
