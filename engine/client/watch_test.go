package client

import (
	"errors"
	"testing"
	"testing/synctest"
	"time"
)

// With the heartbeat of scriptReady, the client pings after pingAfter and then waits answerTime.
const (
	pingAfter  = 35 * time.Second
	answerTime = 10 * time.Second
)

// watched is a client on the clock of synctest, with the server's side of its connection.
type watched struct {
	*peer
	script *script
	client *Client
	ended  chan error
}

func openWatched(t *testing.T) *watched {
	w := &watched{script: newPipeScript(t), ended: make(chan error, 10)}
	w.client, w.peer = w.script.open(func(c *Config) { c.OnDisconnect = func(err error) { w.ended <- err } })
	return w
}

// pause has the effect of a process that is stopped for d: its timer fires only afterwards.
func (w *watched) pause(d time.Duration) {
	synctest.Wait()
	timer := w.client.link.watch.timer
	timer.Stop()
	time.Sleep(d)
	timer.Reset(0)
	synctest.Wait()
	if len(w.ended) > 0 {
		w.t.Fatalf("gave up directly after a pause: %v", <-w.ended)
	}
}

func (w *watched) wantPing(after time.Duration) {
	w.t.Helper()
	start := time.Now()
	w.next("ping")
	if took := time.Since(start); took != after {
		w.t.Fatalf("pinged after %v, want %v", took, after)
	}
}

func (w *watched) wantReconnect(after time.Duration) {
	w.t.Helper()
	start := time.Now()
	if err := <-w.ended; !errors.Is(err, errSilent) || time.Since(start) != after {
		w.t.Fatalf("ended after %v, want %v: %v", time.Since(start), after, err)
	}
	w.script.next().greet()
	if err := w.client.Err(); err != nil {
		w.t.Fatal(err)
	}
}

// A client that receives nothing pings, and reconnects unless the server responds.
func TestSilence(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := openWatched(t)
		w.wantPing(pingAfter)
		time.Sleep(answerTime - time.Millisecond)
		w.say(`{"type":"pong"}`)
		w.wantPing(pingAfter)
		w.wantReconnect(answerTime)
	})
}

// After each pause the client pings, and the server has the full time to respond.
func TestPauseBeforePing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := openWatched(t)
		w.pause(time.Hour)
		w.wantPing(0)
		w.say(`{"type":"pong"}`)
		w.pause(time.Hour)
		w.wantPing(0)
		w.wantReconnect(answerTime)
	})
}

// A pong that arrives during a pause counts, although the timer fires before it is read.
func TestPauseAfterPing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := openWatched(t)
		w.wantPing(pingAfter)
		w.pause(time.Hour)
		w.say(`{"type":"pong"}`)
		w.wantPing(pingAfter)
	})
}

// Dial fails if the server accepts the connection and sends nothing.
func TestNoReady(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, start := newPipeScript(t), time.Now()
		_, err := Dial(testContext(t), Config{URL: s.http.URL, Dialer: s.dial, HandshakeTimeout: 3 * time.Second})
		if took := time.Since(start); !errors.Is(err, errSilent) || took != 3*time.Second {
			t.Fatalf("after %v: %v", took, err)
		}
	})
}
