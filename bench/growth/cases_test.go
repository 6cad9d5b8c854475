package growth

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/klatch-chat/klatch/cluster"
	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/accounts"
	"github.com/klatch-chat/klatch/internal/node/config"
)

// joining fails also when a post is refused.
func joining(t *testing.T, events int) float64 {
	first := openWith(t, vfs.NewMem(), &cluster.Config{Concern: engine.DurableMajority})
	defer first.Stop()
	ann := first.user("ann", "room", 1)
	room := first.room("room-0")
	first.foreign(room, events)
	end := first.store.Position()
	ctx, cancel := context.WithCancel(t.Context())
	posted := make(chan error)
	go func() {
		for ctx.Err() == nil {
			if _, _, err := first.Post(context.Background(), ann, engine.NewMessage{Room: room, Body: "meanwhile"}); err != nil {
				posted <- err
				return
			}
			time.Sleep(5 * time.Millisecond)
		}
		posted <- nil
	}()
	return cpu(t, func() {
		second := openWith(t, vfs.NewMem(), &cluster.Config{Concern: engine.DurableMajority, Join: []string{first.cluster.Addr()}})
		defer second.Stop()
		for !second.store.Position().Covers(end) {
			time.Sleep(time.Millisecond)
		}
		cancel()
		if err := <-posted; err != nil {
			t.Errorf("while a node copied %d events: %v", events, err)
		}
	})
}

func returning(t *testing.T, events int) float64             { return comeBack(t, events, false) }
func returningAfterRestart(t *testing.T, events int) float64 { return comeBack(t, events, true) }

// comeBack has users missed the posts of a room that they are not in, and one of their own.
func comeBack(t *testing.T, events int, restart bool) float64 {
	fs := vfs.NewMem()
	n := open(t, fs)
	defer func() { n.Stop() }()
	ann, bob := n.user("ann", "room", 2), n.user("bob", "room", 1)
	cursor := n.Position().String()
	n.post(ann, n.room("room-0"), "missed")
	n.foreign(n.room("room-1"), events)
	if restart {
		n.Stop()
		n = open(t, fs)
	}
	took := cpu(t, func() {
		for range 20 {
			n.connect(bob, cursor).session.Close()
		}
	})
	if n.Stats().Resets > 0 {
		t.Errorf("clients that missed %d events had to begin anew", events)
	}
	return took
}

func editing(t *testing.T, edits int) float64 {
	n := open(t, vfs.NewMem())
	defer n.Stop()
	ann := n.user("ann", "room", 1)
	score := n.post(ann, n.room("room-0"), "0 to 0")
	n.age()
	return cpu(t, func() {
		for i := range edits {
			if _, _, err := n.Edit(t.Context(), ann, score.Room, score.ID, fmt.Sprintf("%d to 0", i)); err != nil {
				t.Fatal(err)
			}
		}
	})
}

func reacting(t *testing.T, users int) float64 {
	n := open(t, vfs.NewMem())
	defer n.Stop()
	ann := n.user("ann", "room", 1)
	news := n.post(ann, n.room("room-0"), "we won")
	members := users
	if *full {
		members = max(members, 10_000) // as many each time, because each takes memory
	}
	all := make(chan *engine.Identity, members)
	n.users(members, "room", func(who *engine.Identity) { all <- who })
	n.age()
	return cpu(t, func() {
		for range users {
			who := <-all
			if _, err := n.React(t.Context(), who, news.Room, news.ID, "👍", false); err != nil {
				t.Fatal(err)
			}
		}
	})
}

// arriving counts frames until everybody is live.
func arriving(t *testing.T, users int) float64 {
	n := open(t, vfs.NewMem())
	defer n.Stop()
	sessions := make(chan *frames, users)
	n.users(users, "room", func(who *engine.Identity) { sessions <- n.connect(who, "") })
	close(sessions)
	var sent int64
	for s := range sessions {
		s.session.Close()
		sent += s.count.Load()
	}
	return float64(sent)
}

func opening(t *testing.T, rooms int) float64 {
	n := open(t, vfs.NewMem())
	defer n.Stop()
	// Each size reads as many rooms in all. Otherwise only the smaller ones would fit the processor's caches.
	bots := make([]*engine.Identity, 1)
	if *full {
		bots = make([]*engine.Identity, 4900/rooms)
	}
	for i := range bots {
		bots[i] = n.user(fmt.Sprint("bot", i), fmt.Sprint("room", i), rooms)
	}
	return cpu(t, func() {
		each(10, func(int) {
			for _, bot := range bots {
				n.connect(bot, "")
			}
		})
	}) / float64(len(bots))
}

func renaming(t *testing.T, rooms int) float64 {
	n := open(t, vfs.NewMem())
	defer n.Stop()
	bot := n.user("bot", "room", rooms)
	n.connect(n.user("ann", "room", rooms), "")
	return cpu(t, func() {
		for _, name := range []string{"R2", "D2", "C3", "PO"} {
			if _, _, _, err := accounts.UpdateMe(t.Context(), n.Engine, bot, accounts.ProfileChange{DisplayName: &name}); err != nil {
				t.Fatal(err)
			}
		}
	})
}

func refusing(t *testing.T, kib int) float64 {
	name := filepath.Join(t.TempDir(), "klatch.yaml")
	if err := os.WriteFile(name, []byte(strings.Repeat("addr: 127.0.0.1\n", kib*64)), 0o600); err != nil {
		t.Fatal(err)
	}
	file := func(flag string) (string, bool) { return name, flag == "config" }
	return cpu(t, func() {
		if _, err := config.LoadConfig(file, func(string) (string, bool) { return "", false }); err == nil {
			t.Error("a file that names one setting again and again was accepted")
		}
	})
}
