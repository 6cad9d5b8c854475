package engineio

import (
	"testing"
	"testing/synctest"
	"time"
)

// A pong that arrives while the server is paused counts, although the timer fires before it
// is read.
func TestPauseAfterPing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, on{pipes: true})
		m, session := w.polling()
		w.poll(session, "2")
		m.beat.timer.Stop()
		time.Sleep(time.Hour)
		m.beat.timer.Reset(0)
		synctest.Wait()
		w.post(session, "3")
		w.poll(session, "2")
		m.expectEnd(ReasonPingTimeout)
	})
}

// A session ends completely if its timeout and a beat are due together, as after a pause.
func TestV3TimeoutDuringBeat(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld3(t, on{pipes: true, sockets: lively(quickInterval)})
		m, _ := w.polling3()
		m.expectEnd(ReasonPingTimeout)
	})
}
