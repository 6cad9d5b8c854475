package systemd

import (
	"fmt"
	"net"
	"strings"
	"time"
)

// Notifier reports the state of this process to the service manager. A nil Notifier does
// nothing.
type Notifier struct{ conn *net.UnixConn }

// notifyTimeout limits a write to a manager that does not read.
const notifyTimeout = time.Second

// NewNotifier connects to the address in $NOTIFY_SOCKET: a path, or the name of an abstract
// socket after an @. It returns nil if there is none.
func NewNotifier(getenv func(string) string) (*Notifier, error) {
	address := getenv("NOTIFY_SOCKET")
	if address == "" {
		return nil, nil
	}
	if address[0] != '/' && address[0] != '@' {
		return nil, fmt.Errorf("NOTIFY_SOCKET=%s is neither a path nor an abstract socket", address)
	}
	conn, err := net.DialUnix("unixgram", nil, &net.UnixAddr{Name: address, Net: "unixgram"})
	if err != nil {
		return nil, fmt.Errorf("reach the service manager: %w", err)
	}
	return &Notifier{conn}, nil
}

// Starting reports that the start makes progress, and must not time out within the given time.
func (n *Notifier) Starting(status string, extension time.Duration) error {
	return n.send(fmt.Sprintf("EXTEND_TIMEOUT_USEC=%d", extension.Microseconds()), "STATUS="+oneLine(status))
}

// Ready reports that the service is ready, after its start and after each Reloading.
func (n *Notifier) Ready(status string) error {
	return n.send("READY=1", "STATUS="+oneLine(status))
}

// Status replaces the line that systemctl status shows.
func (n *Notifier) Status(status string) error { return n.send("STATUS=" + oneLine(status)) }

// Reloading reports that the service reads its configuration again.
func (n *Notifier) Reloading() error {
	return n.send("RELOADING=1", fmt.Sprintf("MONOTONIC_USEC=%d", monotonic().Microseconds()))
}

// Stopping reports that the service is stopping.
func (n *Notifier) Stopping() error { return n.send("STOPPING=1", "STATUS=draining") }

func (n *Notifier) alive() error { return n.send("WATCHDOG=1") }

// Close closes the connection.
func (n *Notifier) Close() error {
	if n == nil {
		return nil
	}
	return n.conn.Close()
}

func (n *Notifier) send(lines ...string) error {
	if n == nil {
		return nil
	}
	if err := n.conn.SetWriteDeadline(time.Now().Add(notifyTimeout)); err != nil {
		return err
	}
	if _, err := n.conn.Write([]byte(strings.Join(lines, "\n"))); err != nil {
		return fmt.Errorf("notify the service manager of %s: %w", lines[0], err)
	}
	return nil
}

func oneLine(s string) string { return strings.ReplaceAll(s, "\n", " ") }
