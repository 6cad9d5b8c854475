package engine

import (
	"time"

	"github.com/klatch-chat/klatch/internal/lib/background"
	"github.com/klatch-chat/klatch/internal/lib/turns"
)

// ReadQueue bounds how many reads of clients compute at once, in all protocols, so that the committer and
// the sockets find a free processor. Its keys are users.
type ReadQueue = turns.Queue[ID]

// readQueues has a queue of its own for searches, which may cost a hundred other reads.
type readQueues struct{ ordinary, searches *ReadQueue }

// A full queue holds about a second of work for two cores.
func newReadQueues() readQueues {
	places := max(1, background.Processors()-1)
	return readQueues{
		ordinary: turns.New[ID](places, 4096, 10*time.Millisecond),
		searches: turns.New[ID](max(1, places/2), 256, 100*time.Millisecond),
	}
}

// ReadQueueOf returns an engine's queue for searches, or that for other reads.
func ReadQueueOf(e *Engine, search bool) *ReadQueue {
	if search {
		return e.readQueues.searches
	}
	return e.readQueues.ordinary
}
