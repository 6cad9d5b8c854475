package bench

import (
	"context"
	"errors"
	"fmt"
	"net"
	"testing"
	"time"
)

// A body of 40,000 bytes spans several TLS records.
func TestFanoutOverTLS(t *testing.T) {
	for _, body := range []int{200, 40_000} {
		t.Run(fmt.Sprint(body), func(t *testing.T) {
			cfg := shortly((&fake{secure: true, refuse: 2}).start(t))
			cfg.Body, cfg.Duration = body, 100*time.Millisecond
			r := fanned(t, cfg)
			if !r.TLS || r.Delivered != 10*faultUsers || r.Refused != 2 || r.broken(time.Hour) != "" {
				t.Errorf("%+v", r)
			}
			if want := r.Delivered * uint64(4+idLength+body); r.Received != want {
				t.Errorf("received %d bytes, want %d", r.Received, want)
			}
		})
	}
}

// The leak check of TestMain finds a handshake that is left suspended.
func TestCancelDuringTLSHandshake(t *testing.T) {
	l, err := net.Listen("tcp4", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	ended := make(chan error)
	go func() {
		_, err := Run(ctx, Config{Kind: Fanout, URLs: []string{"https://" + l.Addr().String()}, Users: 1, Rooms: 1, Rate: 1, Body: 64, Duration: time.Hour})
		ended <- err
	}()
	conn, err := l.Accept()
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	if _, err := conn.Read(make([]byte, 1)); err != nil { // the ClientHello
		t.Fatal(err)
	}
	cancel()
	if err := <-ended; !errors.Is(err, context.Canceled) {
		t.Errorf("the run ended with %v", err)
	}
}
