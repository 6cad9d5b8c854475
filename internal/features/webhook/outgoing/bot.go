package outgoing

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
)

// BotWebhook is a webhook that receives the presses and commands of a bot. A user waits for each, so their node
// makes one attempt itself, apart from the webhook's events.
type BotWebhook struct {
	engine *engine.Engine
	hook   webhook
}

// OfBot returns a bot's oldest webhook that covers a room and is not paused; nil if there is none.
func OfBot(e *engine.Engine, bot engine.ID, room engine.Room) (*BotWebhook, error) {
	all, err := webhooks.List(e.Store(), server)
	for _, r := range all {
		if w := r.Value; w.Bot == bot && !w.Paused && w.covers(room) && (len(w.Rooms) == 0 || slices.Contains(w.Rooms, room.ID)) {
			return &BotWebhook{e, w}, nil
		}
	}
	return nil, err
}

// ID returns the ID of the webhook.
func (b *BotWebhook) ID() engine.ID { return b.hook.ID }

// Ask sends a signed request, and returns the body of a 2xx response of at most limit bytes.
func (b *BotWebhook) Ask(ctx context.Context, id engine.ID, kind string, data any, limit int) ([]byte, error) {
	request, err := signed(b.hook.URL, id, map[string]any{"type": kind, "timestamp": now(), "data": data}, b.hook.secrets()...)
	if err != nil {
		return nil, err
	}
	client, release := clientOf(b.engine)
	defer release()
	request.Timeout, request.Limit = requestTimeout, limit
	return wholeBody(ctx, client, request)
}

// findBot returns the bot that an administrator names; zero for "".
func findBot(e *engine.Engine, ref string) (engine.ID, error) {
	if ref == "" {
		return engine.ID{}, nil
	}
	u, err := e.FindUser(ref)
	switch {
	case u.Bot || err != nil && !errors.Is(err, engine.ErrNotFound):
		return u.ID, err
	case ref == "system": // it has no account before the first system message
		return engine.SystemUserID, nil
	}
	return engine.ID{}, feature.Invalid("bot", "unknown", fmt.Sprintf("there is no bot %.100q", ref))
}
