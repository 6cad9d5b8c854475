package bench

import (
	"bytes"
	"fmt"
	"strings"
	"testing"

	"golang.org/x/sys/unix"
)

func TestPageSendsOneMarkerForItsOpenRoom(t *testing.T) {
	const open, other = "0A5P12F85W0KVAVXFXY9G46YT2", "1Z7S5N7SXNY0FQ1KQS2D71D521"
	pair, err := unix.Socketpair(unix.AF_UNIX, unix.SOCK_STREAM|unix.SOCK_NONBLOCK, 0)
	if err != nil {
		t.Fatal(err)
	}
	defer unix.Close(pair[0])
	defer unix.Close(pair[1])
	f := unconnected(3, 3)
	c, p := f.clients[2], newPageProtocol(f.cfg, true)
	c.fd, c.background, c.State = pair[0], 1, new(account) // in rooms 2 and 0
	setRoomID(c, []byte(open))
	receive := func(room string, sender, number int, n byte) {
		p.Message(c, fmt.Appendf(nil, `{"type":"message","id":"%s","room":"%s","body":"%d, %d, 0."}`, id(n), room, sender, number))
	}

	receive(open, 2, 0, 2)
	receive(open, 2, 1, 3)
	receive(other, 0, 0, 1) // the ids of two rooms are not compared
	receive(other, 0, 1, 4)
	receive(other, 1, 0, 5) // from a room that it is not in
	tally := &c.loop.tally
	if got, want := (counts{tally.delivered.Load(), tally.doubled, tally.disordered, tally.foreign}), (counts{delivered: 4, foreign: 1}); got != want {
		t.Errorf("%+v, want %+v", got, want)
	}
	if len(c.loop.timers) != 1 {
		t.Fatalf("%d timers", len(c.loop.timers))
	}
	c.loop.timers[0].do()
	sent := make([]byte, 1024)
	n, err := unix.Read(pair[1], sent)
	want := appendFrame(nil, opText, fmt.Appendf(nil, `{"type":"read","room":"%s","id":"%s"}`, open, id(3)))
	if err != nil || !bytes.Equal(sent[:n], want) {
		t.Errorf("sent %q, %v, want %q", sent[:max(n, 0)], err, want)
	}
	if receive(open, 2, 2, 6); len(c.loop.timers) != 2 {
		t.Fatal("a message after the marker starts no timer")
	}
	if gap := c.loop.timers[1].at.Sub(p.markers[c.Index].sent); gap < markerInterval {
		t.Errorf("the next marker is due after %s", gap)
	}
	if path, _, _ := p.Request(c); !strings.HasSuffix(path, "?markers=direct") {
		t.Errorf("connects to %s", path)
	}
}

func TestSendersTakeTurnsInEachRoom(t *testing.T) {
	r := newRun(Config{Users: 10, Rooms: 2, Senders: 2, Protocol: Klatch(nil)})
	r.fleet = unconnected(10, 2)
	for i, want := range []int{0, 1, 2, 3, 0, 1} {
		if got := r.sender(i).Index; got != want {
			t.Errorf("post %d is user %d's, want %d", i, got, want)
		}
	}
}
