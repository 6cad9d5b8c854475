package node

import (
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"net"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/klatch-chat/klatch/internal/lib/systemd"
	"github.com/klatch-chat/klatch/internal/node/listen"
)

// serviceManager is systemd, or another service manager with its protocol, that started
// this process. All methods accept nil, which is none. Errors are only logged: the node
// works without the manager.
type serviceManager struct {
	sockets  inherited
	notifier *systemd.Notifier
	interval time.Duration // of the watchdog; 0: none
	unwatch  func()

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
)

// openServiceManager reads what the manager expects, and takes the sockets that it has
// opened.
func openServiceManager() (m *serviceManager, err error) {
	m = &serviceManager{unwatch: func() {}}
	if m.interval, err = systemd.WatchdogInterval(os.Getenv, os.Getpid()); err != nil {
		return nil, err
	}
	sockets, err := systemd.Listeners(os.Getenv, os.Getpid())
	if err != nil {
		return nil, err
	}
	if m.sockets, err = newInherited(sockets); err != nil {
		return nil, err
	}
	m.notifier, err = systemd.NewNotifier(os.Getenv)
	return m, err
}

func (m *serviceManager) starting(n *node, status string) {
	if m != nil {
		m.logError(n.log, m.notifier.Starting(status, startExtension))
	}
}

// running is called when the node has opened. The caller then calls report for each of the ticks.
func (m *serviceManager) running(n *node) {
	if m == nil || m.notifier == nil {
		return
	}
	m.ticker = time.NewTicker(statusEvery)
	m.deadline = time.Now().Add(readyWait)
	m.report(n, time.Now())
	m.unwatch = m.notifier.Watch(m.interval, n.alive, n.log)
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
		m.logError(n.log, m.notifier.Ready(status))
		m.started = true
	case status == m.status:
	case m.started:
		m.logError(n.log, m.notifier.Status(status))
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
	m.logError(n.log, m.notifier.Reloading())
	reload()
	m.status, _ = n.serviceStatus()
	m.started = true
	m.logError(n.log, m.notifier.Ready(m.status))
}

func (m *serviceManager) stopping(n *node) {
	if m != nil {
		m.unwatch()
		m.logError(n.log, m.notifier.Stopping())
	}
}

func (m *serviceManager) logError(log *slog.Logger, err error) {
	if err != nil {
		log.Warn("cannot notify the service manager", "err", err)
	}
}

func (m *serviceManager) close() error {
	if m == nil {
		return nil
	}
	if m.ticker != nil {
		m.ticker.Stop()
	}
	return m.notifier.Close()
}

// The names of sockets that the manager may open (FileDescriptorName= in the socket unit).
const (
	publicSocket = "public"
	opsSocket    = "ops"
)

// inherited are sockets that the service manager has opened, by name.
type inherited map[string]*net.TCPListener

// newInherited takes a single socket as the public one whatever its name is, because the
// default name is that of the unit.
func newInherited(sockets map[string]net.Listener) (inherited, error) {
	if len(sockets) == 0 {
		return nil, nil
	}
	taken := inherited{}
	var errs []error
	for name, l := range sockets {
		if len(sockets) == 1 && name != opsSocket {
			name = publicSocket
		}
		tcp, ok := l.(*net.TCPListener)
		switch {
		case name != publicSocket && name != opsSocket:
			errs = append(errs, fmt.Errorf("the service manager's socket %q: write FileDescriptorName=%s or %s", name, publicSocket, opsSocket))
		case !ok:
			errs = append(errs, fmt.Errorf("the service manager's socket %q is not a TCP socket", name))
		default:
			taken[name] = tcp
		}
	}
	if len(errs) == 0 {
		return taken, nil
	}
	for l := range maps.Values(sockets) {
		_ = l.Close()
	}
	slices.SortFunc(errs, func(a, b error) int { return strings.Compare(a.Error(), b.Error()) })
	return nil, errors.Join(errs...)
}

// listen returns the inherited socket of a name. If there is none, it opens the address.
func (m *serviceManager) listen(name, flag, addr string) (*listen.Listener, error) {
	if m != nil && m.sockets[name] != nil {
		return listen.On(m.sockets[name]), nil
	}
	return listen.Open(flag, addr)
}
