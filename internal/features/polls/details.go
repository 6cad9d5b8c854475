package polls

import (
	"context"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
)

// Of returns a message's poll as a reader sees it. The error matches engine.ErrNotFound if it is no poll.
func Of(e *engine.Engine, who *engine.Identity, room, message engine.ID) (Poll, error) {
	return results(context.Background(), &feature.Call{Engine: e, Who: who, Room: room, Message: message}, feature.None{})
}
