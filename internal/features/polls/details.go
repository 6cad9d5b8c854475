package polls

import (
	"context"

	"github.com/klatch-chat/klatch/internal/core"
	"github.com/klatch-chat/klatch/internal/feature"
)

// Of returns a message's poll as a reader sees it. The error matches core.ErrNotFound if it is no poll.
func Of(e *core.Engine, who *core.Identity, room, message core.ID) (Poll, error) {
	return results(context.Background(), &feature.Call{Engine: e, Who: who, Room: room, Message: message}, feature.None{})
}
