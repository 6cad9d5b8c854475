package storage

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"strings"
	"sync"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/testenv"
)

// expire adds events that expire messages. Nodes may get them before the messages.
func (w *world) expire(events int) {
	for range events {
		i, ref := w.rng.IntN(len(w.origins)), w.messages[w.rng.IntN(len(w.messages))]
		o := w.origins[i]
		w.now[i]++
		w.add(&engine.Event{Origin: o, Seq: uint64(len(w.logs[o]) + 1), Stamp: engine.Stamp(w.now[i]), Kind: engine.KindExpired, Room: ref.Room,
			Payload: &engine.Expired{Before: ref.Message, More: w.chance(30)}})
	}
}

// readMuch changes to format 2 without a retention, and adds read markers, of which most supersede others.
func (w *world) readMuch(markers int) {
	for n := range 1 + markers {
		i, ref := w.rng.IntN(len(w.origins)), w.messages[w.rng.IntN(len(w.messages))]
		w.now[i]++
		e := &engine.Event{Origin: w.origins[i], Seq: uint64(len(w.logs[w.origins[i]]) + 1), Stamp: engine.Stamp(w.now[i]), Kind: engine.KindExpired, Payload: &engine.Expired{}}
		if n > 0 {
			e.Kind, e.Room, e.User, e.Payload = engine.KindRead, ref.Room, w.users[w.rng.IntN(len(w.users))], &engine.Read{Message: ref.Message}
		}
		w.add(e)
	}
}

func (w *world) expiredBefore() map[engine.ID]engine.ID {
	before := map[engine.ID]engine.ID{}
	for _, e := range w.all {
		if p, ok := e.Payload.(*engine.Expired); ok && p.Before.Compare(before[e.Room]) > 0 {
			before[e.Room] = p.Before
		}
	}
	return before
}

// settleRepeats keeps hidden repeats from showing again after they have been blanked. A nonce is used on
// one day only, and a repeat is deleted if its first post expires, which NextExpiry avoids. It returns the
// first post of each other repeat.
func (w *world) settleRepeats() map[engine.ID]engine.ID {
	repeats := map[engine.ID]engine.ID{}
	before, first := w.expiredBefore(), map[string]engine.ID{}
	for _, e := range newOracle(w.all).events {
		p, ok := e.Payload.(*engine.Posted)
		if !ok || p.Nonce == "" {
			continue
		}
		switch name := fmt.Sprint(e.User, e.Room, p.Nonce); {
		case first[name].IsZero():
			first[name] = e.ID()
		case e.Stamp.Time()-first[name].Time() >= nonceWindow:
			p.Nonce = ""
			e.Data = must(encMode.Marshal(p))
		case first[name].Compare(before[e.Room]) < 0:
			o := w.origins[0]
			w.now[0]++
			w.add(&engine.Event{Origin: o, Seq: uint64(len(w.logs[o]) + 1), Stamp: engine.Stamp(w.now[0]), Kind: engine.KindDeleted, Room: e.Room, Payload: &engine.Deleted{Message: e.ID()}})
		default:
			repeats[e.ID()] = first[name]
		}
	}
	return repeats
}

// remaining returns the history as if its expired messages had never been posted. It also leaves out
// what only the store can read: the content of deleted rooms, the files of a deleted message's repeats,
// and why deleted accounts were banned.
func (w *world) remaining(repeats map[engine.ID]engine.ID) (events []*engine.Event) {
	before, all := w.expiredBefore(), newOracle(w.all)
	for _, e := range w.all {
		left, message := *e, subjectOf(e)
		switch p := e.Payload.(type) {
		case *engine.Posted:
			if message = e.ID(); all.room(e.Room).deleted {
				blanked := *p
				blanked.Body, blanked.Data, blanked.Files, left.Payload = "", "", nil, &blanked
				for _, f := range p.Files {
					blanked.Files = append(blanked.Files, engine.Attachment{ID: f.ID})
				}
			}
		case *engine.Edited:
			if blanked := *p; all.room(e.Room).deleted {
				if blanked.Body, left.Payload = "", &blanked; p.End == engine.StreamInterrupted {
					blanked.Body = strings.Repeat(" ", len(p.Body))
				}
			}
		case *engine.Attached:
			if first, ok := repeats[message]; ok && all.released(e.Room, first) {
				continue
			}
		case *engine.UserBanned:
			if !all.user(e.User).ended.IsZero() {
				left.Payload = &engine.UserBanned{Until: p.Until, Lifted: p.Lifted, By: p.By}
			}
		}
		if message.IsZero() || message.Compare(before[e.Room]) >= 0 {
			events = append(events, &left)
		}
	}
	return events
}

