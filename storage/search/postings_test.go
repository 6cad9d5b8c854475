package search

import (
	"math/rand/v2"
	"slices"
	"testing"
)

// FuzzBucket: no value makes a reader panic, and a search finds no document outside its ranges.
func FuzzBucket(f *testing.F) {
	for _, size := range []int{3, 200} {
		terms, list := randomBucket(rand.New(rand.NewPCG(1, 1)), 3, size, 5000)
		f.Add(appendBucket(nil, terms, list))
	}
	f.Fuzz(func(t *testing.T, v []byte) {
		b, err := parseBucket(v)
		if err != nil {
			return
		}
		const docs = 5000
		p, set := exactly(b.term(0)), docSet(nil).reset(docs)
		_, err = b.find([]pattern{p}, []docRange{{start: 100, end: 900}, {start: 2000, end: docs}}, set)
		if set.next(0) < 100 || set.next(900) < 2000 {
			t.Errorf("%x: a document of another room", v)
		}
		if _, listErr := b.list(nil, docs); listErr == nil && err != nil {
			t.Errorf("%x passes the check, and fails in a search: %v", v, err)
		}
	})
}

func randomBucket(rng *rand.Rand, terms, postings, docs int) (all []term, list []posting) {
	for i := range terms {
		all = append(all, term{high: 'a'<<56 | uint64(2*i)})
	}
	for i := range postings {
		list = append(list, makePosting(uint32(rng.IntN(docs)), uint32(i%terms), byte(rng.IntN(4))))
	}
	slices.Sort(list)
	return all, slices.Compact(list)
}

// TestBucket compares searches in buckets with a scan, for each size of the terms' numbers.
func TestBucket(t *testing.T) {
	rng := rand.New(rand.NewPCG(5, 5))
	sizes := []int{1 << 8, 1<<8 + 1, 1 << 16, 1<<16 + 1}
	for range 100 {
		sizes = append(sizes, 1+rng.IntN(1<<rng.IntN(10)))
	}
	for _, size := range sizes {
		docs := 1 + rng.IntN(1<<rng.IntN(18))
		terms, list := randomBucket(rng, size, size+rng.IntN(2000), docs)
		b := must(parseBucket(appendBucket(nil, terms, list)))
		if got := must(b.list(nil, docs)); !slices.Equal(got, list) {
			t.Fatalf("%d terms: the postings have changed", size)
		}
		var rooms []docRange
		for end := 0; end < docs; {
			start := end + rng.IntN(docs-end)
			end = start + 1 + rng.IntN(docs-start)
			rooms = append(rooms, docRange{start: start, end: end})
		}
		some := terms[rng.IntN(size)].high
		for _, p := range []pattern{
			exactly(terms[size-1]), exactly(term{high: some}), exactly(term{high: some + 1}),
			beginningWith(term{high: some &^ 0xFF}, 7), beginningWith(terms[0], 1),
		} {
			p.next = byte(rng.IntN(2) * firstFollower)
			patterns := []pattern{p, exactly(terms[rng.IntN(size)])}[:1+rng.IntN(2)]
			got, want, own := docSet(nil).reset(docs), docSet(nil).reset(docs), 0
			for _, v := range list {
				doc := int(v.doc())
				if !slices.ContainsFunc(rooms, func(r docRange) bool { return r.start <= doc && doc < r.end }) {
					continue
				}
				if own++; slices.ContainsFunc(patterns, func(p pattern) bool { return p.matches(terms[v.term()].high, 0) && p.allows(v.follower()) }) {
					want.add(doc)
				}
			}
			if scanned := must(b.find(patterns, rooms, got)); scanned != own || !slices.Equal(got, want) {
				t.Fatalf("%d terms, %x in %v: %d documents in %d postings, want %d in %d", size, patterns, rooms, got.len(), scanned, want.len(), own)
			}
		}
	}
}

// BenchmarkFrequentWord finds a word that four in five postings of its bucket have.
func BenchmarkFrequentWord(b *testing.B) {
	const docs = 100_000
	rng := rand.New(rand.NewPCG(6, 6))
	terms, list := randomBucket(rng, 300, docs, docs)
	for i := range list {
		if rng.IntN(5) > 0 {
			list[i] = list[i].withTerm(7)
		}
	}
	bucket, set := must(parseBucket(appendBucket(nil, terms, list))), docSet{}.reset(docs)
	for b.Loop() {
		must(bucket.find([]pattern{exactly(terms[7])}, []docRange{{end: docs}}, set))
	}
}
