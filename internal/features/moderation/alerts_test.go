package moderation_test

import (
	"testing"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/features/moderation"
	"github.com/klatch-chat/klatch/internal/features/rooms"
	"github.com/klatch-chat/klatch/internal/testenv/enginetest"
)

func TestReportAlerts(t *testing.T) {
	x := enginetest.NewTeam(t, moderation.Feature)
	all := []*engine.Identity{x.Root, x.Ann, x.Bob}
	for _, who := range all {
		x.Do(enginetest.As(who), "subscribeAlerts", `{"rooms":["`+x.Tea.String()+`"]}`)
	}
	report := func(author *engine.Identity, want ...int) {
		t.Helper()
		x.Do(feature.Call{Who: x.Cyd, Message: x.AddPost(author, x.Tea, "spam").ID}, "reportMessage", "{}")
		for i, who := range all {
			r, err := x.Engine.Room(who, engine.DerivedID(rooms.Alerts, who.User.String()))
			if engine.IgnoreNotFound(err) != nil || r.Unread != want[i] {
				t.Errorf("user %d has %d alerts, want %d: %v", i, r.Unread, want[i], err)
			}
		}
	}
	report(x.Ann, 1, 0, 0) // not of her own message
	report(x.Bob, 1, 1, 0) // the unread alert stands for both
	x.Ahead.Add(int64(time.Hour))
	report(x.Bob, 2, 2, 0)
	x.Ahead.Add(int64(time.Hour))
	x.Do(enginetest.Naming(x.Root, "ann"), "setMember", `{"role":"member"}`)
	x.Do(enginetest.Naming(x.Root, "cyd"), "block", "")
	report(x.Bob, 2, 2, 0)
}
