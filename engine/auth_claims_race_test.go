package engine_test

import (
	"fmt"
	"sync"
	"testing"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/accounts"
	"github.com/klatch-chat/klatch/internal/features/roomadmin"
	"github.com/klatch-chat/klatch/internal/features/rooms"
)

// A reader sees parts of a room while another user's claim creates it. That must not void its own claim.
func TestConcurrentClaims(t *testing.T) {
	t.Parallel()
	inBothModes(t, func(a *app) {
		for round := range 100 {
			name := fmt.Sprint("order-", round)
			var all sync.WaitGroup
			for user := range 16 {
				token := a.token(fmt.Sprint("user", user), name)
				all.Go(func() {
					who, err := a.Authenticate(bg, token)
					if err == nil {
						_, err = a.FindRoomOf(who, name)
					}
					if err != nil {
						a.t.Errorf("%s: %v", name, err)
					}
				})
			}
			all.Wait()
			id, err := a.FindRoom(name)
			a.must(err)
			if r, err := roomadmin.Get(a.Engine, engine.TheOperator, id); err != nil || r.Members != 16 {
				a.t.Fatalf("%s has %d members: %v", name, r.Members, err)
			}
		}
	})
}

// Claims keep working when the backend's account is replaced.
func TestClaimOutlivesAdministrator(t *testing.T) {
	t.Parallel()
	a := openApp(t, true)
	bot, _, err := accounts.AddAccount(bg, a.Engine, engine.TheOperator, accounts.NewAccount{Username: "backend", Admin: true, Bot: true})
	a.must(err)
	backend := &engine.Identity{User: bot.ID}
	made, _, err := roomadmin.AdminCreateRoom(bg, a.Engine, backend, engine.ID{}, rooms.NewRoom{Name: "order-1"})
	a.must(err)
	renamed := a.create(rooms.NewRoom{Name: "draft"}).ID
	a.must(second(roomadmin.AdminUpdateRoom(bg, a.Engine, backend, renamed, engine.RoomChange{Name: ref("order-2")})))
	a.must(second(accounts.DeleteAccount(bg, a.Engine, engine.TheOperator, bot.ID)))
	a.arrives(a.token("ann", "order-1"), "order-1", made.ID)
	a.arrives(a.token("ann", "order-2"), "order-2", renamed)
}
