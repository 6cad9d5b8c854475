package erasure

import (
	"context"

	"github.com/klatch-chat/klatch/engine"
)

const (
	recordErasure = "erasure."
	recordHold    = "room.hold"
)

func enableExpiry(context.Context, *engine.Engine) (engine.Receipt, error) {
	return engine.Receipt{}, errNoService
}

func expireStep(context.Context, *engine.Engine, engine.ID, engine.Time) (int, bool, error) {
	return 0, false, errNoService
}
