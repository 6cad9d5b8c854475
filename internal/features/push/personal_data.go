package push

import (
	"context"
	"time"

	"github.com/klatch-chat/klatch/engine"
)

// personalData describes a user's devices. Their endpoints and keys would let a reader send to them.
func personalData(_ context.Context, e *engine.Engine, user engine.ID) (any, error) {
	type device struct {
		Service    string     `json:"push_service"`
		Expires    time.Time  `json:"expires_at"`
		HiddenText string     `json:"hidden_text,omitempty"`
		LastPush   PushResult `json:"last_push,omitzero"`
	}
	list, err := subscriptions.List(e.Store(), engine.RecordOwner{User: user})
	devices := []device{}
	for _, r := range list {
		stored, _, err := statusRecords.Get(e.Store(), r.Owner, r.Key)
		if err != nil {
			return nil, err
		}
		d := device{r.Value.service(), r.Value.Expires.Std().UTC(), r.Value.HiddenText, stored.Last}
		devices = append(devices, d)
	}
	return map[string]any{"devices": devices}, err
}
