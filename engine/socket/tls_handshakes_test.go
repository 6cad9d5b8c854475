package socket

import (
	"crypto/tls"
	"net"
	"testing"
	"testing/synctest"
	"time"
)

// startHandshakes starts two at a gate with one place. Each sends on computing, and then waits for proceed.
// Their clients read nothing.
func startHandshakes(t *testing.T, configs tlsConfigs) (computing, proceed chan struct{}) {
	computing, proceed = make(chan struct{}, 2), make(chan struct{})
	config := &tls.Config{
		GetConfigForClient: PaceHandshakes(NewGate(1, time.Hour)),
		GetCertificate: func(*tls.ClientHelloInfo) (*tls.Certificate, error) {
			computing <- struct{}{}
			<-proceed
			return &configs.server.Certificates[0], nil
		},
	}
	for range 2 {
		server, client := net.Pipe()
		t.Cleanup(func() { _ = client.Close() })
		go func() { _ = tls.Server(&transport{Conn: server}, config).Handshake() }()
		go func() { _ = tls.Client(deafConn{client, t.Context().Done()}, configs.client).Handshake() }()
	}
	synctest.Wait()
	if len(computing) != 1 {
		t.Errorf("%d handshakes compute at once", len(computing))
	}
	return computing, proceed
}

func TestHandshakesDoNotWaitForOtherClients(t *testing.T) {
	configs := certified()
	synctest.Test(t, func(t *testing.T) {
		computing, proceed := startHandshakes(t, configs)
		close(proceed)
		synctest.Wait()
		if len(computing) != 2 {
			t.Error("a handshake waits for another one's client")
		}
	})
}

func TestHandshakesWaitBriefly(t *testing.T) {
	configs := certified()
	synctest.Test(t, func(t *testing.T) {
		computing, proceed := startHandshakes(t, configs)
		defer close(proceed)
		time.Sleep(handshakeWait)
		synctest.Wait()
		if len(computing) != 2 {
			t.Error("a handshake still waits for its place")
		}
	})
}

// deafConn reads nothing until a channel is closed.
type deafConn struct {
	net.Conn
	until <-chan struct{}
}

func (c deafConn) Read([]byte) (int, error) {
	<-c.until
	return 0, net.ErrClosed
}
