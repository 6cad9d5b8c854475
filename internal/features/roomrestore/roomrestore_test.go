package roomrestore_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/features/groups"
	"github.com/klatch-chat/klatch/internal/features/moderation"
	"github.com/klatch-chat/klatch/internal/features/roomrestore"
	"github.com/klatch-chat/klatch/internal/restore/roomcopy"
	"github.com/klatch-chat/klatch/internal/testenv/enginetest"
)

func TestPlanNamesThoseWhoJoin(t *testing.T) {
	x := enginetest.NewTeam(t, moderation.Feature)
	users := map[string]*engine.Identity{}
	for name := range strings.FieldsSeq("left banned lapsed guest newcomer") {
		users[name] = x.AddUser(name)
	}
	design := feature.Call{Who: x.Root, Admin: true, Object: engine.DerivedID("group", "design")}
	x.Do(enginetest.As(x.Ann), "banFromRoom", `{"user":"banned"}`)
	x.Do(design, "adminSetGroup", `{"name":"design","add":["ann","cyd","left","banned","lapsed","guest"]}`)
	x.Do(design, "adminAttachGroup", "")
	x.Do(enginetest.As(users["left"]), "leaveRoom", "")
	backup := enginetest.Open(t, engine.Config{})
	backup.Learn(x.Node)

	x.Do(design, "adminDetachGroup", "")
	x.Do(design, "adminSetGroup", `{"name":"design","add":["newcomer"],"remove":["lapsed"]}`)
	x.Do(x.Managing(users["guest"].User), "adminChangeUser", `{"role":"guest"}`)
	x.Do(enginetest.As(x.Bob), "leaveRoom", "")
	x.Do(enginetest.As(x.Ann), "deleteRoom", "")
	saved, err := roomrestore.SavedIn(backup.Store(), x.Tea)
	x.Must(err)
	plan, err := roomrestore.Prepare(t.Context(), x.Engine, saved)
	x.Must(err)
	want := []roomrestore.Person{
		{ID: x.Bob.User, Username: "bob"},
		{ID: x.Cyd.User, Username: "cyd", Group: "design"},
		{ID: users["newcomer"].User, Username: "newcomer", Group: "design"},
	}
	if !slices.Equal(plan.Gains.People, want) || !slices.Equal(plan.Gains.Groups, []string{"design"}) || !plan.Replaces {
		t.Errorf("the plan is %+v", plan)
	}

	var events []*engine.Event
	c, types := roomcopy.Copy{Room: x.Tea, Name: "tea", Origin: 7, Now: time.Now}, slices.Concat(engine.OwnRecords, groups.Feature.Records)
	x.Must(c.EventsWith(t.Context(), backup.Storage, types, roomcopy.Options{Without: plan.Lapsed}, func(e *engine.Event) error {
		events = append(events, e)
		return nil
	}))
	x.Succeeds(x.Apply(t.Context(), events))
	for _, want := range []string{"ann bob cyd", "ann bob cyd newcomer"} { // before and after reconciling
		members, err := x.Store().Members(events[0].Room, engine.ID{}, engine.MaxPage)
		var names []string
		for _, m := range members {
			names = append(names, m.Username)
		}
		if slices.Sort(names); err != nil || strings.Join(names, " ") != want {
			t.Errorf("the copy has %v, want %s: %v", names, want, err)
		}
		x.Must(groups.Reconcile(t.Context(), x.Engine))
	}
}