// TestErasureModel (I2, I3): nodes get a history from its authors, from each other's logs and by
// snapshot. They erase, crash and are rebuilt in between, and pass the check at all times. In the end they
// have the same bytes, and answer as if nothing had been erased.
func TestErasureModel(t *testing.T) {
	t.Parallel()
	for i := range testenv.Seeds(t, max(*histories/10, 4)) {
		if seed := *firstSeed + i; !t.Run(fmt.Sprint(seed), func(t *testing.T) { eraseHistory(t, seed) }) {
			return
		}
	}
}

// erasingNode is a store that may be replaced by what a crash leaves of it.
type erasingNode struct {
	*Store
	disk    *vfs.MemFS
	cloning sync.Mutex
}

// linkGuard keeps Link from running during a CrashClone. MemFS.Link takes its read lock twice, so the two can deadlock.
type linkGuard struct {
	vfs.FS
	cloning *sync.Mutex
}

func (g linkGuard) Link(from, to string) error {
	g.cloning.Lock()
	defer g.cloning.Unlock()
	return g.FS.Link(from, to)
}

func (n *erasingNode) open(t *testing.T, disk *vfs.MemFS) {
	n.Store, n.disk = openMem(t, linkGuard{disk, &n.cloning}), disk
	n.searchMemory = 2 << 10
	n.Index()
}

func eraseHistory(t *testing.T, seed uint64) {
	rng := rand.New(rand.NewPCG(seed, 7))
	w := newWorld(seed, 3, 60+rng.IntN(120), 0)
	for range int(seed%2) * 4 {
		w.expire(1 + rng.IntN(3))
		for range 15 {
			w.step()
		}
	}
	format := 1 + int(seed%2)
	if seed%4 >= 2 {
		w.readMuch(150)
		format = 2
	}
	repeats := w.settleRepeats()
	nodes := make([]erasingNode, 3)
	for i := range nodes {
		nodes[i].open(t, vfs.NewCrashableMem())
		defer func() { noError(t, nodes[i].Close()) }()
	}
	for step := range 24 {
		n, peer := &nodes[rng.IntN(3)], &nodes[rng.IntN(3)]
		what := n.act(t, w, peer, rng)
		if r := runCheck(t, n.Store); !r.OK() {
			t.Fatalf("step %d, %s: %+v", step, what, r.Findings)
		}
	}
	var dump string
	for i := range nodes {
		n := &nodes[i]
		apply(t, n.Store, w, w.end(), rng)
		_, err := n.Erase(t.Context(), lastPossibleID, nil)
		noError(t, err)
		if i == 0 {
			dump = dumpOf(t, n.Store)
		} else if got := dumpOf(t, n.Store); got != dump {
			t.Fatalf("I3: node %d differs from node 0:\n%s", i, firstDifference(dump, got))
		}
		if r := runCheck(t, n.Store); !r.OK() {
			t.Fatalf("node %d in the end: %+v", i, r.Findings)
		}
		(&check{t: t, s: n.Store, o: newOracle(w.remaining(repeats)), w: w, rng: rng}).all()
	}
	checkErased(t, nodes[0].Store, w, rng, format)
}

