package socket

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
)

// What is sent between Hold and Release leaves in one write, whoever writes it.
func TestHeldFramesShareAWrite(t *testing.T) {
	for _, inline := range []bool{true, false} {
		t.Run(fmt.Sprint("inline=", inline), func(t *testing.T) {
			w, c, p, _ := one(t, Config{})
			w.Hold()
			for i := range 3 {
				c.Send(TextFrame(fmt.Append(nil, i)))
			}
			w.Release(inline)
			for i := range 3 {
				p.expect(opText, fmt.Sprint(i))
			}
			eventually(t, "all is counted", func() bool { return w.Stats().FramesOut == 3 })
			if writes := w.Stats().Writes; writes != 1 {
				t.Errorf("%d writes", writes)
			}
		})
	}
}

// More connections than the holder writes for do not wait for it.
func TestHeldFlusherWakesForMany(t *testing.T) {
	w, c, p, _ := one(t, Config{})
	conns, peers := []*Conn{c}, []*client{p}
	for range inlineConns {
		c, p := w.connect(t)
		conns, peers = append(conns, c), append(peers, p)
	}
	w.Hold()
	for _, c := range conns {
		c.Send(TextFrame([]byte("now")))
	}
	eventually(t, "a flusher writes for more than inlineConns", func() bool { return w.Stats().FramesOut > inlineConns })
	w.Release(true)
	for _, p := range peers {
		p.expect(opText, "now")
	}
}

// No frame is left behind, whatever others send while a holder takes the list.
func TestHoldLosesNoFrame(t *testing.T) {
	w, c, p, _ := one(t, Config{})
	const rounds = 2_000
	var senders sync.WaitGroup
	senders.Go(func() {
		for range rounds {
			c.Send(TextFrame([]byte("x")))
		}
	})
	for i := range rounds {
		w.Hold()
		c.Send(TextFrame([]byte("x")))
		w.Release(i%2 == 0)
	}
	senders.Wait()
	for range 2 * rounds {
		p.expect(opText, "x")
	}
}

// An engine may publish while its outlet closes, and after that.
func TestReleaseAfterClose(t *testing.T) {
	w, c, _, _ := one(t, Config{})
	var holder sync.WaitGroup
	holder.Go(func() {
		for c.ending.Load() == nil {
			w.Hold()
			c.Send(TextFrame([]byte("x")))
			w.Release(true)
		}
	})
	if err := w.Close(context.Background()); err != nil {
		t.Error(err)
	}
	holder.Wait()
	w.Hold()
	c.Send(TextFrame([]byte("x")))
	w.Release(true)
}

// The queue wakes one flusher for a small room, and one more for each share that waits.
func TestFlushersAreWokenAsNeeded(t *testing.T) {
	for _, c := range []struct{ conns, flushers, awake int }{
		{1, 4, 1}, {shareConns, 4, 1}, {shareConns + 1, 4, 2}, {3 * shareConns, 4, 3}, {1000, 4, 4}, {1000, 1, 1},
	} {
		q := &flushQueue{asleep: c.flushers}
		q.ready.L = &q.mu
		conns := make([]Conn, c.conns)
		for i := range conns {
			q.add(&conns[i])
		}
		if q.awake != c.awake {
			t.Errorf("%d connections wake %d of %d flushers, want %d", c.conns, q.awake, c.flushers, c.awake)
		}
		for i := 0; i < len(conns); {
			for taken := q.take(passResult{}); taken != nil; taken, i = taken.nextFlush, i+1 {
				if taken != &conns[i] {
					t.Fatalf("connection %d of %d is out of order", i, c.conns)
				}
			}
		}
	}
}

// While frames share writes, half of the flushers sleep although connections wait. They return
// when each frame needs its own write again.
func TestHalfOfTheFlushersSleepWhileFramesShareWrites(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const flushers = 4
		q := &flushQueue{}
		q.init(flushers)
		results := make(chan passResult) // a busy flusher waits here for the end of its pass
		var busy atomic.Int32
		for range flushers {
			go func() {
				var last passResult
				for q.take(last) != nil {
					busy.Add(1)
					last = <-results
					busy.Add(-1)
				}
			}()
		}
		synctest.Wait()
		conns := make([]Conn, 100*shareConns)
		for i := range conns {
			conns[i].box.urgent.Store(true)
			q.add(&conns[i])
		}
		for _, step := range []struct {
			name string
			each passResult
			busy int32
		}{
			{"one frame a write", passResult{shareConns, shareConns}, flushers},
			{"a short list, which does not count", passResult{1, 9}, flushers},
			{"two frames a write", passResult{shareConns, 2 * shareConns}, flushers / 2},
			{"fewer again", passResult{shareConns, 2*shareConns - 1}, flushers},
		} {
			for range flushers {
				results <- step.each
				synctest.Wait()
			}
			if got := busy.Load(); got != step.busy {
				t.Errorf("%s: %d flushers are busy, want %d", step.name, got, step.busy)
			}
		}
		q.stop()
		close(results)
	})
}

// Each connection receives its frames in order, whichever flusher writes them.
func TestManyFlushersKeepOrder(t *testing.T) {
	w, c, p, _ := one(t, Config{flushers: 4})
	conns, peers := []*Conn{c}, []*client{p}
	for range 3 * shareConns {
		c, p := w.connect(t)
		conns, peers = append(conns, c), append(peers, p)
	}
	const rounds = 50
	for i := range rounds {
		w.Hold()
		for _, c := range conns[:1+i*37%len(conns)] {
			c.Send(TextFrame(fmt.Append(nil, i)))
		}
		w.Release(i%2 == 0)
	}
	for n, p := range peers {
		for i := range rounds {
			if n <= i*37%len(conns) {
				p.expect(opText, fmt.Sprint(i))
			}
		}
	}
}
