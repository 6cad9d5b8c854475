package storage

import (
	"context"
	"flag"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/bench/corpus"
	"github.com/klatch-chat/klatch/engine"
)

var searched = flag.Int("storage.searched", 0, "messages that TestSearchCosts searches; 0: leave it out")

const searchedRooms = 200

// TestSearchCosts fills a store on disk with natural text, without an index; then it makes the
// index, and times queries. It reports, and fails only where a search finds nothing.
func TestSearchCosts(t *testing.T) {
	if *searched == 0 {
		t.Skip("takes minutes: set -storage.searched=1000000")
	}
	s, err := Open(t.TempDir(), Options{})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	texts := corpus.New(1)
	text, last := fillSearched(t, s, texts)
	before := compacted(t, s)
	begun := time.Now()
	s.Index()
	for done, all := s.Indexed(); done < all; done, all = s.Indexed() {
		time.Sleep(10 * time.Millisecond)
	}
	t.Logf("indexed %d messages in %v", *searched, time.Since(begun).Round(time.Millisecond))
	size := compacted(t, s) - before
	t.Logf("the index has %d MB, %.2f of the text's %d MB", size>>20, float64(size)/float64(text), text>>20)

	rooms := make([]engine.ID, searchedRooms)
	for i := range rooms {
		rooms[i] = searchedRoom(i)
	}
	phrase := phraseOf(last)
	for _, q := range []struct {
		name  string
		words []engine.SearchWords
	}{
		{"a rare word", []engine.SearchWords{{Text: texts.Word(20_000)}}},
		{"a word in every message", []engine.SearchWords{{Text: corpus.Everywhere}}},
		{"two words", []engine.SearchWords{{Text: texts.Word(30)}, {Text: texts.Word(300)}}},
		{"a phrase", []engine.SearchWords{{Text: phrase, Exact: true}}},
		{"a beginning", []engine.SearchWords{{Text: texts.Word(3000)[:3]}}},
		{"one letter", []engine.SearchWords{{Text: "t"}}},
	} {
		for _, in := range [][]engine.ID{rooms[:1], rooms} {
			timeSearch(t, s, q.name, engine.SearchQuery{Words: q.words, Rooms: in, Limit: 50})
		}
	}
	foreign := texts.Word(0)                                                    // room 2 has another alphabet, and no word has a q
	for _, nobodys := range []string{foreign[:len(foreign)-1] + "q", "qqqqq"} { // in its bucket, and in none
		compareForeignWords(t, s, rooms[2], foreign, nobodys)
	}
}

// compareForeignWords times searches in one room for a word that only other rooms have, and
// for one that nobody has: the difference is what somebody could learn about rooms they are not in.
func compareForeignWords(t *testing.T, s *Store, room engine.ID, foreignWord, nobodysWord string) {
	t.Helper()
	var times [2][]time.Duration
	for i := range 20_000 {
		word := []string{foreignWord, nobodysWord}[i%2]
		q := engine.SearchQuery{Words: []engine.SearchWords{{Text: word}}, Rooms: []engine.ID{room}, Limit: 50}
		begun := time.Now()
		if p, err := s.Search(context.Background(), &q, engine.ID{}); err != nil || len(p.Items) > 0 {
			t.Fatal(p, err)
		}
		times[i%2] = append(times[i%2], time.Since(begun))
	}
	for i := range times {
		slices.Sort(times[i])
	}
	t.Logf("in 1 room, %q of other rooms takes %v, and %q of nobody %v",
		foreignWord, times[0][len(times[0])/2], nobodysWord, times[1][len(times[1])/2])
}

func searchedRoom(i int) engine.ID { return engine.ID{1, byte(i >> 8), byte(i)} }

// fillSearched posts the messages, and returns how many bytes of text they have.
func fillSearched(t *testing.T, s *Store, texts *corpus.Corpus) (bytes int, last string) {
	p := newPoster(s)
	for n := 0; n < *searched; {
		tx, err := s.Begin()
		if err != nil {
			t.Fatal(err)
		}
		for range 1000 {
			room := n * 7919 % searchedRooms
			p.body, p.room = texts.Text(room), searchedRoom(room)
			bytes += len(p.body)
			if len(p.body) < 200 && p.body[len(p.body)-1] < 0x80 {
				last = p.body
			}
			if _, _, err := tx.Append(p.next()); err != nil {
				t.Fatal(err)
			}
			n++
		}
		if err := tx.Commit(); err != nil {
			t.Fatal(err)
		}
	}
	return bytes, last
}

// phraseOf returns two words that follow each other in a text.
func phraseOf(text string) string {
	var a, b, c string
	_, _ = fmt.Sscan(text, &a, &b, &c)
	return b + " " + c
}

func compacted(t *testing.T, s *Store) int64 {
	c, err := s.Compact(context.Background(), nil)
	if err != nil {
		t.Fatal(err)
	}
	return c.After
}

func timeSearch(t *testing.T, s *Store, name string, q engine.SearchQuery) {
	t.Helper()
	var times []time.Duration
	var page engine.SearchPage
	for range 300 {
		begun := time.Now()
		var err error
		if page, err = s.Search(context.Background(), &q, engine.ID{}); err != nil {
			t.Fatal(err)
		}
		times = append(times, time.Since(begun))
	}
	slices.Sort(times)
	t.Logf("%-24s in %3d rooms: median %8v, p99 %8v, %d results, more: %v", name, len(q.Rooms),
		times[len(times)/2].Round(time.Microsecond), times[len(times)*99/100].Round(time.Microsecond), len(page.Items), page.Next != nil)
}

// BenchmarkPostIndexed is BenchmarkAppend's batch with and without an index.
func BenchmarkPostIndexed(b *testing.B) {
	texts := corpus.New(1)
	bodies := make([]string, 10_000)
	for i := range bodies {
		bodies[i] = texts.Text(i % searchedRooms)
	}
	for _, indexed := range []bool{false, true} {
		b.Run(fmt.Sprint("indexed=", indexed), func(b *testing.B) {
			s, err := Open(b.TempDir(), Options{})
			if err != nil {
				b.Fatal(err)
			}
			defer s.Close()
			if indexed {
				s.Index()
			}
			p := newPoster(s)
			b.ResetTimer()
			for n := 0; n < b.N; {
				tx, err := s.Begin()
				if err != nil {
					b.Fatal(err)
				}
				for range min(benchBatch, b.N-n) {
					p.body, p.room = bodies[n%len(bodies)], searchedRoom(n%searchedRooms)
					if _, _, err := tx.Append(p.next()); err != nil {
						b.Fatal(err)
					}
					n++
				}
				if err := tx.Commit(); err != nil {
					b.Fatal(err)
				}
			}
			if indexed {
				b.StopTimer()
				done, all := s.Indexed()
				b.ReportMetric(float64(all-done)/float64(b.N), "unindexed/op")
			}
		})
	}
}
