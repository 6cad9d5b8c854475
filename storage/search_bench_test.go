package storage

import (
	"cmp"
	"context"
	"flag"
	"fmt"
	"math/bits"
	"slices"
	"strings"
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
	defer timeCombinations(t, s, texts, rooms, phrase)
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
			t.Log(measureSearch(t, s, q.name, engine.SearchQuery{Words: q.words, Rooms: in, Limit: 50}))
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

// timeCombinations times each kind of word with each filter, in one room and in all, and reports the slowest.
func timeCombinations(t *testing.T, s *Store, texts *corpus.Corpus, rooms []engine.ID, phrase string) {
	t.Helper()
	type words = []engine.SearchWords
	russian, arabic := strings.Fields(texts.Text(2)), strings.Fields(texts.Text(5))
	kinds := map[string]words{
		"no word": nil, "a rare word": {{Text: texts.Word(20_000)}}, "every message's word": {{Text: corpus.Everywhere}},
		"a frequent word": {{Text: texts.Word(0)}}, "two words": {{Text: texts.Word(30)}, {Text: texts.Word(300)}},
		"a phrase": {{Text: phrase, Exact: true}}, "one letter": {{Text: "t"}}, "C++": {{Text: "C++"}}, "=>": {{Text: "=>"}},
		"OR": {{Text: texts.Word(3000)}, {Text: texts.Word(20_000), Or: true}}, "a file's name": {{Text: "budget"}},
		"an exclusion": {{Text: texts.Word(0)}, {Text: corpus.Everywhere, Not: true}},
		"Russian":      {{Text: russian[1]}}, "Arabic": {{Text: arabic[1]}},
	}
	newest, err := s.Search(t.Context(), &engine.SearchQuery{All: true, Rooms: rooms, Limit: 1}, engine.ID{})
	if err != nil {
		t.Fatal(err)
	}
	oldest, err := s.History(rooms[0], engine.Range{After: engine.ID{15: 1}, Limit: 1}, engine.ID{})
	if err != nil {
		t.Fatal(err)
	}
	first, length := oldest.Items[0].ID.Stamp(), newest.Items[0].ID.Stamp()-oldest.Items[0].ID.Stamp()
	filters := map[string]engine.SearchQuery{
		"no filter": {}, "has:file": {File: true}, "has:link": {Link: true}, "-has:link": {NoLink: true},
		"from:frequent": {From: searchedUser(0)}, "from:rare": {From: searchedUser(11)}, "-from:frequent": {NotFrom: []engine.ID{searchedUser(0)}},
		"from: has:link": {From: searchedUser(3), Link: true},
		"during:":        {After: engine.MakeID(first+length/2, 0), Before: engine.MakeID(first+length/2+length/100, 0)},
		"before:":        {Before: engine.MakeID(first+length/3, 0)},
	}
	var all []searchTimes
	short := 0
	for kind, w := range kinds {
		for filter, q := range filters {
			for _, in := range [][]engine.ID{rooms[:1], rooms} {
				q.Words, q.Rooms, q.Limit, q.All = w, in, 50, true
				times := measureSearch(t, s, kind+", "+filter, q)
				if all = append(all, times); times.more && times.results < q.Limit {
					short++
					t.Logf("a short page: %v", times)
				}
			}
		}
	}
	slices.SortFunc(all, func(a, b searchTimes) int { return cmp.Compare(b.p99, a.p99) })
	t.Logf("of %d combinations %d have a short page; the middle one has a p99 of %v, and the slowest are:", len(all), short, all[len(all)/2].p99)
	for _, times := range all[:10] {
		t.Log(times)
	}
}

func searchedUser(i int) engine.ID { return engine.ID{2, byte(i)} }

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
			if len(p.body) < 200 && p.body[len(p.body)-1] < 0x80 {
				last = p.body
			}
			p.body += []string{"", ".", "?", ", ok", "!"}[n%5]
			if n%53 == 0 {
				p.body += " https://example.org/" + texts.Word(n%5000)
			} else if n%997 == 0 {
				p.body += " C++ =>"
			}
			bytes += len(p.body)
			e := p.next()
			e.User = searchedUser(bits.TrailingZeros(uint(n/7 + 1))) // the first writes half of all
			if n%100_003 == 0 {
				e.Payload.(*engine.Posted).Files = []engine.Attachment{{ID: engine.ID{1}, Name: "budget.pdf", Hash: engine.FileHash{1}}}
			}
			if _, _, err := tx.Append(e); err != nil {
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

type searchTimes struct {
	name           string
	median, p99    time.Duration
	rooms, results int
	more           bool
}

func (s searchTimes) String() string {
	return fmt.Sprintf("%-36s in %3d rooms: median %8v, p99 %8v, %d results, more: %v", s.name, s.rooms, s.median, s.p99, s.results, s.more)
}

func measureSearch(t *testing.T, s *Store, name string, q engine.SearchQuery) searchTimes {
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
	return searchTimes{
		name: name, median: times[len(times)/2].Round(time.Microsecond), p99: times[len(times)*99/100].Round(time.Microsecond),
		rooms: len(q.Rooms), results: len(page.Items), more: page.Next != nil,
	}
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
