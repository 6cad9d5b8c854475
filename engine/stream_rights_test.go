package engine_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/accounts"
	"github.com/klatch-chat/klatch/internal/features/roomadmin"
)

func TestStreamEndsWithItsRight(t *testing.T) {
	t.Parallel()
	for name, revoke := range map[string]func(n *node, w writer){
		"removed": func(n *node, w writer) {
			n.Succeeds(roomadmin.AdminSetMember(n.t.Context(), n.Engine, engine.TheOperator, w.Room, w.User, engine.RoleNone))
		},
		"archived": func(n *node, w writer) {
			n.Succeeds(roomadmin.ArchiveRoom(n.t.Context(), n.Engine, engine.TheOperator, w.Room, true))
		},
		"disabled": func(n *node, w writer) {
			_, _, err := accounts.ChangeAccount(n.t.Context(), n.Engine, engine.TheOperator, w.User, accounts.AccountChange{Disabled: new(true)})
			n.ok(err)
		},
	} {
		for i, where := range []string{" here", " on another node"} {
			t.Run(name+where, func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					n, peer := openNode(t), openNode(t)
					ann := n.AddUser("ann")
					room := n.AddRoom("ticket", ann)
					bot := n.AddBot("bot", room)
					peer.pull(n)
					w, other := n.stream(bot, room, ""), n.stream(ann, n.AddRoom("other", ann), "")
					w.add("Let me see")
					pass(time.Second)
					revoke([]*node{n, peer}[i], w)
					n.pull(peer)
					pass(tick)
					writer{n, ann, w.Message}.wantStored("Let me see…", engine.StreamInterrupted)
					if other.add("continues"); name == "archived" {
						_, err := w.finish(new("Let me see: yes"))
						n.refusedAs(err, engine.CodeConflict, "id stopped")
						n.refusedAs(w.try(": yes", nil), engine.CodeConflict, "id stopped")
					}
				})
			})
		}
	}
}

func TestSecondWriterLoses(t *testing.T) {
	t.Parallel()
	for _, before := range []string{"appends", "finishes", "deletes"} {
		t.Run(before, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				a, b := openNode(t), openNode(t)
				ann := a.AddUser("ann")
				room := a.AddRoom("ticket", ann)
				b.pull(a)
				start := func(n *node, name string) (writer, error) {
					pass(time.Second)
					m, _, err := n.Post(t.Context(), ann, engine.NewMessage{Room: room, Stream: true, Nonce: "re-1", Writer: name})
					return writer{n, ann, m}, err
				}
				first, err := start(a, "one")
				if again, _ := start(a, "one"); err != nil || again.ID != first.ID {
					t.Fatalf("the repeated start is %v, want %v: %v", again.ID, first.ID, err)
				}
				_, err = start(a, "two")
				a.refusedAs(err, engine.CodeConflict, "nonce taken")

				second, err := start(b, "two") // the nodes have not met yet
				b.ok(err)
				second.add("No")
				switch before {
				case "finishes":
					b.Succeeds(second.finish(nil))
				case "deletes":
					b.Succeeds(b.Delete(t.Context(), ann, room, second.ID))
				}
				b.pull(a)
				b.refusedAs(second.try("No", new(0)), engine.CodeConflict, "nonce taken")
				_, err = second.finish(new("No"))
				b.refusedAs(err, engine.CodeConflict, "nonce taken")
				_, err = b.Delete(t.Context(), ann, room, second.ID)
				b.refusedAs(err, engine.CodeNotFound, "")
				pass(tick)
				a.pull(b)
				pass(tick)
				first.add("Yes")
				a.Succeeds(first.finish(nil))
				b.pull(a)
				writer{b, ann, first.Message}.wantStored("Yes", engine.StreamFinished)
			})
		})
	}
}

// During an upgrade, a client may repeat on a newer node a start whose writer an older one has dropped.
func TestRepeatedStartWithoutAStoredWriter(t *testing.T) {
	t.Parallel()
	n := openNode(t)
	ann := n.AddUser("ann")
	start := engine.NewMessage{Room: n.AddRoom("ticket", ann), Stream: true, Nonce: "re-1"}
	first, _, err := n.Post(t.Context(), ann, start)
	n.ok(err)
	start.Writer = "one"
	if again, _, err := n.Post(t.Context(), ann, start); err != nil || again.ID != first.ID {
		t.Errorf("the repeated start is %v, want %v: %v", again.ID, first.ID, err)
	}
}
