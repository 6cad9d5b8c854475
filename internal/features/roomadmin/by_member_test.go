package roomadmin_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/features/roomadmin"
	"github.com/klatch-chat/klatch/internal/features/rooms"
	"github.com/klatch-chat/klatch/internal/testenv/enginetest"
)

func TestRoomsOfMember(t *testing.T) {
	x, ctx := enginetest.NewTeam(t), t.Context()
	for i := range 4 {
		x.AddRoom(fmt.Sprint("own-", i), x.Bob)
	}
	x.AddRoom("foreign", x.Cyd)
	stored(rooms.DeleteRoom(ctx, x.Engine, x.Bob, x.AddRoom("gone", x.Bob)))
	stored(roomadmin.ArchiveRoom(ctx, x.Engine, x.Root, x.Tea, true))
	direct := result(rooms.DirectRoom(ctx, x.Engine, x.Bob, []engine.ID{x.Ann.User, x.Cyd.User}))
	stored(rooms.Leave(ctx, x.Engine, x.Cyd, direct.ID))

	for filter, want := range map[feature.ListFilter]string{
		{}:               "ann,bob,cyd general own-0 own-1 own-2 own-3 tea",
		{Kind: "direct"}: "ann,bob,cyd",
		{Search: "own"}:  "own-0 own-1 own-2 own-3",
	} {
		for _, limit := range []int{1, 2, 50} {
			var got []string
			for after := (engine.ID{}); ; {
				page, next, err := roomadmin.RoomsOfMember(x.Engine, x.Root, x.Bob.User, filter, after, limit)
				if err != nil || len(page) > limit {
					t.Fatalf("%d rooms, %v", len(page), err)
				}
				for _, r := range page {
					got = append(got, r.Name+strings.Join(r.People, ","))
				}
				if next.IsZero() {
					break
				}
				after = next
			}
			slices.Sort(got)
			if strings.Join(got, " ") != want {
				t.Errorf("%+v in pages of %d: %v, want %s", filter, limit, got, want)
			}
		}
	}
	_, _, err := roomadmin.RoomsOfMember(x.Engine, x.Ann, x.Bob.User, feature.ListFilter{}, engine.ID{}, 10)
	enginetest.Refusal(t, err, engine.CodeForbidden)
}
