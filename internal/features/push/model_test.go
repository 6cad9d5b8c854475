package push

import (
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/rooms"
	"github.com/klatch-chat/klatch/internal/testenv"
)

// TestI15NobodyMissesAMessage plays two months of people with a desktop and a phone (model_people_test.go),
// and judges every push and every missing one after each step (model_judge_test.go).
//
// An idle node costs a second of CPU for each fake day. So the nodes run for about half an hour a day, at a
// random time, and are stopped in between with whatever is owed.
func TestI15NobodyMissesAMessage(t *testing.T) {
	t.Parallel()
	for seed := range testenv.Seeds(t, testenv.Rounds(1, 10)) {
		synctest.Test(t, func(t *testing.T) {
			w := newWorld(t, seed)
			for w.day = range 60 {
				w.playDay()
			}
			t.Logf("seed %d: %v", seed, w.tally)
			for _, outcome := range []string{"seen", "pushed", "pushed after postponing", "pushed after a scheduled reply", "silenced", "signed out", "warned"} {
				if w.tally[outcome] == 0 {
					t.Errorf("seed %d: no case of %q", seed, outcome)
				}
			}
		})
	}
}

// world is the model's people, and what they are owed.
type world struct {
	*pair
	rng    *rand.Rand
	seed   uint64
	day    int
	people []*person
	hall   engine.ID
	direct map[[2]*person]engine.ID

	debts     []*debt
	tally     map[string]int
	failure   int       // the status that the push service returns; zero while it works
	recovered time.Time // when the push service or the nodes last began to work
	crashed   time.Time
}

func newWorld(t *testing.T, seed uint64) *world {
	w := &world{pair: newPair(t), rng: rand.New(rand.NewPCG(seed, 98)), seed: seed, direct: map[[2]*person]engine.ID{}, tally: map[string]int{}}
	n := w.members[0]
	var all []*engine.Identity
	for _, name := range []string{"ann", "bob", "cyd", "dan"} {
		p := &person{world: w, name: name, id: &engine.Identity{User: n.AddUser(name).User}, muted: map[engine.ID]bool{}}
		for _, other := range w.people {
			r, _, err := rooms.DirectRoom(bg, n.Engine, p.id, []engine.ID{other.id.User})
			n.Must(err)
			w.direct[[2]*person{p, other}], w.direct[[2]*person{other, p}] = r.ID, r.ID
		}
		w.people, all = append(w.people, p), append(all, p.id)
	}
	w.hall = n.AddRoom("hall", all...)
	synctest.Wait()
	for _, p := range w.people {
		p.desktop, p.phone = p.signIn(), p.signIn()
		p.travel()
	}
	return w
}

// node returns the node that the load balancer chooses.
func (w *world) node() *member {
	m := w.members[w.rng.IntN(2)]
	if !m.up {
		return w.members[1-slices.Index(w.members[:], m)]
	}
	return m
}

func pick[T any](rng *rand.Rand, from ...T) T { return from[rng.IntN(len(from))] }

func (w *world) playDay() {
	w.calm()
	for range 40 {
		w.step()
		w.pass(pick(w.rng, time.Second, 3*time.Second, 10*time.Second, 30*time.Second, time.Minute))
	}
	for _, p := range w.people {
		p.closePage()
	}
	w.failWith(0)
	w.stop(w.members[0])
	w.stop(w.members[1])
	tomorrow := time.Now().Truncate(24 * time.Hour).Add(24 * time.Hour)
	wait(time.Until(tomorrow) + time.Duration(w.rng.IntN(23*60))*time.Minute)
	w.start(w.members[:]...)
	w.recovered = time.Now()
	w.judge()
}

// calm passes the time of one sweep without faults, after which each device that is due has its warning.
func (w *world) calm() {
	began := time.Now()
	for time.Since(began) <= maxSweepInterval {
		w.pass(time.Minute)
	}
	for _, p := range w.people {
		for _, d := range p.devices() {
			due := time.Until(d.ends) > 0 && d.ends.Sub(began) < maxWarning
			if due && !d.warned && !p.isQuiet(began) && !p.isQuiet(time.Now()) {
				w.fatalf("a device of %s ends at %s without a warning", p.name, d.ends)
			}
		}
	}
}

func (w *world) pass(d time.Duration) {
	w.excuseSilenced()
	wait(d)
	w.judge()
}

func (w *world) step() {
	p := pick(w.rng, w.people...)
	other := pick(w.rng, slices.DeleteFunc(slices.Clone(w.people), func(o *person) bool { return o == p })...)
	switch n := w.rng.IntN(100); {
	case n < 25:
		w.post(p, other, engine.NewMessage{Room: w.direct[[2]*person{p, other}], Body: "direct"})
	case n < 40:
		w.post(p, other, engine.NewMessage{Room: w.hall, Body: "@" + other.name})
	case n < 45:
		w.mentionBeforeScheduledReply(p, other)
	case n < 60:
		p.open(pick(w.rng, w.hall, w.direct[[2]*person{p, other}]))
	case n < 66:
		p.touch()
	case n < 74:
		p.closePage()
	case n < 80:
		p.checkPhone()
	case n < 85:
		p.mute(pick(w.rng, w.hall, w.direct[[2]*person{p, other}]), w.rng.IntN(4) == 0)
	case n < 86:
		p.travel()
	case n < 97:
		w.failWith(pick(w.rng, 0, 0, 0, 0, 0, http.StatusServiceUnavailable, http.StatusTooManyRequests, http.StatusForbidden))
	default:
		w.restartNode()
	}
}

func (w *world) failWith(status int) {
	if w.failure != 0 {
		w.recovered = time.Now()
	}
	w.failure = status
	for _, p := range w.people {
		for _, d := range p.devices() {
			d.applyFailure(status)
		}
	}
}

func (w *world) restartNode() {
	m := pick(w.rng, w.members[:]...)
	switch w.rng.IntN(12) {
	case 0:
		w.crashed = time.Now()
		m = w.replace(m)
	case 1, 2, 3:
		w.crashed = time.Now()
		w.crash(m)
	default:
		w.stop(m)
	}
	w.pass(pick(w.rng, 0, 500*time.Millisecond, 10*time.Second))
	w.start(m)
}

func (w *world) fatalf(format string, args ...any) {
	w.t.Helper()
	w.t.Fatalf("seed %d, day %d, %s: %s", w.seed, w.day, time.Now().UTC().Format(time.TimeOnly), fmt.Sprintf(format, args...))
}
