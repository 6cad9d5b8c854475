package welcome_test

import (
	"testing"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/welcome"
	"github.com/klatch-chat/klatch/internal/testenv/enginetest"
)

func TestArrival(t *testing.T) {
	x := enginetest.NewTeam(t, welcome.Feature)
	x.Shows(enginetest.As(x.Root), "arrive", "room", false)
	general := x.IDIn(x.Do(enginetest.As(x.Ann), "arrive", ""))
	x.Shows(enginetest.As(x.Ann), "arrive", "room", false)
	x.Do(enginetest.As(x.Root), "adminSetWelcome", `{"announce":false}`)
	x.Shows(enginetest.As(x.Bob), "arrive", general.String(), true)
	x.Do(enginetest.As(x.Root), "adminSetWelcome", `{"announce":true}`)
	x.Ahead.Add(int64(8 * 24 * time.Hour))
	x.Shows(enginetest.As(x.Cyd), "arrive", "room", false)
	if p, err := x.Engine.History(x.Root, general, engine.Range{Limit: 10}); err != nil || len(p.Items) != 1 || p.Items[0].User != x.Ann.User || p.Items[0].Event != "arrival" {
		t.Errorf("got %+v, want only the announcement of ann: %v", p.Items, err)
	}
	if r, err := x.Engine.Room(x.Root, general); err != nil || r.Unread != 0 {
		t.Errorf("%d are unread: %v", r.Unread, err)
	}
}
