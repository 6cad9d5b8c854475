package push

import (
	"context"
	"net/url"
	"time"

	"github.com/klatch-chat/klatch/internal/core"
)

// personalData describes a user's devices. Their endpoints and keys would let a reader send to them.
func personalData(_ context.Context, e *core.Engine, user core.ID) (any, error) {
	type device struct {
		Service    string    `json:"push_service"`
		Expires    time.Time `json:"expires_at"`
		HiddenText string    `json:"hidden_text,omitempty"`
	}
	list, err := subscriptions.List(e.Store(), core.RecordOwner{User: user})
	devices := []device{}
	for _, r := range list {
		d := device{Expires: r.Value.Expires.Std().UTC(), HiddenText: r.Value.HiddenText}
		if endpoint, err := url.Parse(r.Value.Endpoint); err == nil {
			d.Service = endpoint.Hostname()
		}
		devices = append(devices, d)
	}
	return map[string]any{"devices": devices}, err
}
