package socket

import (
	"slices"
	"testing"
)

// idleConns returns connections of a server without flushers.
func idleConns(n int) (*flushQueue, []*Conn) {
	s := &Server{}
	conns := make([]*Conn, n)
	for i := range conns {
		conns[i] = &Conn{server: s, box: outbox{bound: 1 << 20}}
	}
	return &s.flushQueue, conns
}

func takeShare(q *flushQueue) (share []*Conn) {
	for c := q.takeLocked(shareConns); c != nil; c, c.nextFlush = c.nextFlush, nil {
		share = append(share, c)
	}
	return share
}

func TestAnAckOvertakesACrowd(t *testing.T) {
	q, conns := idleConns(1000)
	for range 2 { // after its write, a connection is not urgent any more
		for _, c := range conns {
			c.SendBulk([]byte("post "), nil)
		}
		acked := []*Conn{conns[999], conns[500], conns[0]}
		for _, c := range acked {
			c.Send([]byte("ack"))
		}
		var order []*Conn
		for q.count > 0 {
			order = append(order, takeShare(q)...)
		}
		if !slices.Equal(order, slices.Concat(acked, conns[1:500], conns[501:999])) {
			t.Fatal("the connections are not in order")
		}
		for i, c := range order {
			data := c.box.next(make([]byte, 100))
			if c.box.wrote(len(data)); i < len(acked) && string(data) != "post ack" {
				t.Errorf("wrote %q", data)
			}
		}
	}
}

func TestACrowdHasHalfOfEachShare(t *testing.T) {
	q, conns := idleConns(1000)
	for i := range 500 {
		conns[i].Send([]byte("x"))
		conns[500+i].SendBulk([]byte("x"), nil)
	}
	if !slices.Equal(takeShare(q), slices.Concat(conns[:shareConns/2], conns[500:][:shareConns/2])) {
		t.Error("the lanes do not share the turn")
	}
}

func TestTheFirstLapThroughACrowdHasAllFlushers(t *testing.T) {
	q, conns := idleConns(2 * crowdConns)
	q.awake, q.batching = 4, true
	for _, c := range conns {
		q.add(c)
	}
	for lap, want := range []int{4, 4, 2} {
		for range len(conns) / shareConns {
			for _, c := range takeShare(q) {
				q.add(c)
			}
		}
		if got := q.limitLocked(); got != want {
			t.Errorf("%d flushers after lap %d, want %d", got, lap+1, want)
		}
	}
}

func TestACrowdLeavesProcessorsToActiveClients(t *testing.T) {
	q, conns := idleConns(2 * crowdConns)
	q.awake = 4
	for _, c := range conns {
		c.SendBulk([]byte("post"), nil)
	}
	for _, c := range conns[:busyConns+1] {
		c.Send([]byte("ack"))
	}
	if takeShare(q); q.limitLocked() != 2 {
		t.Errorf("%d of 4 flushers work", q.limitLocked())
	}
}
