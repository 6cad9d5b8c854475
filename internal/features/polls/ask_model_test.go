package polls

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/testenv"
	"github.com/klatch-chat/klatch/internal/testenv/enginetest"
)

// acceptedAnswer is an answer that some node has confirmed.
type acceptedAnswer struct {
	user    engine.ID
	version string
	option  int
}

// partitioned is two nodes that exchange their events only now and then.
type partitioned struct {
	t        *testing.T
	rng      *rand.Rand
	nodes    [2]*enginetest.Node
	asker    *engine.Identity
	people   []*engine.Identity // the last is never asked
	room     engine.ID
	ask      engine.ID
	accepted map[acceptedAnswer]bool
}

// TestAsksInPartitions answers, withdraws and edits on both sides. Afterwards both nodes must have every
// accepted answer, and one outcome that follows from the answers to the present text.
func TestAsksInPartitions(t *testing.T) {
	t.Parallel()
	p := &partitioned{t: t}
	for i := range p.nodes {
		p.nodes[i] = enginetest.Open(t, engine.Config{})
		feature.CheckEdits(p.nodes[i].Engine, Feature)
	}
	first := p.nodes[0]
	p.asker = &engine.Identity{User: first.AddUser("ann").User}
	for _, name := range []string{"bob", "cyd", "dan", "eve"} {
		p.people = append(p.people, &engine.Identity{User: first.AddUser(name).User})
	}
	p.room = first.AddRoom("tea", append([]*engine.Identity{p.asker}, p.people...)...)
	for seed := range testenv.Rounds(40, 400) {
		p.rng = rand.New(rand.NewPCG(uint64(seed), 0))
		p.post()
		for range 25 {
			p.step()
		}
		p.heal()
		if p.check(); t.Failed() {
			t.Fatalf("seed %d", seed)
		}
	}
}

func (p *partitioned) post() {
	data := fmt.Sprintf(`{"klatch":{"ask":{"kind":"approve","need":%q}}}`, []string{NeedOne, NeedAll}[p.rng.IntN(2)])
	m, _, err := p.nodes[0].Post(p.t.Context(), p.asker, engine.NewMessage{Room: p.room, Body: "@bob @cyd @dan 0", Data: data})
	must(p.t, err)
	p.ask = m.ID
	p.accepted = map[acceptedAnswer]bool{}
	p.heal()
}

func (p *partitioned) heal() {
	p.nodes[1].Learn(p.nodes[0])
	p.nodes[0].Learn(p.nodes[1])
}

func (p *partitioned) call(n *enginetest.Node, who *engine.Identity) *feature.Call {
	return &feature.Call{Engine: n.Engine, Who: who, Room: p.room, Message: p.ask}
}

func (p *partitioned) step() {
	n := p.nodes[p.rng.IntN(2)]
	switch p.rng.IntN(10) {
	case 0:
		p.heal()
	case 1:
		must(p.t, RemoveEnded(p.t.Context(), n.Engine))
	case 2, 3:
		_, _, err := n.Edit(p.t.Context(), p.asker, p.room, p.ask, fmt.Sprint("@eve ", p.rng.Int()))
		must(p.t, err)
	default:
		p.answer(n)
	}
}

func (p *partitioned) answer(n *enginetest.Node) {
	i := p.rng.IntN(len(p.people))
	c := p.call(n, p.people[i])
	before, err := Of(n.Engine, c.Who, p.room, p.ask)
	must(p.t, err)
	chosen := [][]int{{agree}, {agree}, {agree}, {decline}, {}}[p.rng.IntN(5)]
	_, err = vote(p.t.Context(), c, PollVote{Options: chosen, Version: before.Version})
	switch {
	case i == len(p.people)-1:
		if err != errNotAsked {
			p.t.Errorf("the answer of somebody who was not asked: %v", err)
		}
	case err == errEnded:
		if before.Ask.Outcome == Pending {
			p.t.Error("a pending ask has refused an answer")
		}
	case err != nil:
		p.t.Error(err)
	case len(chosen) > 0:
		p.accepted[acceptedAnswer{c.Who.User, before.Version, chosen[0]}] = true
	}
}

func (p *partitioned) check() {
	var shown [2]Poll
	for i, n := range p.nodes {
		var err error
		shown[i], err = Of(n.Engine, p.asker, p.room, p.ask)
		must(p.t, err)
	}
	if !reflect.DeepEqual(shown[0], shown[1]) {
		p.t.Errorf("the nodes show %+v and %+v", shown[0], shown[1])
	}
	stored, err := readAnswers(p.nodes[1].Store(), engine.RecordOwner{Room: p.room, Message: p.ask}, "")
	must(p.t, err)
	kept := map[acceptedAnswer]bool{}
	var counted [2][]engine.ID
	for _, r := range stored {
		user := userOfAnswer(r.Key)
		kept[acceptedAnswer{user, r.Value.Version, r.Value.Option}] = true
		if r.Value.countsFor(shown[0].Version) {
			counted[r.Value.Option] = append(counted[r.Value.Option], user)
		}
	}
	if !reflect.DeepEqual(kept, p.accepted) {
		p.t.Errorf("the store has the answers %v; the nodes accepted %v", kept, p.accepted)
	}
	want, agreed := Pending, len(slices.Compact(counted[agree]))
	if len(counted[decline]) > 0 {
		want = Declined
	} else if agreed == 3 || agreed > 0 && shown[0].Ask.Need == NeedOne {
		want = Approved
	}
	if shown[0].Ask.Outcome != want {
		p.t.Errorf("the outcome is %s; want %s", shown[0].Ask.Outcome, want)
	}
	hasWithdrawal := slices.ContainsFunc(stored, func(r engine.Record[answer]) bool {
		return r.Value.Version == shown[0].Version && r.Value.WithdrawnAt != 0
	})
	if want == Pending && !hasWithdrawal {
		p.checkAnswerable()
	}
}

// checkAnswerable requires that a pending ask is listed for those who owe an answer.
func (p *partitioned) checkAnswerable() {
	n := p.nodes[0]
	for _, who := range p.people {
		own, err := Of(n.Engine, who, p.room, p.ask)
		must(p.t, err)
		owed, err := OwedBy(p.t.Context(), n.Engine, who.User)
		must(p.t, err)
		if listed := slices.ContainsFunc(owed, func(m engine.Message) bool { return m.ID == p.ask }); listed != own.Owed {
			p.t.Errorf("the ask is owed: %v, and listed: %v", own.Owed, listed)
		}
	}
}

func FuzzAskData(f *testing.F) {
	f.Add(`{"klatch":{"ask":{"kind":"approve","need":"all","urgent":true,"for_s":60}}}`)
	f.Add(`{"klatch":{"ask":1,"\u0061sk":{}}}`)
	f.Fuzz(func(t *testing.T, data string) {
		o, err := parseAsk(askIn(data))
		if err == nil && (o.Kind == "" || o.Need == "" || o.Seconds < 1 || o.Seconds > int(MaxAskTime.Seconds())) {
			t.Errorf("accepted %+v", o)
		}
	})
}
