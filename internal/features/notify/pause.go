package notify

import (
	"context"
	"fmt"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/lifecycle"
)

// pauses is not part of the settings, which released clients replace as a whole.
var pauses = engine.RecordType[engine.Time]{Name: "notify.pause", Owner: lifecycle.User, Personal: true}

const (
	maxPause        = 7 * 24 * 60 * 60 // seconds
	pauseNoticeType = "pause_changed"
)

// NewPause is how long nothing notifies, from now.
type NewPause struct {
	Seconds int `json:"duration_s" schema:"minimum=0,maximum=604800"` // 0 ends the pause
}

// Pause is the user's last pause of notifications.
type Pause struct {
	Until engine.Time `json:"until,omitzero"` // may be past; absent if there was none, or the user has ended it
}

// PauseChanged has the user's new pause.
type PauseChanged struct {
	Type  string      `json:"type"` // pause_changed
	Until engine.Time `json:"until,omitzero"`
}

func pauseNotice(r engine.Record[engine.Time], _ bool) *PauseChanged {
	return &PauseChanged{pauseNoticeType, r.Value}
}

func getPause(_ context.Context, c *feature.Call, _ feature.None) (Pause, error) {
	until, _, err := pauses.Get(c.Engine.Store(), ofUser(c.Who.User), "")
	return Pause{until}, err
}

func setPause(ctx context.Context, c *feature.Call, in NewPause) (p Pause, err error) {
	if in.Seconds < 0 || in.Seconds > maxPause {
		return p, feature.Invalid("duration_s", "malformed", fmt.Sprintf("a pause can be 0 to %d seconds, which is a week", maxPause))
	}
	if in.Seconds == 0 {
		return p, c.Update(ctx, func(u *engine.Update) error { return pauses.Remove(u, ofUser(c.Who.User), "") })
	}
	p.Until = engine.Time(c.Engine.Now().Add(time.Duration(in.Seconds) * time.Second).UnixMilli())
	return p, c.Update(ctx, func(u *engine.Update) error { return pauses.Set(u, ofUser(c.Who.User), "", p.Until) })
}
