package engine

import (
	"errors"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"
)

func randomPosition(rng *rand.Rand) (p Position) {
	for range rng.IntN(6) {
		p = p.With(Origin(1+rng.Uint64N(8)), rng.Uint64N(5))
	}
	if i := rng.IntN(len(someFloors)); rng.IntN(2) == 0 {
		p = p.on(someFloors[i])
	}
	return p
}

// someFloors are what half of the random positions are relative to: nothing else may change.
var someFloors = []*floor{
	newFloor(Position{}), newFloor(Position{}.With(1, 2).With(2, 4).With(3, 1).With(7, 3)), newFloor(Position{}.With(2, 1).With(8, 4)),
}

// TestPositionModel: a position is a map, whatever floor it is relative to.
func TestPositionModel(t *testing.T) {
	t.Parallel()
	rng := rand.New(rand.NewPCG(4, 4))
	for range 2000 {
		p, want := randomPosition(rng), map[Origin]uint64{}
		for o, seq := range p.All() {
			want[o] = seq
		}
		for range 20 {
			o, seq := Origin(1+rng.Uint64N(10)), rng.Uint64N(6)
			switch rng.IntN(4) {
			case 0:
				p = p.on(someFloors[rng.IntN(len(someFloors))])
			case 1:
				p = p.on(nil)
			default:
				p = p.With(o, seq)
				if want[o] = seq; seq == 0 {
					delete(want, o)
				}
			}
			got := map[Origin]uint64{}
			last := Origin(0)
			for o, seq := range p.All() {
				if got[o] = seq; o <= last || seq != p.Seq(o) {
					t.Fatalf("%d after %d, %d and %d", o, last, seq, p.Seq(o))
				}
				last = o
			}
			if slices.ContainsFunc(p.marks, func(m mark) bool { return m.seq == p.floor.seq(m.origin) }) {
				t.Fatalf("%v names an origin that is as in its floor", p)
			}
			if !maps.Equal(got, want) || p.Seq(o) != want[o] || p.Behind(Position{}) != sum(want) {
				t.Fatalf("%v, want %v", got, want)
			}
		}
	}
}

func sum(m map[Origin]uint64) (n uint64) {
	for _, seq := range m {
		n += seq
	}
	return n
}

// TestCursorText: any node that knows the floor reads the same position, with its proof; others
// say that they are not there yet.
func TestCursorText(t *testing.T) {
	t.Parallel()
	rng := rand.New(rand.NewPCG(5, 5))
	e, stranger := &Engine{}, &Engine{}
	for _, f := range someFloors {
		e.floors.add(f)
	}
	for range 2000 {
		p := randomPosition(rng)
		if rng.IntN(3) == 0 {
			p.proof = proof{Origin(1 + rng.Uint64N(8)), minProof + 5}
		}
		q, err := e.ParseCursor(p.Cursor())
		if err != nil || !q.Equal(p) || q.proof != p.proof || q.Floor() != p.Floor() {
			t.Fatalf("%v reads back as %v, %v", p, q, err)
		}
		if _, err := stranger.ParseCursor(p.Cursor()); (err == nil) != (p.floor == nil) || err != nil && !errors.Is(err, ErrNotCaughtUp) {
			t.Fatalf("a node without the floor: %v", err)
		}
	}
}

// TestFloorsAreBounded: the newest stay.
func TestFloorsAreBounded(t *testing.T) {
	t.Parallel()
	var known floors
	for i := range 3 * maxFloors {
		f := newFloor(Position{}.With(1, uint64(i+1)))
		if !known.add(f) || known.add(newFloor(Position{marks: f.marks})) {
			t.Fatal("a floor is new once")
		}
	}
	if known.add(newFloor(Position{}.With(1, 1))) || len(known.all()) != maxFloors {
		t.Errorf("%d floors are kept", len(known.all()))
	}
}

func TestPositionTextRoundTrips(t *testing.T) {
	t.Parallel()
	rng := rand.New(rand.NewPCG(1, 1))
	for range 2000 {
		p := randomPosition(rng)
		q, err := ParsePosition(p.String())
		if err != nil || !q.Equal(p) {
			t.Fatalf("%v reads back as %v, %v", p, q, err)
		}
	}
}

// Merge is the least upper bound in the order of Covers.
func TestPositionMergeIsLeastUpperBound(t *testing.T) {
	t.Parallel()
	rng := rand.New(rand.NewPCG(2, 2))
	for range 2000 {
		p, q, r := randomPosition(rng), randomPosition(rng), randomPosition(rng)
		m := p.Merge(q)
		if !m.Covers(p) || !m.Covers(q) || !m.Equal(q.Merge(p)) {
			t.Fatalf("merge of %v and %v is %v", p, q, m)
		}
		if r.Covers(p) && r.Covers(q) && !r.Covers(m) {
			t.Fatalf("%v covers %v and %v but not their merge", r, p, q)
		}
		if (p.Behind(q) == 0) != q.Covers(p) {
			t.Fatalf("%v behind %v by %d", q, p, p.Behind(q))
		}
	}
}

// Within is the greatest lower bound in the order of Covers.
func TestPositionWithinIsGreatestLowerBound(t *testing.T) {
	t.Parallel()
	rng := rand.New(rand.NewPCG(3, 3))
	for range 2000 {
		p, q, r := randomPosition(rng), randomPosition(rng), randomPosition(rng)
		w := p.Within(q)
		if !p.Covers(w) || !q.Covers(w) || !w.Equal(q.Within(p)) {
			t.Fatalf("%v within %v is %v", p, q, w)
		}
		if p.Covers(r) && q.Covers(r) && !w.Covers(r) {
			t.Fatalf("%v and %v cover %v, but %v does not", p, q, r, w)
		}
	}
}

func TestPositionIsImmutable(t *testing.T) {
	t.Parallel()
	p := Position{}.With(1, 1).With(3, 3)
	before := p.String()
	p.With(2, 2)
	p.With(1, 9)
	p.Merge(Position{}.With(3, 7).With(4, 4))
	if p.String() != before {
		t.Error("With or Merge changed its receiver")
	}
}

func FuzzParseCursor(f *testing.F) {
	e := &Engine{}
	for _, g := range someFloors {
		e.floors.add(g)
		f.Add(Position{floor: g}.With(3, 300).With(7, 0).Cursor())
	}
	f.Fuzz(func(t *testing.T, s string) {
		p, err := e.ParseCursor(s)
		if err != nil {
			return
		}
		if q, err := e.ParseCursor(p.Cursor()); err != nil || !q.Equal(p) {
			t.Errorf("%q reads as %v, which reads as %v, %v", s, p, q, err)
		}
	})
}

func FuzzParsePosition(f *testing.F) {
	f.Add("AQ")
	f.Add(Position{}.With(1, 1).With(2, 300).String())
	f.Fuzz(func(t *testing.T, s string) {
		p, err := ParsePosition(s)
		if err != nil {
			return
		}
		if q, err := ParsePosition(p.String()); err != nil || !q.Equal(p) {
			t.Errorf("%q reads as %v, which reads as %v, %v", s, p, q, err)
		}
	})
}
