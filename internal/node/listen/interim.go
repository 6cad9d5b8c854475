package listen

import (
	"errors"
	"net"
	"net/http"
	"os"
	"sync"
	"time"

	"golang.org/x/net/netutil"
)

// The limits of an interim server leave the descriptors to the store.
const (
	interimConnections = 64
	interimTimeout     = 2 * time.Second
)

// Interim lets a server respond to one request of each connection until stop, which must be called before
// Queue, Start or Stop. The address stays open: later connections wait for Start.
func (l *Listener) Interim(server *http.Server) (stop func()) {
	tcp, ok := l.net.(*net.TCPListener)
	if !ok {
		return func() {}
	}
	var open sync.WaitGroup
	server.ConnState = func(_ net.Conn, state http.ConnState) {
		switch state {
		case http.StateNew:
			open.Add(1)
		case http.StateClosed, http.StateHijacked:
			open.Done()
		}
	}
	server.ReadHeaderTimeout, server.ReadTimeout, server.WriteTimeout = interimTimeout, interimTimeout, interimTimeout
	server.SetKeepAlivesEnabled(false)
	interim := On(netutil.LimitListener(borrowed{tcp}, interimConnections))
	interim.Start(server)
	return func() {
		// Not Shutdown, which drops the requests that it has not read yet.
		_ = interim.net.Close()
		<-interim.failed
		defer time.AfterFunc(interimTimeout, func() { _ = server.Close() }).Stop()
		open.Wait()
		_ = tcp.SetDeadline(time.Time{})
	}
}

// borrowed is a listener whose Close only ends Accept.
type borrowed struct{ *net.TCPListener }

// Accept implements net.Listener.
func (b borrowed) Accept() (net.Conn, error) {
	conn, err := b.TCPListener.Accept()
	if errors.Is(err, os.ErrDeadlineExceeded) { // http.Server would try again
		err = net.ErrClosed
	}
	return conn, err
}

// Close implements net.Listener.
func (b borrowed) Close() error { return b.SetDeadline(time.Unix(1, 0)) }
