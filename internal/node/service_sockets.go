package node

import (
	"errors"
	"fmt"
	"net"
	"os"

	"github.com/coreos/go-systemd/v22/activation"

	"github.com/klatch-chat/klatch/internal/node/listen"
)

// The names of sockets that the manager may open (FileDescriptorName= in the socket unit).
const (
	publicSocket = "public"
	opsSocket    = "ops"
)

// inherited are sockets that the service manager has opened, by name.
type inherited map[string]*net.TCPListener

// inheritSockets takes the sockets of sd_listen_fds(3). A single one is the public one whatever its name
// is, because the default name is that of the unit.
func inheritSockets() (inherited, error) {
	files := activation.Files(true) // its ListenersWithNames would silently skip what does not listen
	sockets := inherited{}
	for _, f := range files {
		defer f.Close() // a listener has its own descriptor
		name := f.Name()
		if len(files) == 1 && name != opsSocket {
			name = publicSocket
		}
		if err := sockets.add(name, f); err != nil {
			for _, l := range sockets {
				_ = l.Close()
			}
			return nil, fmt.Errorf("the service manager's socket %q: %w", name, err)
		}
	}
	return sockets, nil
}

func (sockets inherited) add(name string, f *os.File) error {
	if name != publicSocket && name != opsSocket {
		return fmt.Errorf("write FileDescriptorName=%s or %s", publicSocket, opsSocket)
	}
	if sockets[name] != nil {
		return fmt.Errorf("two sockets are named %q", name)
	}
	l, err := net.FileListener(f)
	if err != nil {
		return fmt.Errorf("descriptor %d: %w", f.Fd(), err)
	}
	tcp, ok := l.(*net.TCPListener)
	if !ok {
		_ = l.Close()
		return errors.New("it is not a TCP socket")
	}
	sockets[name] = tcp
	return nil
}

// listen returns the inherited socket of a name. If there is none, it opens the address.
func (m *serviceManager) listen(name, flag, addr string) (*listen.Listener, error) {
	if m != nil && m.sockets[name] != nil {
		return listen.On(m.sockets[name]), nil
	}
	return listen.Open(flag, addr)
}
