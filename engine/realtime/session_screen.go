package realtime

import (
	"fmt"

	"github.com/klatch-chat/klatch/engine"
)

// largestMaxReplay bounds the events that a node reads to estimate a replay.
const largestMaxReplay = 1 << 20

func (f *frame) checkMaxReplay() error {
	if f.MaxReplay != nil && (*f.MaxReplay < 1 || *f.MaxReplay > largestMaxReplay) {
		return invalid("max_replay", "malformed", fmt.Sprintf("max_replay must be 1 to %d bytes", largestMaxReplay))
	}
	return nil
}

// Screen returns two fields of hello. The engine calls it.
func (c *connection) Screen() (maxReplay int, firstRoom engine.ID) {
	f := c.sessionOpening.Load().hello
	if f.MaxReplay != nil {
		maxReplay = *f.MaxReplay
	}
	firstRoom, _ = engine.ParseID(f.FirstRoom) // it may be from a mistyped link
	return maxReplay, firstRoom
}

// SendAhead is Send before ready. The engine calls it.
func (c *connection) SendAhead(frame []byte) { c.link.Send(frame) }
