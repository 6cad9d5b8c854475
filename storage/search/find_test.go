package search

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/klatch-chat/klatch/bench/corpus"
	"github.com/klatch-chat/klatch/engine"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// dbSink writes segments without tables.
type dbSink struct{ *pebble.DB }

func (s dbSink) Set(k, v []byte) error { return s.DB.Set(k, v, pebble.NoSync) }

// DeleteRange leaves merged segments in place: a search reads only those that it is given.
func (s dbSink) DeleteRange(_, _ []byte) error { return nil }

// indexOf writes documents to ten segments, and merges the first eight.
func indexOf(t *testing.T, docs []Document) *Index {
	db := must(pebble.Open("", &pebble.Options{FS: vfs.NewMem()}))
	open := func() (*pebble.Iterator, error) { return db.NewIter(nil) }
	x := &Index{Prefix: []byte("x")}
	var last *Segment
	for part := range slices.Chunk(docs, len(docs)/10) {
		tail := NewTail()
		for i := range part {
			tail.Add(&part[i])
		}
		last = must(tail.Write(x.Prefix, last, "", dbSink{db}))
		x.Segments = append(x.Segments, last)
	}
	x.Segments = slices.Replace(x.Segments, 0, fanIn, must(Merge(x.Prefix, x.Segments[:fanIn], open, dbSink{db})))
	x.Keys = must(open())
	t.Cleanup(func() { _, _ = x.Keys.Close(), db.Close() })
	return x
}

// candidates returns all candidates, and what the search had cost after each of its steps.
func candidates(t *testing.T, x *Index, rooms []engine.ID, words ...string) (found []engine.Stamp, costs []int) {
	t.Helper()
	s := &engine.SearchQuery{Rooms: rooms, Words: parse(words)}
	for c := Compile(s).Find(s, x); c.Newest() > 0; {
		_, stamp, ok, err := c.Next()
		if err != nil {
			t.Fatal(err)
		}
		if costs = append(costs, c.Cost); ok {
			found = append(found, stamp)
		}
	}
	return found, costs
}

func roomID(i int) engine.ID { return engine.ID{1, byte(i >> 8), byte(i)} }

// TestManyRooms has more rooms in a segment than one key lists.
func TestManyRooms(t *testing.T) {
	docs := make([]Document, 3*roomChunk)
	for i := range docs {
		docs[i] = Document{Room: roomID(i), Stamp: engine.Stamp(i + 1), Body: "hello"}
	}
	x := indexOf(t, docs)
	for _, step := range []int{1, 2, 7, roomChunk - 1, roomChunk, roomChunk + 1} {
		var rooms []engine.ID
		for i := 0; i < len(docs); i += step {
			rooms = append(rooms, roomID(i))
		}
		if found, _ := candidates(t, x, rooms, "hello"); len(found) != len(rooms) {
			t.Errorf("one room in %d: found %d messages, want %d", step, len(found), len(rooms))
		}
	}
}

// TestOtherRoomsDoNotCount: the cost of a search decides where its page ends. So it must be the same,
// step by step, whichever words the other rooms have.
func TestOtherRoomsDoNotCount(t *testing.T) {
	index := func(foreign func(i int) string) *Index {
		rng := rand.New(rand.NewPCG(1, 1))
		docs := make([]Document, 3000)
		for i := range docs {
			docs[i] = Document{Room: roomID(i % 5), Stamp: engine.Stamp(i + 1), Body: foreign(i)}
			if i%5%2 == 1 {
				docs[i].Body = fmt.Sprint("second section", rng.IntN(40))
			}
		}
		return indexOf(t, docs)
	}
	mine, calm := []engine.ID{roomID(1), roomID(3)}, index(func(int) string { return "nothing" })
	for name, foreign := range map[string]func(int) string{
		"one word":   func(int) string { return "secret plan" },
		"many words": func(i int) string { return fmt.Sprintf("secret%d s%d", i, i) },
		"my words":   func(int) string { return "second section7" },
	} {
		x := index(foreign)
		for _, words := range [][]string{{"s"}, {"se"}, {"secret"}, {`"secret plan"`}, {"secret", "s"}, {"plan"}, {"section7"}} {
			want, wantCosts := candidates(t, calm, mine, words...)
			if got, costs := candidates(t, x, mine, words...); !slices.Equal(got, want) || !slices.Equal(costs, wantCosts) {
				t.Errorf("others write %s: %q finds %d messages at a cost of %d, want %d at %d", name, words,
					len(got), slices.Max(costs), len(want), slices.Max(wantCosts))
			}
		}
	}
}

// TestCursorMoves: a page that has spent its bound ends below the first stamp of its search. That must
// lie before the cursor, or the next page would have the same cursor.
func TestCursorMoves(t *testing.T) {
	tail := NewTail()
	tail.Add(&Document{Room: roomID(0), Stamp: 20, Body: "hello"})
	for origin, want := range []engine.Stamp{9, 10} {
		s := &engine.SearchQuery{Words: parse([]string{"hello"}), Before: engine.MakeID(10, engine.Origin(origin))}
		if got := Compile(s).Find(s, &Index{Tails: []*Tail{tail}}).Newest(); got != want {
			t.Errorf("origin %d: the search begins at %d, want %d", origin, got, want)
		}
	}
}

// TestSegmentsAgreeWithTail: written and merged segments of natural text have the candidates that a
// scan of each document's terms finds.
func TestSegmentsAgreeWithTail(t *testing.T) {
	rng, texts, tail := rand.New(rand.NewPCG(2, 2)), corpus.New(1), NewTail()
	docs := make([]Document, 5000)
	for i, stamp := range rng.Perm(len(docs)) {
		docs[i] = Document{Room: roomID(i % 20), Stamp: engine.Stamp(stamp + 1), Body: texts.Text(i % 20)}
		tail.Add(&docs[i])
	}
	x := indexOf(t, docs)
	for range 60 {
		d := &docs[rng.IntN(len(docs))]
		var rooms []engine.ID
		for i := range 20 {
			if roomID(i) == d.Room || rng.IntN(3) > 0 {
				rooms = append(rooms, roomID(i))
			}
		}
		words := strings.Fields(d.Body)
		at := 1 + rng.IntN(len(words)-1)
		a, b := words[at-1], words[at]
		for _, q := range [][]string{{b}, {a, b}, {`"` + a + " " + b + `"`}, {a, string([]rune(b)[:1])}} {
			got, _ := candidates(t, x, rooms, q...)
			want, _ := candidates(t, &Index{Tails: []*Tail{tail}}, rooms, q...)
			if !slices.Equal(got, want) || !slices.Contains(got, d.Stamp) {
				t.Fatalf("%q has the candidates %v, want %v with %d", q, got, want, d.Stamp)
			}
		}
	}
}
