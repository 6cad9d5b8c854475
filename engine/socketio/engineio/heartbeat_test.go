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