// act does one thing with a node, and names it.
func (n *erasingNode) act(t *testing.T, w *world, peer *erasingNode, rng *rand.Rand) string {
	switch choice := rng.IntN(12); {
	case choice < 4:
		apply(t, n.Store, w, randomPosition(w, n.Position(), w.end(), rng), rng)
		return "apply"
	case choice < 7:
		order := lastPossibleID
		if rng.IntN(3) == 0 {
			order = w.all[rng.IntN(len(w.all))].ID()
		}
		_, err := n.Erase(t.Context(), order, nil)
		noError(t, err)
		wantErasedWhole(t, n.Store, order)
		return "erase"
	case choice < 9:
		pull(t, n.Store, peer.Store, randomPosition(w, n.Position(), n.Position().Merge(peer.Position()), rng))
		return "pull"
	case choice == 9 && n != peer && peer.Position().Covers(n.Position()):
		install(t, n.Store, takeChunks(t, peer.Store, 1000), 4000)
		return "install"
	case choice == 10:
		noError(t, n.Close())
		_, err := Rebuild(t.Context(), "data", Options{FS: n.disk, Memory: minMemory}, RebuildOptions{})
		noError(t, err)
		n.open(t, n.disk)
		return "rebuild"
	}
	var left *vfs.MemFS
	calls := rng.IntN(6)
	_, err := n.Erase(t.Context(), lastPossibleID, func(CheckProgress) {
		if calls--; left == nil || calls >= 0 {
			n.cloning.Lock()
			defer n.cloning.Unlock()
			left = n.disk.CrashClone(vfs.CrashCloneCfg{UnsyncedDataPercent: 100 * rng.IntN(2), RNG: rng})
		}
	})
	noError(t, err)
	noError(t, n.Close())
	n.open(t, left)
	return "crash while erasing"
}

// pull appends events from a peer's log, in the form in which they travel.
func pull(t *testing.T, s, peer *Store, to engine.Position) {
	t.Helper()
	tx, err := s.Begin()
	noError(t, err)
	defer tx.Discard()
	for o, last := range to.All() {
		for entry, err := range peer.Events(o, s.Position().Seq(o), last) {
			noError(t, err)
			raw, err := entry.AppendBinary(nil)
			noError(t, err)
			e, err := engine.ParseEvent(raw)
			noError(t, err)
			_, _, err = tx.Append(e)
			noError(t, err)
		}
	}
	noError(t, tx.Commit())
}

// checkErased checks a store that has erased all of a history.
func checkErased(t *testing.T, s *Store, w *world, rng *rand.Rand, format int) {
	t.Helper()
	if s.Format() != format {
		t.Errorf("format %d, want %d", s.Format(), format)
	}
	wantErasedWhole(t, s, lastPossibleID)
	for o, last := range s.Position().All() {
		for entry, err := range s.Events(o, 0, last) {
			noError(t, err)
			e, err := entry.Load()
			noError(t, err)
			checkShown(t, s, e)
		}
	}
	all := ExportOptions{Everything: true, Secrets: true}
	first, second := all, all
	first.Through = randomPosition(w, engine.Position{}, w.end(), rng).With(w.origins[0], 1)
	second.After = first.Through
	copied := imported(t, exportOf(t, s, first))
	_, err := copied.Import(t.Context(), bytes.NewReader(exportOf(t, s, second)), nil)
	noError(t, err)
	_, err = copied.Erase(t.Context(), lastPossibleID, nil)
	noError(t, err)
	if got, want := dumpOf(t, copied), dumpOf(t, s); got != want || copied.Format() != format {
		t.Errorf("an export in two parts differs:\n%s", firstDifference(want, got))
	}
}

// checkShown fails for a body in the log that no view has, and in format 2 for such a read marker.
func checkShown(t *testing.T, s *Store, e *engine.Event) {
	t.Helper()
	var body string
	id := subjectOf(e)
	switch p := e.Payload.(type) {
	case *engine.Posted:
		body, id = p.Body, e.ID()
	case *engine.Edited:
		body = p.Body
	case *engine.Read:
		if s.Format() > 1 && e.Seq > 1 && p.Message != must(s.Marker(e.Room, e.User)) {
			t.Errorf("the log still has the superseded marker %s/%d", e.Origin, e.Seq)
		}
	}
	if strings.TrimSpace(body) == "" {
		return
	}
	m, err := s.message(e.Room, id)
	noError(t, err)
	room, err := readRoomRecord(s, e.Room)
	noError(t, err)
	if current := m.editVersion == e.ID() || m.edited == nil && m.posted != nil; !current || !m.deleted.IsZero() || !room.Deleted.IsZero() {
		t.Errorf("the log still has %q of event %s/%d", body, e.Origin, e.Seq)
	}
}
