package storage

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/klatch-chat/klatch/engine"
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

// activityOf lists the entries of all users in their rooms.
func activityOf(t *testing.T, s *Store, w *world) string {
	t.Helper()
	var b strings.Builder
	for _, user := range w.users {
		if u := must(readUserRecord(s, user)); !u.Deleted.IsZero() {
			continue // their markers are gone, and nobody reads their entries
		}
		rooms := slices.DeleteFunc(sortedIDs(slices.Clone(w.rooms)), func(room engine.ID) bool { // former members keep their entries
			return must(readRole(s, room, user)) == engine.RoleNone
		})
		for _, room := range rooms {
			noError(t, s.moveCursor(user, room))
		}
		noError(t, activityIndex{s}.Scan(user, rooms, nil, lastPossibleID, func(_ int, e engine.IndexedActivity) bool {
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
	tx.threads, tx.newMembers = nil, nil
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

// commitNew commits the events that a store lacks in one batch, and returns the number of keys besides the log's.
func commitNew(t *testing.T, s *Store, w *world) (keys int) {
	t.Helper()
	tx := must(s.Begin()).(*Tx)
	for _, e := range w.all {
		_, _, err := tx.Append(e)
		noError(t, err)
	}
	noError(t, tx.Commit())
	return len(tx.overlay)
}

func TestReplyToACrowdWritesFewKeys(t *testing.T) {
	t.Parallel()
	w, s := newWorld(1, 1, 0, 0), openMem(t, vfs.NewMem())
	defer s.Close()
	root := w.addEvent(engine.KindPosted, w.rooms[0], w.users[0], &engine.Posted{})
	for i := range 3 * maxParticipants {
		user := engine.ID{1, byte(i)}
		w.addEvent(engine.KindPosted, w.rooms[0], user, &engine.Posted{ReplyTo: root, ThreadOnly: true})
		if keys := commitNew(t, s, w); i > maxParticipants && keys > 12 {
			t.Fatalf("reply %d writes %d keys", i, keys)
		}
		noError(t, s.moveCursor(user, w.rooms[0]))
	}
}

// A reader passes crowds that do not concern them only once, also after a restart. They do not wait for the committer.
func TestCursorPassesCrowds(t *testing.T) {
	t.Parallel()
	const crowds = 3 * cursorBatch
	w, disk := newWorld(1, 1, 0, 0), vfs.NewMem()
	room, reader := engine.ID{9}, engine.ID{1}
	s := openMem(t, disk)
	defer func() { noError(t, s.Close()) }()
	addCrowd := func() (root engine.ID) {
		root = w.addEvent(engine.KindPosted, room, engine.ID{2}, &engine.Posted{})
		w.addEvent(engine.KindPosted, room, engine.ID{2}, &engine.Posted{ReplyTo: root, ThreadOnly: true, Everyone: true})
		return root
	}
	for range crowds {
		addCrowd()
	}
	w.addEvent(engine.KindMemberSet, room, reader, &engine.MemberSet{Role: engine.RoleMember})
	unread := addCrowd()
	commitNew(t, s, w)
	expect := func(when string, passes bool) {
		t.Helper()
		before := s.Metrics().Steps
		var roots []engine.ID
		noError(t, activityIndex{s}.Scan(reader, []engine.ID{room}, nil, lastPossibleID, func(_ int, e engine.IndexedActivity) bool {
			roots = append(roots, e.Root)
			return true
		}))
		if steps := s.Metrics().Steps - before; !slices.Contains(roots, unread) || (steps >= crowds) != passes {
			t.Fatalf("%s: %d steps for the threads %v, which must have %s", when, steps, roots, unread)
		}
	}
	tx := must(s.Begin())
	expect("during a batch", true)
	tx.Discard()
	expect("after the batch", true)
	expect("again", false)
	noError(t, s.Close())
	s = openMem(t, disk)
	expect("after a restart", false)
}
