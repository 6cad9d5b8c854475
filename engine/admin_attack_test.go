package engine_test

import (
	"crypto/rand"
	"errors"
	"fmt"
	"sync"
	"testing"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/accounts"
	"github.com/klatch-chat/klatch/internal/features/bans"
	"github.com/klatch-chat/klatch/internal/features/roomadmin"
	"github.com/klatch-chat/klatch/internal/features/rooms"
)

// pausedRand does something once before it gives randomness: hashing a password asks for some.
type pausedRand struct {
	mu    sync.Mutex
	first func()
}

func (r *pausedRand) Read(p []byte) (int, error) {
	r.mu.Lock()
	first := r.first
	r.first = nil
	r.mu.Unlock()
	if first != nil {
		first()
	}
	return rand.Read(p)
}

// I9: who loses the role while a request of theirs waits, as for the hash of a
// password, gets nothing by it any more.
func TestI9RightsThatEnd(t *testing.T) {
	t.Parallel()
	pause := &pausedRand{}
	n := openNode(t, func(c *engine.Config) { c.Rand = pause })
	ann := n.AddUser("ann")
	for name, end := range map[string]func(engine.ID) error{
		"demoted": func(u engine.ID) error {
			_, _, err := accounts.ChangeAccount(bg, n.Engine, engine.TheOperator, u, accounts.AccountChange{Admin: ref(false)})
			return err
		},
		"disabled": func(u engine.ID) error {
			_, _, err := accounts.ChangeAccount(bg, n.Engine, engine.TheOperator, u, accounts.AccountChange{Disabled: ref(true)})
			return err
		},
		"banned": func(u engine.ID) error {
			_, err := bans.Ban(bg, n.Engine, engine.TheOperator, engine.Ban{User: u})
			return err
		},
		"deleted": func(u engine.ID) error {
			_, err := accounts.DeleteAccount(bg, n.Engine, engine.TheOperator, u)
			return err
		},
	} {
		for what, act := range map[string]func(who *engine.Identity) error{
			"a new administrator": func(who *engine.Identity) error {
				_, _, err := accounts.AddAccount(bg, n.Engine, who, accounts.NewAccount{Username: "back-" + name, Password: "long enough", Admin: true})
				return err
			},
			"another's password": func(who *engine.Identity) error {
				_, _, err := accounts.ChangeAccount(bg, n.Engine, who, ann.User, accounts.AccountChange{Password: ref("long enough")})
				return err
			},
		} {
			who := n.AddAdmin(fmt.Sprintf("admin%d-%s", len(what), name))
			ended := false
			pause.first = func() {
				if err := end(who.User); err != nil {
					t.Error(err)
				}
				ended = true
			}
			if err := act(who); !ended || !errors.Is(err, engine.ErrForbidden) {
				t.Errorf("I9: %s makes %s: %v (ended %v)", name, what, err, ended)
			}
		}
	}
}

// I9: administrators who end each other at once leave one of them.
func TestI9LastOfMany(t *testing.T) {
	t.Parallel()
	n := openNode(t)
	for round := range 10 {
		const many = 6
		var all []*engine.Identity
		for i := range many {
			all = append(all, n.AddAdmin(fmt.Sprintf("admin-%d-%d", round, i)))
		}
		var wg sync.WaitGroup
		for i, who := range all {
			for j, victim := range all {
				wg.Go(func() {
					switch (i + j) % 3 {
					case 0:
						_, _, _ = accounts.ChangeAccount(bg, n.Engine, who, victim.User, accounts.AccountChange{Admin: ref(false)})
					case 1:
						_, _, _ = accounts.ChangeAccount(bg, n.Engine, who, victim.User, accounts.AccountChange{Disabled: ref(true)})
					default:
						_, _ = accounts.DeleteAccount(bg, n.Engine, who, victim.User)
					}
				})
			}
		}
		wg.Wait()
		left := 0
		for _, who := range all {
			if n.Administers(who) == nil {
				left++
			}
			if _, err := accounts.DeleteAccount(bg, n.Engine, engine.TheOperator, who.User); err != nil { // for the next round
				t.Fatal(err)
			}
		}
		if left != 1 {
			t.Fatalf("I9: round %d leaves %d administrators", round, left)
		}
	}
}

// A deleted account comes back nowhere: not by those who are still there.
func TestDeletedStaysOut(t *testing.T) {
	t.Parallel()
	n := openNode(t)
	ann, bob := n.AddUser("ann"), n.AddUser("bob")
	room := n.AddRoom("garden", ann)
	r, err := accounts.DeleteAccount(bg, n.Engine, engine.TheOperator, bob.User)
	ok(t, r, err)
	_, invited := rooms.SetMember(bg, n.Engine, ann, room, bob.User, engine.RoleMember)
	_, _, direct := rooms.DirectRoom(bg, n.Engine, ann, []engine.ID{bob.User})
	_, given := roomadmin.AdminSetMember(bg, n.Engine, engine.TheOperator, room, bob.User, engine.RoleOwner)
	_, _, issued := accounts.ChangeAccount(bg, n.Engine, engine.TheOperator, bob.User, accounts.AccountChange{Admin: ref(true), Password: ref("long enough")})
	for what, err := range map[string]error{"invited": invited, "written to": direct, "made an owner": given, "made an administrator": issued} {
		if engine.AsError(err).Code != engine.CodeConflict {
			t.Errorf("a deleted account is %s: %v", what, err)
		}
	}
	if rooms, _, err := n.Engine.RoomsInScope(&engine.Identity{User: bob.User}, engine.ID{}, 10); err != nil || len(rooms) > 0 {
		t.Errorf("the account is in %d rooms, %v", len(rooms), err)
	}
}

// I9: whoever comes back by a place that Socket.IO remembers is looked at anew: a
// recovery token gives no right, and one of a deleted account's new namesake none either.
func TestI9RecoveryOfTheBarred(t *testing.T) {
	t.Parallel()
	n := openNode(t)
	ann := n.AddUser("ann")
	pid, cursor := n.RecoveryToken(ann.User), n.Position().String()
	r, err := bans.Ban(bg, n.Engine, engine.TheOperator, engine.Ban{User: ann.User})
	ok(t, r, err)
	if _, err := n.Connect(bg, ann, newClient(t), plain{}, cursor); engine.AsError(err).Code != engine.CodeForbidden {
		t.Errorf("I9: a banned user goes on from a cursor: %v", err)
	}
	if _, err := n.Authenticate(bg, pid); !errors.Is(err, engine.ErrUnauthorized) {
		t.Errorf("I9: a recovery token signs in: %v", err)
	}
	r, err = accounts.DeleteAccount(bg, n.Engine, engine.TheOperator, ann.User)
	ok(t, r, err)
	if again := n.AddUser("ann"); n.Recovers(bg, pid, again.User) {
		t.Error("I9: the namesake of a deleted account goes on from its place")
	}
}
