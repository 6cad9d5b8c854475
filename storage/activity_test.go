package storage

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/core"
)

// Package inbox tests what the index says. These tests check that it says the same however it was built.

func (w *world) addEvent(kind engine.Kind, room, user engine.ID, payload any) engine.ID {
	i := w.rng.IntN(len(w.origins))
	o := w.origins[i]
	e := &engine.Event{Origin: o, Seq: uint64(len(w.logs[o]) + 1), Stamp: w.stamp(i), Kind: kind, Room: room, User: user, Payload: payload}
	w.add(e)
	return e.ID()
}

func (w *world) addThreads(n int) {
	for range n {
		root, user := pick(w, w.messages), pick(w, w.users)
		reply := w.addEvent(engine.KindPosted, root.Room, pick(w, w.users), &engine.Posted{ReplyTo: root.Message, ThreadOnly: w.chance(70), Mentions: []engine.ID{user}, Everyone: w.chance(10)})
		if w.step(); w.chance(50) {
			w.addEvent(engine.KindRecordSet, engine.ID{}, user, &engine.RecordSet{Type: engine.RecordThreadRead, Key: root.Room.String() + "/" + root.Message.String(), Value: `"` + reply.String() + `"`})
		}
	}
}

func settle(s *Store) {
	for s.settler.due.Load() {
		must(activityIndex{s}.Settle())
	}
}

// activityOf lists the entries of all users in their rooms.
func activityOf(t *testing.T, s *Store, w *world) string {
	t.Helper()
	settle(s)
	var b strings.Builder
	for _, user := range w.users {
		if u := must(readUserRecord(s, user)); !u.Deleted.IsZero() {
			continue // their markers are gone, and nobody reads their entries
		}
		rooms := slices.DeleteFunc(sortedIDs(slices.Clone(w.rooms)), func(room engine.ID) bool { // former members keep their entries
			return must(readRole(s, room, user)) == engine.RoleNone
		})
		noError(t, activityIndex{s}.Scan(user, rooms, nil, lastPossibleID, func(_ int, e core.IndexedActivity) bool {
			if !e.Root.IsZero() && !e.Counted {
				e.Message = engine.ID{}
			}
			fmt.Fprintf(&b, "%s %+v %v\n", user, e, must(s.mentionsEveryone(e.Room)))
			return true
		}))
	}
	return b.String()
}

// applyWithoutActivity commits events as version 8188ec70 does.
func applyWithoutActivity(t *testing.T, s *Store, events []*engine.Event) {
	t.Helper()
	s.activityIndexed.Store(false)
	tx := must(s.Begin()).(*Tx)
	for _, e := range events {
		_, _, err := tx.Append(e)
		noError(t, err)
	}
	tx.threads, tx.joiners = nil, nil
	for k, v := range tx.overlay {
		if strings.HasPrefix(k, string(threadPrefix(activityEntry))) {
			delete(tx.overlay, k)
		} else if strings.HasPrefix(k, string(threadPrefix(threadRoom))) {
			v[0] &^= hasEveryone
		}
	}
	noError(t, tx.Commit())
}

func TestActivityIndexAfterADowngrade(t *testing.T) {
	t.Parallel()
	for seed := range uint64(2) {
		w, disk, rng := newWorld(seed, 3, 200, 0), vfs.NewCrashableMem(), rand.New(rand.NewPCG(seed, 0))
		s, upgraded := openMem(t, disk), openMem(t, vfs.NewMem())
		compare := func(name string, other *Store) {
			t.Helper()
			other.work.running.Wait()
			apply(t, upgraded, w, w.end(), rng)
			if got, want := activityOf(t, other, w), activityOf(t, upgraded, w); got != want || want == "" {
				t.Errorf("seed %d, %s:\n%s", seed, name, firstDifference(want, got))
			}
			noError(t, other.Close())
		}
		w.addThreads(100)
		apply(t, s, w, w.end(), rng)
		w.addThreads(100)
		applyWithoutActivity(t, s, w.all)
		for b, complete := (activityBuild{}), false; !complete; {
			compare("after a crash", openMem(t, disk.CrashClone(vfs.CrashCloneCfg{})))
			complete = must(b.step(s))
			w.addThreads(10)
			apply(t, s, w, w.end(), rng)
		}
		peer := openMem(t, vfs.NewMem())
		install(t, peer, takeChunks(t, s, 2000), 1<<20)
		compare("from a snapshot", peer)
		s.activityIndexed.Store(false)
		s.openActivity(&s.heads) // the next start needs no build
		compare("built between commits", s)
		noError(t, upgraded.Close())
	}
}

func TestReplyToACrowdWritesFewKeys(t *testing.T) {
	t.Parallel()
	w, s := newWorld(1, 1, 0, 0), openMem(t, vfs.NewMem())
	defer s.Close()
	root := w.addEvent(engine.KindPosted, w.rooms[0], w.users[0], &engine.Posted{})
	for i := range 3 * maxParticipants {
		w.addEvent(engine.KindPosted, w.rooms[0], engine.ID{1, byte(i)}, &engine.Posted{ReplyTo: root, ThreadOnly: true})
		tx := must(s.Begin()).(*Tx)
		for _, e := range w.all {
			_, _, err := tx.Append(e)
			noError(t, err)
		}
		if noError(t, tx.Commit()); i > maxParticipants && len(tx.overlay) > 12 {
			t.Fatalf("reply %d writes %d keys", i, len(tx.overlay))
		}
		settle(s)
	}
}

// The store settles a crowd by itself, also after a restart, and keeps no key of one without replies.
func TestCrowdsSettle(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		const members = 3 * maxParticipants
		w, disk, room := newWorld(1, 1, 0, 0), vfs.NewMem(), engine.ID{9}
		s := openMem(t, disk)
		defer func() { noError(t, s.Close()) }()
		expect := func(when string, after time.Duration, want int) {
			t.Helper()
			apply(t, s, w, w.end(), w.rng)
			time.Sleep(after)
			it, n := must(s.within(threadKey(activityEntry), threadKey(activityCrowdUser+1))), 0
			for ok := it.First(); ok; ok = it.Next() {
				n++
			}
			if noError(t, done(it, nil)); n != want || s.settler.due.Load() != (after == 0) {
				t.Fatalf("%s: %d keys, want %d; unsettled: %v", when, n, want, s.settler.due.Load())
			}
		}
		for i := range members {
			w.addEvent(engine.KindMemberSet, room, engine.ID{1, byte(i)}, &engine.MemberSet{Role: engine.RoleMember})
		}
		root := w.addEvent(engine.KindPosted, room, engine.ID{1}, &engine.Posted{})
		reply := w.addEvent(engine.KindPosted, room, engine.ID{1}, &engine.Posted{ReplyTo: root, ThreadOnly: true, Everyone: true})
		expect("after the reply", 0, 2)
		must(activityIndex{s}.Settle())
		expect("after a step", 0, 2+2*maxParticipants)
		noError(t, s.Close())
		s = openMem(t, disk)
		expect("after a restart", 2*settleDelay, 1+2*members)
		w.addEvent(engine.KindDeleted, room, engine.ID{1}, &engine.Deleted{Message: reply})
		expect("after the deletion", 0, 2+2*members)
		expect("in the end", 2*settleDelay, 0)
	})
}
