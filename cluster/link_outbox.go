package cluster

import (
	"time"

	"github.com/lxzan/gws"

	"github.com/klatch-chat/klatch/cluster/internal/peering"
	"github.com/klatch-chat/klatch/engine"
)

// relayBytes bounds the notices that wait for one link. Beyond it they are dropped.
const relayBytes = peering.RelayBytes

// outbox holds what a link has to send besides events. Each part is bounded: the position
// is read when it is sent, presence has one entry a user, relays have a limit in bytes, and
// other frames are few.
type outbox struct {
	frames      [][]byte // hello, wants, rosters, requests
	relays      [][]byte
	relayBytes  int
	positionDue bool
	asking      bool                        // that status asks for the peer's
	users       map[engine.ID]engine.Status // changes of presence that the peer has not received
	begin       bool                        // the next presence frame replaces everything sent before
	usersDue    bool
	snapshot    engine.Snapshot // the one that is being sent
	written     uint64          // this node's last event, when a chunk was sent
	writtenAt   time.Time       // when that last changed
	asked       bool            // the peer has requested a snapshot
	indexes     string          // the version of those that it takes with the snapshot
}

// send queues a small frame that must arrive.
func (l *link) send(frame []byte) {
	l.mu.Lock()
	l.out.frames = append(l.out.frames, frame)
	l.mu.Unlock()
	l.nudge()
}

// queueStatus makes the writer send this node's status.
func (l *link) queueStatus() {
	l.mu.Lock()
	l.out.positionDue = true
	l.mu.Unlock()
	l.nudge()
}

// relay queues notices, and returns how many found no room.
func (l *link) relay(frames [][]byte) (dropped uint64) {
	l.mu.Lock()
	for _, frame := range frames {
		if l.out.relayBytes+len(frame) > relayBytes {
			dropped++
			continue
		}
		l.out.relays = append(l.out.relays, frame)
		l.out.relayBytes += len(frame)
	}
	l.mu.Unlock()
	l.nudge()
	return dropped
}

// write sends everything that is queued or requested, until the link ends.
func (l *link) write() {
	defer l.dropSnapshot()
	for {
		for l.writeOnce() {
		}
		select {
		case <-l.wake:
		case <-l.done:
			return
		}
	}
}

// writeOnce sends one round of everything, and reports whether there may be more.
func (l *link) writeOnce() (more bool) {
	if l.ended() {
		return false
	}
	l.mu.Lock()
	frames, due, asking := l.out.frames, l.out.positionDue, l.out.asking
	frames = append(frames, l.out.relays...)
	l.out.frames, l.out.relays, l.out.relayBytes, l.out.positionDue, l.out.asking = nil, nil, 0, false, false
	users := l.usersFrameLocked()
	l.mu.Unlock()
	if due {
		s := l.cluster.status(l)
		s.Asking = asking
		frames = append(frames, encodeFrame(framePosition, s))
	}
	if users != nil {
		frames = append(frames, users)
	}
	if len(frames) > 0 && !l.writeTogether(frames) {
		return false
	}
	events := l.writeEvents()
	piece := l.writeChunk()
	return events || piece
}

// writeTogether sends small frames with one write.
func (l *link) writeTogether(frames [][]byte) bool {
	l.net.hold()
	for _, f := range frames {
		if !l.writeFrame(f) {
			return false
		}
	}
	err := l.net.flush()
	if err != nil {
		l.fail(err)
	}
	return err == nil
}

func (l *link) ended() bool {
	select {
	case <-l.done:
		return true
	default:
		return false
	}
}

// writeFrame sends one frame. If that fails it ends the link.
func (l *link) writeFrame(f []byte) bool {
	// The store may have changed its format since hello. The frame has been read from it, so the peer
	// never receives an event of a format that it does not support. A status is due every second.
	if kind := frameKind(f[0]); kind == frameEvents || kind == frameChunk || kind == framePosition {
		if err := l.cluster.formats().Check(l.formats); err != nil {
			l.fail(err)
			return false
		}
	}
	if err := l.ws.WriteMessage(gws.OpcodeBinary, f); err != nil {
		l.fail(err)
		return false
	}
	l.stats.bytesSent.Add(uint64(len(f)))
	return true
}
