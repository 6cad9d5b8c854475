package core_test

import (
	"fmt"
	"sync"
	"testing"

	"github.com/klatch-chat/klatch/engine"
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
			if r, err := a.AdminRoom(engine.TheOperator, id); err != nil || r.Members != 16 {
				a.t.Fatalf("%s has %d members: %v", name, r.Members, err)
			}
		}
	})
}

// Claims keep working when the backend's account is replaced.
func TestClaimOutlivesAdministrator(t *testing.T) {
	t.Parallel()
	a := openApp(t, true)
	bot, _, err := a.AddAccount(bg, engine.TheOperator, engine.NewAccount{Username: "backend", Admin: true, Bot: true})
	a.must(err)
	backend := &engine.Identity{User: bot.ID}
	made, _, err := a.AdminCreateRoom(bg, backend, engine.ID{}, engine.NewRoom{Name: "order-1"})
	a.must(err)
	renamed := a.create(engine.NewRoom{Name: "draft"}).ID
	a.must(second(a.AdminUpdateRoom(bg, backend, renamed, engine.RoomChange{Name: ref("order-2")})))
	a.must(second(a.DeleteAccount(bg, engine.TheOperator, bot.ID)))
	a.arrives(a.token("ann", "order-1"), "order-1", made.ID)
	a.arrives(a.token("ann", "order-2"), "order-2", renamed)
}
