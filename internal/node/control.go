package node

import (
	"errors"
	"io/fs"
	"log/slog"
	"net"
	"net/http"
	"os"
	"syscall"
	"time"

	"github.com/klatch-chat/klatch/internal/lib/network"
	"github.com/klatch-chat/klatch/internal/node/control"
	"github.com/klatch-chat/klatch/internal/node/listen"
)

// controlSocket serves the operator of this machine: HTTP on a unix socket in the data
// directory. Everybody who can open it may do anything with the node, so its mode must be
// 0600 before the first client can connect.
type controlSocket struct {
	net     net.Listener
	server  *http.Server
	done    chan struct{} // closed when Serve has ended
	release func()
}

// controlTimeout limits how long a closing node waits for requests of operators.
const controlTimeout = time.Second

// openControl listens. The data directory must be locked, so that an existing socket can
// only be the remains of a dead process.
func openControl(data string) (*controlSocket, error) {
	path, release, err := control.SocketPath(data)
	if err != nil {
		return nil, err
	}
	if err := os.Remove(path); err != nil && !errors.Is(err, fs.ErrNotExist) {
		release()
		return nil, err
	}
	l, err := network.Listen(net.ListenConfig{Control: makePrivate}, "unix", path)
	if err == nil {
		err = os.Chmod(path, 0o600) // for systems where the file does not get the descriptor's mode
	}
	if err != nil {
		if l != nil {
			l.Close()
		}
		release()
		return nil, err
	}
	return &controlSocket{net: l, done: make(chan struct{}), release: release}, nil
}

// makePrivate sets the mode of a socket before bind, which gives it to the file.
func makePrivate(_, _ string, raw syscall.RawConn) error {
	return raw.Control(func(fd uintptr) { _ = syscall.Fchmod(int(fd), 0o600) })
}

// start answers requests until stop.
func (c *controlSocket) start(h http.Handler, log *slog.Logger) {
	c.server = &http.Server{
		Handler: h, ReadHeaderTimeout: listen.HeaderTimeout,
		ErrorLog: slog.NewLogLogger(log.Handler(), slog.LevelDebug),
	}
	go func() {
		defer close(c.done)
		if err := c.server.Serve(c.net); !errors.Is(err, http.ErrServerClosed) {
			log.Warn("the control socket failed: klatch cluster cannot reach this node", "err", err)
		}
	}()
}

// stop removes the socket and waits up to controlTimeout for running requests.
func (c *controlSocket) stop() error {
	defer c.release()
	if c.server == nil {
		return c.net.Close()
	}
	if within(controlTimeout, c.server.Shutdown) != nil {
		_ = c.server.Close()
	}
	<-c.done
	return nil
}
